package hunt

import "github.com/caulk-go/caulk/explorer/internal/global"

// burst lets the faults of a walk come late and together. An ordinary walk spends its budgets in its
// first moves. But a system often gets stuck only if several faults hit one step of its protocol.
//
// So the walk is calm until it has sent some distinct message bodies, which measure its progress. Its
// faults then follow at once, and it ends a few moves later.
type burst struct {
	sent  map[string]bool // the bodies
	walks int             // so far
	calm  int             // how many more are sent before the faults; 0 in an ordinary walk
}

// ordinaryWalks is the number of walks before the first burst. If early faults show a bug, its path
// is shorter; see TestAHuntFindsABlockedRun.
const ordinaryWalks = 16

// longestCalm is the most moves of a walk before its burst.
const longestCalm = 150

// planBurst changes every second plan to one with a burst.
func (w *walker) planBurst() {
	b := w.burst
	clear(b.sent)
	b.calm = 0
	b.walks++
	if b.walks <= ordinaryWalks || b.walks%2 == 0 {
		return
	}
	b.calm = 1 + w.rng.IntN(oneOf(w.rng, 16, 32))
	w.plan.faults, w.plan.loses, w.plan.length = 0, false, longestCalm
}

// awaitBurst counts the bodies that a move has sent, and begins the faults after the last. step is
// the number of the move in its walk.
func (w *walker) awaitBurst(m global.Move, step int) {
	b := w.burst
	for _, message := range m.Sent {
		body := w.messages()[message].Body
		if b.calm == 0 || b.sent[body] {
			continue
		}
		b.sent[body] = true
		b.calm--
		if b.calm == 0 {
			w.plan.faults, w.plan.faultOneIn = 1+w.rng.IntN(mostFaults), 2
			w.plan.length = step + 2 + w.rng.IntN(8)
		}
	}
}
