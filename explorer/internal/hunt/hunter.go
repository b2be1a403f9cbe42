package hunt

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// hunter is what all orders share: it computes the moves of a state, evaluates the properties, and records what they find.
//
// Its states are not packed. A walk meets new local states and messages all the time, and no layout would last.
type hunter struct {
	*search.Search
	*mover
	judge  *judge
	starts []global.State // without duplicates
	runs   *fairRuns      // nil if properties of infinite runs are not checked

	hasEnds bool // a property must hold at the end
	spare   global.State

	calling *position // the state for which user code is being called, or nil
	polls   int
	hasHeld []bool // by property, in a state of the current walk; see surveyed
}

// position is a state, and the way to it.
type position struct {
	global.State
	trail *trail
}

// trail is a path, from its last move backwards. Paths with the same beginning share it.
type trail struct {
	before *trail // nil for a start
	move   global.Move
	start  int32 // its index in hunter.starts
	length int32
}

func (t *trail) then(m global.Move) *trail { return &trail{t, m, t.start, t.length + 1} }

// run searches with a function, which returns nil or search.ErrCut at its end, and shortens the paths that it has found.
func run(s *search.Search, find func(h *hunter) error) error {
	starts, err := s.Begin()
	if err != nil {
		return s.Finish(err)
	}
	h := &hunter{Search: s, starts: starts, judge: newJudge(s), hasHeld: make([]bool, len(s.Checker.Properties))}
	h.mover = &mover{s: s, judge: h.judge}
	h.hasEnds = s.Checker.Any((*property.Property).ByEnd)
	err = s.WithinLimits(local.Portion, func() error {
		return s.Sys.Caller.Watched(func() error { return find(h) })
	})
	if h.calling != nil && err != search.ErrCut {
		s.Current = h.pathOf(h.calling.trail)
		err = s.Blame(err, h.calling.State, len(s.Current.Moves))
	}
	err = s.Finish(err)
	failure := s.Sys.Caller.Watched(func() error {
		for i := range s.Checker.Properties {
			if p := &s.Checker.Properties[i]; p.Nearest != nil {
				s.Pass(mostToShorten(s), func() { h.shortenPath(i) })
			}
		}
		return nil
	})
	return cmp.Or(err, failure, s.Checker.Err)
}

// start returns the position at a start state.
func (h *hunter) start(i int) *position {
	return &position{h.starts[i].Clone(), &trail{start: int32(i)}}
}

// positionAfter returns the position at the end of a path that has been visited.
func (h *hunter) positionAfter(t *trail) *position {
	path := h.pathOf(t)
	p := &position{path.Start.Clone(), t}
	for _, m := range path.Moves {
		h.Sys.Make(&p.State, m)
	}
	h.Charge(search.Lookup, len(path.Moves))
	return p
}

func (h *hunter) pathOf(t *trail) global.Path {
	path := global.Path{Start: h.starts[t.start]}
	for ; t.before != nil; t = t.before {
		path.Moves = append(path.Moves, t.move)
	}
	slices.Reverse(path.Moves)
	return path
}

// at calls f, which calls user code for a state. If that fails, the report shows the path to this state.
func (h *hunter) at(p *position, f func() error) error {
	h.calling = p
	err := f() // it does not return if user code takes too long
	if err == nil {
		h.calling = nil
	}
	return err
}

// movesAt is allMoves for a position.
func (h *hunter) movesAt(p *position) (moves []global.Move, isTerminal bool, err error) {
	err = h.at(p, func() (err error) {
		moves, isTerminal, err = h.allMoves(&p.State)
		return err
	})
	return moves, isTerminal, err
}

// advance makes a move, and evaluates the properties of moves.
func (h *hunter) advance(p *position, m global.Move) {
	spare := &h.spare
	spare.Set(p.State)
	h.Made.Add(spare, m)
	h.NoteMove(m)
	h.Sys.Make(&p.State, m)
	p.trail = p.trail.then(m)
	h.judgeMove(spare, p)
}

// judgeMove evaluates the properties of moves for the last move to a position.
func (h *hunter) judgeMove(from *global.State, to *position) {
	h.Charge(search.Move, 1)
	h.Charge(search.Number, to.Size())
	h.Transitions++
	h.Deepest = max(h.Deepest, int(to.trail.length))
	if !h.judge.isObservable(from, &to.State) {
		return
	}
	for i := range h.Checker.Properties {
		if h.Checker.Properties[i].ByMove() {
			h.record(i, h.judge.ofMove(i, from, &to.State), from, to)
		}
	}
}

// visit counts a state, and evaluates its properties. It reports whether the search can continue from there: the state is
// consistent, within the boundary, and has no halted agent.
func (h *hunter) visit(p *position) (isOpen bool) {
	h.States++
	isHalted := h.Sys.AnyHalted && h.Sys.Halted(p.State)
	if depth := int(p.trail.length); isHalted {
		h.Halted++
		if h.ShortestHalt < 0 || depth < h.ShortestHalt {
			h.ShortestHalt = depth
		}
	}
	isInconsistent := false
	doubts := h.judge.doubtsIn(&p.State)
	for i := range h.Checker.Properties {
		if q := &h.Checker.Properties[i]; q.ByState() {
			a := h.judge.ofState(i, &p.State, doubts)
			isInconsistent = isInconsistent || q.Forbids(a)
			h.record(i, a, nil, p)
		}
	}
	switch {
	case isInconsistent:
		h.Inconsistent++
	case isHalted:
	case h.judge.isBeyond(&p.State):
		h.Beyond++
	default:
		return true
	}
	return false
}

// judgeEnd evaluates the properties that must hold at the end, in a state that only faults can change.
func (h *hunter) judgeEnd(p *position) {
	doubts := h.judge.doubtsIn(&p.State)
	for i := range h.Checker.Properties {
		if h.Checker.Properties[i].ByEnd() {
			h.record(i, h.judge.ofState(i, &p.State, doubts), nil, p)
		}
	}
}

// record records the answer of a property at a position or, unless from is nil, for the move to it.
func (h *hunter) record(i int, a property.Answer, from *global.State, p *position) {
	q := &h.Checker.Properties[i]
	if a.Applies() {
		q.Tested++
	}
	if a == property.Holds {
		h.hasHeld[i] = true
	}
	if !q.IsHit(a) {
		return
	}
	q.Nearest = &property.Hit{At: p.Clone(), Panics: a == property.Panics}
	if from != nil {
		q.Nearest.At, q.Nearest.To = from.Clone(), new(p.Clone())
	}
	q.Depth = int(p.trail.length)
	h.Paths[i] = h.pathOf(p.trail)
}

// poll returns search.ErrCut if a violation or a limit ends the search. It is cheap enough for every move.
func (h *hunter) poll() error {
	const (
		between = 256     // calls between two checks of the limits
		memory  = 1 << 22 // more bytes than they allocate
	)
	if h.IsOver() || h.Checker.Err != nil {
		return search.ErrCut
	}
	h.polls++
	if h.polls%between != 0 {
		return nil
	}
	if err := h.CheckMemory(memory); err != nil {
		return err
	}
	return h.CheckLimits(h.Deepest, 0)
}
