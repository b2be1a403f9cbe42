package schedule

import "github.com/caulk-go/caulk/explorer/internal/cost"

// FirstHunt is the part of an effort of 1 after which the second hunt begins, with a table of its own.
// A second seed finds more than the same work in the first.
const FirstHunt cost.Part = 7

// isOutOfReach reports whether a forecast puts the proof of the system beyond reach.
func (s *Schedule) isOutOfReach(f Facts) bool {
	return f.Ladder != nil && s.isBeyondReach(max(f.Ladder.OfWhole, s.forecastByCalls()))
}

// isBeyondReach reports whether some work is more than an effort of 1, and more than the effort has
// had, apart from extra work.
func (s *Schedule) isBeyondReach(work float64) bool {
	return work > float64(max(s.Unit, min(s.Spent(), s.Limit)))
}

// forecastByCalls returns a forecast for the proof of the system that needs no smaller setting, or 0.
// It is for a system whose smallest settings are already too large for a ladder to measure.
//
// A proof calls each handler in each local state, so it makes at least the calls of the first hunt. If
// hunts still spend nearly all their work on new calls, the table of local steps is far from complete,
// and the provers that begin by filling it are far from their end. The search breadth first is left,
// and its work for each new call usually rises. It falls if a wide phase with few local states comes
// first, and this forecast is then far too high. So it only decides the loan from the ladder, and takes
// no slice from a prover.
//
// Row: without it, the direct walks get half as much work in recall/chainlog.
func (s *Schedule) forecastByCalls() float64 {
	const repeats cost.Part = 5 // in each row "holds/", they take more after a tenth of an effort
	hunts, list := s.find(Hunting), s.find(BreadthFirst)
	if hunts == nil || list == nil || list.OfCalls == 0 || hunts.Work-hunts.OfCalls >= repeats.Of(hunts.Work) {
		return 0
	}
	first := min(hunts.Work, FirstHunt.Of(s.Unit))
	return float64(first-repeats.Of(first)) * float64(list.Work) / float64(list.OfCalls)
}
