package fair_test

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer/internal/fair"
)

// graph is a stored graph. States in closed are not expanded.
type graph struct {
	starts  []uint32
	moves   [][]fair.Move
	closed  map[uint32]bool
	classes []bool // reports whether each class is strong
	asked   []int  // by state: number of calls of Moves
}

func (g *graph) States() int            { return len(g.moves) }
func (g *graph) Starts() []uint32       { return g.starts }
func (g *graph) Classes() []bool        { return g.classes }
func (g *graph) Expanded(i uint32) bool { return !g.closed[i] }

func (g *graph) Moves(i uint32, moves []fair.Move) []fair.Move {
	if g.closed[i] {
		panic(fmt.Sprintf("state %d was not expanded, and its moves are asked for", i))
	}
	if g.asked != nil {
		g.asked[i]++
	}
	return append(moves, g.moves[i]...)
}

// property is eventually, leads-to if from is not nil, or eventually always if it persists.
type property struct {
	from, met []bool
	persists  bool
}

func (p property) kind() string {
	switch {
	case p.persists:
		return "eventually always"
	case p.from == nil:
		return "eventually"
	}
	return "leads to"
}

func (p property) check(ctx context.Context, g fair.Graph) (fair.Result, error) {
	switch {
	case p.persists:
		return fair.EventuallyAlways(ctx, g, func(i uint32) bool { return p.met[i] })
	case p.from == nil:
		return fair.Eventually(ctx, g, in(p.met, 1))
	}
	return fair.LeadsTo(ctx, g, in(p.from, 2), in(p.met, 1))
}

func (p property) cramped(ctx context.Context, g fair.Graph) (fair.Result, error) {
	switch {
	case p.persists:
		return p.check(ctx, g)
	case p.from == nil:
		return fair.Cramped(ctx, g, nil, in(p.met, 1), 0)
	}
	return fair.Cramped(ctx, g, in(p.from, 2), in(p.met, 1), 0)
}

// in returns a function for a set. It panics if it is called too often for a state.
func in(set []bool, most int) func(uint32) bool {
	asked := make([]int, len(set))
	return func(i uint32) bool {
		if asked[i]++; asked[i] > most {
			panic(fmt.Sprintf("state %d: asked more than %d times", i, most))
		}
		return set[i]
	}
}

// refutes returns nil if a lasso is a fair run that violates the property, and otherwise the
// reason.
func (p property) refutes(g *graph, l fair.Lasso) error {
	if !slices.Contains(g.starts, l.Start) {
		return fmt.Errorf("%d is no start", l.Start)
	}
	if l.Due > len(l.Prefix) || p.from == nil && l.Due != 0 {
		return fmt.Errorf("due after %d steps of %d", l.Due, len(l.Prefix))
	}
	visited, err := walk(g, l.Start, append(slices.Clone(l.Prefix), l.Loop...))
	if err != nil {
		return err
	}
	if p.from != nil && !p.from[visited[l.Due]] {
		return fmt.Errorf("the property does not become due in %d", visited[l.Due])
	}
	loop := visited[len(l.Prefix):]
	if p.persists {
		if !slices.ContainsFunc(loop, func(i uint32) bool { return !p.met[i] }) {
			return fmt.Errorf("all of the loop %v is met", loop)
		}
	} else if i := slices.IndexFunc(visited[l.Due:], func(i uint32) bool { return p.met[i] }); i >= 0 {
		return fmt.Errorf("%d is met", visited[l.Due+i])
	}
	if loop[0] != loop[len(loop)-1] {
		return fmt.Errorf("the loop begins in %d and ends in %d", loop[0], loop[len(loop)-1])
	}
	return isFair(g, loop, l.Loop)
}

// walk returns the states of a run.
func walk(g *graph, at uint32, steps []fair.Step) (visited []uint32, err error) {
	visited = []uint32{at}
	for _, s := range steps {
		if g.closed[at] || s.Move < 0 || s.Move >= len(g.moves[at]) || g.moves[at][s.Move].To != s.To || g.moves[at][s.Move].Postponed != nil {
			return nil, fmt.Errorf("%d has no move %d to %d", at, s.Move, s.To)
		}
		at = s.To
		visited = append(visited, at)
	}
	if g.closed[at] {
		return nil, fmt.Errorf("%d was not expanded", at)
	}
	return visited, nil
}

func isFair(g *graph, visited []uint32, steps []fair.Step) error {
	for class, strong := range g.classes {
		serves := func(m fair.Move) bool { return slices.Contains(m.Classes, int32(class)) }
		waits := func(m fair.Move) bool { return serves(m) || slices.Contains(m.Postponed, int32(class)) }
		served, enabled, waiting := false, 0, 0
		for n, i := range visited {
			if slices.ContainsFunc(g.moves[i], serves) {
				enabled++
			}
			if slices.ContainsFunc(g.moves[i], waits) {
				waiting++
			}
			served = served || n < len(steps) && serves(g.moves[i][steps[n].Move])
		}
		if !served && enabled > 0 && (strong || waiting == len(visited)) {
			return fmt.Errorf("class %d is enabled in %d states of the loop %v and not served", class, enabled, visited)
		}
	}
	return nil
}

// parse parses a graph. It lists the moves of each state: "1:0" leads to state 1 with class 0,
// "1:0:2" has the classes 0 and 2, and "1" has no class. A state "?" is not expanded. Classes from
// 5 on are strong.
func parse(t testing.TB, starts []uint32, states ...string) *graph {
	t.Helper()
	g := &graph{starts: starts, closed: map[uint32]bool{}, asked: make([]int, len(states))}
	for i, text := range states {
		var moves []fair.Move
		for field := range strings.FieldsSeq(text) {
			if field == "?" {
				g.closed[uint32(i)] = true
				continue
			}
			var m fair.Move
			for n, text := range strings.Split(field, ":") {
				number, err := strconv.Atoi(text)
				if err != nil {
					t.Fatalf("state %d: %q: %v", i, field, err)
				}
				if n == 0 {
					m.To = uint32(number)
					continue
				}
				m.Classes = append(m.Classes, int32(number))
				for len(g.classes) <= number {
					g.classes = append(g.classes, len(g.classes) >= 5)
				}
			}
			moves = append(moves, m)
		}
		g.moves = append(g.moves, moves)
	}
	return g
}
