package service

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/testonly/reference/random"
)

// TestSampledViolations counts the violations that only random executions find, because they lie beyond the default
// bounds. Each of them must happen in the reference, too.
func TestSampledViolations(t *testing.T) {
	services := longtest.Scale(1, 30)
	counts := tally{}
	compareRandom(t, services, random.Small, func(_ uint64, p random.Program) error { return sampleBeyondBounds(t, p, counts) })
	sampled, all := counts[onlySampled], counts[onlySampled]+counts[withinBounds]
	t.Logf("only random executions find %d of %d violations: %.1f %%", sampled, all, 100*float64(sampled)/float64(all))
	if longtest.Enabled() && sampled == 0 {
		t.Error("no violation has been replayed in the reference")
	}
}

const withinBounds, onlySampled = "within the bounds", "only sampled"

// ban is a property: the measure never has a value, or not at the end.
type ban struct {
	measure int
	atEnd   bool
}

// sampleBeyondBounds counts the violations of a program with each possible ban.
func sampleBeyondBounds(t *testing.T, p random.Program, counts tally) error {
	const maxStates = 500
	seen := map[ban]bool{} // also in rounds with wrong guesses
	a := adaptWithSites(withoutProperties(p))
	watch := func(atEnd bool) func(model.View) error {
		return func(v model.View) error {
			seen[ban{random.Measure(a.read(v)), atEnd}] = true
			return nil
		}
	}
	a.Properties = []model.Property{model.Always("watch", watch(false)), model.AtEnd("watch the end", watch(true))}
	found, err := a.search(t, 0, maxStates)
	if err != nil {
		return err
	}
	if found.Violation != nil { // a property of the rules, which has ended the search
		return classify(t, withoutProperties(p), counts)
	}
	reached := map[ban]bool{}
	for s := range found.reached.states {
		reached[ban{random.Measure(s), false}] = true
		reached[ban{random.Measure(s), found.reached.ends[s]}] = true
	}
	counts[withinBounds] += len(reached)
	for _, b := range slices.SortedFunc(maps.Keys(seen), compareBans) {
		if err == nil && !reached[b] {
			err = classify(t, b.in(p), counts)
		}
	}
	return err
}

func compareBans(a, b ban) int { return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) }

// in returns a program whose only property is the ban.
func (b ban) in(p random.Program) random.Program {
	p = withoutProperties(p)
	if b.atEnd {
		p.NotAtEnd = b.measure
	} else {
		p.Never = b.measure
	}
	return p
}

// classify counts the violation of a program, if it has one, and replays it.
func classify(t *testing.T, p random.Program, counts tally) error {
	a := adaptWithSites(p)
	finder := withinBounds
	found, err := a.search(t, setup.Sampling, 0)
	if err == nil && found.Violation == nil {
		finder = onlySampled
		found, err = a.search(t, 0, 0)
	}
	if err != nil || found.Violation == nil {
		return err
	}
	counts[finder]++
	return a.confirm(t, found.Violation.Moves, found.Report.Violation.Property)
}

// confirm returns an error unless some moves violate a property in the reference.
func (a *adapter) confirm(t *testing.T, moves []rules.Move, property string) error {
	r, err := a.record(t, nil, func(r *recording) {
		for i := 0; i < len(moves) && len(r.points) == i+1; i++ {
			r.make(moves[i])
		}
	})
	if err != nil {
		return err
	}
	last := r.points[len(r.points)-1].status
	if len(r.points) <= len(moves) || last.Violated != property && !a.violates(last.State, last.IsEnd)[property] {
		return fmt.Errorf("%q is not violated after%s", property, listMoves(r.points[1:]))
	}
	return r.replay(t)
}
