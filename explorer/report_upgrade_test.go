package explorer_test

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

func TestAStoredReportIsUpgraded(t *testing.T) {
	const met = "a proof has met a violation of safe"
	factors := []explorer.Factor{{Name: "agents"}}
	for name, c := range map[string]struct {
		stored string
		want   explorer.Report
	}{
		"unhandled messages": {
			`{"reduce": ["dead"], "awry": [{"agent_state": "I0", "message": "Accept", "moves": 3}]}`,
			explorer.Report{Unhandled: &[]explorer.Unhandled{{AgentState: "I0", Message: "Accept", Moves: 3}}},
		},
		"a violation without a path": {
			`{"caveats": [{"kind": "smaller-violation", "text": "` + met + `"}, {"kind": "smaller-violation", "text": "so"}]}`,
			explorer.Report{Caveats: []explorer.Caveat{{Kind: explorer.CaveatUnrepeated, Text: met}, {Kind: explorer.CaveatSmallerViolation, Text: "so"}}},
		},
		"the advice": {
			`{"effort": {"factors": [{"name": "agents"}], "remedy": {}}}`,
			explorer.Report{Effort: &explorer.Effort{Factors: factors, Remedy: &explorer.Remedy{Lower: "agents"}}},
		},
	} {
		var twins explorer.TwinsReport
		if err := json.Unmarshal([]byte(`{"fixed": `+c.stored+`}`), &twins); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if diff := cmp.Diff(&c.want, twins.Fixed); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestAStoredComparisonIsUpgraded(t *testing.T) {
	const stored = `{"older": {"states": 4, "awry_pairs": 1}, "newer": {"awry_pairs": 2}, "broke": true, "newly_awry": [{"met": true}], "still_awry": [{}]}`
	var got explorer.Comparison
	if err := json.Unmarshal([]byte(stored), &got); err != nil {
		t.Fatal(err)
	}
	want := explorer.Comparison{
		Older: explorer.Side{States: 4, UnhandledPairs: 1}, Newer: explorer.Side{UnhandledPairs: 2}, Broke: true,
		NewlyUnhandled: []explorer.PairChange{{Met: true}}, StillUnhandled: []explorer.PairChange{{}},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestReadingChangesNoReportOfToday(t *testing.T) {
	r := explore(t, made(t, "mark1", model.Config{}), explorer.Options{})
	if len(r.Caveats) == 0 || len(*r.Unhandled) == 0 {
		t.Fatalf("the report has nothing to upgrade: %+v", r)
	}
	if diff := cmp.Diff(encoded(t, r), encoded(t, reread(t, r))); diff != "" {
		t.Errorf("(-written +read):\n%s", diff)
	}
}

func encoded(t *testing.T, r *explorer.Report) string {
	t.Helper()
	text, err := json.MarshalIndent(r, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// reread returns a report as it is read from a file.
func reread(t *testing.T, r *explorer.Report) *explorer.Report {
	t.Helper()
	read := new(explorer.Report)
	if err := json.Unmarshal([]byte(encoded(t, r)), read); err != nil {
		t.Fatal(err)
	}
	return read
}
