package twins

import (
	"math/rand/v2"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// A run of this length stands for an infinite one, in which a value counts only if half of the run follows it.
const movesOfLongRun = 200

// walker makes random runs, and records the values of some fields.
type walker struct {
	*stepper.Stepper
	isWanted func(search.Field) bool
	random   *rand.Rand
	moves    int

	delivered map[call.Envelope]bool // in this run, since their senders last sent them
	sent      map[call.Envelope]bool // in this run
}

func newWalker(sys model.System, properties []model.Property, isWanted func(search.Field) bool) (*walker, error) {
	sys.Properties = properties
	s, err := stepper.New(&sys, 0)
	return &walker{Stepper: s, isWanted: isWanted, random: rand.New(rand.NewPCG(0, 0))}, err
}

// goodRun is a run without a violation. Its zero value stands for any other.
type goodRun struct {
	all fields

	// working has the values at the start, and after the moves that send a message for the first time. Other moves can
	// be needless, as that which counts a vote after the decision.
	working fields

	hasEnded bool
}

// fields has the histories of a run, by agent.
type fields []map[search.Field]history

// history has the values of a field of one agent.
type history struct {
	values []string // without repetitions
	last   string
}

// longest returns, for each field, the history of the first agent that has the most values.
func (all fields) longest() map[search.Field]history {
	longest := map[search.Field]history{}
	for _, ofAgent := range all {
		for f, h := range ofAgent { //tidy:unordered each field is changed by itself
			if len(h.values) > len(longest[f].values) {
				longest[f] = h
			}
		}
	}
	return longest
}

// run makes a random run. A calm run has no faults, no timeouts while a
// message can arrive, and no message that a set repeats, because most bugs need one of these.
func (w *walker) run(isCalm bool) (goodRun, error) {
	w.delivered, w.sent = map[call.Envelope]bool{}, map[call.Envelope]bool{}
	var r goodRun
	for range w.System().Agents {
		r.all, r.working = append(r.all, map[search.Field]history{}), append(r.working, map[search.Field]history{})
	}
	var before stepper.State
	isWorking := true
	at, err := w.StartAt(w.random.IntN(len(w.System().AllStarts())))
	for length := 0; err == nil; length++ {
		w.moves++
		if at.IsZero() || w.Failures(at) != nil || w.StepFailures(before, at) != nil { // the zero state follows a panic
			return goodRun{}, nil
		}
		if length <= movesOfLongRun/2 {
			w.record(r.all, before, at)
		}
		if isWorking {
			w.record(r.working, before, at)
		}
		if length == movesOfLongRun {
			return w.ifGoalsHold(at, r), nil
		}
		moves, err := w.movesFor(at, isCalm)
		if err != nil {
			return goodRun{}, err
		}
		if len(moves) == 0 {
			if failures, err := w.EndFailures(at); failures != nil || err != nil {
				return goodRun{}, err
			}
			w.record(r.all, stepper.State{}, at)
			r.hasEnded = true
			return w.ifGoalsHold(at, r), nil
		}
		move := moves[w.random.IntN(len(moves))]
		if move.Move.Kind == model.Deliver && w.System().Network == model.Set {
			w.delivered[move.Envelope] = true
		}
		isWorking = slices.ContainsFunc(move.Sent, func(m call.Envelope) bool { return !w.sent[m] })
		for _, m := range move.Sent {
			w.sent[m] = true
			delete(w.delivered, m)
		}
		before, at = at, move.Next
	}
	return goodRun{}, err
}

// movesFor returns the moves among which a run chooses, or none if it can end. It stays within the boundary.
func (w *walker) movesFor(at stepper.State, isCalm bool) ([]stepper.Choice, error) {
	moves, err := w.Moves(at)
	moves = slices.DeleteFunc(moves, func(m stepper.Choice) bool {
		if m.Panic != nil {
			return false
		}
		isWithin, _ := w.Within(m.Next) // after an error, it is false
		isRough := m.Move.Kind.Fault() || m.Move.Kind == model.Deliver && w.delivered[m.Envelope]
		return !isWithin || m.Next.Equal(at) || isCalm && isRough
	})
	if !slices.ContainsFunc(moves, func(m stepper.Choice) bool { return !m.Move.Kind.Fault() }) {
		return nil, err
	}
	isDelivery := func(m stepper.Choice) bool { return m.Move.Kind == model.Deliver }
	if isCalm && slices.ContainsFunc(moves, isDelivery) {
		moves = slices.DeleteFunc(moves, func(m stepper.Choice) bool { return !isDelivery(m) })
	}
	return moves, err
}

// record adds the values of the agents that a move has changed, or of all if the state before it is zero.
func (w *walker) record(all fields, before, after stepper.State) {
	for _, id := range w.System().Population() {
		isSame := !before.IsZero() && before.Local(id) == after.Local(id)
		if isSame || !call.Runs(after.Local(id)) || !call.GetsCopies(w.System().Node(id)) {
			continue
		}
		for f, value := range search.ValuesOf(w.System(), id, w.Local(after, id).State, w.isWanted) { //tidy:unordered each field is changed by itself
			h := all[id-1][f]
			if !slices.Contains(h.values, value) {
				h.values = append(h.values, value)
			}
			h.last = value
			all[id-1][f] = h
		}
	}
}

// ifGoalsHold returns a run, or the zero value unless the goal of each liveness property is true in its last state.
func (w *walker) ifGoalsHold(last stepper.State, r goodRun) goodRun {
	for _, p := range w.System().Properties {
		if !p.Kind.Liveness() {
			continue
		}
		if _, holds, _ := w.Satisfies(last, p.Name); !holds { // after an error, it is false
			return goodRun{}
		}
	}
	return r
}
