package effort

import (
	"errors"
	"math/rand/v2"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/reduce"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/call"
)

// A relaxation can make a system endless: an agent counts its restarts, or the answers that a set delivers again and again. The search of
// such a system would use up all work. Two random walks tell that far sooner. In a finite system, the agents soon run out of new states,
// and in an endless one they find them at a steady rate. That is a guess, and only decides where work is spent.

// size is such a guess.
type size int

const (
	unknownSize size = iota // a limit or an error has ended the walks
	seemsFinite
	seemsEndless
)

// seemsToGrow is the text of the obstacle that such a guess is.
const seemsToGrow = "no proof has ended, and random walks suggest that a value grows without limit, which is only a guess"

// isWorthProving guesses the size of an attempt, in its search, whose agents have started. One that
// seems endless yields to the next. The guess can be wrong, so the last one runs, with a lower share.
func (e *Effort) isWorthProving(t *Turn, a *attempt, s *search.Search) (bool, error) {
	guess, err := guessSize(s)
	if guess != seemsEndless {
		return guess == seemsFinite, err
	}
	if !a.with.canBeLarger() {
		e.addObstacle(a, verdict.Obstacle{Kind: verdict.SeemsUnbounded, Text: seemsToGrow})
	}
	if a.with.addsPaths() {
		return false, nil
	}
	t.SeemsEndless()
	return true, nil
}

// guessSizeOf makes such walks in the system of a task.
func guessSizeOf(t *Turn, task Task) (guess size, err error) {
	task.Explore = func(s *search.Search) (err error) {
		if _, err := s.Begin(); err != nil {
			return s.Finish(err)
		}
		guess, err = guessSize(s)
		return err
	}
	_, err = t.Search(task)
	return guess, err
}

// guessSize makes the walks in a search whose agents have started.
//
// The first walk makes only faults, because an agent may count its restarts only until it has decided.
func guessSize(s *search.Search) (size, error) {
	guess, err := guessByWalk(s, true)
	if guess != seemsFinite {
		return guess, err
	}
	return guessByWalk(s, false)
}

// guessByWalk compares the new states of the second half of a walk with those of the first. A system
// seems finite if user code panics: a search meets that soon, too.
func guessByWalk(s *search.Search, onlyFaults bool) (size, error) {
	const half = 2048
	w := &walk{sys: s.Sys, state: s.Starts[0].Clone(), onlyFaults: onlyFaults, random: rand.New(rand.NewPCG(0, 0)), seen: map[[2]uint32]bool{}}
	var news [2]int
	err := s.Sys.Caller.Watched(func() error {
		for i := 0; i < 2*half; i++ {
			if s.Work() > sizeWalks.Of(Unit) || s.Interrupted() {
				return search.ErrCut
			}
			s.Charge(search.Move, 1)
			isNew, err := w.step()
			if err != nil {
				return err
			}
			if isNew {
				news[i/half]++
			}
		}
		return nil
	})
	if _, isPanic := errors.AsType[*call.PanicError](err); isPanic {
		return seemsFinite, nil
	}
	if err != nil {
		return unknownSize, s.Finish(err)
	}
	isSteady := news[1] >= half/64 && news[1] >= news[0]/4
	if isSteady {
		return seemsEndless, nil
	}
	return seemsFinite, nil
}

type walk struct {
	sys        global.System
	state      global.State
	onlyFaults bool
	random     *rand.Rand
	seen       map[[2]uint32]bool // agents and the observer, each with a state
	inFlight   int                // the most so far
}

// step makes a move, if it finds one. It reports whether that leads to a new local state, or to more messages than before.
func (w *walk) step() (isNew bool, err error) {
	// To list the moves with all messages would call a handler for each, in each new state. But a
	// timer that expires last depends on all of them.
	withOne := w.state
	if n := len(withOne.Net); n > 0 && !w.sys.Model.TimersLast {
		withOne.Net = withOne.Net[w.random.IntN(n):][:1]
	}
	moves, err := w.sys.Moves(withOne)
	if err != nil || len(moves) == 0 {
		return false, err
	}
	m := moves[w.random.IntN(len(moves))]
	isWanted := m.Fault
	if !w.onlyFaults {
		isWanted = !m.Fault || w.random.IntN(4) == 0 // with more faults, few walks would get beyond the first steps of a protocol
	}
	if !isWanted {
		return false, nil
	}
	w.sys.Make(&w.state, m)
	if reduce.CrashedScopeOf(w.sys.Model) == reduce.ToCrashed { // as the searches do
		w.sys.DropUndeliverable(&w.state)
	}
	locals := [][2]uint32{{uint32(m.Agent), m.Next}}
	if w.sys.Observer != nil {
		locals = append(locals, [2]uint32{uint32(len(w.state.Agents)), w.state.Component(w.sys.ObserverAt())})
	}
	for _, l := range locals {
		isNew = isNew || !w.seen[l]
		w.seen[l] = true
	}
	inFlight := w.sys.Network(w.state).Total()
	isNew = isNew || inFlight > w.inFlight
	w.inFlight = max(w.inFlight, inFlight)
	return isNew, nil
}
