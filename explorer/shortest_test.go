package explorer_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/model"
)

func TestReportSaysWhetherItsPathIsShortest(t *testing.T) {
	sys := wiped(t, "mark2", 3)
	reduced := func(o explorer.Options) *explorer.Report {
		r, err := explorer.ExploreReduced(t.Context(), sys, o, 1)
		if err != nil || !r.Reduced {
			t.Fatal("no reduced search:", err)
		}
		return r
	}
	whole := reduced(explorer.Options{KeepGoing: true})
	breadthFirst := explore(t, sys, explorer.Options{})
	stored, _ := json.Marshal(breadthFirst)
	var earlier explorer.Report
	if err := json.Unmarshal([]byte(strings.Replace(string(stored), `"shortest":true,`, "", 1)), &earlier); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		report              *explorer.Report
		isShortest, hasNote bool
	}{
		"breadth first":        {breadthFirst, true, false},
		"a short effort":       {explore(t, sys, explorer.Options{Effort: 1}), true, false},
		"reduced, going on":    {whole, true, false},
		"reduced, unconfirmed": {reduced(explorer.Options{KeepGoing: true, MaxStates: whole.States * 3 / 4}), false, false},
		"liveness":             {explore(t, made(t, "twophase-blocking", model.Config{}), explorer.Options{}), false, false},
		"an earlier release":   {&earlier, false, false},
		"depth first":          {explore(t, sys, explorer.Options{Search: explorer.DFS}), false, true},
		"random":               {explore(t, sys, explorer.Options{Search: explorer.Random}), false, true},
		"a hunt":               {spend(t, sys, explorer.Options{}, littleWork, only(schedule.Hunting)), false, true},
	} {
		v := c.report.Violation
		if v == nil {
			t.Errorf("%s: no violation", name)
			continue
		}
		hasNote := slices.Contains(wording.OfTest(c.report).Notes, "Note: a shorter path may exist")
		if v.IsShortest != c.isShortest || hasNote != c.hasNote {
			t.Errorf("%s: IsShortest is %t, and the text has the note: %t", name, v.IsShortest, hasNote)
		}
		if v.IsShortest && v.Moves != breadthFirst.Violation.Moves {
			t.Errorf("%s: %d moves, but %d are enough", name, v.Moves, breadthFirst.Violation.Moves)
		}
	}
}
