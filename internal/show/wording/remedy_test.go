package wording

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
)

// The flag --property takes one name, so the command alone is only a part of the step.
func TestAStepNamesThePropertiesThatItsCommandLacks(t *testing.T) {
	r := &explorer.Report{
		Properties: []explorer.PropertyReport{
			{Name: "safe", Verdict: explorer.Incomplete},
			{Name: "live", Verdict: explorer.Incomplete},
		},
		Effort: &explorer.Effort{Remedy: &explorer.Remedy{
			Lowered:  map[string]int{"agents": 2},
			Forecast: &explorer.Forecast{Effort: 2, Properties: []string{"safe", "live"}},
		}},
	}
	reader := Reader{Explore: func(flags ...string) string { return strings.Join(flags, " ") }}
	want := `for "safe", and then likewise for "live", run --property safe --effort 2 --aim holds`
	if got := remedy(r, reader); !strings.HasSuffix(got, want) {
		t.Errorf("the step is %q", got)
	}
}

func TestAForecastOfAFractionClaimsNoWholeEffort(t *testing.T) {
	got := forecast(&explorer.Remedy{Forecast: &explorer.Forecast{Effort: 1, MemoryBytes: 95_000_000}})
	if want := "the whole proof may fit into an effort of 1, and needs at least 95 MB"; got != want {
		t.Errorf("the forecast is %q", got)
	}
}
