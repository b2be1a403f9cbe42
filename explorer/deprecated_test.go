//lint:file-ignore SA1019 the former names are what is tested

package explorer_test

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

func TestFormerNames(t *testing.T) {
	o := explorer.Options{KeepGoing: true, Cover: true, NoReduction: true, Graph: explorer.LabelGraph}
	sys := made(t, "mark1", model.Config{})
	plain := explore(t, sys, o)
	sys.Alike = [][]model.ID{{2, 3}}
	o.Reduce = []explorer.Reduction{explorer.Symmetry, explorer.Dead}
	r := explore(t, sys, o)
	if r.Verdict != plain.Verdict || len(r.Notes) != 2 || !slices.Equal(r.Reduce, []string{"dead", "symmetry"}) {
		t.Errorf("%s with the reductions %q and the notes %q", r.Verdict, r.Reduce, r.Notes)
	}
	n := len(*r.Unhandled)
	r.Unhandled = nil // as in a report that a release has stored
	c, err := explorer.Compare(r, plain)
	if err != nil {
		t.Fatal(err)
	}
	if n == 0 || len(*r.Awry) != n || len(c.StillAwry) != n || c.Older.AwryPairs != n || c.Newer.AwryPairs != n || c.NewlyAwry == nil {
		t.Errorf("%d messages are unhandled, but the comparison is %+v", n, c)
	}
}
