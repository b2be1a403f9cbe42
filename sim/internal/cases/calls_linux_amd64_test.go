package cases

import (
	"os"
	"syscall"
	"testing"
	"unsafe"
)

func TestOlderCallsAgreeWithLinux(t *testing.T) {
	agrees(t, func(see func(...any)) {
		text := func(s string) *byte { return must(syscall.BytePtrFromString(s)) }
		withNumber := func(trap uintptr, name string, n uintptr) syscall.Errno {
			_, _, errno := syscall.Syscall(trap, uintptr(unsafe.Pointer(text(name))), n, 0)
			return errno
		}
		withPointer := func(trap uintptr, name string, p *byte) syscall.Errno {
			_, _, errno := syscall.Syscall(trap, uintptr(unsafe.Pointer(text(name))), uintptr(unsafe.Pointer(p)), 1)
			return errno
		}
		see(withNumber(syscall.SYS_MKDIR, "d", 0o700), withNumber(syscall.SYS_CREAT, "f", 0o600), withNumber(syscall.SYS_CHMOD, "f", 0o400))
		see(withPointer(syscall.SYS_LINK, "f", text("g")), withPointer(syscall.SYS_RENAME, "g", text("h")), withPointer(syscall.SYS_SYMLINK, "h", text("s")))
		for _, trap := range []uintptr{syscall.SYS_STAT, syscall.SYS_LSTAT} {
			var s syscall.Stat_t
			see(withPointer(trap, "s", (*byte)(unsafe.Pointer(&s))))
			see(s.Mode, s.Nlink, s.Size)
		}
		see(withNumber(syscall.SYS_ACCESS, "g", 0), withNumber(syscall.SYS_OPEN, "d", syscall.O_RDWR), withPointer(syscall.SYS_READLINK, "s", new(byte)))
		see(withNumber(syscall.SYS_UNLINK, "f", 0), withNumber(syscall.SYS_RMDIR, "d", 0), must(os.ReadDir(".")))
		timeout := syscall.Timeval{Usec: 1500}
		ready, _, errno := syscall.Syscall6(syscall.SYS_SELECT, 0, 0, 0, 0, uintptr(unsafe.Pointer(&timeout)), 0)
		see(ready, errno, timeout)
	})
}
