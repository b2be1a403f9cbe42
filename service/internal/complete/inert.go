package complete

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/merge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// A call is dead if it changes neither the present data nor any data that can follow it: a read, or a
// repeated idempotent write. A dead stray is dropped. A dead call is constant if it also gets the same
// answer from all that data.
//
// A round guesses this from the changes of data that are known so far, and checks its guesses against
// all changes that it has seen. That suffices. Suppose that an execution has a change which the round
// has not seen, and take the first. All data before it is known, so the guesses hold up to there, and the
// round has made the same change.

// inertness is how little a call can do, from some data on.
type inertness uint8

const (
	alive inertness = iota
	dead
	constant
)

// inert makes the guesses of one round.
type inert struct {
	rules   *bounds.Rules
	changes *merge.Changes
	known   map[inertKey]inertness
	guesses []inertGuess
}

type inertKey struct {
	call *process.Call
	node *history.Node // nil if the call is exact
	data *fake.Data
}

type inertGuess struct {
	call rules.Stray
	data *fake.Data
	is   inertness
}

func (n *inert) guess(call rules.Stray, data *fake.Data) inertness {
	key := inertKey{call: call.Call, data: data}
	if !call.Call.Traits.Has(fake.Exact) {
		if n.rules.Clock != bounds.NoClock { // its function can read the clock
			return alive
		}
		key.node = call.Node
	}
	is, known := n.known[key]
	if !known {
		is = n.evaluate(call, data)
		n.known[key] = is
		if is != alive {
			n.guesses = append(n.guesses, inertGuess{call, data, is})
		}
	}
	return is
}

func (n *inert) evaluate(call rules.Stray, data *fake.Data) inertness {
	answer := n.rules.LateOutcome(call, data, 0).Answer
	is := constant
	if answer == nil || !call.Call.Traits.Has(fake.Exact) { // these never go first
		is = dead
	}
	for later := range n.changes.Walk(data) {
		switch o := n.rules.LateOutcome(call, later, 0); {
		case o.Data != later || o.Failure != nil || o.Timed:
			return alive
		case o.Answer != answer:
			is = dead
		}
	}
	return is
}

// confirm reports whether all guesses hold for the changes that are known now, and there was time to see it.
func (n *inert) confirm(isLate func() bool) bool {
	return !slices.ContainsFunc(n.guesses, func(g inertGuess) bool { return isLate() || n.evaluate(g.call, g.data) < g.is })
}

// dropDeadStrays removes the dead strays from a new state.
func (n *inert) dropDeadStrays(s *rules.State) {
	isDead := func(stray rules.Stray) bool {
		// The end of its session drops a stray soon, and a guess would ask the engine about data that it never meets.
		return stray.Call.Session == "" && n.guess(stray, s.Data[stray.Call.Fake]) != alive
	}
	if slices.ContainsFunc(s.Strays, isDead) {
		s.Strays = slices.DeleteFunc(slices.Clone(s.Strays), isDead)
	}
}
