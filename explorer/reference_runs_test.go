package explorer_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/model"
)

// runs is the whole graph of a system, for properties about runs. The slices
// are by number of the state.
type runs struct {
	s        *model.System
	worlds   []world
	numbers  map[string]int // by key
	expanded []bool         // its moves are known
	moves    [][]classed

	stop *model.Stop // no loop has its moves; can be nil
}

// stops says whether a move of a state is in no loop.
func (g *runs) stops(from int, m classed) bool {
	return m.made != nil && g.stop.Includes(m.made.Move, view{s: g.s, w: g.worlds[from]}, view{s: g.s, w: m.made.next})
}

// classed is a move by where it leads and the fairness classes that it serves. What changes
// nothing serves none, unless another alternative of its step changes something.
type classed struct {
	to      string
	classes []string

	made *moved // nil if the classes are postponed

	postponed []string // instead of a move: the classes of a timer that waits for messages
}

// runsOf explores a system once more, keeping all.
func runsOf(s *model.System) *runs {
	g := &runs{s: s, numbers: map[string]int{}}
	traverse(s, func(w world) []moved {
		scratch := newCounts()
		ended := scratch.judge(s, w)
		g.numbers[w.key(s)] = len(g.worlds)
		g.worlds = append(g.worlds, w)
		beyond := s.Boundary != nil && !s.Boundary(view{s: s, w: w})
		g.expanded = append(g.expanded, scratch.Inconsistent == 0 && (ended || !beyond))
		var all []moved
		var moves []classed
		if !ended && !beyond {
			all, moves = w.classedMoves(s)
		}
		g.moves = append(g.moves, moves)
		return all
	})
	return g
}

// classesOf is the classes of a move: once one of a class stays possible for ever, or of a strong
// one is possible again and again, one of it must be made.
func classesOf(s *model.System, w world, m moved) []string {
	changesInstead := func(n moved) bool {
		isSameStep := n.id == m.id && n.Move.Kind == m.Move.Kind && n.Move.Action == m.Move.Action && (m.about == nil || encode(*n.about) == encode(*m.about))
		return isSameStep && n.next.key(s) != w.key(s)
	}
	if m.next.key(s) == w.key(s) && (m.Move.Choice == "" || !slices.ContainsFunc(w.allMoves(s), changesInstead)) {
		return nil
	}
	return classesOfMove(s, m)
}

func classesOfMove(s *model.System, m moved) (classes []string) {
	if m.Move.Kind.Fault() {
		return nil
	}
	if m.Move.Kind == model.Tick {
		return []string{"time"}
	}
	if m.Move.Kind == model.Recover {
		return []string{fmt.Sprint("recovery ", m.id)}
	}
	if m.Move.Kind == model.Notice || m.Move.Body == any(connection.Leave) {
		return []string{fmt.Sprint("notice ", m.id, m.Move.From)}
	}
	if m.Move.Kind == model.Reconnect { // it only loses messages
		return nil
	}
	seen := m.Move
	seen.Choice = ""
	if seen.Kind == model.Miss {
		seen.Kind = model.Deliver
	}
	if _, hidden := seen.Body.(model.Anonymous); hidden {
		seen.From = 0
	}
	for i, f := range s.Fairness {
		if name := f.Class(seen); name != "" {
			classes = append(classes, fmt.Sprintf("%s%d %s", map[bool]string{true: strong}[f.Strong], i, name))
		}
	}
	switch {
	case classes != nil:
	case m.about != nil && s.Network.Ordered():
		return []string{fmt.Sprintf("queue %d->%d", m.about.From, m.about.To)}
	case m.about != nil:
		return []string{"message " + encode(*m.about)}
	case m.Fair:
		return []string{fmt.Sprintf("action %d %s", m.id, m.Move.Action)}
	}
	return classes
}

const strong = "strong "

// closure says from where to where one move or more lead, through some states
// only.
func (g *runs) closure(within []bool) [][]bool {
	reach := make([][]bool, len(g.worlds))
	for i := range reach {
		reach[i] = make([]bool, len(g.worlds))
		for _, m := range g.moves[i] {
			if !g.stops(i, m) {
				reach[i][g.numbers[m.to]] = within[i] && within[g.numbers[m.to]]
			}
		}
	}
	for k := range reach {
		for i := range reach {
			for j := 0; reach[i][k] && j < len(reach); j++ {
				reach[i][j] = reach[i][j] || reach[k][j]
			}
		}
	}
	return reach
}

// lacks says whether a state is one of those through which a run goes that
// violates the property, and due whether the property may be due there first.
func lacks(s *model.System, p model.Property, w world) (lacks, due bool) {
	v := view{s: s, w: w}
	applies := p.Applies == nil || p.Applies(v)
	lacks = p.Check(v) != nil && (applies || p.Kind == model.KindLeadsTo)
	return lacks, lacks && applies
}

// verdict judges a property about runs: it is violated if a fair run may stay among the
// states that lack it and can be reached while it is due. It is open if a state that was not
// expanded may lead there, or if it is still lacking where an agent halts. What must hold from some point on is due in all states, and lacking
// again and again.
func (g *runs) verdict(p model.Property) explorer.Verdict {
	n := len(g.worlds)
	lack, through, due := make([]bool, n), make([]bool, n), make([]bool, n)
	for i, w := range g.worlds {
		lack[i], due[i] = lacks(g.s, p, w)
		through[i] = lack[i] || p.Kind == model.KindEventuallyAlways
		if p.Kind != model.KindLeadsTo {
			due[i] = through[i] && w.moves == 0
		}
	}
	reach := g.closure(through)
	verdict := explorer.Holds
	if p.Applies != nil && !slices.ContainsFunc(g.worlds, func(w world) bool { return p.Applies(view{s: g.s, w: w}) }) {
		verdict = explorer.Untested
	}
	among := make([]bool, n)
	for i := range g.worlds {
		pending := false
		for from := range g.worlds {
			pending = pending || due[from] && (from == i || reach[from][i])
		}
		halted := g.worlds[i].halted(g.s)
		among[i] = pending && g.expanded[i] && !halted
		if halted && pending && lack[i] {
			verdict = explorer.Incomplete
		}
		if !g.expanded[i] && (pending || p.Kind == model.KindLeadsTo) {
			verdict = explorer.Incomplete
		}
	}
	loops := *g
	loops.stop = p.Stop
	if loops.mayStay(among, lack) {
		return explorer.Violated
	}
	isWhole := !slices.Contains(g.expanded, false)
	if verdict != explorer.Incomplete && p.Stop != nil && isWhole && !loops.mayStay(g.concerned(p), g.expanded) {
		return explorer.Untested
	}
	if isExcused(g, p) {
		return explorer.Untested
	}
	return verdict
}

// cannotStop says whether, from some state that lacks the goal of a property, no fair run satisfies its assumption.
func (g *runs) cannotStop(p model.Property) bool {
	loops := *g
	loops.stop = p.Stop
	for from, after := range g.closure(g.expanded) {
		after[from] = true
		if lack, _ := lacks(g.s, p, g.worlds[from]); lack && !loops.mayStay(after, g.expanded) {
			return true
		}
	}
	return false
}

// concerned returns the states in which a run that a property is about can end up: for a LeadsTo, those that follow its condition.
func (g *runs) concerned(p model.Property) []bool {
	if p.Kind != model.KindLeadsTo {
		return g.expanded
	}
	reach := g.closure(g.expanded)
	states := make([]bool, len(g.worlds))
	for from, w := range g.worlds {
		if p.Applies != nil && !p.Applies(view{s: g.s, w: w}) {
			continue
		}
		for i := range states {
			states[i] = states[i] || i == from || reach[from][i]
		}
	}
	return states
}

// isExcused says whether a property is an Eventually that applies to no start.
func isExcused(g *runs, p model.Property) bool {
	isDueStart := func(w world) bool { return w.moves == 0 && p.Applies(view{s: g.s, w: w}) }
	return p.Kind == model.KindEventually && p.Applies != nil && !slices.ContainsFunc(g.worlds, isDueStart)
}

// mayStay says whether a fair run may stay among some states, and be in one of others again and
// again. Where a component has no move of a class that it owes, it is left at the states in which
// one is possible, and the rest of it is looked at by itself.
func (g *runs) mayStay(among, visiting []bool) bool {
	reach := g.closure(among)
	seen := make([]bool, len(g.worlds))
	for i := range g.worlds {
		if !among[i] || seen[i] {
			continue
		}
		component, rest := make([]bool, len(g.worlds)), make([]bool, len(g.worlds))
		done, visits := set{}, false
		var moves [][]classed
		for j := range g.worlds {
			component[j] = j == i || reach[i][j] && reach[j][i]
		}
		for j := range g.worlds {
			if !component[j] {
				continue
			}
			seen[j], visits = true, visits || visiting[j]
			moves = append(moves, g.moves[j])
			for _, m := range g.moves[j] {
				if component[g.numbers[m.to]] && !g.stops(j, m) {
					done.addAll(m.classes)
				}
			}
		}
		owed := owes(moves, done)
		if visits && len(owed) == 0 {
			return true
		}
		if !visits {
			continue
		}
		for j := range rest {
			rest[j] = component[j] && !slices.ContainsFunc(g.moves[j], func(m classed) bool {
				return slices.ContainsFunc(m.classes, func(class string) bool { return slices.Contains(owed, class) })
			})
		}
		if g.mayStay(rest, visiting) {
			return true
		}
	}
	return false
}

// owes lists the classes that have a move in one of some states and are not done, if they are strong, or
// have a move or are postponed in every one.
func owes(moves [][]classed, done set) (owed []string) {
	enabled, possible := map[string]int{}, set{}
	for _, from := range moves {
		here := set{}
		for _, m := range from {
			possible.addAll(m.classes)
			for _, class := range slices.Concat(m.classes, m.postponed) {
				if here.add(class) {
					enabled[class]++
				}
			}
		}
	}
	for class, n := range enabled {
		if possible[class] && !done[class] && (n == len(moves) || strings.HasPrefix(class, strong)) {
			owed = append(owed, class)
		}
	}
	return owed
}

func hasLiveness(s *model.System) bool {
	return slices.ContainsFunc(s.Properties, func(p model.Property) bool { return p.Kind.Liveness() })
}

// compareRuns compares the verdicts about whole runs of a search to no depth.
func compareRuns(t *testing.T, sys model.System, r *explorer.Report) {
	t.Helper()
	if !hasLiveness(&sys) || r.States > 150 || slices.ContainsFunc(r.Bounds, func(b explorer.Bound) bool { return b.Name != "boundary" && b.Name != "halt" }) {
		return
	}
	g := runsOf(&sys)
	if len(g.worlds) != int(r.States) {
		t.Errorf("%d states, where the graph for runs has %d", r.States, len(g.worlds))
		return
	}
	for i, p := range sys.Properties {
		if !p.Kind.Liveness() {
			continue
		}
		got, want := r.Properties[i].Verdict, g.verdict(p)
		if (want == explorer.Holds || want == explorer.Untested) && !r.Complete && !isExcused(g, p) {
			want = explorer.Incomplete
		}
		if got != want {
			t.Errorf("%s: %s, %q (%s, bounds %v) is %s; it should be %s", r.Search, p.Kind, p.Name, r.Verdict, r.Bounds, got, want)
		}
		const mostForStops = 60 // the reference takes the fourth power
		if p.Stop != nil && p.Stop.Name != "" && r.Verdict == explorer.Holds && len(g.worlds) <= mostForStops {
			if has := hasCaveat(r, explorer.CaveatUnmetStop, p.Name); has != g.cannotStop(p) {
				t.Errorf("%q has a caveat about its assumption: %t; the reference says otherwise", p.Name, has)
			}
		}
	}
}
