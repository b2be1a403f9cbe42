package service

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/search"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/testonly/reference"
	"github.com/caulk-go/caulk/service/internal/testonly/reference/random"
	"github.com/caulk-go/caulk/service/internal/verdict"
)

var errUnfinished = errors.New("not all executions were explored")

// reach is what some executions have reached.
type reach struct {
	states, ends map[reference.State]bool
	violated     map[string]bool // properties of the rules
	succeeded    map[int]bool    // jobs
}

func newReach() reach {
	return reach{map[reference.State]bool{}, map[reference.State]bool{}, map[string]bool{}, map[int]bool{}}
}

func (o reach) add(s reference.State, isEnd bool) {
	o.states[s] = true
	if isEnd {
		o.ends[s] = true
	}
}

// searched is the result of a search, with the states of its last round.
type searched struct {
	*verdict.Verdict
	reached reach
}

// search searches the test without some shortcuts, or without random executions.
func (a *adapter) search(t *testing.T, off setup.Shortcuts, maxStates int64) (searched, error) {
	s := searched{reached: newReach()}
	test, release, err := a.open(t)
	if err != nil {
		return s, err
	}
	defer release()
	test.Off = off
	result, err := search.Run(t.Context(), test, explorer.Options{MaxStates: maxStates})
	if err != nil {
		return s, err
	}
	// A property cannot collect these states: it also sees the rounds with wrong guesses, whose states need not be reachable.
	last := result.Complete.Graph
	for _, v := range last.Vertices {
		s.reached.add(a.read(last.Monitor.View(v.Point)), v.IsEnd)
	}
	s.Verdict, err = verdict.Of(result)
	if err == nil && s.Report.Violation == nil && len(s.Report.Bounds) > 0 {
		err = errUnfinished
	}
	return s, err
}

// enumerate makes every move that is within the bounds. Of the search, it uses only the list of these moves. Two states are
// the same only if all their fields are, and with them all inputs of their processes.
func (a *adapter) enumerate(t *testing.T, maxStates int) (o reach, err error) {
	test, release, err := a.open(t)
	if err != nil {
		return o, err
	}
	defer release()
	for isStale := true; isStale; isStale = errors.Is(err, history.ErrStale) {
		r := rules.New(test.Test, history.New(test.Host, false))
		bounded := test.Bounds.On(r, bounds.FineClock)
		moves := func(s *rules.State) []rules.Move { return bounded.Moves(nil, s) }
		e := enumeration{a, r, moves, maxStates, map[string]bool{}, newReach()}
		e.visit(r.Start(), false)
		o, err = e.reach, r.Table.Err()
		if err == nil && len(e.seen) > maxStates {
			err = errUnfinished
		}
	}
	return o, err
}

type enumeration struct {
	*adapter
	rules     *rules.Rules
	moves     func(*rules.State) []rules.Move
	maxStates int
	seen      map[string]bool
	reach     reach
}

func (e *enumeration) visit(s *rules.State, hasWaited bool) {
	if s == nil || len(e.seen) > e.maxStates || e.rules.Table.Err() != nil {
		return
	}
	s.Met = 0
	key := fmt.Sprint(*s, hasWaited)
	if e.seen[key] {
		return
	}
	e.seen[key] = true
	status := e.status(s)
	if status.Violated != "" {
		e.reach.violated[status.Violated] = true
		return
	}
	e.reach.add(status.State, status.IsEnd)
	for i, j := range s.Jobs {
		if j.Succeeded() {
			e.reach.succeeded[i] = true
		}
	}
	moves := e.moves(s)
	others := slices.DeleteFunc(slices.Clone(moves), func(m rules.Move) bool { return m.Kind.IsFault() })
	if hasWaited && !e.Bounds.IdleFaults && len(others) == 1 && others[0].Kind == rules.Wait { // only time passes
		moves = others
	}
	for _, m := range moves {
		e.visit(e.rules.Apply(s, m), m.Kind == rules.Wait)
	}
}

// compareVerdict returns an error unless a report has the verdict that follows from an outcome.
func (a *adapter) compareVerdict(got *explorer.Report, want reach) error {
	violated := maps.Clone(want.violated)
	for s := range want.states {
		maps.Copy(violated, a.violates(s, want.ends[s]))
	}
	switch {
	case got.Violation != nil && !violated[got.Violation.Property]:
		return fmt.Errorf("only the search violates %q", got.Violation.Property)
	case got.Violation == nil && len(violated) > 0:
		return fmt.Errorf("only the enumeration violates %q", slices.Sorted(maps.Keys(violated)))
	case got.Violation == nil && (got.Verdict == explorer.Holds) != (len(want.succeeded) == len(a.names)):
		return fmt.Errorf("the verdict is %v, but %d of %d jobs can succeed", got.Verdict, len(want.succeeded), len(a.names))
	}
	return nil
}

// violates returns the properties of the program that a state violates.
func (a *adapter) violates(s reference.State, isEnd bool) map[string]bool {
	violated := map[string]bool{}
	if random.Measure(s) == a.program.Never {
		violated["never"] = true
	}
	if random.Measure(s) == a.program.NotAtEnd && isEnd {
		violated["not at the end"] = true
	}
	return violated
}

func compareSets(got, want reach, other string) error {
	return cmp.Or(includes(got, want, other), includes(want, got, "the search, and not "+other+","))
}

// includes returns an error if the outcome of someone has a state or an end that another one lacks.
func includes(whole, part reach, who string) error {
	var missing []string
	for s := range part.states {
		text := fmt.Sprintf("%v, queue %v %v, results %v", s.Cells, []rune(s.Queue.Visible), []rune(s.Queue.Hidden), s.Results)
		if !whole.states[s] {
			missing = append(missing, text)
		} else if part.ends[s] && !whole.ends[s] {
			missing = append(missing, "the end "+text)
		}
	}
	if missing != nil {
		return fmt.Errorf("only %s reaches %s (%d differences)", who, slices.Min(missing), len(missing))
	}
	return nil
}
