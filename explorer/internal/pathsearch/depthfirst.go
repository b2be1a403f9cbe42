package pathsearch

import (
	"github.com/caulk-go/caulk/explorer/internal/bfs"
	"github.com/caulk-go/caulk/explorer/internal/packed"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// DepthFirst follows each path as far as possible before it tries another move, so it finds deep
// violations early. The path to a violation is not the shortest. If there is no violation, it
// repeats the search breadth first, to get the same result as package bfs. With KeepGoing, it only
// searches breadth first, because it would not stop at a violation.
func DepthFirst(s *search.Search) error {
	if s.KeepGoing {
		s.Notes = append(s.Notes, "the search was breadth first instead, because it does not stop at a violation")
	} else {
		if err := run(s, orders.depthFirst); err != nil {
			return s.Finish(err)
		}
		s.Restart()
	}
	return bfs.Explore(s)
}

func (s *pathSearch[K]) depthFirst() error {
	d := &depthFirstSearch[K]{pathSearch: s}
	if s.MaxDepth != nil {
		d.reached = map[K]int{}
	}
	for i, f := range s.Starts {
		d.start, _ = s.rel.Pack(f)
		d.path = d.path[:0]
		err := d.enter(&d.start)
		if err == nil {
			err = d.search()
		}
		if err != nil {
			s.Left = int64(len(s.Starts)-1-i) + d.unfinished()
			return err
		}
	}
	return nil
}

// unfinished returns the number of states with moves that were not made when the search ended.
func (d *depthFirstSearch[K]) unfinished() (states int64) {
	switch {
	case d.MaxDepth != nil: // all states that were not expanded, because of the limit or of the end
		states = d.set.Len() - int64(d.set.Exclusions()+len(d.reached))
	case d.Cut != nil:
		states = 1 // the state that was being entered
	}
	for _, moves := range d.left {
		if len(moves) > 0 {
			states++
		}
	}
	return states
}

// depthFirstSearch is a depth-first search with one layout.
type depthFirstSearch[K stateset.Words] struct {
	*pathSearch[K]
	left    [][]packed.Made[K] // the remaining moves of each state on the path
	buffers [][]packed.Made[K] // the memory of left, which is used again
	reached map[K]int          // with a depth limit: the least depth of each state
}

func (d *depthFirstSearch[K]) search() error {
	for len(d.left) > 0 {
		top := &d.left[len(d.left)-1]
		if len(*top) == 0 {
			d.left = d.left[:len(d.left)-1]
			d.path = d.path[:max(0, len(d.left)-1)]
			continue
		}
		from := d.start
		if len(d.path) > 0 {
			from = d.path[len(d.path)-1].Next
		}
		d.path = append(d.path, step[K]{(*top)[0], from})
		d.Transitions++
		if d.evaluateStep(); d.IsOver() {
			return search.ErrCut
		}
		*top = (*top)[1:]
		k := d.path[len(d.path)-1].Next
		depth := len(d.left)
		if err := d.enter(&k); err != nil {
			return err
		}
		if len(d.left) == depth { // the state has no moves to make
			d.path = d.path[:len(d.path)-1]
		}
	}
	return nil
}

// enter continues the search in a state, unless it was expanded before.
func (d *depthFirstSearch[K]) enter(k *K) error {
	depth := len(d.path)
	fresh := d.set.Add(k)
	excluded := d.set.Excluded(k)
	if fresh {
		if excluded = d.visit(k); excluded {
			d.set.Exclude(k)
		}
		if d.IsOver() {
			return search.ErrCut
		}
		if err := d.CheckLimits(depth, int64(len(d.left))); err != nil {
			d.Current = d.unpackPath()
			return err
		}
		if err := d.enoughForMore(); err != nil {
			return err
		}
	}
	if d.MaxDepth == nil && !fresh || excluded {
		return nil
	}
	if d.MaxDepth != nil {
		// A state can be reached again at a lower depth, and then have more successors within the
		// limit.
		if least, met := d.reached[*k]; met && least <= depth || depth >= *d.MaxDepth {
			return nil
		}
		d.reached[*k] = depth
	}
	if len(d.buffers) == len(d.left) {
		d.buffers = append(d.buffers, nil)
	}
	moves, err := d.moves(k, d.buffers[len(d.left)])
	if err != nil {
		return err
	}
	d.buffers[len(d.left)] = moves
	if fresh { // an end that was first found at the depth limit is left to the final search breadth first
		if len(moves) == 0 {
			d.Terminal++
		}
		d.evaluateEnd(k, moves)
	}
	if d.left = append(d.left, moves); d.IsOver() {
		return search.ErrCut
	}
	return nil
}
