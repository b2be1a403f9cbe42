package shift

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/fair"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/internal/call"
)

// For properties of infinite runs, a move to a folded state leads to the state onto which it is folded. A cycle is then a run of the
// system, whose counters can be larger in each round.
//
// Fairness needs care on a bag or a set, where each message is a class. A message with a counter is named by its distance from the least
// counter. While that stays the same, so do the names. If it grows in a cycle, no such message stays in flight for ever, because
// it would fall below the least counter. So a move in which the least counter grows serves all these classes.

// Source is the graph of a search, in which the folded states are not expanded.
type Source interface {
	property.Graph

	// Move returns the move of a state with an index in its Moves.
	Move(i uint32, index int) global.Move
}

// graph is a Source in which no move leads to a folded state.
type graph struct {
	Source
	counters *counters
	reduced  Reducer

	onto      []uint32         // by state: itself, or the state onto which it is folded
	least     []int            // by state
	messageOf map[int32]uint32 // by class of the source, if that is one message with a counter
	names     int32            // the first class that is the name of a shifted message
	classes   []bool
}

// Graph returns the graph in which folded states are replaced. The system must have the default fairness. If spend returns false, the
// graph is incomplete, and must not be used for a verdict.
func (f *Folder) Graph(source Source, fairness *global.Fairness, reduced Reducer, spend func(work int) bool) property.Graph {
	c, n := f.counters, source.States()
	g := &graph{Source: source, counters: c, reduced: reduced, onto: make([]uint32, n), least: make([]int, n), messageOf: map[int32]uint32{}}
	expanded, others := map[string]uint32{}, map[uint32]string{} // the lowest state by shape, and shapes by state
	const work = 400
	for i := uint32(0); int(i) < n && spend(work); i++ {
		state := source.State(i)
		var shape string
		shape, g.least[i] = f.shapeOf(&state)
		g.onto[i] = i
		lowest, known := expanded[shape]
		switch {
		case shape == "":
		case !source.Expanded(i):
			others[i] = shape
		case !known || g.least[i] < g.least[lowest]:
			expanded[shape] = i
		}
	}
	for i, shape := range others { //tidy:unordered each state is handled by itself
		if lowest, known := expanded[shape]; known && g.least[lowest] < g.least[i] {
			g.onto[i] = lowest
		}
	}
	delivery := &local.Transition{Effect: &local.Effect{}}
	for m := 0; m < len(c.sys.Messages) && !c.sys.Model.Network.Ordered(); m++ {
		if c.leastOf(item{messages, uint32(m)}) != call.NoCounter {
			g.messageOf[fairness.Of(m, 0, delivery)[0]] = uint32(m)
		}
	}
	g.names = int32(len(source.Classes()))
	g.classes = slices.Concat(source.Classes(), make([]bool, len(c.named))) // shapeOf has named all messages in flight
	return g
}

func (g *graph) Classes() []bool        { return g.classes }
func (g *graph) Expanded(i uint32) bool { return g.Source.Expanded(g.onto[i]) }

func (g *graph) Moves(i uint32, moves []fair.Move) []fair.Move {
	i = g.onto[i]
	moves = g.Source.Moves(i, moves)
	var outgrown []int32
	for j := 0; j < len(moves) && isShiftable(g.least[i]); j++ {
		if len(moves[j].Classes) == 0 {
			continue
		}
		if m, hasCounter := g.messageOf[moves[j].Classes[0]]; hasCounter {
			moves[j].Classes = []int32{g.names + int32(g.counters.nameOf(item{messages, m}, -g.least[i]))}
			outgrown = append(outgrown, moves[j].Classes[0])
		}
	}
	for j := range moves {
		m := &moves[j]
		if g.least[m.To] > g.least[i] {
			m.Classes = slices.Concat(m.Classes, outgrown)
		}
		m.To = g.onto[m.To]
	}
	return moves
}

// Path returns a path of the system. After a move to a folded state, it has the shifts of the graph's moves.
func (g *graph) Path(start uint32, steps []fair.Step) (global.Path, error) {
	path := global.Path{Start: g.State(start)}
	at := g.onto[start]
	t := shiftedPair{counters: g.counters, reduced: g.reduced, low: g.State(at), high: path.Start, by: g.least[start] - g.least[at]}
	for _, step := range steps {
		later, err := t.sys.Moves(t.high)
		if err != nil {
			return path, t.refusal("%v", err)
		}
		m := g.Move(at, step.Move)
		after := t.sys.After(t.low, m)
		shifted, err := t.mirror(m, &after, later)
		if err != nil {
			return path, err
		}
		path.Moves = append(path.Moves, later[shifted])
		at = step.To
		t.low, t.high = t.reduced(after), t.reduced(t.got.Clone())
		t.by += t.leastIn(&t.low) - g.least[at]
		t.low = g.State(at)
		if !isShiftable(g.least[at]) {
			t.by = 0
		}
	}
	return path, nil
}

// Growth returns by how much the least counter is larger in one state than in another.
func (f *Folder) Growth(from, to global.State) int {
	return f.counters.leastIn(&to) - f.counters.leastIn(&from)
}
