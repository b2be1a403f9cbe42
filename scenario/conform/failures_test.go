package conform

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// counting returns a system, and its node, which calls a function at its second message.
func counting(second func() int) (model.System, machine) {
	node := summing(func(sum int) int {
		if sum == 1 {
			return second()
		}
		return 1
	})
	return paying(model.Of(summing(func(int) int { return 1 })), 1, 1, 1), node
}

func TestNodesThatFail(t *testing.T) {
	calls := 0
	for want, second := range map[string]func() int{
		"it panics: broken":                    func() int { panic("broken") },
		"all goroutines of the node are block": func() int { select {} },
		"leaves goroutines behind": func() int {
			go func() { select {} }()
			return 1
		},
		"it repeats in only 5 of 10 tries": func() int {
			calls++
			return 1 + calls%2
		},
	} {
		sys, node := counting(second)
		wantIn(t, resultOf(t, sys, subjectOf(node.create), little), want)
	}
}

func waitForNobody() int { select {} }

func TestStuckGoroutinesAreShown(t *testing.T) {
	leaks := func() int {
		go waitForNobody()
		go waitForNobody()
		return 1
	}
	for want, second := range map[string]func() int{"1 goroutine [select": waitForNobody, "2 goroutines [select": leaks} {
		sys, node := counting(second)
		text := resultOf(t, sys, subjectOf(node.create), little)
		wantIn(t, text, want, "conform.waitForNobody (")
		wantNoneIn(t, text, "tRunner", "bubbles.enter")
	}
}

func TestANodeThatHangs(t *testing.T) {
	outside := make(chan struct{})
	b := bubbles{t: t, limit: time.Millisecond}
	if err := b.run("", func(*testing.T) { <-outside }); err != errHangs {
		t.Errorf("the error is %v", err)
	}
}

// A bubble that deadlocks runs no Cleanup, so no later node can start.
func TestShorteningKeepsADeadlock(t *testing.T) {
	sys, node := counting(waitForNobody)
	isRegistered := false
	text := resultOf(t, sys, subjectOf(func(t *testing.T, id model.ID) Node[int, int] {
		if isRegistered {
			panic("duplicate registration")
		}
		isRegistered = true
		t.Cleanup(func() { isRegistered = false })
		return node.create(t, id)
	}), little)
	wantIn(t, text, "2. receives 1", "are blocked")
	wantNoneIn(t, text, "duplicate", "chance")
}

func TestAPoolOfTimers(t *testing.T) {
	timers := sync.Pool{New: func() any { return time.NewTimer(time.Hour) }}
	use := func() int {
		timer := timers.Get().(*time.Timer)
		timer.Reset(time.Microsecond)
		<-timer.C
		timers.Put(timer)
		return 1
	}
	sys, node := counting(use)
	use()
	wantIn(t, resultOf(t, sys, subjectOf(node.create), little), "no difference in")
	use()
}

const childVariable = "CONFORM_CHILD"

// TestChild is run by the tests below.
func TestChild(t *testing.T) {
	mode := os.Getenv(childVariable)
	outside, slowly := make(chan bool), make(chan bool)
	go func() {
		for range slowly {
			<-time.After(20 * time.Millisecond) // of real time
			slowly <- true
		}
	}()
	hasDiffered := false
	sys, node := counting(func() int {
		switch mode {
		case "", "fixed":
			return 1
		case "hangs":
			<-outside
		case "slow":
			slowly <- true
			<-slowly
			return 1
		case "panics":
			go panic("in a goroutine")
			synctest.Wait()
		}
		hasDiffered = true
		return 7
	})
	wants := map[string]string{"known": "+ 8", "other": "+ 9", "fixed": "+ 8", "fails later": "+ 8", "fails": "differs"}
	create := func(t *testing.T, id model.ID) Node[int, int] {
		t.Log("a node of", t.Name())
		switch mode {
		case "skips":
			t.Skip("no such platform")
		case "fails later":
			if hasDiffered {
				t.Error("too late")
			}
		case "fails":
			t.Fatal("no such file")
		}
		return node.create(t, id)
	}
	Check(t, sys, create, Options{WantDifference: wants[mode]})
}

func child(t *testing.T, mode string, passes bool, flags ...string) string {
	t.Helper()
	command := exec.Command(os.Args[0], append(flags, "-test.v", "-test.run=^TestChild$")...)
	command.Env = append(os.Environ(), childVariable+"="+mode, "CAULK_SUMMARY=")
	output, err := command.CombinedOutput()
	if (err == nil) != passes {
		t.Errorf("%s ends with %v:\n%s", mode, err, output)
	}
	return string(output)
}

func TestThePrintedCommandRunsTheSequence(t *testing.T) {
	for mode, want := range map[string]string{"differs": "- 2, + 8", "panics": "panic: in a goroutine"} {
		flag := regexp.MustCompile(`-` + testflag.PathFlag + `=[\w.-]+`).FindString(child(t, mode, false))
		wantIn(t, child(t, mode, false, flag), "2. receives 1 from agent 2", want)
		wantIn(t, child(t, "", true, flag), "to see whether the bug is fixed", "--- SKIP")
		wantIn(t, child(t, "", false, strings.Replace(flag, ".m", ".mAAAAA", 1)), "no longer has this sequence")
	}
}

func TestAKnownDifference(t *testing.T) {
	wantIn(t, child(t, "known", true), "as expected, bank differs")
	wantIn(t, child(t, "other", false), `wants a difference with "+ 9"`)
	wantIn(t, child(t, "fixed", false), "no difference in", "wants a difference")
}

func TestOnlyTheFailingNodeLogs(t *testing.T) {
	for mode, want := range map[string]int{"": 0, "differs": 1, "fails": 1} {
		text := child(t, mode, mode == "")
		if strings.Count(text, "a node of TestChild") != want {
			t.Errorf("the log should be there %d times:\n%s", want, text)
		}
	}
}

// It also fails if bubble.Muted takes its fallback.
func TestOnlyAReportFailsTheTest(t *testing.T) {
	if text := child(t, "fails later", true, "-test.failfast", "-test.count=2"); strings.Count(text, "--- PASS") != 2 {
		t.Error(text)
	}
}

func TestASkipIsNoDifference(t *testing.T) {
	wantIn(t, child(t, "skips", true), "no such platform", "--- SKIP")
}

func TestACheckStopsBeforeTheTimeout(t *testing.T) {
	longtest.Require(t) // a busy machine can miss the margin
	wantIn(t, child(t, "slow", true, "-test.timeout=3s"), "no difference in", "the longer runs were stopped, to leave")
	wantIn(t, child(t, "hangs", false, "-test.timeout=3s"), "has not become idle before the test's timeout", "1 goroutine [chan receive]")
}

func TestALateCheckFails(t *testing.T) {
	c, err := newChecker(test{Call: testcall.Next(t), sys: new(banking("")), subject: bankWith("")})
	if err != nil {
		t.Fatal(err)
	}
	c.progress = func() { c.isLate.Store(true) }
	f, err := c.sample(0)
	if f != nil || err != nil {
		t.Fatal(f, err)
	}
	_, err = c.verdict()
	wantIn(t, fmt.Sprint(err), "stopped before the test's timeout: no difference in")
}

func TestLongerRunsHaveTheirOwnStop(t *testing.T) {
	c, err := newChecker(test{Call: testcall.Next(t), sys: new(banking("")), subject: bankWith("")})
	if err != nil {
		t.Fatal(err)
	}
	c.effort, c.stopAt = little, time.Unix(1, 0)
	if f, err := c.sample(0); f != nil || err != nil || c.coverage.longer > 0 {
		t.Fatal(f, err, c.coverage.longer)
	}
	wantIn(t, strings.Join(c.gapsOfRuns(), "\n"), "the longer runs were stopped")

	c.bubbles.deadline = c.stopAt
	outside := make(chan bool)
	c.subject.create = func(*testing.T, model.ID) adapter { <-outside; return adapter{} }
	if d := (&sampler{checker: c}).tryWhole(c.begin(c.agents[0], 0)); d == nil || d.err != errTimeout {
		t.Errorf("a hang gives %v", d)
	}
}

func TestArtifacts(t *testing.T) {
	folder := t.TempDir()
	child(t, "differs", false, "-test.artifacts", "-test.outputdir="+folder)
	files := map[string]string{}
	err := filepath.WalkDir(folder, func(name string, _ os.DirEntry, err error) error {
		content, _ := os.ReadFile(name) // a folder has none
		files[filepath.Base(name)] = string(content)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	wantIn(t, files["conform-1-outcome.json"], `"fails": true`, `"picture": "conform-1-sequence.svg"`)
	wantIn(t, files["conform-1-sequence.svg"], "bank differs")
}

func FuzzWord(f *testing.F) {
	for _, text := range []string{"1.0.m", "1.0.m.1", "2.0.m", "1.9.m", "1.0.mAAAAA", "-1"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		w, ok := parseWord(text)
		c, err := newChecker(test{Call: testcall.Next(t), sys: new(banking("")), subject: bankWith("")})
		if err != nil {
			t.Fatal(err)
		}
		s, err := c.sequenceOf(w)
		if ok && err == nil && wordOf(s).String() != text {
			t.Errorf("it becomes %s", wordOf(s))
		}
	})
}
