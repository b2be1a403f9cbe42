package search

import (
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// Endless is a limit of time that nobody reaches at a breakpoint.
const Endless = 365 * 24 * time.Hour

// Once returns rules for running one path under a debugger: like those of a direct execution, but each process
// runs once, as far as possible. onReplay is called otherwise. The path can have more faults than the test.
func (t *Test) Once(moves []rules.Move, onReplay func(n *history.Node)) *rules.Rules {
	t.Faults = rules.Faults{
		Crashes:  max(t.Faults.Crashes, count(moves, func(k rules.Kind) bool { return k == rules.Crash })),
		Timeouts: max(t.Faults.Timeouts, count(moves, func(k rules.Kind) bool { return k.IsFault() && k != rules.Crash && k != rules.Cancel })),
		Cancels:  max(t.Faults.Cancels, count(moves, func(k rules.Kind) bool { return k == rules.Cancel })),
	}
	t.Preemptions = len(moves)
	t.Host.AssumeFeatures()
	t.Host.ExpectMutexes()
	r := t.directRules()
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
	blind := *r
	blind.Table = r.Table.Frozen()
	blind.Machine = blind.Table
	return blind.Allows(s, m) || r.Allows(s, m)
}

// JudgeOnce is Judge for a path that the rules of Once have made. It runs no process.
func (t *Test) JudgeOnce(p Path, properties []string) (*explorer.Violation, error) {
	e := t.directMonitor(p.Rules, properties, Endless).Start()
	for _, m := range p.Moves {
		if e.Violated() == "" {
			e.Make(m)
		}
	}
	return t.verdictOf(e, properties)
}
