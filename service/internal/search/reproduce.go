package search

import (
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/story"
	"github.com/caulk-go/caulk/service/internal/value"
	"github.com/caulk-go/caulk/trace"
)

// A stored path can come from rules in which time passed in other moves: one of them stood for several waits and the return
// of messages, and did not say how long it took. So if a path has no violation as it is written, its calls and faults
// are followed with any number of such moves in these places, and whatever times their arguments show.
// It can also lack private commands, such as BEGIN, which are made wherever it needs them. And it can have commands that
// a connection now answers by itself, so a second attempt leaves out the commands that no process sends.

// reproduceWork limits that search.
const reproduceWork history.Work = 5_000_000

// Reproduction is a stored path under today's rules.
type Reproduction struct {
	Moves []rules.Move  // to the violation; nil if there is none
	Took  time.Duration // on the clock of the test, up to there
	Made  int           // the most steps of the path that could be followed
	Met   rules.Cases   // by any attempt to follow it
}

type reproducer struct {
	*Test
	Reproduction
	names []string
	keys  keyer
	seen  map[string]bool
	limit history.Work
	skips bool // this is the second attempt
}

// Reproduce looks for a violation of one of some properties, or with none given of any, along a path.
func (t *Test) Reproduce(r *rules.Rules, path []trace.Step, properties []string) Reproduction {
	p := reproducer{Test: t, keys: keyer{test: &t.Test, lives: true, results: true}, seen: map[string]bool{}, limit: t.Meter.Work + reproduceWork}
	for _, step := range path {
		p.names = append(p.names, servicetest.MoveName(step.Label))
	}
	if len(p.names) == 0 {
		return p.Reproduction
	}
	p.follow(t.directMonitor(r, properties, 0).Start(), 0)
	first := p.Reproduction
	if first.Moves != nil || first.Made == len(p.names) || !p.isCommand(p.names[first.Made]) {
		return first
	}
	p.skips = true
	clear(p.seen)
	p.follow(t.directMonitor(r, properties, 0).Start(), 0)
	if p.Moves == nil {
		return first
	}
	return p.Reproduction
}

// isCommand reports whether a name is that of a call of a fake with an engine.
func (p *reproducer) isCommand(name string) bool {
	return slices.ContainsFunc(p.Host.Fakes, func(f *fake.Fake) bool { return len(f.Engines) > 0 && strings.Contains(name, ": "+f.Name+".") })
}

// isTimely reports whether a name is that of a wait, or of the return of all messages.
func isTimely(name string) bool {
	return story.IsWait(name) || strings.Contains(name, ": makes its hidden messages visible")
}

// follow continues an execution with step i of the path, depth first. It reports whether the search is over.
func (p *reproducer) follow(e *judge.Execution, i int) (isOver bool) {
	p.Made = max(p.Made, i)
	p.Met |= e.Last().Met
	if i == len(p.names) && isTimely(p.names[i-1]) { // the test can have ended there, or a job can have run for ever
		e.Complete()
	}
	if e.Violated() != "" && e.Violated() != process.Refused {
		p.Moves = append([]rules.Move{}, e.Moves...)
		p.Took = e.Last().Now
		return true
	}
	if i == len(p.names) || !e.CanGoOn() {
		return false
	}
	key := string(value.AppendNumbers(p.keys.of(e.Last()), i))
	if p.seen[key] {
		return false
	}
	p.seen[key] = true
	for _, next := range p.continuations(e, i) {
		if p.Meter.Work > p.limit || p.follow(next.Execution, next.step) {
			return true
		}
	}
	return false
}

type continuation struct {
	*judge.Execution
	step int
}

// continuations returns what step i of the path can stand for, the most literal first.
func (p *reproducer) continuations(e *judge.Execution, i int) (list []continuation) {
	name := p.names[i]
	moves, names := p.namedMoves(e.Rules, e.Last(), name)
	add := func(accepts func(k int) bool, step int) {
		for k, m := range moves {
			if next := e.Fork(); accepts(k) && next.Make(m) {
				list = append(list, continuation{next, step})
			}
		}
	}
	isPrivate := func(k int) bool {
		m := moves[k]
		return (m.Kind == rules.Effect || m.Kind == rules.Answer) && e.Last().Call(m).Traits.Has(fake.Private)
	}
	if isTimely(name) {
		list = append(list, continuation{e.Fork(), i + 1})
		add(func(k int) bool { return moves[k].Kind == rules.Wait || moves[k].Kind == rules.Return || isPrivate(k) }, i)
		return list
	}
	add(func(k int) bool { return names[k] == name }, i+1)
	add(func(k int) bool { return names[k] != name && story.Resemble(names[k], name) }, i+1)
	isMissing := len(list) == 0
	add(isPrivate, i)
	if p.skips && isMissing && p.isCommand(name) {
		list = append(list, continuation{e.Fork(), i + 1})
	}
	return list
}
