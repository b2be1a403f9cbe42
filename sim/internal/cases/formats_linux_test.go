package cases

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/caulk-go/caulk/sim"
)

const monotonicClock, processClock = 1, 2

func readClock(id uintptr) time.Duration {
	var now syscall.Timespec
	syscall.Syscall(syscall.SYS_CLOCK_GETTIME, id, uintptr(unsafe.Pointer(&now)), 0)
	return time.Duration(now.Nano())
}

// corrections reports whether each of some calls has the answer of Linux. None has it in a plan before version 3.
func corrections(see func(...any)) {
	see("home", errorOf(os.Stat(os.Getenv("HOME"))) == nil)
	see("low descriptor", openFile("file") < 1024)
	see("slash", syscall.Rename("file", "other/") == syscall.ENOTDIR)
	check(os.Mkdir("folder", 0o700))
	folder := must(os.Open("folder"))
	check(os.Remove("folder"))
	see("removed folder", errorOf(folder.ReadDir(-1)) != nil)
	see("processor time", readClock(processClock) < time.Hour)

	tcp := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0))
	defer syscall.Close(tcp)
	check(syscall.SetsockoptInt(tcp, syscall.SOL_SOCKET, syscall.SO_RCVBUF, 10_000))
	see("buffer", must(syscall.GetsockoptInt(tcp, syscall.SOL_SOCKET, syscall.SO_RCVBUF)) == 20_000)
	see("probes", syscall.SetsockoptInt(tcp, syscall.IPPROTO_TCP, syscall.TCP_KEEPCNT, 128) == syscall.EINVAL)
	check(syscall.Listen(tcp, 1))
	see("port", must(syscall.Getsockname(tcp)).(*syscall.SockaddrInet4).Port != 0)
	see("listens", must(syscall.GetsockoptInt(tcp, syscall.SOL_SOCKET, syscall.SO_ACCEPTCONN)) == 1)

	first, second, client := udpSocket(1), udpSocket(1), udpSocket(0)
	defer syscall.Close(client)
	check(syscall.Bind(first, loopback()))
	address := must(syscall.Getsockname(first))
	see("reused address", syscall.Bind(second, address) == nil)
	check(syscall.Connect(client, address))
	check(syscall.Close(first))
	check(syscall.Close(second))
	must(syscall.Write(client, []byte("x")))
	request := struct {
		fd             int32
		events, result int16
	}{fd: int32(client), events: syscall.EPOLLIN}
	syscall.Syscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&request)), 1, 0, 0, 0, 0)
	see("POLLERR", request.result&syscall.EPOLLERR != 0)
}

func TestCorrectionsAgreeWithLinux(t *testing.T) {
	t.Setenv("HOME", "/usr")
	agrees(t, corrections)
}

// correctionSteps are the steps for TestCorrectionsSubject.
const correctionSteps = `[{"At": 100000000, "Kind": "power", "Node": 1, "LosesAll": true}, {"At": 200000000, "Kind": "fulldisk", "Node": 1, "For": 100000000}]`

func TestCorrectionsSubject(t *testing.T) {
	if os.Getenv(subjectVariable) == "" {
		t.Skip("another test runs this one")
	}
	sim.Check(t, with(sim.FullDisks, 1), alone(func(w *sim.World) {
		data, err := os.ReadFile("f")
		if err != nil {
			check(os.WriteFile("f", make([]byte, 5000), 0o600))
			must(must(os.OpenFile("f", os.O_WRONLY|os.O_SYNC, 0)).WriteString("x"))
			return
		}
		var seen [][]any
		see := func(values ...any) { seen = append(seen, values) }
		see("range", len(data) < 5000)
		see("clock", readClock(monotonicClock) < time.Hour)
		corrections(see)
		check(os.WriteFile("g", data, 0o600))
		time.Sleep(time.Second / 4)
		see("full sync", must(os.Open("g")).Sync() != nil)
		see("full rename", os.Rename("g", "h") != nil)
		w.Fail("seen", "%v", seen)
	}))
}

func TestAKeptPlanHasTheLinuxOfItsFormat(t *testing.T) {
	t.Setenv("HOME", "/home/of/nobody")
	for format, isCorrected := range map[string]bool{"v2": false, "v3": true} {
		t.Run(format, func(t *testing.T) {
			dir := t.TempDir()
			folder := filepath.Join(dir, "testdata", "caulk", "TestCorrectionsSubject")
			check(os.MkdirAll(folder, 0o700))
			check(os.WriteFile(filepath.Join(folder, "a.plan"), fmt.Appendf(nil, `{"Format": "caulk/plan/%s", "Steps": %s}`, format, correctionSteps), 0o600))
			output, _ := runSubject(t, dir, "corrections", "-test.run=^TestCorrectionsSubject$")
			contains(t, output, "seen: [[range", "this is the kept path")
			if strings.Contains(output, fmt.Sprintf(" %v]", !isCorrected)) {
				t.Errorf("all must be %v:\n%s", isCorrected, output)
			}
		})
	}
}
