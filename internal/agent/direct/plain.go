package direct

import "github.com/caulk-go/caulk/model"

// Half of all tries go to plain walks, which are the simulation that one would write by hand. They are
// short, begin at a start, keep no origins, and have few faults, few late messages and no slow agent.
// Where the first moves decide, as in a system that soon uses up its versions, they find several times
// as much as the other walks. BenchmarkProposals in explorer/internal/hunt has bugs of which the
// opposite is true.

// longestPlain is the most moves of a plain walk.
const longestPlain = 64

// countTry counts that a walk tries a source. The shares follow tries and not calls, which depend on
// the memo.
func (w *Walker) countTry() {
	if w.variant.isPlain {
		w.plainLead++
	} else {
		w.plainLead--
	}
}

// isPlainDue reports whether the next walk is a plain one. A Guide steers only by the origins.
func (w *Walker) isPlainDue() bool { return w.guide == nil && w.plainLead < 0 }

func (v *variant) setPlain() {
	*v = variant{
		isPlain: true, longest: longestPlain, faultsOneIn: longestPlain, lateOneIn: Longest, phasesOneIn: Longest,
		ofRepeats: v.ofRepeats, eagerness: usual, isEven: true, ofActions: v.ofActions,
	}
}

// balance sets the paces of the listed actions of a plain walk. Together, the actions have fixed odds
// against the messages, however many there are of either, and each agent has the same share of them.
func (w *Walker) balance() {
	const oddsOfActions, oddsOfMessages = 3, 7
	var ofMessages pace
	for i := range w.sources {
		if from := &w.sources[i]; from.kind.OfMessage() {
			ofMessages += from.pace
		}
	}
	ofMessages = max(ofMessages, usual*usual) // late and repeated messages must not slow down the actions
	ofEachAgent := ofMessages * oddsOfActions / oddsOfMessages / pace(len(w.ids))
	for i := range w.sources {
		if from := &w.sources[i]; from.kind == model.Act {
			from.pace = max(slowest, ofEachAgent/pace(w.actions[from.index].inAgent))
		}
	}
}
