package cases

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/sim"
)

// places are the parts of a test from which it can make a call. The last two are outside of the
// simulated machines.
var places = map[string]func(w *sim.World, call func()){
	"setup":      func(_ *sim.World, call func()) { call() },
	"goroutine":  func(_ *sim.World, call func()) { go call() },
	"node":       func(w *sim.World, call func()) { w.Node(func(*sim.Node) { call() }) },
	"timer":      func(w *sim.World, call func()) { w.Node(func(*sim.Node) { time.AfterFunc(time.Millisecond, call) }) },
	"action":     func(w *sim.World, call func()) { w.Action("call", 3, func(*sim.Node, int) { call() }) },
	"Eventually": func(w *sim.World, call func()) { w.Eventually("call", succeeding(call)) },
	"cleanup":    func(w *sim.World, call func()) { w.TB().Cleanup(call) },
	"Finally":    func(w *sim.World, call func()) { w.Finally("call", succeeding(call)) },
	"last cleanup": func(w *sim.World, call func()) {
		w.Finally("call", succeeding(func() { w.TB().Cleanup(call) }))
	},
}

func succeeding(call func()) func() error {
	return func() error {
		call()
		return nil
	}
}

func failsInParallel(t *testing.T) {
	t.Parallel()
	t.Error("the body has run")
}

// usesOfTesting are calls that get the real test.
var usesOfTesting = map[string]func(t *testing.T){
	"parallel":      func(t *testing.T) { t.Run("sub", failsInParallel) },
	"real parallel": func(t *testing.T) { t.Parallel() },
	"synctest":      func(t *testing.T) { synctest.Test(t, func(*testing.T) {}) },
	"sub synctest": func(t *testing.T) {
		t.Run("sub", func(t *testing.T) { synctest.Test(t, func(*testing.T) {}) })
	},
	"wait": func(*testing.T) { synctest.Wait() },
	"skip": func(t *testing.T) { t.Skip() },
	"endless": func(t *testing.T) {
		go t.Run("slow", func(*testing.T) { time.Sleep(time.Hour) })
	},
	"endless row": func(t *testing.T) {
		go func() {
			for _, length := range []time.Duration{0, time.Hour} {
				t.Run(length.String(), func(*testing.T) { time.Sleep(length) })
			}
		}()
	},
	"endless parent": func(t *testing.T) {
		go t.Run("group", func(t *testing.T) {
			t.Run("sub", failsInParallel)
			select {}
		})
	},
	"group": func(t *testing.T) {
		t.Run("group", func(t *testing.T) {
			for range 3 {
				t.Run("sub", func(t *testing.T) {
					t.Parallel()
					time.Sleep(100 * time.Millisecond)
				})
			}
		})
	},
}

// subtestSubject is TestSubject for the subjects of this file. Most are "USE in PLACE", and can end
// with ", isolated".
func subtestSubject(t *testing.T, subject string) {
	o := only(0, 5)
	subject, o.Isolate = strings.CutSuffix(subject, ", isolated")
	switch subject {
	case "crashing group":
		sim.Check(t, only(sim.Crashes, 60), alone(func(*sim.World) { usesOfTesting["group"](t) }))
		usesOfTesting["group"](t)
	case "filtered":
		sim.Check(t, o, alone(func(w *sim.World) {
			hasRun := false
			t.Run("sub", func(*testing.T) { hasRun = true })
			if !hasRun {
				w.Fail("it runs", "the subtest is left out")
			}
		}))
	case "after a subtest":
		sim.Check(t, o, alone(func(w *sim.World) {
			usesOfTesting["group"](t)
			w.Fail("it fails", "on purpose")
		}))
	case "cleanups":
		countCleanups(t)
	case "beside":
		checkBesideOtherTests(t)
	default:
		use, place, _ := strings.Cut(subject, " in ")
		sim.Check(t, o, func(w *sim.World) {
			w.Node(func(*sim.Node) {})
			places[place](w, func() { usesOfTesting[use](t) })
		})
	}
}

// subjectSays runs a subject that must pass or must fail, and must print some texts. A subject that
// hangs does neither.
func subjectSays(t *testing.T, subject string, args []string, shouldPass bool, texts ...string) string {
	t.Helper()
	output, passed := runSubject(t, t.TempDir(), subject, append(args, "-test.timeout=1m")...)
	hasVerdict := strings.Contains(output, "no violation in")
	if passed != shouldPass || hasVerdict != shouldPass || strings.Contains(output, "test timed out") {
		t.Errorf("%s: passed is %t, want %t:\n%s", subject, passed, shouldPass, output)
	}
	contains(t, output, texts...)
	return output
}

var pathFlag = regexp.MustCompile(`-caulk\.path=\S+`)

// subjectIsRefused requires the same refusal from a search and from its replay.
func subjectIsRefused(t *testing.T, subject, reason string) {
	t.Helper()
	reason = "cannot check this cluster: " + reason
	output := subjectSays(t, subject, nil, false, reason)
	output += subjectSays(t, subject, []string{pathFlag.FindString(output)}, false, reason)
	if strings.Contains(output, "the body has run") {
		t.Errorf("%s: the subtest has run after its execution:\n%s", subject, output)
	}
}

func TestAParallelSubtestOfTheRealTestIsRefused(t *testing.T) {
	const reason = "t.Parallel waits until the parent test has returned"
	for place := range places {
		subjectIsRefused(t, "parallel in "+place, reason)
	}
	subjectIsRefused(t, "parallel in node, isolated", reason)
	subjectIsRefused(t, "parallel in Finally, isolated", reason)
	subjectIsRefused(t, "real parallel in node", reason)
}

func TestSynctestIsRefusedOnlyInTheSimulation(t *testing.T) {
	const reason = "synctest.Test cannot start a bubble"
	for place := range places {
		if place == "Finally" || place == "last cleanup" {
			subjectSays(t, "synctest in "+place, nil, true)
		} else {
			subjectIsRefused(t, "synctest in "+place, reason)
		}
	}
	subjectIsRefused(t, "sub synctest in node, isolated", reason)
	subjectIsRefused(t, "wait in node", "synctest.Wait cannot be used")
}

// A subtest can watch an invariant until the execution ends, so this is no failure.
func TestASubtestThatNeverEndsGetsAWarning(t *testing.T) {
	subjectSays(t, "endless in node", nil, true, "has cut off", `the function of "slow"`)
	subjectSays(t, "endless row in node", nil, true, "has cut off", `the function of "1h0m0s"`)
	subjectSays(t, "endless parent in action", nil, true, "has cut off", `the function of "group"`, `the function of "sub"`)
}

func TestParallelSubtestsOfASimulatedSubtestRun(t *testing.T) {
	hash := regexp.MustCompile(`the hash of all traces is \w+`)
	wide := subjectSays(t, "group in node", []string{"-test.parallel=8"}, true)
	subjectSays(t, "group in node", []string{"-test.parallel=1"}, true, hash.FindString(wide))
	if strings.Contains(wide, "cut off") {
		t.Errorf("a warning names subtests that have ended:\n%s", wide)
	}
	subjectSays(t, "group in Finally", nil, true)
	subjectSays(t, "crashing group", []string{"-test.parallel=2"}, true, "has cut off", `the function of "sub"`)
}

func TestOnlySkipLeavesOutASubtestOfANode(t *testing.T) {
	subjectSays(t, "filtered", []string{"-test.run=^TestSubject$/^sub$"}, true)
	subjectSays(t, "filtered", []string{"-test.skip=TestSubject/sub"}, false, "the subtest is left out")
}

func TestAPathWithSubtestsCanBeReplayed(t *testing.T) {
	const violation = "it fails: on purpose"
	found := subjectSays(t, "after a subtest", []string{"-test.v=false"}, false, violation)
	for _, verbose := range []string{"-test.v=false", "-test.v=true", "-test.v=test2json"} {
		subjectSays(t, "after a subtest", []string{verbose, pathFlag.FindString(found)}, false, violation)
	}
}

func TestASkipInAnExecutionGivesNoVerdict(t *testing.T) {
	output, _ := runSubject(t, t.TempDir(), "skip in action")
	contains(t, output, "--- SKIP: TestSubject", "not checked: an execution has called t.Skip")
	if strings.Contains(output, "no violation") {
		t.Errorf("it has a verdict:\n%s", output)
	}
}

// countCleanups fails unless each execution of the verdict has left its cleanup in this process.
func countCleanups(t *testing.T) {
	const executions = 400
	cleanups := 0
	t.Cleanup(func() {
		if cleanups < executions && os.Getenv("CAULK_SIM_HELPER") == "" {
			t.Errorf("only %d cleanups have run", cleanups)
		}
	})
	sim.Check(t, sim.Options{Executions: executions}, func(w *sim.World) {
		t.Cleanup(func() { cleanups++ })
		chat(w)
	})
}

func TestCleanupsOfTheRealTestAreNotLostInOtherProcesses(t *testing.T) {
	subjectSays(t, "cleanups", []string{"-test.cpu=4"}, true)
}

// checkBesideOtherTests starts parallel subtests of the real test, and bubbles, from a goroutine
// outside of the simulation, while a check of Finally waits for that.
func checkBesideOtherTests(t *testing.T) {
	var mu sync.Mutex
	started, ended := 0, 0
	asked, answered := make(chan struct{}), make(chan struct{})
	defer close(asked)
	go func() {
		for range asked {
			started++
			t.Run("bubble", func(t *testing.T) { synctest.Test(t, func(*testing.T) { synctest.Wait() }) })
			t.Run("parallel", func(t *testing.T) {
				t.Parallel()
				mu.Lock()
				defer mu.Unlock()
				ended++
			})
			answered <- struct{}{}
		}
	}()
	t.Cleanup(func() { fmt.Printf("all have run: %t\n", started > 0 && ended == started) })
	sim.Check(t, only(0, 2), func(w *sim.World) {
		w.Node(func(*sim.Node) {})
		w.Finally("other tests run", succeeding(func() {
			asked <- struct{}{}
			<-answered
		}))
	})
}

func TestOtherTestsCanUseParallelAndSynctestMeanwhile(t *testing.T) {
	subjectSays(t, "beside", nil, true, "all have run: true")
}
