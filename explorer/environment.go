package explorer

import (
	"fmt"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// assumptionsOf returns what a system assumes about faults, partitions and time.
func assumptionsOf(sys *model.System) (assumptions []string) {
	for _, a := range sys.Assumptions {
		assumptions = append(assumptions, a.Name)
	}
	if cuts := sys.AllCuts(); len(cuts) > 0 && len(sys.Cuts) > 0 {
		const mostNamed = 3
		text := "one of the system's " + printable.Plural(int64(len(cuts)), "cut")
		if len(cuts) <= mostNamed {
			var names []string
			for _, c := range cuts {
				names = append(names, c.String())
			}
			text = printable.Enumerate(names, "or")
		}
		assumptions = append(assumptions, "every partition is "+text)
	}
	if sys.TimersLast {
		assumptions = append(assumptions, "timers expire only when no message can be delivered")
	}
	switch {
	case sys.Drift > 0:
		assumptions = append(assumptions, "clocks drift by at most "+printable.Plural(int64(sys.Drift), "tick"))
	case sys.HasCountdowns():
		assumptions = append(assumptions, "clocks do not drift")
	}
	return assumptions
}

// assumedStops returns what the properties assume about infinite runs.
func (r *reporter) assumedStops() (assumptions []string) {
	for i := range r.Checker.Properties {
		if p := &r.Checker.Properties[i]; p.Stop != nil && p.Stop.Name != "" {
			assumptions = append(assumptions, fmt.Sprintf("%s (for %q)", p.Stop.Name, p.Name))
		}
	}
	return assumptions
}

// uncheckedStarts returns an assumption for each refinement whose start lies in a real run, before the search begins.
func (r *reporter) uncheckedStarts() (assumptions []string) {
	for i := range r.Checker.Properties {
		p := &r.Checker.Properties[i]
		_, hasStart := p.AtStart(&model.System{})
		_, isChecked := p.AtStart(r.Sys.Model)
		if hasStart && !isChecked {
			assumptions = append(assumptions, fmt.Sprintf("the real run satisfies %q up to %s", p.Name, r.Sys.Model.Snapshot.From))
		}
	}
	return assumptions
}

// expiredTimers returns the names of the timers that are possible in an expanded state, or nil if the table of
// local transitions has to tell. In an environment, that table also contains timers whose turn never comes.
func (r *retracer) expiredTimers() map[string]bool {
	if r.Sys.Env == nil || r.Found == nil {
		return nil
	}
	expired := map[string]bool{}
	var moves []global.Move
	visit := func(f *global.State, _ int, inconsistent bool) {
		if inconsistent || !r.hasOtherTimer(f, expired) || r.IsBeyond(f) {
			return
		}
		moves, _ = r.Sys.MovesInto(moves, *f) // an error means that the search ended before this state
		r.SpendOnMoves(f, len(moves))
		for _, m := range moves {
			if m.Needs&r.Sys.Env.Timer != 0 {
				expired[m.Action] = true
			}
		}
	}
	ending := r.Pass(0, func() { r.Found.Expanded(visit) })
	if ending != search.Completed {
		return nil
	}
	return expired
}

// hasOtherTimer reports whether the table has a timer for an agent in a state that is not among some names.
func (r *retracer) hasOtherTimer(f *global.State, names map[string]bool) bool {
	for a, state := range f.Agents {
		for _, tr := range r.Sys.Agents[a].States[state].Own {
			if tr.Needs&r.Sys.Env.Timer != 0 && !names[tr.Action] {
				return true
			}
		}
	}
	return false
}
