//go:build linux && (amd64 || arm64)

package linux

import (
	"fmt"
	"syscall"
)

// A kernel can be built without the following features, or be too old for them, so portable programs have another way. That way
// is then the one that is tested, which the verdict says.

// missingCall returns the handler of a call that belongs to such a feature, or nil.
func missingCall(trap uintptr) handler {
	const ioUringSetup, pidfdOpen = 425, 434
	feature, errno := "", syscall.ENOSYS
	switch trap {
	case syscall.SYS_INOTIFY_INIT1:
		feature = "inotify"
	case syscall.SYS_FANOTIFY_INIT:
		feature = "fanotify"
	case syscall.SYS_EPOLL_CREATE1:
		feature = "epoll"
	case syscall.SYS_EVENTFD2:
		feature = "eventfd"
	case syscall.SYS_TIMERFD_CREATE:
		feature = "timerfd"
	case syscall.SYS_SIGNALFD4:
		feature = "signalfd"
	case sysMemfdCreate:
		feature = "memfd"
	case pidfdOpen:
		feature = "pidfd"
	case syscall.SYS_IO_SETUP, ioUringSetup:
		feature = "asynchronous I/O"
	case syscall.SYS_SHMGET, syscall.SYS_SEMGET, syscall.SYS_MSGGET:
		feature = "System V IPC"
	case syscall.SYS_MBIND, syscall.SYS_GET_MEMPOLICY, syscall.SYS_SET_MEMPOLICY:
		feature = "NUMA"
	case syscall.SYS_PERF_EVENT_OPEN:
		feature = "performance counters"
	}
	switch {
	case feature != "":
	case syscall.SYS_SETXATTR <= trap && trap <= syscall.SYS_FREMOVEXATTR:
		feature, errno = "extended attributes", syscall.EOPNOTSUPP
	case trap > sysSendmmsg: // of Linux 3.0; Go runs on 3.2
		feature = fmt.Sprint("system call ", trap)
	default:
		return nil
	}
	return func(c call) (int, syscall.Errno) { return c.lacks(feature, errno) }
}

func (c call) lacks(feature string, errno syscall.Errno) (int, syscall.Errno) {
	c.Host.Lacks(feature)
	return 0, errno
}
