package local

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Environment contains the rules for partitions, for countdowns, and for timers that expire last. With any of
// them, a move depends on more than one agent and its message. So searches then list the moves one by one, and use
// no sleep sets.
//
// Its part of a system state is a vector of slots. The first ones contain the active cuts: their indexes plus 1, in
// descending order, followed by zeros. Then each countdown has a slot: 0 if it is stopped, and otherwise 1 plus
// the number of ticks that can still pass before it expires. Those of Connections come last.
type Environment struct {
	Limits []int // by slot, the greatest value
	Loses  bool  // messages on cut links are lost; otherwise they wait
	Timer  Needs // what every timer needs

	cuts       []model.Cut
	overlap    int   // the number of slots for cuts
	first      []int // by agent, the slot of its first countdown; one more element is the end of all countdowns
	firstDue   int   // the index in Table.Conditions of an agent's first countdown
	drift      uint32
	timersLast bool

	partitions, heals []Effect // by cut
	tick              Effect
}

// Needs is a bit mask of Table.Conditions.
type Needs uint32

// Of returns the conditions in the mask, in the form of model.Site.Spent.
func (n Needs) Of(conditions []model.Budget) (some []model.Budget) {
	for i, b := range conditions {
		if n>>i&1 != 0 {
			some = append(some, b)
		}
	}
	return some
}

// newEnvironment returns nil if the system has none. Otherwise, it extends t.Conditions.
func newEnvironment(t *Table) *Environment {
	sys := t.Model
	e := &Environment{Loses: !sys.Network.Retransmits(), cuts: sys.AllCuts(), drift: uint32(sys.Drift), timersLast: sys.TimersLast}
	if len(e.cuts) == 0 && !sys.TimersLast && !sys.HasCountdowns() && !call.HasEnds(sys) {
		return nil
	}
	e.overlap = min(sys.Budgets[model.Partitions], len(e.cuts))
	e.Limits = slices.Repeat([]int{len(e.cuts)}, e.overlap)
	most := 0
	for _, n := range sys.Agents {
		e.first = append(e.first, len(e.Limits))
		countdowns := model.Countdowns(n)
		for _, c := range countdowns {
			e.Limits = append(e.Limits, 1+c.Ticks+sys.Drift)
		}
		most = max(most, len(countdowns))
	}
	e.first = append(e.first, len(e.Limits))
	if call.HasEnds(sys) {
		t.Connections = newConnections(t, e)
	}

	if !slices.Contains(t.Conditions, model.Timeouts) {
		t.Conditions = append(t.Conditions, model.Timeouts)
	}
	e.Timer = maskOf(t.Conditions, []model.Budget{model.Timeouts})
	e.firstDue = len(t.Conditions)
	for i := range most {
		t.Conditions = append(t.Conditions, model.Due(i))
	}

	spends := uint16(maskOf(t.Budgets, []model.Budget{model.Partitions}))
	for i, c := range e.cuts {
		e.partitions = append(e.partitions, Effect{Kind: model.Partition, Action: c.String(), Cut: uint32(i + 1), Fault: true, Spends: spends})
		e.heals = append(e.heals, Effect{Kind: model.Heal, Action: c.String(), Cut: uint32(i + 1), Fault: true})
	}
	e.tick = Effect{Kind: model.Tick}
	return e
}

// String describes the meaning of the slots, so that a checkpoint can tell whether it has changed.
func (e *Environment) String() string { return fmt.Sprint(e.cuts, e.Limits, e.first, e.drift) }

// ActiveCuts returns the cuts that have not healed, in the order of model.System.AllCuts.
func (e *Environment) ActiveCuts(slots []uint32) (cuts []model.Cut) {
	for _, c := range slices.Backward(slots[:e.overlap]) {
		if c != 0 {
			cuts = append(cuts, e.cuts[c-1])
		}
	}
	return cuts
}

// Overlap returns the number of slots for cuts.
func (e *Environment) Overlap() int { return e.overlap }

// NoticesAt returns the first slot after those of the countdowns.
func (e *Environment) NoticesAt() int { return e.first[len(e.first)-1] }

// FirstSlot returns the slot of an agent's first countdown.
func (e *Environment) FirstSlot(agent int) int { return e.first[agent] }

// Touches reports whether a move of an agent needs the countdown in a slot to be due, starts it, or
// stops it.
func (e *Environment) Touches(slot int, m Move) (isDue, starts, stops bool) {
	if slot < e.first[m.Agent] || slot >= e.first[m.Agent+1] {
		return false, false, false
	}
	i := slot - e.first[m.Agent]
	return m.Needs>>(e.firstDue+i)&1 != 0, m.Timing.Started>>i&1 != 0, m.Timing.Stopped>>i&1 != 0
}

// Severs reports whether the link from one agent to another is cut.
func (e *Environment) Severs(slots []uint32, from, to model.ID) bool {
	for _, c := range slots[:e.overlap] {
		if c != 0 && e.cuts[c-1].Severs(from, to) {
			return true
		}
	}
	return false
}

// Unmet returns the conditions that are not met for the own moves of an agent, given the exhausted budgets. busy
// reports whether a delivery leads to another state.
func (e *Environment) Unmet(exhausted Needs, slots []uint32, agent int, busy bool) Needs {
	unmet := exhausted
	if busy && e.timersLast {
		unmet |= e.Timer
	}
	for i, left := range slots[e.first[agent]:e.first[agent+1]] {
		// If no timer can expire, no countdown is due either: OwnMoves needs each reason why a handler is not called.
		if left > 1+e.drift || unmet&e.Timer != 0 {
			unmet |= 1 << (e.firstDue + i)
		}
	}
	return unmet
}

// AppendMoves appends the moves of the environment, without regard to budgets. They have no next state yet.
func (e *Environment) AppendMoves(moves []Move, slots []uint32, busy bool) []Move {
	add := func(agent model.ID, effect *Effect) {
		moves = append(moves, Move{int(agent) - 1, -1, Transition{Effect: effect, Number: Unseen}})
	}
	active := slots[:e.overlap]
	for i, c := range e.cuts {
		switch {
		case slices.Contains(active, uint32(i+1)):
			add(c.From[0], &e.heals[i])
		case active[e.overlap-1] == 0:
			add(c.From[0], &e.partitions[i])
		}
	}
	countdowns := slots[e.overlap:min(len(slots), e.NoticesAt())]
	isRunning := func(left uint32) bool { return left > 0 }
	if slices.ContainsFunc(countdowns, isRunning) && !slices.Contains(countdowns, 1) && !(busy && e.timersLast) {
		add(1, &e.tick)
	}
	return moves
}

// Apply changes the slots as a move of an agent or of the environment does.
func (e *Environment) Apply(slots []uint32, agent int, effect *Effect) {
	active := slots[:e.overlap]
	switch effect.Kind {
	case model.Partition, model.Heal:
		if i := slices.Index(active, effect.Cut); i >= 0 {
			active[i] = 0
		} else {
			active[e.overlap-1] = effect.Cut
		}
		slices.Sort(active)
		slices.Reverse(active)
	case model.Tick:
		for i := e.overlap; i < e.NoticesAt(); i++ {
			slots[i] -= min(slots[i], 1)
		}
	default:
		for i, slot := 0, e.first[agent]; slot < e.first[agent+1]; i, slot = i+1, slot+1 {
			switch {
			case effect.Timing.Started>>i&1 != 0:
				slots[slot] = uint32(e.Limits[slot])
			case effect.Timing.Stopped>>i&1 != 0:
				slots[slot] = 0
			}
		}
	}
}
