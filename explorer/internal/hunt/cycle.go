package hunt

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/fair"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// lasso is a run that seems to violate a goal. It is not yet confirmed.
type lasso struct {
	stem *trail
	loop []global.Move // empty: the run stays
	due  int           // see trial

	growth call.Growth // zero if the loop leads back to the same state
	states []visited   // of a loop with growth, from the first to the one after the last move
}

func (l *lasso) length() int { return int(l.stem.length) + len(l.loop) }

// sampledGraph is a fair.Graph of some states with all their moves. Moves to any other state lead to a last node, which is not expanded.
// So the fairness of a cycle is exact, although most of the system is missing.
type sampledGraph struct {
	nodes  []*visited
	edges  [][]fair.Move
	moves  [][]global.Move // for the edges
	strong []bool
	class  map[int32]int32 // by class of the system; only a few of these occur here
}

func (g *sampledGraph) States() int            { return len(g.nodes) + 1 }
func (g *sampledGraph) Starts() []uint32       { return []uint32{0} }
func (g *sampledGraph) Classes() []bool        { return g.strong }
func (g *sampledGraph) Expanded(i uint32) bool { return int(i) < len(g.nodes) }

func (g *sampledGraph) Moves(i uint32, moves []fair.Move) []fair.Move {
	return append(moves, g.edges[i]...)
}

func (g *sampledGraph) isMet(i uint32) bool { return !g.Expanded(i) || g.nodes[i].isMet }

// cycleAmong returns a fair cycle without the goal among consecutive states of a trial, or nil.
func (t *trial) cycleAmong(states []visited) (*lasso, error) {
	if t.goal.Kind != model.KindEventuallyAlways { // the states after the goal are those of no violation
		if met := slices.IndexFunc(states, func(v visited) bool { return v.isMet }); met >= 0 {
			states = states[:met]
		}
	}
	if len(states) == 0 {
		return nil, nil
	}
	var nodes []*visited
	numbers := map[string]int{}
	for n := range states {
		key := states[n].Key()
		if _, isKnown := numbers[key]; !isKnown {
			numbers[key] = len(nodes)
			nodes = append(nodes, &states[n])
		}
	}
	g, err := t.graphOf(nodes, nil, func(_ int, next *global.State) (int, bool) {
		to, isKnown := numbers[next.Key()]
		return to, isKnown
	})
	if err != nil {
		return nil, err
	}
	result, err := t.check(g)
	if err != nil || result.Verdict != fair.Violated {
		return nil, err
	}
	found := &lasso{stem: nodes[0].trail, due: int(t.recent[0].trail.length)}
	at := uint32(0)
	for n, step := range slices.Concat(result.Lasso.Prefix, result.Lasso.Loop) {
		move := g.moves[at][step.Move]
		if n < len(result.Lasso.Prefix) {
			found.stem = found.stem.then(move)
		} else {
			found.loop = append(found.loop, move)
		}
		at = step.To
	}
	return found, nil
}

// check looks for a fair run that stays in a graph, and violates the goal.
func (t *trial) check(g *sampledGraph) (result fair.Result, err error) {
	if t.goal.Kind == model.KindEventuallyAlways {
		result, err = fair.EventuallyAlways(t.Ctx, g, g.isMet)
	} else {
		result, err = fair.Eventually(t.Ctx, g, g.isMet)
	}
	if err != nil && t.Interrupted() {
		return result, search.ErrCut
	}
	return result, err
}

// graphOf lists the moves of some states. target returns the node to which a move from a node leads, if any. The moves for which
// isOutgrown returns true share one weak class; it can be nil.
func (t *trial) graphOf(nodes []*visited, isOutgrown func(global.Move) bool, target func(from int, next *global.State) (int, bool)) (*sampledGraph, error) {
	g := &sampledGraph{nodes: nodes, class: map[int32]int32{}}
	classesOf := func(m global.Move) (classes []int32) {
		const ofOutgrown = -1
		own := t.fairness.Of(m.Message, m.Agent, &m.Transition)
		if len(own) > 0 && isOutgrown != nil && isOutgrown(m) {
			own = []int32{ofOutgrown}
		}
		for _, class := range own {
			if _, isKnown := g.class[class]; !isKnown {
				g.class[class] = int32(len(g.strong))
				g.strong = append(g.strong, class != ofOutgrown && t.fairness.Strong[class])
			}
			classes = append(classes, g.class[class])
		}
		return classes
	}
	var next global.State
	for n, node := range nodes {
		moves, err := t.edgesAt(&node.position)
		if err != nil {
			return nil, err
		}
		var edges []fair.Move
		for _, m := range moves {
			next.Set(node.State)
			t.step(&next, m)
			to, isInside := target(n, &next)
			if !isInside || t.Checker.MustStop(t.goal.index, &node.State, m) {
				to = len(nodes)
			}
			edges = append(edges, fair.Move{To: uint32(to), Classes: classesOf(m)})
		}
		for _, m := range t.postponedAt(&node.State, moves) {
			edges = append(edges, fair.Move{To: uint32(n), Postponed: classesOf(m)})
		}
		g.edges, g.moves = append(g.edges, edges), append(g.moves, moves)
	}
	return g, t.poll()
}

// edgesAt returns the moves that lead to another state, and the other alternatives of their steps; see bfs/graph.go.
func (t *trial) edgesAt(p *position) (edges []global.Move, err error) {
	var all []global.Move
	err = t.hunter.at(p, func() (err error) {
		all, err = t.Sys.AllMoves(nil, p.State)
		return err
	})
	if err != nil {
		return nil, err
	}
	t.Charge(search.Source, len(all)+1)
	all = slices.DeleteFunc(all, func(m global.Move) bool { return !t.isAssumed(&p.State, m) })
	for _, m := range all {
		leavesInstead := func(other global.Move) bool {
			isSameStep := other.Agent == m.Agent && other.Message == m.Message && other.Kind == m.Kind && other.Action == m.Action
			return isSameStep && t.leaves(&p.State, other)
		}
		if t.leaves(&p.State, m) || (m.Chooses() && slices.ContainsFunc(all, leavesInstead)) {
			edges = append(edges, m)
		}
	}
	return edges, t.fairness.Learn(t.Sys)
}

// postponedAt returns the timers that wait for the messages of a state with some edges.
func (t *trial) postponedAt(f *global.State, edges []global.Move) []global.Move {
	isBusy := func(m global.Move) bool { return m.Arrives() && t.leaves(f, m) }
	env := global.EnvironmentOf(t.Sys)
	if !t.Sys.Model.TimersLast {
		return nil
	}
	if !slices.ContainsFunc(edges, isBusy) && !env.HoldsTimers(*f) {
		return nil
	}
	return env.Postponed(*f)
}
