package search

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/history"
)

// The limits beyond which merging does not pay.
const (
	maxPaths       = 3_000_000
	maxRefinements = 12
)

// leaf is a history at the end of a path of the automaton.
type leaf struct {
	*history.Node
	covers bool // it is the first whose path has some edge
}

// verifier runs the paths of an automaton.
type verifier struct {
	*classes
	poll    func() error
	path    []*history.Node // of edges
	leaves  []leaf
	covered map[*history.Node]bool // edges
	wrong   map[*history.Node]bool // edges that some history does not follow
}

// verify reports whether the process behaves like the automaton on all its paths, and returns their
// ends. If it does not, the classes start anew, with fewer merges.
func (c *classes) verify(poll func() error) (leaves []leaf, right bool, err error) {
	roots := c.rules.Table.Roots
	if c.enabled && c.countPaths(roots, 0, map[classAt]int{}) > maxPaths {
		c.enabled = false
		c.reset()
		return nil, false, nil
	}
	v := verifier{classes: c, poll: poll, covered: map[*history.Node]bool{}, wrong: map[*history.Node]bool{}}
	err = v.walk(nil, roots, 0)
	if err != nil || len(v.wrong) == 0 {
		return v.leaves, true, err
	}
	c.refinements++
	c.enabled = c.refinements < maxRefinements
	c.reset()
	return nil, false, nil
}

type classAt struct {
	class *history.Node
	level int
}

// countPaths counts the paths that start with one of some edges, up to just above maxPaths.
func (c *classes) countPaths(edges []*history.Node, level int, known map[classAt]int) (paths int) {
	for _, e := range edges {
		class, after := c.follow(e, level)
		if class == nil {
			continue
		}
		next := classAt{class, after}
		if known[next] == 0 {
			known[next] = maxPaths + 1 // if it is reached again meanwhile, there is a cycle
			known[next] = 1 + c.countPaths(class.Children, after, known)
		}
		paths = min(paths+known[next], maxPaths+1)
	}
	return paths
}

// walk extends a history by each edge of its class.
func (v *verifier) walk(h *history.Node, edges []*history.Node, level int) error {
	isLeaf := true
	for _, e := range edges {
		class, after := v.follow(e, level)
		if class == nil || v.wrong[e] {
			continue
		}
		isLeaf = false
		next := v.rules.Table.Step(h, e.Input)
		err := v.rules.Table.Err()
		v.path = append(v.path, e)
		switch {
		case err != nil:
		case next.Status == e.Status:
			err = v.walk(next, class.Children, after)
		default:
			v.separate(next)
		}
		v.path = v.path[:len(v.path)-1]
		if err != nil {
			return err
		}
	}
	if !isLeaf || h == nil {
		return nil
	}
	v.addLeaf(h)
	return v.poll()
}

func (v *verifier) addLeaf(h *history.Node) {
	l := leaf{Node: h}
	for _, e := range v.path {
		if !v.covered[e] {
			v.covered[e] = true
			l.covers = true
		}
	}
	v.leaves = append(v.leaves, l)
}

// separate reacts to a history that deviates from the last edge of the path. It finds the last merge that
// has lost the difference, and keeps histories apart from there on.
func (v *verifier) separate(deviant *history.Node) {
	last := len(v.path) - 1
	v.wrong[v.path[last]] = true
	v.rules.Table.Replay(deviant) // the cause can also be that the service is not deterministic
	for i, e := range slices.Backward(v.path[:last]) {
		v.apart[v.place(v.edges[e.ID].look)] = true
		if v.edges[e.ID].to != e && !v.follows(e, v.path[i+1:]) {
			return
		}
	}
}

// follows reports whether a history continues as some edges do.
func (v *verifier) follows(h *history.Node, edges []*history.Node) bool {
	for _, e := range edges {
		h = v.rules.Table.Step(h, e.Input)
		if h.Status != e.Status {
			return false
		}
	}
	return true
}
