package wording

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

var effort = &explorer.Effort{Proved: []string{"ordered"}, Smaller: []explorer.SmallerSetting{
	{Lowered: map[string]int{"agents": 2, "terms": 1}, States: 10, Holds: []string{"safe"}, Violated: []string{"live"}, Flags: []string{"first"}},
	{Lowered: map[string]int{"agents": 2}, States: 50, Holds: []string{"safe"}, Violated: []string{"live"}, Flags: []string{"second"}},
	{Lowered: map[string]int{"terms": 1}, States: 90, Holds: []string{"safe", "live"}},
}}

func TestProperty(t *testing.T) {
	for _, test := range []struct {
		name    string
		verdict explorer.Verdict
		want    string
	}{
		{"safe", explorer.Incomplete, "holds with terms=1; and with agents=2"},
		{"live", explorer.Incomplete, "holds with terms=1"},
		{"other", explorer.Incomplete, ""},
		{"safe", explorer.Violated, ""},
		{"ordered", explorer.Holds, "proved"},
	} {
		if got := byEffort(effort, explorer.PropertyReport{Name: test.name, Verdict: test.verdict}); got != test.want {
			t.Errorf("%s, %s: %q, want %q", test.name, test.verdict, got, test.want)
		}
	}
}

func TestTheLargestSettingWithAViolation(t *testing.T) {
	reader := Reader{Explore: func(flags ...string) string { return strings.Join(flags, " ") }}
	want := []string{`"live" is violated with agents=2, but no such path was found here; to see it, run second --property live`}
	if diff := cmp.Diff(want, open(&explorer.Report{Effort: effort}, reader)); diff != "" {
		t.Error(diff)
	}
}

func TestRunsCountsTheSampleOfLiveness(t *testing.T) {
	sampled := &explorer.Effort{SampledRuns: map[string]int64{"p": 3}}
	for kind, want := range map[model.PropertyKind]string{model.KindAlways: "", model.KindEventually: "; liveness was sampled in 3 fair runs"} {
		got := fairRuns(&explorer.Report{Effort: sampled, Properties: []explorer.PropertyReport{{Name: "p", Kind: kind.String(), Verdict: explorer.Incomplete}}})
		if got != want {
			t.Errorf("with a property of the kind %s: %q, want %q", kind, got, want)
		}
	}
}

func TestAnyFaults(t *testing.T) {
	proof := &explorer.Effort{AnyNumberOf: []string{"drops", "partitions", "crashes"}}
	if got, want := anyNumberOf(&explorer.Report{Effort: proof}), ", with any number of losses, partitions and crashes"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	ofSome := &explorer.Report{Effort: &explorer.Effort{AnyNumberOf: []string{"restarts"}}}
	ofSome.Agents, ofSome.Restart = 3, model.IDs(2)
	if got, want := anyNumberOf(ofSome), ", with any number of restarts (only of agents 1 and 2)"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if got := anyNumberOf(&explorer.Report{Effort: effort}); got != "" {
		t.Errorf("without a proof: %q", got)
	}
}

func TestShareOfWalks(t *testing.T) {
	for walks, want := range map[int64]string{0: "none", 19: "19", 20: "1%", 1999: "99%", 2000: "100%"} {
		sampled := &explorer.Effort{SampledWalks: 2000, WalksReaching: map[string]int64{"p": walks}}
		got := byEffort(sampled, explorer.PropertyReport{Name: "p", Verdict: explorer.Holds})
		if want := "reached after 0 moves, and by " + want + " of 2,000 walks"; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestATestNamesTheAgentsThatCanFail(t *testing.T) {
	r := &explorer.Report{Verdict: explorer.Holds}
	r.Agents, r.Restart, r.Crash = 3, []model.ID{1, 2}, model.IDs(3)
	if got := strings.Join(OfTest(r).Premises, "\n"); !strings.HasSuffix(got, "\nfaults allowed: any number of restarts (only of agents 1 and 2), any number of crashes") {
		t.Error(got)
	}
}
