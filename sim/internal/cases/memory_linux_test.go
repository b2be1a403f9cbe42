package cases

import (
	"fmt"
	"os"
	"runtime/debug"
	"syscall"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/sim"
)

// TestLimitedSubject is like TestSubject, in a process that can get only 800 MB of further addresses.
func TestLimitedSubject(t *testing.T) {
	subject := os.Getenv(subjectVariable)
	if subject == "" {
		t.Skip("another test runs this one")
	}
	var pages uint64
	must(fmt.Sscan(string(must(os.ReadFile("/proc/self/statm"))), &pages))
	limit := pages*uint64(os.Getpagesize()) + 800<<20
	check(syscall.Setrlimit(syscall.RLIMIT_AS, &syscall.Rlimit{Cur: limit, Max: limit}))
	switch subject {
	case "reserves":
		for range 2 { // the second test gets the addresses that the first has released
			sim.Check(t, only(0, 2), alone(reserve))
			debug.FreeOSMemory()
		}
	case "grows in one piece":
		sim.Check(t, only(0, 1), alone(func(*sim.World) {
			for all, piece := []byte{}, make([]byte, 1<<20); ; {
				all = append(all, piece...)
			}
		}))
	case "grows in small pieces":
		sim.Check(t, only(0, 1), alone(func(*sim.World) {
			for all := [][]byte{}; ; {
				all = append(all, make([]byte, 16<<10))
			}
		}))
	}
}

// reserve holds more than half of the memory, and makes more garbage than fits into the rest.
func reserve(*sim.World) {
	cache := make([]byte, 450<<20)
	for i := range 500 {
		time.Sleep(time.Millisecond)
		garbage = make([]byte, 1<<20)
		cache[0] += byte(i)
	}
}

func TestMemoryIsRefusedOnlyNearItsEnd(t *testing.T) {
	longtest.Require(t)
	run := func(subject string) string {
		output, _ := runSubject(t, t.TempDir(), subject, "-test.run=^TestLimitedSubject$", "-test.cpu=1")
		return output
	}
	contains(t, run("reserves"), "--- PASS")
	for _, subject := range []string{"grows in one piece", "grows in small pieces"} {
		contains(t, run(subject), "--- FAIL", "an execution needs more than", "memory_linux_test.go:")
	}
}
