package verdict

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/schedule"
	"github.com/caulk-go/caulk/service/internal/search"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

// sampled returns the verdict of a search that has used up its effort.
func sampled(t *testing.T, executions int) *Verdict {
	found, err := search.Run(t.Context(), *counter.Test(t, 2, rules.Faults{}, counter.Increment), explorer.Options{})
	if err != nil {
		t.Fatal(err)
	}
	found.Env.Faults = rules.Faults{Crashes: 1, Timeouts: 1}
	found.Cut = &explorer.Bound{Name: explorer.BoundEffort, Limit: 1}
	found.Samples.Executions = executions
	v, err := Of(found)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestBrief(t *testing.T) {
	v := sampled(t, 1200)
	v.Evidence[0].Met = rules.StrayExpired | rules.StrayDropped | rules.WaiterDropped
	want := `
no violation with an effort of 1, which is no proof
complete within Test.Bounds: no fault; sampled: Faults{Crashes: 1, Timeouts: 1}, in 1,200 random executions
assumed: the service ignores the clock; requests arrive within 15m; one processor
not explored: some late requests
-caulk.details explains this verdict`
	if got := "\n" + strings.Join(v.Brief(nil), "\n"); got != want {
		t.Errorf("the verdict is%s\nwant%s", got, want)
	}
}

func TestBriefNamesEverythingInFiveLines(t *testing.T) {
	v := sampled(t, 19)
	v.Evidence[0].Met = ^rules.Cases(0)
	v.Refuted = "small"
	v.Samples.Loop = "calls Get (poll.go:7)"
	v.Env.Host.Fakes[0].Warning = "it is\na model"
	text := strings.Join(v.Brief([]string{"bank"}), "\n")
	lines := strings.Split(text, "\n")
	if len(lines) != 5 || !strings.Contains(lines[0], "only 19 random executions; the costliest loop calls Get (poll.go:7)") || !strings.Contains(lines[4], "a model") {
		t.Errorf("the verdict is\n%s", text)
	}
	for _, r := range slices.Concat(assumed(v.Env.Test, v), unexplored(v.Env.Test, v), refutedNotes(v)) {
		if r.brief == "" || r.applies && !strings.Contains(text, r.brief) {
			t.Errorf("the verdict does not name %q", r.text)
		}
	}
}

// Users search the manual for the words of their verdict.
func TestTheManualExplainsEveryPhrase(t *testing.T) {
	page, err := os.ReadFile("../../../docs/services/verdicts.md")
	if err != nil {
		t.Fatal(err)
	}
	v := sampled(t, 1200)
	v.Complete.LongestDelay = time.Hour
	v.Env.Preemptions = 2
	v.Env.Host.Fakes[0].Name = "db"
	v.Env.Host.Fakes[0].Caveat = "it is a model"
	all := slices.Concat(assumed(v.Env.Test, v), v.gaps())
	v.Env.Host.Control = new(schedule.Control)
	all = append(all, uncontrolled(v.Env.Test, v)...)
	for _, b := range boundTable {
		all = append(all, remark{brief: b.brief})
	}
	for _, r := range all {
		if !strings.Contains(string(page), "`"+r.brief+"`") {
			t.Errorf("docs/services/verdicts.md does not explain %q", r.brief)
		}
	}
}
