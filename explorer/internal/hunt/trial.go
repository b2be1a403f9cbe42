package hunt

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/reduce"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

// trial is a path on which one goal is watched. It evaluates no other property.
//
// Its states leave out the messages to crashed agents where reduce.ToCrashed allows that: they would pile up, and no state would come twice.
// Its moves are still a path of the system.
type trial struct {
	*fairRuns
	goal   *goal
	at     *position
	strips bool // it leaves out those messages

	due     int   // the number of moves after which the goal has become due; -1: it is not
	metFor  int   // the number of states in a row that have met it
	isOver  bool  // the path cannot continue, or the goal does not matter there
	pending []int // the numbers of moves after which isPending was true, as long as the path is given

	// The states since the goal is due, for loops. A trial that only asks whether the goal is reached forgets them.
	recent  []visited
	forgets bool

	// stopsAfter is the length from which on a move that the goal assumes to stop ends the trial: the property is not about that run. 0: none does.
	stopsAfter int
}

// visited is a state of a trial.
type visited struct {
	position
	isMet bool
}

// follow returns a trial that has made those of some moves that are possible.
func (r *fairRuns) follow(g *goal, start int32, moves []global.Move) (*trial, error) {
	t := &trial{fairRuns: r, goal: g, at: r.start(int(start)), due: -1}
	t.strips = reduce.CrashedScopeOf(r.Sys.Model) == reduce.ToCrashed && !t.readsNetwork()
	t.enter()
	for {
		if t.isPending() {
			t.pending = append(t.pending, t.length())
		}
		if t.isOver {
			return t, nil
		}
		var move global.Move
		err := r.at(t.at, func() (err error) {
			move, moves, err = r.firstPossible(&t.at.State, moves, nil)
			return err
		})
		if err != nil || move.Effect == nil {
			return t, err
		}
		t.make(move)
	}
}

func (t *trial) readsNetwork() bool {
	return t.goal.ReadsNetwork || t.Checker.BoundaryReadsNetwork || t.Checker.AssumptionReadsNetwork
}

func (t *trial) length() int { return int(t.at.trail.length) }

// isPending reports whether the run has yet to reach the goal. What must hold from some point on counts as reached when it has
// held for a long time.
func (t *trial) isPending() bool {
	if t.goal.Kind == model.KindEventuallyAlways {
		return !t.isOver && t.metFor < t.goal.patience/2
	}
	return !t.isOver && t.due >= 0
}

func (t *trial) make(m global.Move) {
	t.step(&t.at.State, m)
	t.at.trail = t.at.trail.then(m)
	t.Transitions++
	t.Deepest = max(t.Deepest, t.length())
	t.enter()
}

// step makes a move in a state of the trial.
func (t *trial) step(f *global.State, m global.Move) {
	t.Charge(search.Move, 1)
	t.Charge(search.Number, f.Size())
	t.Sys.Make(f, m)
	if t.strips {
		t.Sys.DropUndeliverable(f)
	}
}

// enter evaluates the goal in the current state.
func (t *trial) enter() {
	f, g := &t.at.State, t.goal
	answer := t.judge.ofState(g.index, f, t.judge.doubtsIn(f))
	isMet := g.Meets(answer)
	t.metFor++
	if !isMet {
		t.metFor = 0
	}
	switch {
	case g.Kind == model.KindEventuallyAlways:
		t.due = 0
	case isMet:
		t.due = -1
		t.isOver = g.Kind == model.KindEventually
	case t.due < 0 && answer.Applies():
		t.due = t.length()
		t.recent = t.recent[:0]
	}
	if t.forgets {
		t.recent = t.recent[:0]
	}
	t.recent = append(t.recent, visited{position{f.Clone(), t.at.trail}, isMet})

	isHalted := t.Sys.AnyHalted && t.Sys.Halted(*f)
	isMisled := t.strips && t.readsNetwork()
	if isHalted && t.due >= 0 && !isMet && !isMisled {
		g.AwaitsAtHalt = true
	}
	if isHalted || isMisled || answer == property.Panics || t.judge.isBeyond(f) {
		t.isOver = true
		t.recent = t.recent[:len(t.recent)-1] // no loop may contain it
	}
}

// proceed makes at most a number of moves of a schedule, as long as the goal is pending. It reports whether no fair move is left.
func (t *trial) proceed(s schedule, most int) (hasStopped bool, err error) {
	for n := 0; n < most && t.isPending(); n++ {
		if hasStopped, err = t.makeNext(s); hasStopped || err != nil {
			return hasStopped, err
		}
	}
	return false, nil
}

// makeNext makes the next move of a schedule, or reports that there is none.
func (t *trial) makeNext(s schedule) (hasStopped bool, err error) {
	var move global.Move
	err = t.hunter.at(t.at, func() (err error) {
		move, err = s.next(&t.at.State)
		return err
	})
	if err != nil || move.Effect == nil {
		return err == nil, err
	}
	isExcused := t.stopsAfter > 0 && t.length() >= t.stopsAfter && t.Checker.MustStop(t.goal.index, &t.at.State, move)
	t.make(move)
	t.isOver = t.isOver || isExcused
	return false, t.poll()
}

// closeWith continues a trial whose goal is pending with at most a number of moves, and returns the first violation that it finds, or nil.
// That can be a loop which the run has left again.
func (t *trial) closeWith(s schedule, most int) (*lasso, error) {
	const firstLook = 32 // moves; the distance between two looks then doubles
	for made := 0; made < most && t.isPending(); {
		moves := min(max(made, firstLook), most-made)
		made += moves
		hasStopped, err := t.proceed(s, moves)
		if err != nil {
			return nil, err
		}
		found, err := t.findLasso(hasStopped)
		if found != nil || err != nil {
			return found, err
		}
		if hasStopped {
			t.isOver = true
		}
	}
	return nil, nil
}

// findLasso returns a violation among the recent states, or nil.
func (t *trial) findLasso(hasStopped bool) (*lasso, error) {
	if hasStopped && t.metFor == 0 {
		return t.cycleAmong(t.recent[len(t.recent)-1:])
	}
	found, err := t.cycleAmong(t.recent[t.firstOfCycle():])
	if found != nil || err != nil || t.comparer == nil {
		return found, err
	}
	return t.growingLoop()
}

// firstOfCycle returns the first of the recent states that comes again, or their number. Listing all moves of a state costs several times
// as much as a run, which makes only one. So states that lie on no cycle of the run are left out, except in some rounds: a move that the
// run has not made can close a cycle, as the loss of each retry does.
func (t *trial) firstOfCycle() int {
	const thoroughOneIn = 8
	if t.rounds/len(t.goals)%thoroughOneIn == 0 {
		return 0
	}
	t.Charge(search.Lookup, len(t.recent))
	first, later := len(t.recent), map[uint64]bool{}
	for n := range slices.Backward(t.recent) {
		hash := hashOf(&t.recent[n].State)
		if later[hash] {
			first = n
		}
		later[hash] = true
	}
	return first
}
