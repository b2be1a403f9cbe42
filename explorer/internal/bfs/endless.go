package bfs

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

// A search is endless if messages pile up that it cannot leave out, such as the requests of a client that retries on a timer. To
// find that out, it looks for a loop on the path to the state with the most copies; loop.go says what such a loop proves.
//
// Looking changes nothing: it calls no handler, and so adds no local transition, and no evidence.

const (
	// The search looks first at one of these sizes, and again at each multiple by lookFactor.
	firstLookStates = 1 << 10
	firstLookDepth  = 1 << 6
	lookFactor      = 4

	leastSurplus = 2   // a single further copy is usual in finite systems
	longestLoop  = 256 // moves
)

// lookout says when a search looks for a pile again.
type lookout struct {
	states  int64
	depth   int
	surplus int // the largest at the last look
}

// watchPiles sets Pile at the start of a level, if it is time to look and there is one. A search with a limit on its work ends
// anyway, and must not spend any on this.
func (s *states) watchPiles() {
	l := &s.lookout
	isDue := s.States >= max(l.states, firstLookStates) || s.depth() >= max(l.depth, firstLookDepth)
	if !isDue || s.Pile != nil || s.MaxWork > 0 || !s.canPile() {
		return
	}
	top := largestIn(s, s.Levels.Level(s.depth()), s.surplus)
	if top.Pile > l.surplus { // following a path takes much longer than reading a level
		s.Pile = s.pileBefore(top)
	}
	*l = lookout{lookFactor * s.States, lookFactor * s.depth(), top.Pile}
}

// FindPile implements search.Found.
func (s *states) FindPile() *search.Pile {
	if s.depth() < 0 || !s.canPile() {
		return nil
	}
	return s.pileBefore(largestIn(s, s.Levels.Level(s.depth()), s.surplus))
}

// canPile reports whether a loop would mean anything: the network counts copies, and nothing is known to limit them.
// The steps of a search with leaves on demand are not all moves of a loop.
func (s *states) canPile() bool {
	return !s.Sys.Connections.IsOnDemand() && s.Sys.Model.Network != model.Set && s.MaxDepth == nil && !s.Checker.BoundaryReadsNetwork
}

// surplus returns the number of messages in flight that are a further copy on a bag, or wait behind another in a queue.
func (s *states) surplus(f *global.State) int {
	n := f.Net.Total() - len(f.Net)
	for i := range s.Sys.Queues {
		content := &s.Sys.Queues[i].Contents[f.Component(s.Sys.QueuesAt()+i)]
		n += max(0, int(content.Len-content.Marks)-1)
	}
	return n
}

// pileBefore returns the shortest loop with a pile on the path to a state of the level being expanded, or nil.
func (s *states) pileBefore(top largest) *search.Pile {
	if top.Pile < leastSurplus {
		return nil
	}
	pause, assumed := s.Sys.Pause, s.Sys.Assumed
	s.Sys.Pause, s.Sys.Assumed = func() bool { return true }, nil
	defer func() { s.Sys.Pause, s.Sys.Assumed = pause, assumed }()

	visited := []global.State{top.State}
	var moves []global.Move
	for d := s.depth() - 1; d >= 0 && len(moves) < longestLoop; d-- {
		from, move, found := s.findBefore(visited[len(visited)-1], d)
		if !found {
			break
		}
		visited, moves = append(visited, from), append(moves, move)
	}
	slices.Reverse(visited)
	slices.Reverse(moves)
	return newLoopFinder(s.base, visited, moves).shortest()
}
