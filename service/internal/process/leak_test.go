package process_test

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

// repeat runs a job in some processes, and ends them.
func repeat(t *testing.T, processes int, job func()) {
	host, _ := begin(t, func(context.Context, *counter.Service) error {
		job()
		return nil
	})
	for range processes { // each ends the one before
		p := host.Start(process.NewCatalog(true))
		p.Run(func() {
			p.Apply(process.Input{Kind: process.Boot}, nil)
			p.Apply(process.Input{Kind: process.Begin}, nil)
		})
	}
}

// leak ends some processes whose job has started a janitor. It returns how many of those have seen a day pass.
func leak(t *testing.T, processes int, period time.Duration) int {
	var expired atomic.Int64
	repeat(t, processes, func() {
		go func() {
			expiry := time.Now().Add(24 * time.Hour)
			for now := range time.Tick(period) {
				if now.Equal(expiry) {
					expired.Add(1)
				}
			}
		}()
	})
	return int(expired.Load())
}

func TestCachesOfEndedProcessesExpire(t *testing.T) {
	for period, want := range map[time.Duration]int{time.Hour: 20, time.Minute: 0} { // the second would be slow
		t.Run(period.String(), func(t *testing.T) {
			if got := leak(t, 20, period); got != want {
				t.Errorf("%d have expired, want %d", got, want)
			}
		})
	}
}

// reportsOnce runs a function in another process, where what it leaves behind slows down no other test, and looks for a line.
func reportsOnce(t *testing.T, want string, f func()) {
	const variable = "CAULK_TEST_CHILD"
	if os.Getenv(variable) != "" {
		f()
		return
	}
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), variable+"=1")
	out, err := child.CombinedOutput()
	if err != nil || !strings.HasPrefix(string(out), t.Name()+": "+want) || strings.Count(string(out), t.Name()) != 1 {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestManyLeaks(t *testing.T) {
	longtest.Require(t)
	reportsOnce(t, "5,000 runs of the service have left goroutines that never end, such as one at leak_test.go:", func() { leak(t, 5100, time.Minute) })
}

func TestManyDrivers(t *testing.T) {
	reportsOnce(t, `each run of the service registers another database/sql driver, such as "traced-0"`, func() {
		repeat(t, 500, func() { sql.Register(fmt.Sprint("traced-", len(sql.Drivers())), struct{ driver.Driver }{}) })
	})
}
