//go:build unix

package scenario

import (
	"context"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

const signalsVariable = "CAULK_TEST_SIGNALS"

// TestSignalsSubject is a user's test, in a process of its own. It sends itself signals while its cases wait in t.Parallel.
func TestSignalsSubject(t *testing.T) {
	kind := os.Getenv(signalsVariable)
	if kind == "" {
		t.Skip("TestSignals starts it")
	}
	run := func(t *testing.T, name string) {
		sys := model.System{Agents: []model.Node{model.Of(counter{})}}
		Run(t, []Case{{Name: name, System: sys, Options: explorer.Options{Depth: new(3)}, Want: Want{Verdict: explorer.Incomplete}}})
	}
	send := func(s syscall.Signal) { _ = syscall.Kill(os.Getpid(), s) }
	handle := func(s syscall.Signal) {
		ctx, stop := signal.NotifyContext(context.Background(), s)
		defer stop()
		send(s)
		<-ctx.Done()
	}
	if kind == "ignored" {
		handle(syscall.SIGINT)
	}
	t.Run("first", func(t *testing.T) {
		run(t, "waiting")
		interrupt := interrupts.enter()
		defer interrupts.leave()
		switch kind {
		case "ignored":
			send(syscall.SIGINT)
			handle(syscall.SIGUSR1) // signals are delivered in the order of their numbers
		case "terminated":
			handle(syscall.SIGTERM)
		default:
			send(syscall.SIGINT)
			<-interrupt.Done()
		}
	})
	t.Run("second", func(t *testing.T) {
		run(t, "later")
		if kind == "twice" {
			send(syscall.SIGINT)
			select {}
		}
	})
}

func TestSignals(t *testing.T) {
	const (
		waiting = "TestSignalsSubject/first/waiting"
		later   = "TestSignalsSubject/second/later"
	)
	for kind, c := range map[string]struct {
		before string // commands of the shell
		end    string
		says   []string
	}{
		"ignored":    {before: `trap "" INT; `, end: "exit status 0", says: []string{"--- PASS: " + waiting}},
		"terminated": {end: "exit status 0", says: []string{"--- PASS: " + waiting}},
		"once":       {end: "exit status 1", says: []string{"A second interrupt ends the process", "--- FAIL: " + waiting, "--- PASS: " + later}},
		"twice":      {end: "signal: interrupt", says: []string{waiting + ": incomplete: ", "The search was interrupted."}},
	} {
		t.Run(kind, func(t *testing.T) {
			// A child inherits an ignored signal, but gets the usual effect of one that its parent handles.
			_, stop := signal.NotifyContext(t.Context(), os.Interrupt)
			cmd := exec.Command("sh", "-c", c.before+`exec "$0" -test.v -test.timeout=1m -test.run='^TestSignalsSubject$'`, os.Args[0])
			cmd.Env = append(cmd.Environ(), signalsVariable+"="+kind)
			var out strings.Builder
			cmd.Stdout, cmd.Stderr = &out, &out
			err := cmd.Start()
			stop()
			if err != nil {
				t.Fatal(err)
			}
			_ = cmd.Wait()
			if end := cmd.ProcessState.String(); end != c.end {
				t.Errorf("%s, want %s:\n%s", end, c.end, &out)
			}
			for _, part := range c.says {
				if !strings.Contains(out.String(), part) {
					t.Errorf("%q is missing in:\n%s", part, &out)
				}
			}
		})
	}
}

func TestAWaitingCaseLeavesNoGoroutine(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(counter{})}}
	Run(t, []Case{{Name: "waiting", System: sys, Options: explorer.Options{Depth: new(3)}, Want: Want{Verdict: explorer.Incomplete}}})
	dump := make([]byte, 1<<20)
	stacks := string(dump[:runtime.Stack(dump, true)])
	if strings.Contains(stacks, "created by github.com/caulk-go/caulk/scenario.") {
		t.Error(stacks)
	}
}
