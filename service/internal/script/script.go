// Package script follows a given path through the rules. It never chooses where to look for a violation, and knows no strategy.
//
// A path comes in one of four forms:
//
//   - Moves of this run are executed exactly, and without any shortcut (this file). That confirms a violation, or runs it under a debugger.
//   - Cues are moves that still mean something when others have changed (cues.go). They serve to shrink an execution (shrink.go), and to
//     repeat it with more turns for its loops (parking.go).
//   - Names are the steps of a path file, which can come from another version of the service or of caulk (stored.go).
//   - Events are the steps of a file of release v0.1.0 (old.go).
//
// The result is always an execution of package rules. So a violation in it is real, however tolerantly the path was read.
package script

import (
	"cmp"
	"errors"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/setup"
)

// Path is moves from the start, with the rules of their direct execution.
type Path struct {
	Rules *rules.Rules
	Moves []rules.Move
}

// Execute makes moves directly, up to a violation of a property, a failure, or a move that is not possible. limit is the time for
// one evaluation of the property. An error is history.ErrStale, or means that the test cannot be checked.
func Execute(t *setup.Test, moves []rules.Move, property string, limit time.Duration) (*judge.Execution, error) {
	follow := func(r *rules.Rules) *judge.Execution {
		return t.DirectMonitor(r, []string{property}, limit).Follow(moves)
	}
	e := follow(retainingRules(t))
	e.Audit()
	if e.Rules.Table.Retains() && e.Rules.Table.Err() != nil {
		e = follow(t.DirectRules())
	}
	// After a search has ended, nothing else would start again.
	for tries := 0; history.IsDisturbed(e.Rules.Table.Err()) && tries < setup.MaxStale; tries++ {
		e = follow(t.DirectRules())
	}
	return e, Refusal(e)
}

// retainingRules returns direct rules that retain their processes if that pays.
func retainingRules(t *setup.Test) *rules.Rules {
	r := t.DirectRules()
	if t.ShouldRetain() {
		r.Table.RetainProcesses()
	}
	return r
}

// Refusal returns why an execution shows that the test cannot be checked, or nil.
func Refusal(e *judge.Execution) error {
	err := cmp.Or(e.Rules.Table.Err(), e.Rules.Table.Host.Err())
	if err == nil && e.Violated() == process.Refused {
		return errors.New(e.Failures[0].Reason)
	}
	return err
}

// WithAllDelays adapts moves that were made with the delays up to the longest, and have led to a state: it lets more time pass where they
// need it. If they have reached the end, it continues without faults to the end.
func WithAllDelays(t *setup.Test, longest time.Duration, moves []rules.Move, last *rules.State) (adapted []rules.Move) {
	if longest == t.Assume.Settle {
		return moves
	}
	toEnd := last.Pause.Over || last.Failure != nil && last.Failure.Property != process.Accepted // others can need all delays
	r := retainingRules(t)
	var patience rules.Patience // of the last wait
	s := r.Start()
	for s != nil && s.Failure == nil && (len(moves) > 0 || toEnd && !s.Pause.Over) {
		var m rules.Move
		switch {
		case len(moves) > 0 && r.Allows(s, moves[0]):
			m = moves[0]
			moves = moves[1:]
			if m.Kind == rules.Wait {
				patience = m.Patience()
			}
		case s.Pause.Over:
			return adapted
		default:
			m = r.Next(s, patience)
		}
		adapted = append(adapted, m)
		s = r.Apply(s, m)
	}
	return adapted
}

// Once returns rules for running one path under a debugger: like those of a direct execution, but each process
// runs once, as far as possible. onReplay is called otherwise. The path can have more faults than the test.
func Once(t *setup.Test, moves []rules.Move, onReplay func(n *history.Node)) *rules.Rules {
	t.Faults = rules.Faults{
		Crashes:  max(t.Faults.Crashes, count(moves, func(k rules.Kind) bool { return k.Cost().Crashes > 0 })),
		Timeouts: max(t.Faults.Timeouts, count(moves, func(k rules.Kind) bool { return k.Cost().Timeouts > 0 })),
		Cancels:  max(t.Faults.Cancels, count(moves, func(k rules.Kind) bool { return k.Cost().Cancels > 0 })),
	}
	t.Preemptions = len(moves)
	t.Host.AssumeFeatures()
	t.Host.ExpectMutexes()
	r := t.DirectRules()
	r.Table.RetainForDebugger(onReplay)
	return r
}

func count(moves []rules.Move, counts func(rules.Kind) bool) (n int) {
	for _, m := range moves {
		if counts(m.Kind) {
			n++
		}
	}
	return n
}

// Allows reports whether a move can be made in a state.
//
// Listing the moves runs the functions of all open calls and strays, to see whether they wait or change anything.
// That takes their processes off the path. So it first lists them as if each had an effect. A move that is only in
// this list is an effect that does nothing.
func Allows(r *rules.Rules, s *rules.State, m rules.Move) bool {
	frozen := *r
	frozen.Table = r.Table.Frozen()
	frozen.Machine = frozen.Table
	return frozen.Allows(s, m) || r.Allows(s, m)
}

// JudgeOnce returns the violation of a path that the rules of Once have made, or nil. It runs no process.
func JudgeOnce(t *setup.Test, p Path, properties []string) (*explorer.Violation, error) {
	e := t.DirectMonitor(p.Rules, properties, setup.Endless).Start()
	for _, m := range p.Moves {
		if e.Violated() == "" {
			e.Make(m)
		}
	}
	return verdictOf(t, e, properties)
}
