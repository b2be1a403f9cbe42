package verdict

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
)

// premises finds what the result of a search that is over rests on.
type premises struct{ *search.Search }

// Premises returns the assumptions of a decision about the system of a search that is over, and notes
// about them. isExhaustive is as for Of.
func (d *Decision) Premises(s *search.Search, isExhaustive bool) (assumptions, notes []string) {
	r := premises{s}
	assumptions = slices.Concat(d.assumptionsOf(r.System()), r.assumedStops(), r.uncheckedStarts(), r.skippedMoves(), r.forcedActions(), r.arrivals(), r.strongFairness())
	if r.Left == 0 && isExhaustive && r.Panic == nil && r.Worst() < 0 {
		assumptions = append(assumptions, DiskAssumptions(s)...)
	}
	if r.needsAllRuns(isExhaustive) {
		ofChoices := ChoiceAssumptions(s)
		assumptions = append(assumptions, ofChoices...)
		if ofChoices != nil && r.Sys.Model.TimersLast {
			notes = append(notes, "timers can wait for ever, because a set repeats a message whose receiver chooses each time: to choose once, use a bag")
		}
	}
	return assumptions, notes
}

// assumptionsOf returns what a system assumes about faults, partitions and time.
func (d *Decision) assumptionsOf(sys *model.System) (assumptions []string) {
	for _, a := range sys.Assumptions {
		assumptions = append(assumptions, a.Name)
	}
	assumptions = append(assumptions, premisesOfVersions(sys)...)
	if cuts := sys.AllCuts(); len(cuts) > 0 && len(sys.Cuts) > 0 {
		const mostNamed = 3
		text := "one of the system's " + printable.Plural(int64(len(cuts)), "cut")
		if len(cuts) <= mostNamed {
			var names []string
			for _, c := range cuts {
				names = append(names, "a cut "+walk.Sides(sys, c))
			}
			text = printable.Enumerate(names, "or")
		}
		assumptions = append(assumptions, "every partition is "+text)
	}
	if text := d.assumptionAboutBreaks(sys); text != "" {
		assumptions = append(assumptions, text)
	}
	if sys.TimersLast {
		assumptions = append(assumptions, "timers expire only when no message can be delivered")
	}
	switch {
	case d.IsWithoutClocks:
	case sys.Drift > 0:
		assumptions = append(assumptions, "clocks drift by at most "+printable.Plural(int64(sys.Drift), "tick"))
	case sys.HasCountdowns():
		assumptions = append(assumptions, "clocks do not drift")
	}
	return assumptions
}

// premisesOfVersions returns what a rolling upgrade assumes about its agents, each clause once.
func premisesOfVersions(sys *model.System) (clauses []string) {
	for _, node := range sys.Agents {
		if node.Versions() == nil {
			continue
		}
		for _, clause := range node.Versions().Premises(sys) {
			if !slices.Contains(clauses, clause) {
				clauses = append(clauses, clause)
			}
		}
	}
	return clauses
}

// arrivals returns an assumption if a property needs the messages of a set. A set stands for losses only where it is enough that a message
// need not arrive: in a fair run, and at an end, each has arrived.
func (r premises) arrivals() []string {
	needsArrivals := r.Checker.Any(func(p *property.Property) bool { return p.Kind.Liveness() || p.ByEnd() })
	sys := r.Sys.Model
	_, limitsDrops := sys.Budgets[model.Drops]
	switch {
	case sys.Network != model.Set || !needsArrivals:
		return nil
	case !sys.Lossy:
		return []string{"every message arrives in the end"}
	case limitsDrops: // once the drops are used up, an old message can do the job of a retry
		return []string{"the network repeats every message that it has not lost"}
	}
	return nil
}

// strongFairness returns an assumption if a property of infinite runs can rest on it, as one that needs a retry to get through any number of losses.
func (r premises) strongFairness() []string {
	isStrong := slices.ContainsFunc(r.Sys.Model.Fairness, func(f model.Fairness) bool { return f.Strong })
	if !isStrong || !r.Checker.Any(func(p *property.Property) bool { return p.Kind.Liveness() }) {
		return nil
	}
	return []string{"a move with strong fairness happens if it is possible again and again"}
}

// Fairness returns a clause that says which runs of a system are fair.
func Fairness(sys *model.System) string {
	moves := []string{"each message"}
	if sys.Network.Ordered() {
		moves[0] = "each queue"
	}
	for _, node := range sys.Agents {
		for _, a := range node.Actions() {
			if name := strconv.Quote(a.Name); a.Fair && !slices.Contains(moves, name) {
				moves = append(moves, name)
			}
		}
	}
	if sys.HasCountdowns() {
		moves = append(moves, "the clock")
	}
	if sys.SlowRestarts {
		moves = append(moves, "each recovery")
	}
	if call.HasNotices(sys) {
		moves = append(moves, "each notice")
	}
	text := "weak for " + printable.Enumerate(moves, "and")
	if len(sys.Fairness) > 0 {
		text = "that of System.Fairness, and otherwise " + text
	}
	return text
}

// assumedStops returns what the properties assume about infinite runs.
func (r premises) assumedStops() (assumptions []string) {
	for i := range r.Checker.Properties {
		if p := &r.Checker.Properties[i]; p.Stop != nil && p.Stop.Name != "" {
			assumptions = append(assumptions, fmt.Sprintf("%s (for %q)", p.Stop.Name, p.Name))
		}
	}
	return assumptions
}

// uncheckedStarts returns an assumption for each refinement whose start lies in a real run, before the search begins.
func (r premises) uncheckedStarts() (assumptions []string) {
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

// skippedMoves returns an assumption for each property of moves that reads the messages in flight. It is not evaluated for a move that changes only those.
func (r premises) skippedMoves() (assumptions []string) {
	for i := range r.Checker.Properties {
		if p := &r.Checker.Properties[i]; p.ByMove() && p.ReadsNetwork {
			assumptions = append(assumptions, fmt.Sprintf("%q need not hold for a move that changes only the messages in flight", p.Name))
		}
	}
	return assumptions
}

// forcedActions returns an assumption if the system's own fairness demands actions that are not declared Fair, such as the inputs of clients.
func (r premises) forcedActions() []string {
	if len(r.Sys.Model.Fairness) == 0 || !r.Checker.Any(func(p *property.Property) bool { return p.Kind.Liveness() }) {
		return nil
	}
	fairness, err := global.NewFairness(r.Sys)
	if err != nil { // the check of the property has reported it, or was never made
		return nil
	}
	var names []string
	for agent, node := range r.Sys.Model.Agents {
		for _, a := range node.Actions() {
			step := &local.Transition{Effect: &local.Effect{Kind: model.Act, Action: a.Name}}
			if name := strconv.Quote(a.Name); !a.Fair && len(fairness.Of(-1, agent, step)) > 0 && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	if names == nil {
		return nil
	}
	return []string{"fair runs cannot leave out " + printable.Enumerate(names, "or")}
}
