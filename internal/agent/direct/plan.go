package direct

import "github.com/caulk-go/caulk/model"

// No one mix of inputs, timeouts and faults finds most bugs, so each walk draws its own, and leaves out some
// actions altogether. See Groce and others, "Swarm Testing", ISSTA 2012. Judge a change by the rows recall/ of
// bench/effort/corpus, and by BenchmarkProposals in explorer/internal/hunt.

// plan says how a walk goes on from its past.
type plan struct {
	length int // the walk ends when it has so many moves,
	ticks  int // and has made so many more ticks
	faults int // the most that it may still make

	impatience int           // the percentage of the moves that begin a chain, although the last one could go on
	odds       [openings]int // that a chain begins in each way
	oldest     rank          // older messages are part of no chain

	leftOut     uint64 // a set of actions, by their numbers modulo 64
	lacksInputs bool
}

func oneOf[T any](w *Walker, values ...T) T {
	if len(values) == 1 { // the memo has only such results of handlers, and must not change a walk
		return values[0]
	}
	return values[w.rng.IntN(len(values))]
}

func (w *Walker) chance(percent int) bool { return w.rng.IntN(100) < percent }

// drawPlan draws the plan for the moves after the present ones.
func (w *Walker) drawPlan() {
	w.plan = plan{
		length: len(w.Moves) + oneOf(w, 10, 25, 50),
		ticks:  w.rng.IntN(1 + 2*w.longestCountdown),

		// A fault often does its harm only if no other follows for long. Row: recall/natural/lessor.
		faults: oneOf(w, 0, 1, 1, 1, 3),

		impatience: oneOf(w, 10, 25, 40),
		odds: [...]int{
			byAction:   oneOf(w, 1, 3),
			byTimer:    oneOf(w, 1, 4),
			byMessage:  oneOf(w, 2, 6),
			byRecovery: oneOf(w, 2, 6),
			byFault:    oneOf(w, 1, 2),
		},
		oldest: firstRankAt(max(0, len(w.Moves)-oneOf(w, 0, 0, 3))),

		leftOut:     oneOf(w, 0, w.rng.Uint64(), w.rng.Uint64()),
		lacksInputs: len(w.Moves) > 0 && w.chance(20),
	}
	// Damage can stay hidden for long, and the way to a full log or to an end has no new pair. So some walks are
	// long, and deliver their messages in any order, as a plain simulation would.
	if w.chance(10) {
		w.plan.length, w.plan.impatience, w.plan.odds[byMessage] = len(w.Moves)+200, 100, 10
	}
}

// prolong lets a walk go on that has found a new pair. In a protocol with many rounds, the next one is near.
func (w *Walker) prolong() {
	const moves = 10
	w.plan.length = max(w.plan.length, len(w.Moves)+moves)
}

func (w *Walker) isPlanOver() bool {
	return len(w.Moves) >= longest || len(w.Moves) >= w.plan.length && w.plan.ticks <= 0
}

// leavesOut reports whether the walk begins no chain with an action. Time would stop without an expiry.
func (w *Walker) leavesOut(a *action) bool {
	if a.Kind == model.Input && w.plan.lacksInputs {
		return true
	}
	return a.Ticks == 0 && w.plan.leftOut>>(a.number%64)&1 != 0
}
