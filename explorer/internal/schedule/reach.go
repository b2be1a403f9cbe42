package schedule

import "github.com/caulk-go/caulk/explorer/internal/cost"

// isOutOfReach reports whether a proof of the system would take more than an effort of 1, and
// more than the effort has had, apart from extra work.
func (s *Schedule) isOutOfReach(f Facts) bool {
	return f.Ladder != nil && s.forecast(f.Ladder) > float64(max(s.Unit, min(s.Spent(), s.Limit)))
}

// forecast returns the work that a proof of the system is expected to need. It errs on the low side.
func (s *Schedule) forecast(l *Ladder) float64 { return max(l.OfWhole, s.forecastByCalls()) }

// forecastByCalls returns a forecast that needs no smaller setting, or 0. It is for a system whose
// smallest settings are already too large for a ladder to measure.
//
// A proof calls each handler in each local state, so it makes at least the calls that one hunt has made.
// If hunts still spend nearly all their work on new calls, the table of local steps is far from
// complete, and the provers that begin by filling it are far from their end. The search breadth first
// is left, and its work for each new call tends to rise.
//
// Row: without it, the direct walks get half as much work in recall/chainlog.
func (s *Schedule) forecastByCalls() float64 {
	const repeats cost.Part = 5 // in each row "holds/", they take more after a tenth of an effort
	hunts, list := s.find(Hunting), s.find(BreadthFirst)
	if hunts == nil || list == nil || list.OfCalls == 0 || hunts.Work-hunts.OfCalls >= repeats.Of(hunts.Work) {
		return 0
	}
	ofOneHunt := min(hunts.OfCalls, s.Unit) // the next hunt has a table of its own
	return float64(ofOneHunt) * float64(list.Work) / float64(list.OfCalls)
}
