package pathsearch

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/bfs"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/store"
)

// DepthFirst follows each path as far as possible before it tries another move, so it finds deep
// violations early. The path to a violation is not the shortest. If there is no violation, it
// repeats the search breadth first, to get the same result as package bfs. KeepGoing must not be set.
func DepthFirst(s *search.Search) error {
	if err := run(s, (*pathSearch).depthFirst); err != nil {
		return s.Finish(err)
	}
	s.Restart()
	return bfs.Explore(s)
}

func (s *pathSearch) depthFirst() error {
	d := &depthFirstSearch{pathSearch: s}
	if s.MaxDepth != nil {
		d.reached = map[string]int{}
	}
	for i, f := range s.Starts {
		d.path = &path{start: s.Pack(f)}
		d.depth = 0
		err := d.enter(d.path.start)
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
func (d *depthFirstSearch) unfinished() (states int64) {
	switch {
	case d.MaxDepth != nil: // all states that were not expanded, because of the limit or of the end
		states = d.Set.Len() - int64(d.Set.Exclusions()+len(d.reached))
	case d.Cut != nil:
		states = 1 // the state that was being entered
	}
	for _, f := range d.stack {
		if f.made < len(f.List) {
			states++
		}
	}
	return states
}

// depthFirstSearch is a depth-first search with one layout.
type depthFirstSearch struct {
	*pathSearch
	stack   []frame        // for each state on the path; the memory beyond its end is used again
	reached map[string]int // with a depth limit: the least depth of each state
}

// frame contains the moves of a state, and how many of them were made.
type frame struct {
	store.Moves
	made int
}

func (d *depthFirstSearch) search() error {
	for len(d.stack) > 0 {
		d.depth = len(d.stack)
		top := &d.stack[d.depth-1]
		if top.made == len(top.List) {
			d.stack = d.stack[:d.depth-1]
			continue
		}
		d.Transitions++
		d.recordMove(top.List[top.made])
		if !top.List[top.made].Leaves {
			top.made++
			continue
		}
		d.path.Truncate(d.depth - 1)
		d.path.Append(&top.Moves, top.made)
		d.evaluateStep()
		if d.IsOver() {
			return search.ErrCut
		}
		top.made++
		if err := d.enter(d.path.at(d.depth)); err != nil {
			return err
		}
	}
	return nil
}

// enter continues the search in a state, unless it was expanded before.
func (d *depthFirstSearch) enter(k store.Key) error {
	depth := d.depth
	fresh := d.Set.Add(k)
	if !fresh && d.MaxDepth == nil {
		return nil
	}
	excluded := !fresh && d.Set.Excluded(k)
	if fresh {
		if excluded = d.visit(k); excluded {
			d.Set.Exclude(k)
		}
		if d.IsOver() {
			return search.ErrCut
		}
		if err := d.CheckLimits(depth, int64(len(d.stack))); err != nil {
			d.Current = d.unpackPath()
			return err
		}
		if err := d.enoughForMore(); err != nil {
			return err
		}
	}
	if excluded {
		return nil
	}
	if d.MaxDepth != nil {
		// A state can be reached again at a lower depth, and then have more successors within the
		// limit.
		least, met := d.reached[string(k.Bytes())]
		wasNoDeeper := met && least <= depth
		if wasNoDeeper || depth >= *d.MaxDepth {
			return nil
		}
		d.reached[string(k.Bytes())] = depth
	}
	stack := slices.Grow(d.stack, 1)[:depth+1]
	top := &stack[depth]
	top.made = 0
	if err := d.listMoves(k, &top.Moves); err != nil {
		return err
	}
	d.stack = stack
	if fresh { // an end that was first found at the depth limit is left to the final search breadth first
		if len(top.List) == 0 {
			d.Terminal++
		}
		d.evaluateEnd(k, top.List)
	}
	if d.IsOver() {
		return search.ErrCut
	}
	return nil
}

// recordMove records a move of the last state on the stack, for the evidence and in Made.
func (d *depthFirstSearch) recordMove(m store.Move) {
	move := global.Move{Agent: m.Agent, Message: m.Message, Transition: m.Transition}
	d.NoteMove(move)
	if d.Made != nil {
		from := d.State(d.path.at(d.depth - 1))
		d.Made.Add(&from, move)
	}
}
