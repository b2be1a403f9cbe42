//go:build linux && (amd64 || arm64)

package linux

import (
	"fmt"
	"io/fs"
	"syscall"
	"time"
	"unsafe"

	"github.com/caulk-go/caulk/sim/internal/disk"
	"github.com/caulk-go/caulk/sim/internal/plan"
)

// pid is the ID of every process.
const pid = 1000

// The user is the real one: package syscall asks for it in a way that bypasses the hook.
var uid, gid = syscall.Getuid(), syscall.Getgid()

// settings are those of a process.
type settings struct {
	folder *disk.Inode // the working directory, unless that is System.Folder
	umask  fs.FileMode
}

func (c call) own() *settings {
	if c.settings[c.process.Machine] == nil {
		c.settings[c.process.Machine] = &settings{umask: 0o022}
	}
	return c.settings[c.process.Machine]
}

func umask(c call) (int, syscall.Errno) {
	old := c.own().umask
	c.own().umask = permissions(c.Args[0])
	return int(old), 0
}

func uname(c call) (int, syscall.Errno) {
	fields := (*[6][65]byte)(c.Pointer(0))
	for i, text := range []string{"Linux", c.machine.Name, "6.1.0", "", processor, ""} {
		clear(fields[i][copy(fields[i][:], text):])
	}
	return 0, 0
}

func sysinfo(c call) (int, syscall.Errno) {
	put(c, 0, syscall.Sysinfo_t{Uptime: int64(c.Kernel.Monotonic() / time.Second), Totalram: 8 << 30, Freeram: 4 << 30, Procs: 1, Unit: 1})
	return 0, 0
}

func getaffinity(c call) (int, syscall.Errno) {
	const size = 8
	if c.Args[1] < size {
		return 0, syscall.EINVAL
	}
	put(c, 2, uint64(1))
	return size, 0
}

func limit(resource uintptr) syscall.Rlimit {
	most := ^uint64(0)
	if resource == syscall.RLIMIT_NOFILE {
		most = 1 << 20
	}
	return syscall.Rlimit{Cur: most, Max: most}
}

func prlimit(c call) (int, syscall.Errno) {
	put(c, 3, limit(c.Args[1]))
	return 0, 0
}

func getrlimit(c call) (int, syscall.Errno) {
	put(c, 1, limit(c.Args[0]))
	return 0, 0
}

// usedTime returns the processor time of a process that is nearly idle.
func (c call) usedTime() time.Duration { return c.Kernel.Now() / 100 }

func getrusage(c call) (int, syscall.Errno) {
	put(c, 1, syscall.Rusage{Utime: syscall.NsecToTimeval(int64(c.usedTime())), Maxrss: 64 << 10})
	return 0, 0
}

func times(c call) (int, syscall.Errno) {
	const tick = 10 * time.Millisecond
	put(c, 0, syscall.Tms{Utime: int64(c.usedTime() / tick)})
	return int(c.Kernel.Monotonic() / tick), 0
}

func getrandom(c call) (int, syscall.Errno) { return c.fillRandom(c.Bytes(0)), 0 }

func (c call) fillRandom(p []byte) int {
	for i := range p {
		p[i] = byte(c.Kernel.Next(uint64(c.process.Machine)))
	}
	return len(p)
}

// clock returns the nanoseconds on the clock whose ID is the first argument.
func (c call) clock() int64 {
	const realtime, realtimeCoarse, realtimeAlarm, tai = 0, 5, 8, 11
	const processTime, threadTime = 2, 3
	switch c.Args[0] {
	case realtime, realtimeCoarse, realtimeAlarm, tai:
		return time.Now().UnixNano()
	case processTime, threadTime:
		if !c.Kernel.Legacy.NoCPUClocks {
			return int64(c.usedTime())
		}
	}
	return int64(c.Kernel.Monotonic())
}

func clockGettime(c call) (int, syscall.Errno) {
	put(c, 1, syscall.NsecToTimespec(c.clock()))
	return 0, 0
}

func clockGetres(c call) (int, syscall.Errno) {
	put(c, 1, syscall.Timespec{Nsec: 1})
	return 0, 0
}

func wallClock() syscall.Timeval {
	return syscall.NsecToTimeval(time.Now().Truncate(time.Microsecond).UnixNano())
}

func gettimeofday(c call) (int, syscall.Errno) {
	put(c, 0, wallClock())
	return 0, 0
}

// adjtimex says that the clock is synchronized, and lets nobody set it.
func adjtimex(c call) (int, syscall.Errno) {
	if (*syscall.Timex)(c.Pointer(0)).Modes != 0 {
		return 0, syscall.EPERM
	}
	put(c, 0, syscall.Timex{Time: wallClock()})
	return 0, 0
}

func spanAt(p unsafe.Pointer) time.Duration { return time.Duration((*syscall.Timespec)(p).Nano()) }

func (c call) sleep(d time.Duration) (int, syscall.Errno) {
	c.Kernel.Sleep(c.process.TrueSpan(min(max(d, 1), plan.Longest)))
	return 0, 0
}

func nanosleep(c call) (int, syscall.Errno) { return c.sleep(spanAt(c.Pointer(0))) }

func clockNanosleep(c call) (int, syscall.Errno) {
	const absolute = 1
	span := spanAt(c.Pointer(2))
	if c.Args[1]&absolute != 0 {
		span -= time.Duration(c.clock())
	}
	return c.sleep(span)
}

func kill(c call) (int, syscall.Errno) {
	switch target, signal := int(int32(c.Args[0])), syscall.Signal(c.Args[1]); {
	case target > 0 && target != pid && target != syscall.Getpid(): // golang.org/x/sys knows the real one
		return 0, syscall.ESRCH
	case signal == syscall.SIGKILL:
		c.quit("kill(SIGKILL)")
	case signal != 0:
		c.refuse("a signal")
	}
	return 0, 0
}

func exitGroup(c call) (int, syscall.Errno) {
	c.quit(fmt.Sprintf("exit(%d)", int32(c.Args[0])))
	return 0, 0
}

// quit does not return.
func (c call) quit(how string) {
	c.Host.Quit(c.process, how)
	c.Kernel.Halt()
}
