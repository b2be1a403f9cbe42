package hunt

import "github.com/caulk-go/caulk/model"

// surveyed is an order whose rounds are walks from a start. It counts those that reach each sometimes property, because walks that
// seldom get as far as a commit say little about what follows one.
type surveyed struct {
	order
	*hunter
}

func (s surveyed) round() error {
	clear(s.hasHeld)
	if err := s.order.round(); err != nil { // a walk that a limit has ended is not counted
		return err
	}
	s.SurveyedWalks++
	for i, hasHeld := range s.hasHeld {
		p := &s.Checker.Properties[i]
		if hasHeld && p.Kind == model.KindSometimes {
			p.ReachingWalks++
		}
	}
	return nil
}
