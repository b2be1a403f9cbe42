package verdict

import (
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/sample"
	"github.com/caulk-go/caulk/service/internal/search"
)

func TestAWeakSampleSaysSo(t *testing.T) {
	sampled := &explorer.Report{Bounds: []explorer.Bound{{Name: explorer.BoundEffort}}}
	notes := func(samples int, stats sample.Stats) string {
		stats.Executions = samples
		v := &Verdict{Report: sampled, Result: &search.Result{Samples: stats}}
		return strings.Join(append(sampleEnds(v).lines(searched), sampleWarnings(v)...), "\n")
	}
	if text := notes(fewSamples, sample.Stats{}); text != "" {
		t.Errorf("a good sample has the notes\n%s", text)
	}
	text := notes(10, sample.Stats{Cut: 6, GivenUp: 3, Unmet: "paid: no row"})
	for _, want := range []string{"1 of the random executions to the end", "6 of the random executions until", "warning: 3 random executions did not reach the end", `"paid: no row"`, "warning: so few"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in\n%s", want, text)
		}
	}
}

func TestOnlyATestWithAtEndReadsOfIt(t *testing.T) {
	v := sampled(t, 10)
	v.Samples.Cut = 6
	v.Samples.GivenUp = 3
	v.Complete.LongestDelay = time.Minute
	if text := strings.Join(v.Notes(), "\n"); strings.Contains(text, "AtEnd") {
		t.Errorf("without the property, the notes are\n%s", text)
	}
	v.Report.Properties = append(v.Report.Properties, explorer.PropertyReport{Kind: model.KindAtEnd.String(), Tested: 1})
	if text := strings.Join(v.Notes(), "\n"); strings.Count(text, "AtEnd") != 3 {
		t.Errorf("with the property, the notes are\n%s", text)
	}
}

// The manual has a row for each bound, as verdicts name it, and for each assumption.
func TestTheManualHasEveryNumber(t *testing.T) {
	page := func(name string) string {
		text, err := os.ReadFile("../../../docs/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	if n := reflect.TypeFor[bounds.Bounds]().NumField(); n != len(boundTable) {
		t.Fatalf("%d bounds, but %d rows", n, len(boundTable))
	}
	for i, b := range boundTable {
		row := fmt.Sprintf("| `%s` | %s | %s |", reflect.TypeFor[bounds.Bounds]().Field(i).Name, b.usual, b.omits)
		if !strings.Contains(row, "`"+b.name+"`") || !strings.Contains(page("reference/service-rules.md"), row) {
			t.Errorf("the bound %s lacks the row %s", b.name, row)
		}
	}
	for field := range reflect.TypeFor[rules.Assumptions]().Fields() {
		if !strings.Contains(page("reference/service-rules.md"), "`"+field.Name+"`") {
			t.Errorf("the assumption %s is not in the manual", field.Name)
		}
	}
}
