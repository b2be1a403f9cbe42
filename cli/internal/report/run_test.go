package report

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/cluster"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/validate"
)

func TestRunEndsWithItsVerdict(t *testing.T) {
	valid := &validate.Report{Verdict: validate.Valid, Steps: 7}
	invalid := &validate.Report{Verdict: validate.Invalid, FirstInvalid: &validate.Problem{Reason: "no such step"}}
	violated := &validate.Report{Verdict: validate.Violated, Violation: &validate.Violation{Property: "safe", NoPath: "none"}}
	assuming := &validate.Report{Verdict: validate.Valid, Steps: 7, Assumes: map[string]string{"no panic": "an expiry counts"}}
	fine := &cluster.History{Operations: 2, Linearizable: new(true)}
	stale := &cluster.History{Linearizable: new(false), Unexplained: []cluster.Operation{{}}}
	for _, tt := range []struct {
		verdict string
		traces  *validate.Report
		history *cluster.History
		want    string
	}{
		{"valid", valid, nil, "valid: all 7 steps"},
		{"valid", valid, fine, "linearizable: the history of 2 operations"},
		{"valid", assuming, fine, "valid: all 7 steps; assuming the expiries named above"},
		{"invalid", invalid, fine, "invalid: step 0 of agent 0"},
		{"violated", violated, fine, "violated: safe, after step 0 of agent 0"},
		{cluster.NotLinearizable, valid, stale, "not linearizable: no order of the requests explains the answers"},
		{cluster.Failed, valid, fine, "failed: a node failed"},
		{cluster.Halted, valid, nil, "halted: an agent halted"},
		{cluster.Unknown, valid, &cluster.History{}, "unknown: not everything could be checked"},
	} {
		var run, validation terminal.Page
		WriteRun(&run, &cluster.Report{Verdict: tt.verdict, Validation: tt.traces, History: tt.history}, &model.System{})
		WriteValidation(&validation, tt.traces, &model.System{})
		last := "\n" + tt.want + "\n"
		if !strings.HasSuffix(run.String(), last) || tt.traces.Verdict != validate.Valid && !strings.HasSuffix(validation.String(), last) {
			t.Errorf("want %q last:\n%s\n%s", tt.want, &run, &validation)
		}
	}
}

func TestAValidVerdictPointsToItsNotes(t *testing.T) {
	var page terminal.Page
	WriteValidation(&page, &validate.Report{Verdict: validate.Valid, Steps: 7, Notes: []string{"a message is lost"}}, &model.System{})
	const want = "\nnote: a message is lost\n\nvalid: a behaviour of the model, in all 7 steps; but no search has tried what the notes name; no property was judged\n"
	if !strings.HasSuffix(page.String(), want) {
		t.Errorf("the page is\n%s", &page)
	}
}

func TestAValidVerdictNamesTheExpiriesThatItAssumes(t *testing.T) {
	var page terminal.Page
	excused := validate.Property{Name: "one holder", Kind: "always", Verdict: "holds"}
	r := &validate.Report{Verdict: validate.Valid, Steps: 7, Properties: []validate.Property{excused}}
	r.Assumes = map[string]string{excused.Name: "an expiry counts"}
	WriteValidation(&page, r, &model.System{Properties: []model.Property{{Name: excused.Name}}})
	const want = `  "one holder" would be violated, but an expiry counts

valid: a behaviour of the model, in all 7 steps; assuming the expiries named above
`
	if !strings.HasSuffix(page.String(), want) {
		t.Errorf("the page is\n%s", &page)
	}
}
