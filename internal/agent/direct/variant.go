package direct

import "github.com/caulk-go/caulk/model"

// No one mix of faults, delays and timeouts finds most bugs, so each walk draws its own. Judge a
// change by BenchmarkProposals in explorer/internal/hunt.

// pace is the weight of a source in the random choice of a move. That of a delivery is the product
// of the paces of its message and of its link.
type pace int64

const (
	slowest pace = 1
	usual   pace = 512
)

// variant says how likely the moves of a walk are.
type variant struct {
	isPlain     bool // see plain.go
	longest     int  // moves
	faultsOneIn int  // of the moves
	lateOneIn   int  // of the messages
	phasesOneIn int  // of the moves, after which a new phase begins
	ofRepeats   pace // of a message that a set has delivered before
	eagerness   pace // it multiplies the paces of all moves but deliveries
	isEven      bool // those moves have the same pace
	hasSlow     bool // each phase has a slow agent

	// Of the current phase.
	slow       model.ID // the agent whose links are slow
	ofActions  []pace
	ofTicks    pace
	ofRecovery pace
}

func oneOf[T any](w *Walker, values ...T) T { return values[w.rng.IntN(len(values))] }

func (w *Walker) drawPace() pace { return oneOf(w, slowest, 8, 64, usual) }

func (w *Walker) drawVariant() {
	v := &w.variant
	v.isPlain, v.longest = false, Longest
	v.faultsOneIn = oneOf(w, 8, 30, Longest)
	v.lateOneIn = oneOf(w, 4, 12, Longest)
	v.phasesOneIn = oneOf(w, 6, 20, Longest)
	v.ofRepeats = oneOf(w, slowest, 8)
	v.eagerness = oneOf(w, 8, 64, usual)
	v.isEven = oneOf(w, false, true)
	v.hasSlow = oneOf(w, false, true)
	if w.isPlainDue() {
		v.setPlain()
	}
	w.drawPhase()
}

func (w *Walker) drawPhase() {
	v := &w.variant
	draw := func() pace {
		if v.isEven {
			return v.eagerness * usual
		}
		return v.eagerness * w.drawPace()
	}
	v.slow = oneOf(w, w.ids...)
	v.ofActions = v.ofActions[:0]
	for range w.actions {
		v.ofActions = append(v.ofActions, draw())
	}
	v.ofTicks = draw()
	v.ofRecovery = draw()
}

func (w *Walker) paceOf(l link) pace {
	hasSlowEnd := l.from == w.variant.slow || l.to == w.variant.slow
	if w.variant.hasSlow && hasSlowEnd {
		return slowest
	}
	return usual
}

// drawPaceOf sets the pace of a message.
func (w *Walker) drawPaceOf(m *posted) {
	switch {
	case m.wasDelivered:
		m.pace = w.variant.ofRepeats
	case w.rng.IntN(w.variant.lateOneIn) == 0:
		m.pace = slowest
	default:
		m.pace = usual
	}
}
