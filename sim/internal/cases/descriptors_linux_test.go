package cases

import (
	"os"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/caulk-go/caulk/sim"
)

func setOf(fds ...int) (set syscall.FdSet) {
	for _, fd := range fds {
		set.Bits[fd/64] |= 1 << (fd % 64)
	}
	return set
}

// pselect goes on after the signals that the real runtime sends.
func pselect(reads, writes *syscall.FdSet, timeout *syscall.Timespec) (int, syscall.Errno) {
	for {
		n, _, errno := syscall.Syscall6(syscall.SYS_PSELECT6, 1024, uintptr(unsafe.Pointer(reads)), uintptr(unsafe.Pointer(writes)), 0, uintptr(unsafe.Pointer(timeout)), 0)
		if errno != syscall.EINTR {
			return int(n), errno
		}
	}
}

func TestSelectAgreesWithLinux(t *testing.T) {
	agrees(t, func(see func(...any)) {
		for range 600 { // more than there are low numbers
			check(syscall.Close(openFile("f")))
		}
		pair := must(syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0))
		a, b := pair[0], pair[1]
		defer syscall.Close(a)
		reads := setOf(a, b)
		start := time.Now()
		see(pselect(&reads, nil, &syscall.Timespec{Nsec: 2e6}))
		see(reads == setOf(), time.Since(start) >= 2*time.Millisecond)

		time.AfterFunc(3*time.Millisecond, func() { syscall.Write(b, []byte("x")) })
		reads = setOf(a, b)
		see(pselect(&reads, nil, nil))
		see(reads == setOf(a))
		writes := setOf(a, b)
		see(pselect(&reads, &writes, &syscall.Timespec{}))
		see(pselect(nil, nil, &syscall.Timespec{Sec: -1}))
		check(syscall.Close(b))
		see(pselect(nil, &writes, nil))
	})
}

func TestAStaleDescriptorReachesNoOtherProcess(t *testing.T) {
	passes(t, only(sim.Crashes, 30), func(w *sim.World) {
		var left []int // open at the end of a process
		for range 2 {
			w.Node(func(*sim.Node) {
				fd := openFile("f")
				for _, other := range left {
					if fd == other {
						w.Fail("own numbers", "%d is used again", fd)
					}
				}
				left = append(left, fd)
				closed := openFile("f")
				check(syscall.Close(closed))
				time.Sleep(100 * time.Millisecond)
				if syscall.Close(closed) != syscall.EBADF {
					w.Fail("own numbers", "it closes the file of another node")
				}
			})
		}
	})
}

func TestManyDescriptorsPassOverARealOne(t *testing.T) {
	outside, _, errno := syscall.Syscall(syscall.SYS_FCNTL, os.Stdout.Fd(), syscall.F_DUPFD_CLOEXEC, 600)
	if errno != 0 {
		t.Fatal(errno)
	}
	defer syscall.Close(int(outside))
	refused(t, only(0, 1), alone(func(*sim.World) {
		for range 600 {
			must(syscall.Write(openFile("f"), []byte("x")))
		}
		syscall.Write(int(outside), nil)
	}), "opened outside of sim.Check")
}

func udpSocket(reuses int) int {
	fd := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_DGRAM, 0))
	check(syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, reuses))
	return fd
}

func loopback() syscall.Sockaddr { return &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}} }

func TestAReusedAddressAgreesWithLinux(t *testing.T) {
	agrees(t, func(see func(...any)) {
		first, second, plain := udpSocket(1), udpSocket(1), udpSocket(0)
		check(syscall.Bind(first, loopback()))
		address := must(syscall.Getsockname(first))
		see(syscall.Bind(second, address), syscall.Bind(plain, address))
		for range 2 { // the port of the sender does not matter
			check(syscall.Sendto(udpSocket(0), []byte("x"), 0, address))
			reads := setOf(first, second)
			pselect(&reads, nil, nil)
			see(reads == setOf(second))
			syscall.Recvfrom(second, make([]byte, 1), syscall.MSG_DONTWAIT)
		}
	})
}
