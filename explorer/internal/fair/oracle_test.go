package fair_test

import (
	"iter"
	"math/bits"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer/internal/fair"
	"github.com/caulk-go/caulk/internal/longtest"
)

// graphs is the number of random graphs.
func graphs() int { return longtest.Scale(1000, 10_000) }

// oracle checks properties by trying every subset of states, as a bitmap. A run can stay in a
// subset S if S is a single state, or if every state of S can reach every other by moves within S.
// A run that visits all of S infinitely often can make all moves within S infinitely often, and the
// more of them it makes, the fairer it is. So a fair run exists if and only if every weak class
// enabled in all states of S, and every strong class enabled in any state of S, has a move within
// S. A weak class also counts as enabled in states that postpone it, if it is enabled in another one.
type oracle struct {
	g    *graph
	next []uint // the successors of each expanded state
	open uint   // states that were not expanded
}

func newOracle(g *graph) *oracle {
	o := &oracle{g: g, next: make([]uint, len(g.moves))}
	for i, moves := range g.moves {
		if g.closed[uint32(i)] {
			o.open |= 1 << i
			continue
		}
		for _, m := range moves {
			o.next[i] |= 1 << m.To
		}
	}
	return o
}

// closure returns the states that can be reached from a set, inside another set, with a limited
// number of moves.
func (o *oracle) closure(from, within uint, moves int) uint {
	reached := from & within
	for range moves {
		for i, next := range o.next {
			if reached>>i&1 != 0 && from>>i&1 != 0 {
				reached |= next & within
			}
		}
		from = reached
	}
	return reached
}

func (o *oracle) staysFairly(s uint) bool {
	for i := range o.next {
		if s>>i&1 != 0 && o.closure(1<<i, s, len(o.next)) != s {
			return false
		}
	}
	for class, strong := range o.g.classes {
		enabled := o.enabled(1 << class)
		due := enabled&s != 0 && (strong || (enabled|o.postponed(int32(class)))&s == s)
		if due && !o.serves(s, int32(class)) {
			return false
		}
	}
	return true
}

// enabled returns the states with a move that serves one of the classes.
func (o *oracle) enabled(classes uint) (in uint) {
	for i, moves := range o.g.moves {
		for _, m := range moves {
			for _, class := range m.Classes {
				in |= classes >> class & 1 << i
			}
		}
	}
	return in
}

// postponed returns the states that postpone a class.
func (o *oracle) postponed(class int32) (in uint) {
	for i, moves := range o.g.moves {
		if slices.ContainsFunc(moves, func(m fair.Move) bool { return slices.Contains(m.Postponed, class) }) {
			in |= 1 << i
		}
	}
	return in
}

// serves reports whether a move within a set serves a class.
func (o *oracle) serves(s uint, class int32) bool {
	for i, moves := range o.g.moves {
		for _, m := range moves {
			if s>>i&1 != 0 && s>>m.To&1 != 0 && slices.Contains(m.Classes, class) {
				return true
			}
		}
	}
	return false
}

// candidates returns the subsets of a set. For graphs with more than 8 states, it returns only the
// strongly connected subsets that remain after removing the states in which some classes are
// enabled, for any choice of classes. TestAgreesWithTheOracle shows that these suffice.
func (o *oracle) candidates(within uint) iter.Seq[uint] {
	return func(yield func(uint) bool) {
		n := len(o.next)
		for s := uint(1); n <= 8 && s < 1<<n; s++ {
			if s&^within == 0 && !yield(s) {
				return
			}
		}
		for classes := uint(0); n > 8 && classes < 1<<len(o.g.classes); classes++ {
			if !o.components(within&^o.enabled(classes), yield) {
				return
			}
		}
	}
}

func (o *oracle) components(within uint, yield func(uint) bool) bool {
	n := len(o.next)
	from := make([]uint, n)
	for i := range n {
		from[i] = o.closure(1<<i, within, n)
	}
	for i := range n {
		s := uint(0)
		for j := range n {
			if from[i]>>j&1 != 0 && from[j]>>i&1 != 0 {
				s |= 1 << j
			}
		}
		if s != 0 && !yield(s) {
			return false
		}
	}
	return true
}

// judge returns the verdict, and the length of the shortest path to a state of a violating subset.
func (o *oracle) judge(p property) (v fair.Verdict, prefix int) {
	n := len(o.next)
	all, starts := uint(1)<<n-1, bitmapOf(o.g.starts)
	unmet := all &^ bitmap(p.met)
	required := all // the run must visit one of them infinitely often
	if p.persists {
		unmet, required = all, unmet
	}
	known := o.closure(starts, all, n)
	due, unknown := starts&unmet, uint(0)
	if p.from != nil {
		due, unknown = known&bitmap(p.from)&unmet, known&o.open
	}
	pending := o.closure(due, unmet, n)
	if p.from == nil {
		unknown = pending & o.open
	}
	var bad uint
	for s := range o.candidates(pending &^ o.open) {
		if s&required != 0 && o.staysFairly(s) {
			bad |= s
		}
	}
	switch {
	case bad != 0:
		return fair.Violated, o.distance(p, unmet, bad)
	case unknown != 0:
		return fair.Undecided, 0
	}
	return fair.Holds, 0
}

// distance tries every length, and every index at which the property becomes due.
func (o *oracle) distance(p property, unmet, bad uint) int {
	all, starts := uint(1)<<len(o.next)-1, bitmapOf(o.g.starts)
	for length := 0; ; length++ {
		for before := 0; before <= length; before++ {
			due := starts
			if p.from != nil {
				due = o.closure(starts, all, before) & bitmap(p.from)
			}
			if o.closure(due&unmet, unmet, length-before)&bad != 0 {
				return length
			}
		}
	}
}

func bitmapOf(states []uint32) (s uint) {
	for _, i := range states {
		s |= 1 << i
	}
	return s
}

func bitmap(in []bool) (s uint) {
	for i, is := range in {
		if is {
			s |= 1 << i
		}
	}
	return s
}

// randomGraph returns a random graph with reachable states. The numbers of moves and classes vary
// much, so that all verdicts are frequent.
func randomGraph(r *rand.Rand, most int) *graph {
	n := 1 + r.IntN(most)
	g := &graph{closed: map[uint32]bool{}, moves: make([][]fair.Move, n), classes: make([]bool, r.IntN(5))}
	for class := range r.IntN(len(g.classes) + 1) {
		g.classes[class] = true
	}
	degree, fairness, closed := r.Float64()*2.5, r.Float64(), max(0, r.Float64()-0.6)/2
	toItself := r.IntN(2) == 0
	for i := range g.moves {
		for r.Float64() < degree/(degree+1) {
			m := fair.Move{To: uint32(r.IntN(n))}
			for len(g.classes) > len(m.Classes) && r.Float64() < fairness/float64(1+3*len(m.Classes)) {
				m.Classes = append(m.Classes, int32(r.IntN(len(g.classes))))
			}
			if int(m.To) != i || toItself {
				g.moves[i] = append(g.moves[i], m)
			}
		}
		if r.Float64() < closed {
			g.closed[uint32(i)] = true
		}
	}
	postponing := max(0, 2*r.Float64()-1)
	for i := range g.moves {
		for class := range g.classes {
			if r.Float64() < postponing {
				g.moves[i] = append(g.moves[i], fair.Move{To: uint32(i), Postponed: []int32{int32(class)}})
			}
		}
	}
	for range 1 + r.IntN(2) {
		g.starts = append(g.starts, uint32(r.IntN(n)))
	}
	return reachable(g)
}

// reachable removes unreachable states, if all states are expanded.
func reachable(g *graph) *graph {
	o := newOracle(&graph{moves: g.moves})
	in := o.closure(bitmapOf(g.starts), 1<<len(g.moves)-1, len(g.moves))
	number := func(i uint32) uint32 { return uint32(bits.OnesCount(in & (1<<i - 1))) }
	h := &graph{closed: map[uint32]bool{}, classes: g.classes}
	for _, i := range g.starts {
		h.starts = append(h.starts, number(i))
	}
	for i, moves := range g.moves {
		if in>>i&1 == 0 {
			continue
		}
		h.closed[number(uint32(i))] = g.closed[uint32(i)]
		var renumbered []fair.Move
		for _, m := range moves {
			renumbered = append(renumbered, fair.Move{To: number(m.To), Classes: m.Classes, Postponed: m.Postponed})
		}
		h.moves = append(h.moves, renumbered)
	}
	return h
}

func randomSet(r *rand.Rand, n int, density float64) []bool {
	in := make([]bool, n)
	for i := range in {
		in[i] = r.Float64() < density
	}
	return in
}

// The checker has the same verdicts as the oracle, and each lasso is valid, with the shortest
// prefix. Neither depends on the numbers of the states, or on the available space.
func TestAgreesWithTheOracle(t *testing.T) { agree(t, graphs(), 8) }

func TestAgreesOnLargerGraphs(t *testing.T) { agree(t, graphs()/20, 40) }

func agree(t *testing.T, graphs, states int) {
	r := rand.New(rand.NewPCG(4, 1))
	counts := map[string]int{}
	for n := range graphs {
		g := randomGraph(r, states)
		met := randomSet(r, len(g.moves), r.Float64()*r.Float64())
		for _, p := range []property{{met: met}, {met: met, from: randomSet(r, len(g.moves), r.Float64())}, {met: met, persists: true}} {
			got := compare(t, r, g, p)
			if t.Failed() {
				t.Fatalf("graph %d: %+v %+v", n, g, p)
			}
			counts[p.kind()+" "+got.Verdict.String()]++
			if got.Verdict == fair.Violated {
				counts[p.kind()+" "+loopKind(got.Lasso)]++
			}
		}
	}
	for _, kind := range []string{"eventually ", "leads to ", "eventually always "} {
		for _, what := range []string{"holds", "violated", "undecided", "stays", "goes round"} {
			if counts[kind+what] < graphs/100 {
				t.Errorf("%s%s: %d of %d graphs, which shows little", kind, what, counts[kind+what], graphs)
			}
		}
	}
	t.Log(counts)
}

func compare(t *testing.T, r *rand.Rand, g *graph, p property) fair.Result {
	got, err := p.check(t.Context(), g)
	if err != nil {
		t.Error(err)
	}
	want, prefix := newOracle(g).judge(p)
	if got.Verdict != want {
		t.Errorf("%s: %v, not %v", p.kind(), got.Verdict, want)
	} else if want == fair.Violated {
		if err := p.refutes(g, got.Lasso); err != nil {
			t.Errorf("%s: %v: %+v", p.kind(), err, got.Lasso)
		}
		if len(got.Lasso.Prefix) != prefix {
			t.Errorf("%s: a prefix of %d, not %d: %+v", p.kind(), len(got.Lasso.Prefix), prefix, got.Lasso)
		}
	}
	if again, err := p.cramped(t.Context(), g); err != nil || !reflect.DeepEqual(again, got) {
		t.Errorf("%s: with little room %+v, not %+v (%v)", p.kind(), again, got, err)
	}
	q, renumbered, back := renumber(r, g, p)
	again, err := q.check(t.Context(), renumbered)
	if again = back(again); err != nil || !reflect.DeepEqual(again, got) {
		t.Errorf("%s: numbered otherwise %+v, not %+v (%v)", p.kind(), again, got, err)
	}
	return got
}

func loopKind(l fair.Lasso) string {
	if len(l.Loop) == 0 {
		return "stays"
	}
	return "goes round"
}

// renumber returns the same graph with other numbers, and a function that converts a result back.
func renumber(r *rand.Rand, g *graph, p property) (property, *graph, func(fair.Result) fair.Result) {
	n := len(g.moves)
	to, from := r.Perm(n), make([]uint32, n)
	h := &graph{closed: map[uint32]bool{}, moves: make([][]fair.Move, n), classes: g.classes}
	q := property{met: make([]bool, n), persists: p.persists}
	if p.from != nil {
		q.from = make([]bool, n)
	}
	for i, j := range to {
		from[j] = uint32(i)
		h.closed[uint32(j)] = g.closed[uint32(i)]
		for _, m := range g.moves[i] {
			h.moves[j] = append(h.moves[j], fair.Move{To: uint32(to[m.To]), Classes: m.Classes, Postponed: m.Postponed})
		}
		q.met[j] = p.met[i]
		if p.from != nil {
			q.from[j] = p.from[i]
		}
	}
	for _, i := range g.starts {
		h.starts = append(h.starts, uint32(to[i]))
	}
	return q, h, func(r fair.Result) fair.Result {
		if r.Verdict != fair.Violated {
			return r
		}
		r.Lasso.Start = from[r.Lasso.Start]
		for _, steps := range [][]fair.Step{r.Lasso.Prefix, r.Lasso.Loop} {
			for k := range steps {
				steps[k].To = from[steps[k].To]
			}
		}
		return r
	}
}
