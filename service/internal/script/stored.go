package script

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/graph"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/schedule"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/story"
	"github.com/caulk-go/caulk/service/internal/value"
	"github.com/caulk-go/caulk/trace"
)

// Stored is a path from a file that has been executed directly.
type Stored struct {
	Path                          // up to the violation, if there is one
	Violation *explorer.Violation // or nil, which proves nothing
	Made      int                 // the steps of the file that were possible
	Possible  []string            // the moves that were possible in place of the next
	Advice    string              // the setting with which it has a violation again, or empty
}

// FollowStored executes the path in a file of any release: exactly, and if that violates nothing, tolerantly. It judges some
// properties, or all if none is given. An error means that the test cannot be checked.
func FollowStored(t *setup.Test, p trace.Path, properties []string) (Stored, error) {
	p.Steps = slices.Clone(p.Steps)
	for i, step := range p.Steps { // findNamed tolerates stray spaces within a name
		p.Steps[i].Label = strings.TrimRightFunc(step.Label, unicode.IsSpace)
	}
	if IsOld(p) {
		return judgeOld(t, p.Steps, properties)
	}
	s, err := FollowExactly(t, p.Steps)
	if err == nil {
		err = s.judge(t, s.Path, properties)
	}
	if err == nil && s.Violation == nil {
		err = s.followTolerantly(t, p.Steps, properties)
	}
	if s.Violation != nil {
		s.Made = min(s.Made, s.Violation.Moves)
	}
	return s, err
}

// judgeOld is FollowStored for a path that IsOld.
func judgeOld(t *setup.Test, steps []trace.Step, properties []string) (s Stored, err error) {
	var old oldPath
	err = t.Directly(func(r *rules.Rules) {
		old = followOld(t.Bounds.On(r, bounds.FineClock), steps)
		s = Stored{Path: Path{r, old.Moves}, Made: old.Made}
	})
	if err == nil {
		err = s.judge(t, s.Path, properties)
	}
	if s.Violation != nil {
		s.Made = slices.Concat([]int{0}, old.Steps)[s.Violation.Moves]
	}
	return s, err
}

// FollowExactly makes the moves with the names of some steps, up to the first that is not possible. It judges nothing.
func FollowExactly(t *setup.Test, steps []trace.Step) (s Stored, err error) {
	err = t.Directly(func(r *rules.Rules) {
		s = Stored{Path: Path{Rules: r}}
		state := r.Start()
		for _, step := range steps {
			m, next, others := findNamed(t, r, state, servicetest.MoveName(step.Label))
			if next == nil {
				s.Possible = others
				return
			}
			s.Moves = append(s.Moves, m)
			s.Made++
			state = next
		}
	})
	return s, err
}

// findNamed returns the move of a state that has a name, and the state after it; or else nil and the names of all moves. It stops at
// the move, because naming a move runs it, and the costly faults come last.
func findNamed(t *setup.Test, r *rules.Rules, s *rules.State, name string) (_ rules.Move, next *rules.State, names []string) {
	for m, next := range t.Bounds.On(r, bounds.FineClock).Every(s, story.TimeMoves(s, name)) {
		names = AppendName(names, r, s, m, next)
		if names[len(names)-1] == name {
			return m, next, nil
		}
	}
	if other := printable.Respaced(name, names); other != name {
		return findNamed(t, r, s, other)
	}
	return rules.Move{}, nil, names
}

// judge executes a path with new processes. If it has a violation, it becomes the result.
func (s *Stored) judge(t *setup.Test, p Path, properties []string) error {
	v, err := verdictOf(t, t.DirectMonitor(t.DirectRules(), properties, 0).Follow(p.Moves), properties)
	if v != nil {
		s.Path = Path{p.Rules, p.Moves[:v.Moves]}
		s.Violation = v
	}
	return err
}

// verdictOf returns the violation of a stored path, or nil.
func verdictOf(t *setup.Test, e *judge.Execution, properties []string) (*explorer.Violation, error) {
	all := t.NewJudge(0)
	for _, name := range properties {
		if !all.Has(name) {
			return nil, fmt.Errorf(`the test no longer has the property %q: if it was renamed, change "property" in the path, or Options.Properties`, name)
		}
	}
	err := Refusal(e)
	if err != nil || e.Violated() == "" {
		return nil, err
	}
	return ViolationOf(e), nil
}

// ViolationOf returns the violation with which an execution ends.
func ViolationOf(e *judge.Execution) *explorer.Violation {
	return &explorer.Violation{
		Property: e.Violated(), Reason: e.Failures[0].Reason,
		Moves: len(e.Moves), Path: Steps(e, len(e.Moves)), State: story.Label(e.Rules, e.Last()),
	}
}

// Steps returns the first moves of an execution as the steps of a path file.
func Steps(e *judge.Execution, moves int) []trace.Step {
	steps := []trace.Step{}
	for i, m := range e.Moves[:moves] {
		move := Action(AppendName(nil, e.Rules, e.States[i], m, e.States[i+1])[0])
		steps = append(steps, trace.Step{Move: move.Name(), Label: move.Label(), From: move.From, To: move.To, State: story.Label(e.Rules, e.States[i+1])})
		steps[i].InLibraries = e.Rules.Table.Catalog.Extra == schedule.LibrarySwitches
		steps[i].IndirectRanges = e.Rules.Table.Catalog.Extra == schedule.IndirectRanges
	}
	return steps
}

// ExtraOf returns the setup.Test.Extra that some steps need.
func ExtraOf(steps []trace.Step) schedule.Extra {
	switch {
	case len(steps) == 0:
	case steps[0].InLibraries:
		return schedule.LibrarySwitches
	case steps[0].IndirectRanges:
		return schedule.IndirectRanges
	}
	return schedule.NoExtra
}

// Action returns the move with a name in the form of path files, where a service is agent 1.
func Action(name string) model.Move { return model.Move{Kind: model.Act, Action: name, From: 1, To: 1} }

// namedMoves returns the moves of a state with their names. If a name has a span, that is among them.
func namedMoves(t *setup.Test, r *rules.Rules, s *rules.State, wanted string) (moves []rules.Move, names []string) {
	for m, next := range t.Bounds.On(r, bounds.FineClock).Every(s, story.TimeMoves(s, wanted)) {
		moves = append(moves, m)
		names = AppendName(names, r, s, m, next)
	}
	return moves, names
}

// AppendName appends the name of a move to those of the earlier moves of its state.
func AppendName(names []string, r *rules.Rules, s *rules.State, m rules.Move, next *rules.State) []string {
	name, suffix := story.Name(r, s, m, next), ""
	if s.Pause.Over {
		suffix = story.AfterTheEnd
	}
	unique := name + suffix
	for k := 2; slices.Contains(names, unique); k++ {
		unique = fmt.Sprintf("%s (case %d)%s", name, k, suffix)
	}
	return append(names, unique)
}

// A stored path can come from rules in which time passed in other moves: one of them stood for several waits and the return
// of messages, and did not say how long it took. So if a path has no violation as it is written, its calls and faults
// are followed with any number of such moves in these places, and whatever times their arguments show.
// It can also lack private commands, such as BEGIN, which are made wherever it needs them. And it can have commands that
// a connection now answers by itself, so a second attempt leaves out the commands that no process sends.

// reproduceWork limits that search.
const reproduceWork history.Work = 5_000_000

// followTolerantly makes that search. If only the lifetime of requests prevents the violation, it sets the advice.
func (s *Stored) followTolerantly(t *setup.Test, steps []trace.Step, properties []string) error {
	var found reproduction
	err := t.Directly(func(r *rules.Rules) { found = reproduce(t, r, steps, properties) })
	if err != nil {
		return err
	}
	s.Made = max(s.Made, found.Made)
	if found.Moves != nil {
		return s.judge(t, found.Path, properties)
	}
	if found.Met&rules.StrayExpired == 0 {
		return nil
	}
	unlimited := *t
	unlimited.Assume.RequestLifetime = setup.MaxDelay
	err = unlimited.Directly(func(r *rules.Rules) { found = reproduce(&unlimited, r, steps, properties) })
	if found.Moves != nil {
		hours := found.Took.Truncate(time.Hour) + time.Hour
		s.Advice = fmt.Sprintf("it needs a request that arrives more than %s after its connection has gone: to allow that, set Assume.RequestLifetime to %s",
			story.Duration(t.Assume.RequestLifetime), story.Duration(min(2*hours, setup.MaxDelay)))
	}
	return err
}

// reproduction is a stored path under today's rules.
type reproduction struct {
	Path               // to the violation; its Moves are nil if there is none
	Took time.Duration // on the clock of the test, up to there
	Made int           // the most steps of the path that could be followed
	Met  rules.Cases   // by any attempt to follow it
}

type reproducer struct {
	*setup.Test
	reproduction
	names []string
	keys  graph.Keys
	seen  map[string]bool
	limit history.Work
	skips bool // this is the second attempt
}

// reproduce looks for a violation of one of some properties, or with none given of any, along a path.
func reproduce(t *setup.Test, r *rules.Rules, path []trace.Step, properties []string) reproduction {
	p := reproducer{Test: t, keys: graph.Keys{Test: &t.Test, Lives: true, Results: true}, seen: map[string]bool{}, limit: t.Meter.Work + reproduceWork}
	for _, step := range path {
		p.names = append(p.names, servicetest.MoveName(step.Label))
	}
	if len(p.names) == 0 {
		return p.reproduction
	}
	p.follow(t.DirectMonitor(r, properties, 0).Start(), 0)
	first := p.reproduction
	if first.Moves != nil || first.Made == len(p.names) || !p.isCommand(p.names[first.Made]) {
		return first
	}
	p.skips = true
	clear(p.seen)
	p.follow(t.DirectMonitor(r, properties, 0).Start(), 0)
	if p.Moves == nil {
		return first
	}
	return p.reproduction
}

// isCommand reports whether a name is that of a call of a fake with an engine.
func (p *reproducer) isCommand(name string) bool {
	return slices.ContainsFunc(p.Host.Fakes, func(f *fake.Fake) bool { return len(f.Engines) > 0 && strings.Contains(name, ": "+f.Name+".") })
}

// passesTime reports whether a name is that of a wait, or of the return of all messages.
func passesTime(name string) bool {
	return story.IsWait(name) || strings.Contains(name, ": makes its hidden messages visible")
}

// follow continues an execution with step i of the path, depth first. It reports whether the search is over.
func (p *reproducer) follow(e *judge.Execution, i int) (isOver bool) {
	p.Made = max(p.Made, i)
	p.Met |= e.Last().Met
	if i == len(p.names) && passesTime(p.names[i-1]) { // the test can have ended there, or a job can have run for ever
		e.Complete()
	}
	if e.Violated() != "" && e.Violated() != process.Refused {
		p.Path = Path{e.Rules, append([]rules.Move{}, e.Moves...)}
		p.Took = e.Last().Now
		return true
	}
	if i == len(p.names) || !e.CanGoOn() {
		return false
	}
	key := string(value.AppendNumbers(p.keys.Of(e.Last()), i))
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
	moves, names := namedMoves(p.Test, e.Rules, e.Last(), name)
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
	if passesTime(name) {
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
