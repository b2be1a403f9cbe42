package sample

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// A library's worker makes dozens of calls for each one of the user's handler, which comes last. Faults at random moves would hardly
// ever hit the handler. So most executions have none in the library's own calls, except at their targets.

// isOfLibrary reports whether a call in the background has no line in the user's code, or only waits for work.
func (c *corpus) isOfLibrary(o process.Open) bool {
	return c.hasLibrary && o.Job == process.Background && (o.Line == "" || c.waiters[o.Operation])
}

// followsLibrary reports whether a library has just made a step by itself in state i, and has the only open calls.
func (c *corpus) followsLibrary(e *judge.Execution, i int) bool {
	if i == 0 {
		return false
	}
	hasCall := func(p rules.Process) bool { return len(p.Calls) > 0 }
	hasOwnCall := func(p rules.Process) bool {
		return slices.ContainsFunc(p.Calls, func(o process.Open) bool { return !c.isOfLibrary(o) })
	}
	switch m, s := e.Moves[i-1], e.States[i]; m.Kind {
	case rules.Effect, rules.Answer, rules.GiveUp:
		return c.isOfLibrary(e.States[i-1].Call(m)) && !hasOwnCall(s.Processes[m.Process])
	case rules.Wait:
		return slices.ContainsFunc(s.Processes, hasCall) && !slices.ContainsFunc(s.Processes, hasOwnCall)
	}
	return false
}

// notice records whether the test has a library with calls of its own.
func (c *corpus) notice(s *rules.State) {
	for _, p := range s.Processes {
		c.hasLibrary = c.hasLibrary || slices.ContainsFunc(p.Calls, func(o process.Open) bool { return o.Job == process.Background && o.Line == "" })
	}
}
