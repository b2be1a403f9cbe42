package walk

import (
	"errors"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// Explaining returns the walk to a violation of a property, in which each line begins with the fields that the property
// depends on. A property that the system does not have changes nothing.
//
// A property depends on a field if its result at the end of the walk changes when only this field gets another value
// from the path. So a field is missed if it matters only together with another one.
func (w Walk) Explaining(property string) Walk {
	if w.end.IsZero() {
		return w
	}
	properties := w.sys.AllProperties()
	i := slices.IndexFunc(properties, func(p model.Property) bool { return p.Name == property })
	if i < 0 {
		return w
	}
	found := w.decidingFields(properties[i])
	w.Effects = slices.Clone(w.Effects)
	for i, e := range w.Effects {
		if len(e.fields.changes) > 0 {
			state := w.sys.Node(e.Agent).StateType()
			e.fields.describe(&w.Effects[i].line, func(name string) bool { return found[field{state, name}] })
		}
	}
	return w
}

// field is a field of all agents with one type of state.
type field struct {
	state reflect.Type
	name  string
}

// maxTrials limits the moves whose values are tried for a field, because a path can have millions.
const maxTrials = 16

// decidingFields returns the fields that the walk changes, and that a property depends on.
func (w Walk) decidingFields(p model.Property) map[field]bool {
	s, last := w.stepper, len(w.Effects)-1
	end := s.View(w.end).(stepper.View)
	before := s.View(w.end)
	if last >= 0 {
		before = s.View(w.Effects[last].Before)
	}
	actual := evaluate(p, before, end)
	found, trials := map[field]bool{}, map[field]int{}
	after := w.end
	for _, e := range slices.Backward(w.Effects) {
		for _, c := range e.fields.changes {
			f := field{end.StateType(e.Agent), c.name}
			if found[f] || trials[f] == maxTrials {
				continue
			}
			trials[f]++
			values := []any{s.Local(e.Before, e.Agent).State, s.Local(after, e.Agent).State}
			for _, other := range variants(end, f, values) {
				result := evaluate(p, before, other)
				if result.isStuck {
					return found
				}
				if result != actual {
					found[f] = true
					break
				}
			}
		}
		after = e.Before
	}
	return found
}

// variants returns the views in which one agent has a field from one of some states.
func variants(v stepper.View, f field, states []any) (views []model.View) {
	for _, id := range v.Population() {
		if v.StateType(id) != f.state {
			continue
		}
		for _, from := range states {
			changed := v.Local(id)
			changed.State = canonical.With(changed.State, from, f.name)
			other := v
			other.Local = func(of model.ID) model.Local {
				if of == id {
					return changed
				}
				return v.Local(of)
			}
			views = append(views, other)
		}
	}
	return views
}

// result is all that can be seen of the evaluation of a property.
type result struct {
	applies, fails bool
	reason         string
	panics         bool // a state that no run reaches can cause this, and isStuck
	isStuck        bool
}

func evaluate(p model.Property, before, after model.View) result {
	applies, failure, err := stepper.Evaluate(p, before, after, call.DefaultLimit)
	_, panics := errors.AsType[*call.PanicError](err)
	r := result{applies: applies, fails: failure != nil, panics: panics, isStuck: err != nil && !panics}
	if failure != nil {
		r.reason = failure.Error()
	}
	return r
}
