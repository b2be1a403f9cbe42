package validate

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// checkWithout validates a run without one of its files, and returns the verdicts of the properties.
func checkWithout(t *testing.T, sys *model.System, r *run, name string) string {
	report := check(t, sys, slices.DeleteFunc(r.write(), func(file string) bool { return filepath.Base(file) == name }))
	if report.FirstInvalid != nil || report.JudgedFrom == nil {
		t.Errorf("the report is %+v", report)
	}
	var all []string
	for _, p := range report.Properties {
		all = append(all, p.Verdict)
	}
	return strings.Join(all, ", ")
}

func TestPropertiesAreJudgedAfterAMissingPart(t *testing.T) {
	sys := lessees()
	sys.Observer = noting(func(_, _ leasehold) bool { return false })
	sys.Properties = append(sys.Properties,
		never(isNoted),
		model.Always("quiet", func(v model.View) error { return failsIf(len(v.InFlight()) > 0) }),
		model.Sometimes("a late term", func(v model.View) bool { return first(v).Term == 9 }),
	)
	r := newRun(t, sys)
	for range 2 {
		r.act(0, 1, "take")
		r.reincarnate(1, tracelog.Restart)
	}
	r.act(1, 1, "take")
	r.act(1.5, 2, "take")
	for _, name := range []string{"agent-1.1.jsonl", "agent-1.2.jsonl"} {
		if got := checkWithout(t, sys, r, name); got != "violated, holds, not judged, not judged, not judged" {
			t.Errorf("without %s, the verdicts are %s", name, got)
		}
	}
}

// Agent 2 takes a term only after agent 1 has told it of its own. Its clock is behind.
func TestALateTraceWaitsForTheStepsThatItCanHaveSeen(t *testing.T) {
	sys := lessees()
	sys.Properties = []model.Property{never(func(v model.View) bool { return second(v).Term > first(v).Term })}
	r := newRun(t, sys)
	r.act(0.3, 1, "take")
	r.act(0.4, 1, "call 2")
	r.deliver(0)
	r.act(0.1, 2, "take")
	r.rotate(2)
	r.act(0.2, 2, "ping")
	r.stop(2)
	r.act(0.5, 1, "ping")
	if got := checkWithout(t, sys, r, "agent-2.1.jsonl"); got != "holds" {
		t.Errorf("the verdict is %s", got)
	}
}

func TestALeaseFromAMissingPartIsNotJudged(t *testing.T) {
	sys := lessees()
	r := newRun(t, sys)
	r.act(0, 1, "take")
	r.rotate(1)
	r.act(1, 1, "call 2")
	r.stop(1)
	r.act(2.5, 2, "take")
	if got := checkWithout(t, sys, r, "agent-1.1.jsonl"); got != "not judged, holds" {
		t.Errorf("the verdicts are %s", got)
	}
}

func TestALeaseThatEndsAtAnUnknownTimeIsNoViolation(t *testing.T) {
	sys := lessees()
	r := newRun(t, sys)
	r.act(0, 1, "take")
	r.rotate(1)
	r.act(1, 1, "call 2")
	r.act(2.5, 2, "take")
	r.act(3, 1, "lease ends") // the node was paused
	r.rotate(1)
	r.act(3.5, 1, "call 2")
	for _, name := range []string{"agent-1.1.jsonl", "agent-1.2.jsonl"} {
		if got := checkWithout(t, sys, r, name); !strings.HasPrefix(got, "holds") {
			t.Errorf("without %s, the verdicts are %s", name, got)
		}
	}
}
