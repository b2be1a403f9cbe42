package merge

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
)

// maxRefinements limits how often the classes start anew, before merging is given up.
const maxRefinements = 24

// Leaf is a history at the end of a path of the automaton.
type Leaf struct {
	*history.Node
	Fresh []*history.Node // its prefixes that end with an edge which no earlier path has
}

// Covers reports whether the path has an edge that no earlier one has.
func (l Leaf) Covers() bool { return len(l.Fresh) > 0 }

// verifier runs the paths of an automaton.
type verifier struct {
	*Classes
	before  map[string]strictness // apart, as it was in the round
	poll    func() error
	path    []*history.Node // of edges
	leaves  []Leaf
	covered map[*history.Node]bool // edges
	wrong   map[*history.Node]bool // edges that some history does not follow
}

// Verify reports whether the process behaves like the automaton on all its paths, and returns their
// ends. If it does not, the classes start anew, with fewer merges.
func (c *Classes) Verify(seen *Changes, poll func() error) (leaves []Leaf, right bool, err error) {
	plan := c.plan(newFeasibility(c.rules.Table, seen), poll)
	if err := poll(); err != nil {
		return nil, false, err
	}
	if plan == nil {
		c.enabled = false
		c.reset()
		return nil, false, nil
	}
	v := verifier{Classes: c, before: maps.Clone(c.apart), poll: poll, covered: map[*history.Node]bool{}, wrong: map[*history.Node]bool{}}
	err = v.run(plan)
	if err != nil || len(v.wrong) == 0 {
		return v.leaves, true, err
	}
	c.refinements++
	c.enabled = c.refinements < maxRefinements
	c.reset()
	return nil, false, nil
}

// run gives a process the inputs of each path of a plan.
func (v *verifier) run(plan []planned) error {
	table := v.rules.Table
	histories := []*history.Node{nil} // before each edge of the path
	for i, p := range plan {
		if p.depth >= len(histories) { // the path has deviated
			continue
		}
		histories = histories[:p.depth+1]
		if v.wrong[p.edge] {
			continue
		}
		v.path = append(v.path[:p.depth], p.edge)
		next := table.Step(histories[p.depth], p.edge.Input, p.edge.Around...)
		if err := v.poll(); err != nil {
			return err
		}
		switch {
		case next.Status != p.edge.Status:
			v.separate(next)
		case i+1 < len(plan) && plan[i+1].depth > p.depth:
			histories = append(histories, next)
		default:
			v.addLeaf(next)
		}
	}
	return table.Err()
}

func (v *verifier) addLeaf(h *history.Node) {
	l := Leaf{Node: h}
	for _, e := range slices.Backward(v.path) {
		if !v.covered[e] {
			v.covered[e] = true
			l.Fresh = append(l.Fresh, h)
		}
		h = h.Parent
	}
	v.leaves = append(v.leaves, l)
}

// separate reacts to a history that deviates from the last edge of the path. It finds the last merge that
// has lost the difference, and keeps histories apart from there on.
func (v *verifier) separate(deviant *history.Node) {
	last := len(v.path) - 1
	v.wrong[v.path[last]] = true
	v.rules.Table.Replay(deviant) // the cause can also be that the service is not deterministic
	var places []string
	var merged *history.Node
	for i, e := range slices.Backward(v.path[:last]) {
		places = append(places, v.place(v.edges[e.ID].signature))
		merged = e
		if v.edges[e.ID].to != e && !v.follows(e, v.path[i+1:]) {
			break
		}
	}
	v.distinguish(merged, slices.Compact(places))
}

// distinguish makes the cheapest change of signatures that can tell a history from its representative, at some
// places.
func (v *verifier) distinguish(merged *history.Node, places []string) {
	class := v.edges[merged.ID].to
	switch {
	case len(places) == 1 && LastActive(merged).Now != LastActive(class).Now:
		v.aged[places[0]] = true
	case v.path[len(v.path)-1].Input.Kind == process.Pass && merged.Path()[0].Now != class.Path()[0].Now:
		v.byStart = true
	default:
		level := byHistory
		for _, place := range places {
			if v.rules.Clock != bounds.NoClock {
				level = min(level, v.before[place]+1)
			}
		}
		for _, place := range places {
			v.apart[place] = max(v.apart[place], level)
		}
	}
}

// follows reports whether a history continues as some edges do.
func (v *verifier) follows(h *history.Node, edges []*history.Node) bool {
	for _, e := range edges {
		h = v.rules.Table.Step(h, e.Input, e.Around...)
		if h.Status != e.Status {
			return false
		}
	}
	return true
}
