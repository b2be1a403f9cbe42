package effort

import (
	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/smaller"
	"github.com/caulk-go/caulk/model"
)

// Smaller is the result for a smaller setting.
type Smaller struct {
	Lowered  smaller.Setting
	System   *model.System
	States   int64
	Holds    []string // the properties that hold, except for sometimes properties
	Violated []string // those whose violations change no verdict; "" for a panic
}

func (e *effort) searchSmaller(work search.Work) error {
	return e.Space.Climb(int64(work), func(setting smaller.Setting, sys *model.System, limit int64) (int64, bool, error) {
		before := e.Spent
		result := Smaller{Lowered: setting, System: sys}
		s, err := e.searchEach(Task{System: sys, Properties: e.propertiesOf(sys), Work: search.Work(limit)},
			func(s *search.Search, property string, script hunt.Script) error {
				err := e.enlarge(s, setting, script)
				if err == nil {
					result.Violated = append(result.Violated, property)
				}
				return err
			})
		if s == nil { // it is invalid, like a setting that the algorithm refuses
			e.Spent = before
			return 0, !isHang(err), nil
		}
		result.States = s.States
		for i := range s.Checker.Properties {
			if p := &s.Checker.Properties[i]; holds(s, p) {
				result.Holds = append(result.Holds, p.Name)
			}
		}
		if result.Holds != nil || result.Violated != nil {
			e.Smaller = append(e.Smaller, result)
		}
		return int64(e.Spent - before), hasEnded(s), err
	})
}

// enlarge decides what a violation in a smaller setting means. It returns errDone if the system is violated.
//
// Lower budgets and fewer agents prove nothing by themselves: a run can end only because it has no timeout left, and two agents
// have no quorum after a crash. So the path must be possible with these values restored.
func (e *effort) enlarge(found *search.Search, setting smaller.Setting, script hunt.Script) error {
	if err := e.confirm(script); err != nil {
		return err
	}
	sizes := e.Space.SizesOf(setting)
	if len(sizes) == 0 {
		return nil
	}
	if len(sizes) < len(setting) {
		sys, err := e.Space.System(sizes)
		if err != nil {
			return nil
		}
		found, err = e.follow(&sys, script)
		if found == nil {
			return nil // see searchEach
		}
		if !isViolated(found) {
			return err
		}
	}
	e.Decisive, e.FoundBy, e.Lowered = found, e.step, sizes
	return errDone
}
