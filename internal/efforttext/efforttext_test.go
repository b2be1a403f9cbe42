package efforttext

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

var effort = &explorer.Effort{OnSet: []string{"ordered"}, Smaller: []explorer.SmallerSetting{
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
		{"ordered", explorer.Holds, "proved on a set"},
	} {
		if got := Property(effort, explorer.PropertyReport{Name: test.name, Verdict: test.verdict}); got != test.want {
			t.Errorf("%s, %s: %q, want %q", test.name, test.verdict, got, test.want)
		}
	}
}

func TestDoubts(t *testing.T) {
	want := []Doubt{{`"live" is violated with agents=2, but that path is no violation here`, []string{"second", "--property", "live"}}}
	if diff := cmp.Diff(want, Doubts(effort)); diff != "" {
		t.Error(diff)
	}
}

func TestExtentNamesUncheckedLiveness(t *testing.T) {
	for kind, want := range map[model.PropertyKind]bool{model.KindAlways: false, model.KindEventually: true} {
		text := Extent(&explorer.Effort{}, &model.System{Properties: []model.Property{{Kind: kind}}})
		if strings.Contains(text, "does not check liveness") != want {
			t.Errorf("with a property of the kind %s: %s", kind, text)
		}
	}
}
