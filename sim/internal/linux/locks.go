//go:build linux && (amd64 || arm64)

package linux

import (
	"math"
	"slices"
	"syscall"
	"time"
)

// The commands of fcntl for the locks of open files.
const ofdGetlk, ofdSetlk, ofdSetlkw = 36, 37, 38

// lock is an advisory lock. Those of flock(2) do not see those of fcntl(2).
type lock struct {
	span
	kind        lockKind
	file        *openFile // through which it was taken
	isExclusive bool
}

type lockKind uint8

const (
	ofFlock lockKind = iota
	ofOpenFile
	ofProcess // a machine has only one
)

// span is a range of bytes, without its end.
type span struct{ start, end int64 }

var wholeFile = span{0, math.MaxInt64}

func (s span) within(other span) span { return span{max(s.start, other.start), min(s.end, other.end)} }
func (s span) isEmpty() bool          { return s.start >= s.end }

// without returns the parts that are outside of another span.
func (s span) without(other span) []span {
	return slices.DeleteFunc([]span{{s.start, min(s.end, other.start)}, {max(s.start, other.end), s.end}}, span.isEmpty)
}

func (l lock) hasOwnerOf(other lock) bool {
	return l.kind == other.kind && (l.file == other.file || l.kind == ofProcess && l.file.inode == other.file.inode)
}

func (l lock) conflictsWith(other lock) bool {
	return l.file.inode != nil && l.file.inode == other.file.inode && (l.kind == ofFlock) == (other.kind == ofFlock) &&
		!l.hasOwnerOf(other) && !l.within(other.span).isEmpty() && (l.isExclusive || other.isExclusive)
}

// unlock removes a span from the locks of an owner.
func (s *System) unlock(l lock) {
	var kept []lock
	for _, held := range s.locks {
		if !held.hasOwnerOf(l) {
			kept = append(kept, held)
			continue
		}
		for _, rest := range held.without(l.span) {
			held.span = rest
			kept = append(kept, held)
		}
	}
	s.locks = kept
}

// releaseLocks is called when a descriptor of a file has been closed.
func (s *System) releaseLocks(f *openFile) {
	s.locks = slices.DeleteFunc(s.locks, func(l lock) bool {
		return l.file == f && len(f.descriptors) == 0 || l.kind == ofProcess && l.file.inode == f.inode
	})
}

func (c call) acquire(l lock, waits bool) syscall.Errno {
	for slices.ContainsFunc(c.locks, l.conflictsWith) {
		if !waits {
			return syscall.EAGAIN
		}
		c.Kernel.Sleep(10 * time.Millisecond)
	}
	if len(l.file.descriptors) > 0 {
		c.unlock(l)
		c.locks = append(c.locks, l)
	}
	return 0
}

func flock(c call, d *descriptor) (int, syscall.Errno) {
	want := c.Args[1] &^ syscall.LOCK_NB
	if want != syscall.LOCK_SH && want != syscall.LOCK_EX && want != syscall.LOCK_UN {
		return 0, syscall.EINVAL
	}
	l := lock{wholeFile, ofFlock, d.openFile, want == syscall.LOCK_EX}
	c.unlock(l) // a conversion is not atomic
	if want == syscall.LOCK_UN {
		return 0, 0
	}
	return 0, c.acquire(l, c.Args[1]&syscall.LOCK_NB == 0)
}

// lockRange answers the commands of fcntl for locks.
func (c call) lockRange(d *descriptor) syscall.Errno {
	command, request := c.Args[1], (*syscall.Flock_t)(c.Pointer(2))
	start := d.position(request.Start, int(request.Whence))
	l := lock{span{min(start, start+request.Len), max(start, start+request.Len)}, ofProcess, d.openFile, request.Type == syscall.F_WRLCK}
	if request.Len == 0 {
		l.end = wholeFile.end
	}
	if command >= ofdGetlk {
		l.kind = ofOpenFile
	}
	switch {
	case l.start < 0:
		return syscall.EINVAL
	case command == syscall.F_GETLK || command == ofdGetlk:
		request.Type = syscall.F_UNLCK
		if i := slices.IndexFunc(c.locks, l.conflictsWith); i >= 0 {
			*request = c.locks[i].describe()
		}
	case request.Type == syscall.F_UNLCK || c.Kernel.Legacy.NoRecordLocks:
		c.unlock(l)
	case l.isExclusive && !d.canWrite() || !l.isExclusive && !d.canRead():
		return syscall.EBADF
	default:
		return c.acquire(l, command == syscall.F_SETLKW || command == ofdSetlkw)
	}
	return 0
}

func (l lock) describe() syscall.Flock_t {
	f := syscall.Flock_t{Type: syscall.F_RDLCK, Start: l.start, Pid: -1}
	if l.isExclusive {
		f.Type = syscall.F_WRLCK
	}
	if l.end != wholeFile.end {
		f.Len = l.end - l.start
	}
	if l.kind == ofProcess {
		f.Pid = pid
	}
	return f
}
