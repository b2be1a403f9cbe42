package walk

import (
	"errors"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// explain adds to a story what follows from the property that it violates: each step then begins with the fields that the
// property depends on. A property that the system does not have changes nothing.
//
// A property depends on a field if its result at the end of the walk changes when this field gets another value
// from the path, or gets back its first value together with other fields. If the property reads the observer, it also depends
// on the fields whose changes the observer notices. A liveness property also depends on the flags
// that it waits for.
func (w *walker) explain(s *story.Story) {
	properties := w.sys.AllProperties()
	i := slices.IndexFunc(properties, func(p model.Property) bool { return p.Name == s.End.Property })
	if i < 0 || w.end.IsZero() {
		return
	}
	s.End.Kind = properties[i].Kind.String()
	if properties[i].Kind.Liveness() {
		s.End.Note = w.faultNote(properties[i], s.LoopFrom)
	}
	if staysInLastState(properties[i].Kind, s) {
		s.End.Stuck = w.stuck()
	}
	q := w.ask(properties[i])
	if q.isStuck {
		return
	}
	w.findSingle(q)
	w.findJoint(q)
	if q.readsObserver {
		w.findObserved(q)
	}
	if properties[i].Kind.Liveness() {
		w.findAwaited(q)
	}
	for i, e := range w.effects {
		if len(e.fields) > 0 {
			state := w.sys.Node(e.agent).StateType()
			e.fields.describe(&s.Steps[i], func(name string) bool { return q.found[field{state, name}] })
		}
	}
	for a, node := range w.sys.Agents {
		s.Agents[a].Deciding = namesOf(q.found, node.StateType())
		s.Agents[a].Decides = w.dependsOn(q, model.ID(a+1))
	}
	w.addHint(q, s)
}

// namesOf returns the names of the fields in a set that belong to a type of state, sorted.
func namesOf(set map[field]bool, state reflect.Type) (names []string) {
	for f, isIn := range set { //tidy:unordered sorted below
		if isIn && f.state == state {
			names = append(names, f.name)
		}
	}
	slices.Sort(names)
	return names
}

// field is a field of all agents with one type of state.
type field struct {
	state reflect.Type
	name  string
}

// maxTries limits the moves whose values are tried for a field, because a path can have millions.
const maxTries = 16

// ask evaluates a property at the end of the walk.
func (w *walker) ask(p model.Property) *question {
	s, last := w.stepper, len(w.effects)-1
	end := s.View(w.end).(stepper.View)
	before := s.View(w.end)
	if last >= 0 {
		before = s.View(w.effects[last].before)
	}
	readsObserver := false
	first := end
	first.Memory = func() any {
		readsObserver = true
		return end.Memory()
	}
	q := &question{property: p, before: before, end: end, actual: evaluate(p, before, first), found: map[field]bool{}}
	q.isStuck, q.readsObserver = q.actual.isStuck, readsObserver
	return q
}

// question is the search for the fields that a property depends on.
type question struct {
	property model.Property
	before   model.View // the state before the last move
	end      stepper.View
	actual   result
	found    map[field]bool
	isStuck  bool // user code has not returned, so no more is called

	readsObserver bool
}

// differs reports whether the property has another result in a variant of the last state.
func (q *question) differs(variant model.View) bool {
	if q.isStuck {
		return false
	}
	r := evaluate(q.property, q.before, variant)
	q.isStuck = r.isStuck
	return !r.isStuck && r != q.actual
}

// holds reports whether the property fails in the last state, but not in a variant of it.
func (q *question) holds(variant model.View) bool {
	if q.isStuck || !q.actual.fails {
		return false
	}
	r := evaluate(q.property, q.before, variant)
	q.isStuck = r.isStuck
	return !r.isStuck && !r.panics && !r.fails
}

// dependsOn reports whether the result of the property depends on an agent: it changes with an earlier state of the agent, the
// property holds if the agent has the state of a peer, or it reads an observer that has noticed a move of the agent.
func (w *walker) dependsOn(q *question, id model.ID) bool {
	tries := 0
	for _, e := range slices.Backward(w.effects) {
		if e.agent != id {
			continue
		}
		if q.readsObserver && len(e.observed) > 0 {
			return true
		}
		if len(e.fields) == 0 || tries == maxTries {
			continue
		}
		tries++
		if q.differs(withState(q.end, id, w.stepper.Local(e.before, id).State)) {
			return true
		}
	}
	peers := slices.DeleteFunc(w.sys.Population(), func(peer model.ID) bool {
		return peer == id || q.end.StateType(peer) != q.end.StateType(id)
	})
	return slices.ContainsFunc(peers[:min(len(peers), maxTries)], func(peer model.ID) bool {
		return q.holds(withState(q.end, id, q.end.Local(peer).State))
	})
}

// findSingle finds the fields that change the result on their own.
func (w *walker) findSingle(q *question) {
	s, tries := w.stepper, map[field]int{}
	after := w.end
	for _, e := range slices.Backward(w.effects) {
		for _, c := range e.fields {
			f := field{q.end.StateType(e.agent), c.name}
			if q.found[f] || tries[f] == maxTries {
				continue
			}
			tries[f]++
			values := []any{s.Local(e.before, e.agent).State, s.Local(after, e.agent).State}
			q.found[f] = slices.ContainsFunc(variants(q.end, f, values), q.differs)
		}
		after = e.before
	}
}

// findJoint finds fields of which each suffices for the violation. It resets one field after the other, until the result changes.
func (w *walker) findJoint(q *question) {
	var fields, reset []field
	for _, e := range w.effects {
		for _, c := range e.fields {
			if f := (field{q.end.StateType(e.agent), c.name}); !q.found[f] && !slices.Contains(fields, f) {
				fields = append(fields, f)
			}
		}
	}
	for _, f := range fields {
		all := append(slices.Clone(reset), f)
		if !q.differs(w.withReset(q.end, all)) {
			reset = all
			continue
		}
		q.found[f] = true
		for i, other := range reset {
			if !q.differs(w.withReset(q.end, slices.Concat(all[:i], all[i+1:]))) && !q.isStuck {
				q.found[other] = true
			}
		}
	}
}

// withReset returns a view in which some fields of all agents have their values of the start.
func (w *walker) withReset(v stepper.View, fields []field) stepper.View {
	for _, id := range v.Population() {
		state, first := v.Local(id).State, w.stepper.Local(w.effects[0].before, id).State
		for _, f := range fields {
			if f.state == v.StateType(id) {
				state = version.With(state, first, f.name)
			}
		}
		v = withState(v, id, state)
	}
	return v
}

// findObserved finds the fields without whose change the observer would remember something else.
func (w *walker) findObserved(q *question) {
	s, tries := w.stepper, map[field]int{}
	after := w.end
	for _, e := range slices.Backward(w.effects) {
		next := after
		after = e.before
		// remembered returns the observer's next state if the move leaves some fields as they were.
		remembered := func(unchanged ...string) string {
			event := model.Event{Move: e.move, Agent: e.agent, Before: s.Local(e.before, e.agent).State, After: s.Local(next, e.agent).State, Sent: s.Messages(e.envelopes)}
			for _, name := range unchanged {
				event.After = version.With(event.After, event.Before, name)
			}
			memory := s.Memory(e.before)
			text, err := call.Guard(call.Site{What: "the observer"}, call.DefaultLimit, func() (string, error) {
				return canonical.Format(w.sys.Observer.See(memory, event)), nil
			})
			_, isStuck := errors.AsType[*call.TimeoutError](err)
			q.isStuck = q.isStuck || isStuck
			return text
		}
		for _, c := range e.fields {
			f := field{q.end.StateType(e.agent), c.name}
			if len(e.observed) == 0 || q.found[f] || tries[f] == maxTries || q.isStuck {
				continue
			}
			tries[f]++
			q.found[f] = remembered() != remembered(c.name)
		}
	}
}

// findAwaited finds the flags that would satisfy the property if all agents had set them. The path
// to the violation of a liveness property often lacks the very value that the property waits for.
func (w *walker) findAwaited(q *question) {
	isTried := map[reflect.Type]bool{}
	for _, node := range w.sys.Agents {
		state := node.StateType()
		if isTried[state] || state.Kind() != reflect.Struct {
			continue
		}
		isTried[state] = true
		for flag := range state.Fields() {
			if flag.Type.Kind() == reflect.Bool && q.holds(withFlag(q.end, state, flag)) {
				q.found[field{state, flag.Name}] = true
			}
		}
	}
}

// withFlag returns a view in which a flag is set in all agents with a type of state.
func withFlag(v stepper.View, state reflect.Type, flag reflect.StructField) stepper.View {
	from := reflect.New(state).Elem()
	address := from.FieldByIndex(flag.Index).Addr().UnsafePointer() // the flag can be unexported
	reflect.NewAt(flag.Type, address).Elem().SetBool(true)
	for _, id := range v.Population() {
		if v.StateType(id) == state {
			v = withState(v, id, version.With(v.Local(id).State, from.Interface(), flag.Name))
		}
	}
	return v
}

// variants returns the views in which one agent has a field from one of some states.
func variants(v stepper.View, f field, states []any) (views []model.View) {
	for _, id := range v.Population() {
		if v.StateType(id) != f.state {
			continue
		}
		for _, from := range states {
			views = append(views, withState(v, id, version.With(v.Local(id).State, from, f.name)))
		}
	}
	return views
}

// withState returns a view in which an agent has another state.
func withState(v stepper.View, id model.ID, state any) stepper.View {
	changed, other := v.Local(id), v
	changed.State = state
	other.Local = func(of model.ID) model.Local {
		if of == id {
			return changed
		}
		return v.Local(of)
	}
	return other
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
