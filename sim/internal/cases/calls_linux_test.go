package cases

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/caulk-go/caulk/sim"
)

// agrees runs a function on the real Linux and in a node, each in an empty folder, and compares what it sees.
func agrees(t *testing.T, use func(see func(...any))) {
	t.Helper()
	run := func() (seen []string) {
		use(func(values ...any) {
			for i, v := range values {
				err, _ := v.(error)
				if errno, ok := errors.AsType[syscall.Errno](err); ok {
					values[i] = errno
				}
			}
			seen = append(seen, fmt.Sprintln(values...))
		})
		return append(seen, "the end")
	}
	t.Chdir(t.TempDir())
	var got []string
	passes(t, only(0, 1), alone(func(*sim.World) { got = run() }))
	for i, want := range run() {
		if got[i] != want {
			t.Fatalf("after %q, a node sees %q, and Linux %q", got[max(0, i-3):i], got[i], want)
		}
	}
}

func errorOf[T any](_ T, err error) error { return err }

func openFile(name string) int {
	return must(syscall.Open(name, syscall.O_CREAT|syscall.O_RDWR, 0o600))
}

func TestSymbolicLinksAgreeWithLinux(t *testing.T) {
	agrees(t, func(see func(...any)) {
		r := rand.New(rand.NewPCG(1, 0))
		for round := range 30 {
			dir := fmt.Sprint(round, "/")
			check(os.Mkdir(dir, 0o700))
			name := func() string { return []string{"a", "b", "c", "a/a", "a/b", "b/c"}[r.IntN(6)] }
			for range 100 {
				a, b := dir+name(), dir+name()
				switch r.IntN(9) {
				case 0:
					see("symlink", a, os.Symlink(name(), a))
				case 1:
					see("mkdir", a, os.Mkdir(a, 0o700))
				case 2:
					see("write", a, os.WriteFile(a, []byte(b), 0o600))
				case 3:
					see("remove", a, os.RemoveAll(a))
				case 4:
					see("rename", a, b, syscall.Rename(a, b) == nil)
				case 5:
					see("link", a, b, os.Link(a, b))
				case 6:
					see(os.Readlink(a))
				case 7:
					see(os.ReadFile(a + []string{"", "/", "/../c"}[r.IntN(3)]))
				default:
					var s syscall.Stat_t
					err := syscall.Lstat(a, &s)
					see("lstat", a, err, s.Mode, s.Mode&syscall.S_IFDIR == 0 && s.Nlink > 1)
				}
			}
		}
	})
}

func TestLocksAgreeWithLinux(t *testing.T) {
	const ofdGetlk, ofdSetlk = 36, 37
	agrees(t, func(see func(...any)) {
		r := rand.New(rand.NewPCG(1, 0))
		fds := []int{openFile("f"), openFile("f"), openFile("f")}
		for range 3000 {
			i := r.IntN(3)
			l := syscall.Flock_t{Type: int16(r.IntN(3)), Start: r.Int64N(8), Len: r.Int64N(6) - 1}
			switch r.IntN(8) {
			case 0:
				check(syscall.Close(fds[i]))
				fds[i] = openFile("f")
			case 1:
				check(syscall.Close(fds[i]))
				fds[i] = must(syscall.Dup(fds[(i+1)%3]))
			case 2:
				see("flock", syscall.Flock(fds[i], syscall.LOCK_NB|[]int{syscall.LOCK_SH, syscall.LOCK_EX, syscall.LOCK_UN}[l.Type]))
			case 3:
				l.Type %= 2
				err := syscall.FcntlFlock(uintptr(fds[i]), []int{syscall.F_GETLK, ofdGetlk}[r.IntN(2)], &l)
				see("get", err, l.Type == syscall.F_UNLCK)
			default:
				see("set", l, syscall.FcntlFlock(uintptr(fds[i]), []int{syscall.F_SETLK, ofdSetlk}[r.IntN(2)], &l))
			}
		}
		for _, fd := range fds {
			check(syscall.Close(fd))
		}
	})
}

var page = os.Getpagesize()

func mapFile(fd, protection, flags int) []byte {
	return must(syscall.Mmap(fd, 0, 2*page, protection, flags))
}

func msync(data []byte) syscall.Errno {
	_, _, errno := syscall.Syscall(syscall.SYS_MSYNC, uintptr(unsafe.Pointer(&data[0])), uintptr(len(data)), syscall.MS_SYNC)
	return errno
}

func faults(use func()) (hasFaulted bool) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() { hasFaulted = recover() != nil }()
	use()
	return false
}

const readWrite = syscall.PROT_READ | syscall.PROT_WRITE

func TestMappingsAgreeWithLinux(t *testing.T) {
	agrees(t, func(see func(...any)) {
		fd := openFile("f")
		must(syscall.Write(fd, []byte("0123456789")))
		writer, reader, private := mapFile(fd, readWrite, syscall.MAP_SHARED), mapFile(fd, syscall.PROT_READ, syscall.MAP_SHARED), mapFile(fd, readWrite, syscall.MAP_PRIVATE)
		writer[0], private[1] = 'w', 'p'
		must(syscall.Pwrite(fd, []byte("x"), 2))
		see(reader[:12], private[:12], must(os.ReadFile("f")))
		see(faults(func() { reader[0] = 1 }), faults(func() { writer[page] = 1 }))
		see(syscall.Ftruncate(fd, 4), syscall.Ftruncate(fd, int64(page+2)), syscall.Close(fd), reader[:12], msync(writer))
		moved, second, errno := syscall.Syscall6(syscall.SYS_MREMAP, uintptr(unsafe.Pointer(&reader[0])), uintptr(2*page), uintptr(9*page), 1, 0, 0)
		see(second, errno)
		see(syscall.Syscall(syscall.SYS_MUNMAP, moved, uintptr(9*page), 0))
		writer[page] = 'e'
		see(syscall.Munmap(writer), syscall.Munmap(private), must(os.ReadFile("f")))
	})
	violates(t, only(0, 1), "no panic", alone(func(*sim.World) { mapFile(openFile("f"), readWrite, syscall.MAP_SHARED)[0] = 1 }), "unexpected fault address")
}

func TestStoresAreDurableAfterTheirMsync(t *testing.T) {
	counts := func(syncedPage int) func(*sim.World) {
		return func(w *sim.World) {
			var data []byte
			var acknowledged byte
			w.Node(func(*sim.Node) {
				fd := openFile("f")
				check(syscall.Ftruncate(fd, int64(2*page)))
				data = mapFile(fd, readWrite, syscall.MAP_SHARED)
				if data[page] < acknowledged {
					w.Fail("durable", "it has %d of %d", data[page], acknowledged)
				}
			})
			w.Action("count", 5, func(*sim.Node, int) {
				data[page]++
				count := must(os.ReadFile("f"))[page] // a read must not make the store a part of every msync
				msync(data[syncedPage*page:][:page])
				acknowledged = max(acknowledged, count)
			})
		}
	}
	passes(t, only(sim.AllFaults, 300), counts(1))
	passes(t, only(sim.Crashes, 100), counts(0))
	violates(t, only(sim.AllFaults, 300), "durable", counts(0), "loses power")
}

func TestPipesAndUnixSocketsAgreeWithLinux(t *testing.T) {
	agrees(t, func(see func(...any)) {
		transfer := func(w io.WriteCloser, r io.Reader) {
			go func() {
				must(w.Write(make([]byte, 1<<20)))
				w.Close()
			}()
			see(io.Copy(io.Discard, r))
		}
		for _, blocks := range []bool{false, true} {
			r, w, _ := os.Pipe()
			if blocks {
				see(r.Fd() != w.Fd())
			}
			transfer(w, r)
			see(errorOf(r.WriteString("x")), errorOf(r.Seek(0, 0)), must(r.Stat()).Mode().Type(), r.Close())
		}
		l := must(net.Listen("unix", "socket")).(*net.UnixListener)
		client := must(net.Dial("unix", "socket"))
		server := must(l.Accept())
		see(client.LocalAddr(), client.RemoteAddr(), server.LocalAddr(), server.RemoteAddr(), must(os.Stat("socket")).Mode().Type())
		file := must(client.(*net.UnixConn).File())
		duplicate := must(net.FileConn(file))
		see(client.Close(), file.Close())
		transfer(duplicate, server)
		see(errorOf(server.Write([]byte("x"))), server.Close())
		l.SetUnlinkOnClose(false)
		see(l.Close(), errorOf(net.Dial("unix", "socket")), errorOf(net.Listen("unix", "socket")), errorOf(net.Dial("unixgram", "none")))
	})
}

func TestBlockingSocketsAgreeWithLinux(t *testing.T) {
	agrees(t, func(see func(...any)) {
		newSocket := func(kind int) (int, syscall.Sockaddr) {
			fd := must(syscall.Socket(syscall.AF_INET, kind, 0))
			check(syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
			return fd, must(syscall.Getsockname(fd))
		}
		listener, address := newSocket(syscall.SOCK_STREAM)
		client, _ := newSocket(syscall.SOCK_STREAM)
		see(syscall.Listen(listener, 1), syscall.Connect(client, address), syscall.Connect(client, address))
		server, _, _ := syscall.Accept(listener)
		datagrams, own := newSocket(syscall.SOCK_DGRAM)
		see(syscall.Sendmsg(client, []byte("stream"), nil, nil, 0), syscall.Sendmsg(datagrams, []byte("datagram"), nil, own, 0))
		for _, fd := range []int{server, datagrams} {
			see(syscall.GetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_TYPE))
			for _, flags := range []int{syscall.MSG_PEEK, 0, syscall.MSG_DONTWAIT} {
				p := make([]byte, 4)
				n, _, got, _, err := syscall.Recvmsg(fd, p, nil, flags)
				see(n, p, got, err)
			}
		}
		see(syscall.Close(listener), syscall.Close(client), syscall.Close(server), syscall.Close(datagrams))
	})
}

func TestQuestionsAgreeWithLinux(t *testing.T) {
	agrees(t, func(see func(...any)) {
		start := time.Now()
		var limit syscall.Rlimit
		var info syscall.Sysinfo_t
		var now syscall.Timeval
		see(syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit), syscall.Sysinfo(&info), syscall.Gettimeofday(&now), syscall.Getrusage(0, new(syscall.Rusage)))
		see(limit.Cur > 0, info.Totalram > 0, time.Since(time.Unix(now.Unix())).Abs() < time.Hour, time.Since(start) > 0)
		see(syscall.Getpid() == os.Getpid(), syscall.Kill(os.Getpid(), 0), errorOf(os.Executable()), must(os.Stat(os.DevNull)).Mode())
		defer syscall.Umask(syscall.Umask(0o077))
		see(os.Mkdir("d", 0o777), os.Chdir("d"), must(os.Stat("../d")).Mode(), strings.HasSuffix(must(os.Getwd()), "/d"))
	})
}

func TestTheVerdictNamesWhatLinuxLacks(t *testing.T) {
	r := passes(t, only(0, 1), alone(func(*sim.World) {
		os.ReadFile("/proc/meminfo")
		os.Stderr.Sync()
		net.InterfaceAddrs()
		syscall.Setxattr(".", "user.a", nil, 0)
	}))
	contains(t, r.Text, "lacks: /proc, a private address", "extended attributes")
	violates(t, only(0, 1), "no panic", alone(func(*sim.World) { must(syscall.InotifyInit()) }), "function not implemented", "lacks: inotify")
}

func TestAFolderHasAnyOrder(t *testing.T) {
	violates(t, only(0, 20), "sorted", alone(func(w *sim.World) {
		openFile("a")
		openFile("b")
		if names := must(must(os.Open(".")).Readdirnames(0)); !slices.IsSorted(names) {
			w.Fail("sorted", "the names are %q", names)
		}
	}))
}

func TestAResetDropsWhatIsNotSent(t *testing.T) {
	answers := func(reads int) func(*sim.World) {
		return pair(func(*sim.World) {
			serve(func(c net.Conn) {
				io.ReadFull(c, make([]byte, reads))
				c.Write(make([]byte, 200_000))
				c.Close()
			})
		}, func(w *sim.World) {
			c := dial()
			c.Write([]byte("get\n"))
			if n, err := io.CopyN(io.Discard, c, 200_000); err != nil {
				w.Fail("whole", "%d bytes, and then: %v", n, err)
			}
		})
	}
	passes(t, only(0, 10), answers(4))
	violates(t, only(0, 10), "whole", answers(3), "131072 bytes", "connection reset")
}

func TestAnIsolatedNodeHasAPrivateAddressAndARecentDate(t *testing.T) {
	o := only(0, 1)
	o.Isolate = true
	passes(t, o, pair(func(*sim.World) {
		serve(func(c net.Conn) {
			fmt.Fprint(c, must(net.InterfaceAddrs()), c.RemoteAddr().(*net.TCPAddr).IP, time.Now().UTC().Year())
			c.Close()
		})
	}, func(w *sim.World) {
		server := *dial().RemoteAddr().(*net.TCPAddr)
		server.IP = net.IPv4(10, 0, 1, 1)
		if got := must(io.ReadAll(must(net.DialTCP("tcp", nil, &server)))); string(got) != "[127.0.1.1/24 10.0.1.1/24] 10.0.1.2 2027" {
			w.Fail("like a real machine", "the server says %q", got)
		}
	}))
}
