package linux

import (
	"syscall"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

const processor = "x86_64"

// The calls for which package syscall has no name, or not the same on all processors.
const (
	sysFstatat       = 262
	sysSyncfs        = 306
	sysSendmmsg      = 307
	sysRenameat2     = 316
	sysGetrandom     = 318
	sysMemfdCreate   = 319
	sysCopyFileRange = 326
)

// olderCall rewrites a call that a more general one has replaced, and returns the handler of that, or nil. C libraries that are
// translated to Go still make such calls.
//
//tidy:long it is a table
func olderCall(c *bubble.Syscall) handler {
	const here = 1<<32 + workingDirectory
	as := func(trap uintptr, args ...uintptr) handler {
		c.Trap = trap
		clear(c.Args[copy(c.Args[:], args):])
		return handlers[trap]
	}
	switch a := c.Args; c.Trap {
	case syscall.SYS_OPEN:
		return as(syscall.SYS_OPENAT, here, a[0], a[1], a[2])
	case syscall.SYS_CREAT:
		return as(syscall.SYS_OPENAT, here, a[0], syscall.O_CREAT|syscall.O_WRONLY|syscall.O_TRUNC, a[1])
	case syscall.SYS_STAT:
		return as(sysFstatat, here, a[0], a[1])
	case syscall.SYS_LSTAT:
		return as(sysFstatat, here, a[0], a[1], atNoFollow)
	case syscall.SYS_ACCESS:
		return as(syscall.SYS_FACCESSAT, here, a[0], a[1])
	case syscall.SYS_MKDIR:
		return as(syscall.SYS_MKDIRAT, here, a[0], a[1])
	case syscall.SYS_RMDIR:
		return as(syscall.SYS_UNLINKAT, here, a[0], atRemoveFolder)
	case syscall.SYS_UNLINK:
		return as(syscall.SYS_UNLINKAT, here, a[0])
	case syscall.SYS_RENAME:
		return as(syscall.SYS_RENAMEAT, here, a[0], here, a[1])
	case syscall.SYS_LINK:
		return as(syscall.SYS_LINKAT, here, a[0], here, a[1])
	case syscall.SYS_SYMLINK:
		return as(syscall.SYS_SYMLINKAT, a[0], here, a[1])
	case syscall.SYS_READLINK:
		return as(syscall.SYS_READLINKAT, here, a[0], a[1], a[2])
	case syscall.SYS_CHMOD:
		return as(syscall.SYS_FCHMODAT, here, a[0], a[1])
	case syscall.SYS_CHOWN:
		return as(syscall.SYS_FCHOWNAT, here, a[0], a[1], a[2])
	case syscall.SYS_LCHOWN:
		return as(syscall.SYS_FCHOWNAT, here, a[0], a[1], a[2], atNoFollow)
	case syscall.SYS_PIPE:
		return as(syscall.SYS_PIPE2, a[0])
	case syscall.SYS_DUP2:
		return as(syscall.SYS_DUP3, a[0], a[1])
	case syscall.SYS_GETPGRP:
		return as(syscall.SYS_GETPGID)
	case syscall.SYS_INOTIFY_INIT:
		return missingCall(syscall.SYS_INOTIFY_INIT1)
	case syscall.SYS_EPOLL_CREATE:
		return missingCall(syscall.SYS_EPOLL_CREATE1)
	case syscall.SYS_EVENTFD:
		return missingCall(syscall.SYS_EVENTFD2)
	case syscall.SYS_POLL:
		return poll
	case syscall.SYS_SELECT:
		return selectCall
	case syscall.SYS_TIME:
		return seconds
	}
	return nil
}

func poll(c call) (int, syscall.Errno) {
	return c.pollFor(time.Duration(int32(c.Args[2])) * time.Millisecond), 0
}

func selectCall(c call) (int, syscall.Errno) {
	timeout := noTimeout
	if c.Args[4] != 0 {
		timeout = time.Duration((*syscall.Timeval)(c.Pointer(4)).Nano())
	}
	ready, left, errno := c.selectFor(timeout)
	put(c, 4, syscall.NsecToTimeval(int64(left)))
	return ready, errno
}

func seconds(c call) (int, syscall.Errno) {
	now := time.Now().Unix()
	put(c, 0, now)
	return int(now), 0
}
