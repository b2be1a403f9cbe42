//go:build linux && (amd64 || arm64)

package linux

import (
	"slices"
	"syscall"
	"time"

	"github.com/caulk-go/caulk/sim/internal/disk"
	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/plan"
)

func fsync(c call, d *descriptor) (int, syscall.Errno) { return 0, c.sync(d.openFile, wholeFile) }

// sync makes a span of a file durable, with the stores into its mappings.
func (c call) sync(f *openFile, s span) syscall.Errno {
	c.point(true)
	collectStores(f.inode, s)
	end := f.inode.BeginSync(s.start, s.end)
	c.awaitDisk()
	if f.owner.IsDead {
		return syscall.EBADF
	}
	errno := c.diskError(plan.Sync, f)
	if errno == 0 && f.inode.NeedsSpace() && !c.Kernel.Legacy.SyncNeedsNoSpace { // NFS and thin volumes look for space only now
		errno = c.diskError(plan.Grow, f)
	}
	if errno != 0 {
		f.inode.FailSync(errno, c.chance)
	}
	if f.failedSyncs < f.inode.FailedSyncs { // each file that was open at the time reports it once
		f.failedSyncs = f.inode.FailedSyncs
		return f.inode.SyncError
	}
	end()
	return 0
}

// awaitDisk takes about as long as a message, so other goroutines and faults can come between a write and its sync.
func (c call) awaitDisk() {
	wait := time.Millisecond
	if c.Jitter > 0 {
		wait = wait/4 + time.Duration(c.Kernel.Draw(syncStream+uint64(c.process.Machine))%uint64(c.Jitter))
	}
	c.Kernel.Sleep(wait)
}

func syncDisk(c call) (int, syscall.Errno) {
	c.point(true)
	for _, m := range c.mappings {
		if m.file != nil && m.file.owner == c.process {
			collectStores(m.file.inode, wholeFile)
		}
	}
	c.machine.Disk.Sync()
	c.awaitDisk()
	return 0, 0
}

// syncedWrite is a write with O_DSYNC that has not returned.
type syncedWrite struct {
	process *kernel.Process
	inode   *disk.Inode
	finish  func() // makes it durable
}

// syncWrite is the second half of a write with O_DSYNC. Linux writes back the blocks that the write has touched, and no others.
func (c call) syncWrite(f *openFile, written span) syscall.Errno {
	switch {
	case c.Kernel.Legacy.WideSyncs:
		return c.sync(f, wholeFile)
	case written.isEmpty():
		return 0
	}
	c.finishInterrupted(f.inode)
	blocks := span{written.start - written.start%block, roundUp(written.end, block)}
	w := &syncedWrite{c.process, f.inode, f.inode.BeginSync(blocks.start, blocks.end)}
	c.syncing = append(c.syncing, w)
	errno := c.sync(f, blocks)
	c.syncing = slices.DeleteFunc(c.syncing, func(other *syncedWrite) bool { return other == w })
	return errno
}

// finishInterrupted syncs the writes with O_DSYNC to a file in which earlier processes have crashed. They were already on their way
// to the disk, so a log that uses only such writes must not get a hole before a later record.
func (s *System) finishInterrupted(inode *disk.Inode) {
	isInterrupted := func(w *syncedWrite) bool { return w.inode == inode && w.process.IsDead }
	for _, w := range s.syncing {
		if isInterrupted(w) {
			w.finish()
		}
	}
	s.syncing = slices.DeleteFunc(s.syncing, isInterrupted)
}
