package sample

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// A real service makes dozens of calls in its constructor and its libraries for each one of the handler that is being tested, and
// a few dozen executions may be all that there is time for. Faults at random moves would hardly ever hit that handler.
//
// So some executions have a target: they start where an earlier one had a certain call open, and give it the kind of fault that it
// has had least. Targets are the leaves of a tree: by file and fake, then by line of the user's code, then by method and progress.
// The fewer targets a branch has, the larger is its share. So a line that makes one call comes before one that enters a library.
// Without targets, TestRareCallIsATarget fails.

// progress is how far a call is.
type progress uint8

// How far a call can be, in the order of their first tries.
const (
	written  progress = iota // it has changed data, unlike most polls of its line; without this, Revoke of bench/bugs.sh needs twice the work
	answered                 // it has had its effect
	sent
	begun // it has had a part of it, such as a write without its commit
)

// label tells the branches of a node apart. Each level uses some of the fields.
type label struct {
	text     string // a file, a line or a method
	fake     int
	inJob    bool
	progress progress
}

// labelsOf returns the way from the root to the target of an open call. Constructors have one branch of the root for all their calls.
func labelsOf(e *judge.Execution, mover int, c process.Open) []label {
	p := &e.Last().Processes[mover]
	file, _, _ := strings.Cut(c.Line, ":")
	way := []label{{text: file, fake: c.Fake, inJob: c.Job != process.Background}, {text: c.Line}, {text: c.Method, fake: c.Fake, progress: sent}}
	if !p.Built {
		way[0] = label{fake: -1}
	}
	switch mark := p.Mark(c.Call); {
	case mark.Answer != nil && hasCallWritten(e, mover, c.Call):
		way[2].progress = written
	case mark.Answer != nil:
		way[2].progress = answered
	case mark.Begun:
		way[2].progress = begun
	}
	return way
}

// hasCallWritten reports whether the last effect of a call has changed data.
func hasCallWritten(e *judge.Execution, mover int, c *process.Call) bool {
	for i, m := range slices.Backward(e.Moves) {
		if m.Kind == rules.Effect && m.Process == mover && e.States[i].Call(m).Call == c {
			return isWrite(e, i)
		}
	}
	return false
}

// targets is a tree of targets, or a part of one.
type targets struct {
	label
	byLabel  map[label]*targets
	branches []*targets
	tries    int
	size     int // the number of its targets
	leaf     target
}

// target is a call in some execution.
type target struct {
	*judge.Execution
	process  int
	call     *process.Call
	progress progress

	seen       int              // in states with as few faults as that of the execution
	kinds      [rules.Kinds]int // the tries of each kind of fault
	hasHadEach bool
}

// visit records the open calls of a process that has just moved. Of the states with the fewest faults, each is as likely to be kept,
// except that a long execution adds only new targets.
func (n *targets) visit(e *execution, mover int) {
	s := e.Last()
	if e.Rules.Left(s).Total() == 0 {
		return
	}
	p := &s.Processes[mover]
	for _, c := range p.Calls {
		if c.Traits.Has(fake.Private) {
			continue
		}
		node := n.leafAt(labelsOf(e.Execution, mover, c))
		t := &node.leaf
		switch {
		case t.Execution == nil || s.Spent() < t.Last().Spent():
			t.seen = 0
		case s.Spent() > t.Last().Spent() || e.isLong:
			continue
		}
		t.seen++
		if e.rng.IntN(t.seen) == 0 {
			t.Execution = e.Fork()
			t.process = mover
			t.call = c.Call
			t.progress = node.progress
		}
	}
}

// leafAt returns the leaf at the end of a way, and adds it if it is new.
func (n *targets) leafAt(way []label) *targets {
	if len(way) == 0 {
		n.size = 1
		return n
	}
	b := n.branch(way[0])
	before := b.size
	leaf := b.leafAt(way[1:])
	n.size += b.size - before
	return leaf
}

func (n *targets) branch(l label) *targets {
	b := n.byLabel[l]
	if b != nil {
		return b
	}
	if n.byLabel == nil {
		n.byLabel = map[label]*targets{}
	}
	b = &targets{label: l}
	n.byLabel[l] = b
	n.branches = append(n.branches, b)
	return b
}

// isFresh reports whether a target has not had each kind of fault.
func (n *targets) isFresh() bool {
	return n.leaf.Execution != nil && !n.leaf.hasHadEach || slices.ContainsFunc(n.branches, (*targets).isFresh)
}

// weightedVisits returns the tries of a branch, with the next one, times its size. The branch with the least comes next.
// A small line must not get lost in a large file, so the size of a file is the geometric mean of its own and that of its smallest line.
func (n *targets) weightedVisits() float64 {
	smallest := n.size
	for _, b := range n.branches {
		if len(b.branches) > 0 && b.isFresh() {
			smallest = min(smallest, b.size)
		}
	}
	return float64(n.tries+1) * math.Sqrt(float64(n.size*smallest))
}

// next returns the next target. There must be one.
func (n *targets) next(rng *rand.Rand) *target {
	isEarly := n.isFresh()
	node := n
	for len(node.branches) > 0 {
		open := slices.DeleteFunc(slices.Clone(node.branches), func(b *targets) bool { return isEarly && !b.isFresh() })
		rng.Shuffle(len(open), func(i, k int) { open[i], open[k] = open[k], open[i] })
		node = slices.MinFunc(open, func(a, b *targets) int {
			return cmp.Or(cmp.Compare(a.weightedVisits(), b.weightedVisits()), cmp.Compare(a.progress, b.progress))
		})
		node.tries++
	}
	return &node.leaf
}

// hit makes a fault in an execution that has just started at the target. The first try of each kind has nothing else that could hide its
// consequences: no further fault, no early end of a hold or a stall, no retry that succeeds, and no late arrival of the request
// except after a timeout.
func (t *target) hit(x *execution) {
	s := x.Last()
	x.hasRare = true
	x.listFaults(s, t.process)
	x.list = slices.DeleteFunc(x.list, func(m rules.Move) bool {
		isOfCall := m.Kind.IsOfCall() || m.Kind == rules.Hold && m.Call != rules.All
		return isOfCall && s.Call(m).Call != t.call
	})
	kinds := slices.DeleteFunc(slices.Clone(targetKinds[t.progress]), func(k rules.Kind) bool {
		return !slices.ContainsFunc(x.list, func(m rules.Move) bool { return m.Kind == k })
	})
	if len(kinds) == 0 {
		t.hasHadEach = true
		return
	}
	kind := slices.MinFunc(kinds, func(a, b rules.Kind) int { return t.kinds[a] - t.kinds[b] })
	isFirst := t.kinds[kind] == 0
	t.kinds[kind]++
	t.hasHadEach = t.hasHadEach || !slices.ContainsFunc(kinds, func(k rules.Kind) bool { return t.kinds[k] == 0 })
	span := x.stallSpan()
	if isFirst {
		x.faults = 0
		x.isLossy = kind != rules.Timeout
		x.withholds = true
		x.awaitsRetry = x.corpus.isHandler(&s.Processes[t.process], t.call)
		x.release = 0 // races try each moment
		span = rules.Span{Length: min(time.Hour, x.Rules.Assume.Settle)}
	}
	outage := slices.IndexFunc(x.list, func(m rules.Move) bool {
		return m.Kind == rules.Error && x.Rules.Table.Host.Fakes[t.call.Fake].Failure(m.Choice).Lasts
	})
	switch {
	case kind == rules.Stall:
		x.stall(span, laggard{t.process, t.call})
	case isFirst && kind == rules.Error && t.progress == sent && outage >= 0:
		x.makeFault(x.list[outage])
		x.outage = x.Rules.Assume.OutageCalls
	default:
		x.makeFault(x.anyOf(func(m rules.Move) bool { return m.Kind == kind }))
	}
}
