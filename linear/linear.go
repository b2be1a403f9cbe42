// Package linear checks whether histories of calls are linearizable: could a single copy of the
// object, processing one call at a time, have returned these results? (Maurice Herlihy and
// Jeannette Wing, "Linearizability: A Correctness Condition for Concurrent Objects", ACM TOPLAS 12,
// 1990.)
//
// An observer records a History with Invoke and Return. Property checks each distinct history once.
package linear

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"

	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// History contains the calls of all clients and their results. For each call, it records only which
// calls of other clients had returned before. So two runs that differ only in the order of
// overlapping calls have the same history. A History is immutable. C is the type of calls, and R of
// their results; both must be plain values.
type History[C, R any] struct {
	Calls []Call[C, R] `caulk:"sorted"` // by client, and in order for each client
}

// Call is one call of a client.
type Call[C, R any] struct {
	Client   model.ID
	What     C
	Returned bool
	Result   R // zero if it has not returned

	// After is the number of calls of each other client that had returned when this call was made.
	// Clients without such calls are missing.
	After map[model.ID]int
}

// Invoke returns the history with one more call. If the client's last call has not returned, the client
// gives up on it: that call never returns, and can take effect at any later time, or never.
func (h History[C, R]) Invoke(client model.ID, what C) History[C, R] {
	after := map[model.ID]int{}
	end := 0 // of the client's calls
	for i, c := range h.Calls {
		if c.Client != client && c.Returned {
			after[c.Client]++
		}
		if c.Client <= client {
			end = i + 1
		}
	}
	return History[C, R]{slices.Insert(slices.Clone(h.Calls), end, Call[C, R]{Client: client, What: what, After: after})}
}

// Return returns the history after the client's last call has returned. If there is none, or if it
// has already returned, nothing changes.
func (h History[C, R]) Return(client model.ID, result R) History[C, R] {
	calls := slices.Clone(h.Calls)
	for i := range calls {
		isLast := i+1 == len(calls) || calls[i+1].Client != client
		if c := &calls[i]; c.Client == client && isLast && !c.Returned {
			c.Returned, c.Result = true, result
		}
	}
	return History[C, R]{calls}
}

// Spec specifies the object, as a function that processes one call at a time. Step must be pure.
// States are compared with reflect.DeepEqual.
type Spec[S, C, R any] struct {
	Start S
	Step  func(s S, what C) (next S, result R)

	// Unknown reports whether a result leaves the outcome of its call open, as a timeout does. Such a call has taken
	// effect before it returned, or never does: this is strict linearizability (Marcos Aguilera and Svend Frølund,
	// "Strict Linearizability and the Power of Aborting", 2003). To let a call take effect at any later time, do
	// not record its return. Unknown must be pure, and can be nil.
	Unknown func(result R) bool

	// MaxSteps, unless it is 0, limits the calls of Step for one history. A history that needs more counts as a violation, whose
	// error says that it is undecided. Each call without an answer can double the number.
	MaxSteps int
}

// Property returns the property that the observer's state, a History, is linearizable. A call that
// has not returned may or may not have taken effect. If no call ever returns, the report has a caveat.
// With very many overlapping calls, the check takes long.
func Property[S, C, R any](name string, spec Spec[S, C, R]) model.Property {
	return model.Always(name, func(v model.View) error {
		auditor := audit.Of(v)
		since := auditor.ReadsSoFar()
		h := model.ObserverOf[History[C, R]](v)
		if !slices.ContainsFunc(h.Calls, func(c Call[C, R]) bool { return c.Returned }) {
			auditor.FoundNothing(noResult{}, since)
		}
		return spec.Check(h)
	})
}

// noResult is the cause of a history that any object would explain.
type noResult struct{}

// Explain is for package audit.
func (noResult) Explain(model.View) (text string, isLasting, isMistake bool) {
	return "no call in the history has returned; the observer must pass the same client to Invoke and to Return", false, false
}

// Check returns nil if the history is linearizable, and otherwise an error that describes it.
func (s Spec[S, C, R]) Check(h History[C, R]) error {
	times := operations(h.Calls)
	left := cmp.Or(s.MaxSteps, math.MaxInt)
	if s.explains(times, &left) {
		return nil
	}
	if left < 0 {
		return s.checkAnswered(times)
	}
	order := make([]int, len(times)) // the indexes of the calls, by time
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(times[i].Call, times[j].Call) })
	var all []string
	what := "what they return"
	for _, i := range order {
		c := h.Calls[i]
		all = append(all, c.String())
		others := slices.Clone(times)
		others[i].Output, others[i].Return = nil, never
		if c.Returned && s.explains(others, &left) {
			what = fmt.Sprintf("why client %d gets %s from %v", c.Client, canonical.Format(c.Result), c.What)
		}
	}
	err := fmt.Errorf("no order of these calls explains %s: %s", what, strings.Join(all, ", "))
	return &violation[S, C, R]{err, s, times}
}

// checkAnswered decides a history that is too hard, if the calls without an answer need not have had an effect.
func (s Spec[S, C, R]) checkAnswered(calls []porcupine.Operation) error {
	answered := slices.DeleteFunc(slices.Clone(calls), func(o porcupine.Operation) bool { return o.Output == nil })
	left := s.MaxSteps
	if s.explains(answered, &left) {
		return nil
	}
	return fmt.Errorf("undecided: no order of %d calls, of which %d have no answer, is found in %d steps; make fewer calls, or raise Spec.MaxSteps",
		len(calls), len(calls)-len(answered), s.MaxSteps)
}

func (c Call[C, R]) String() string {
	result := "no answer yet"
	if c.Returned {
		result = canonical.Format(c.Result)
	}
	return fmt.Sprintf("client %d calls %v → %s", c.Client, c.What, result)
}

// explains reports whether the calls are linearizable. It counts down the steps that are left, and gives up below 0.
func (s Spec[S, C, R]) explains(calls []porcupine.Operation, left *int) bool {
	isExplained := porcupine.CheckOperations(s.model(left), calls)
	return isExplained && *left >= 0
}

// model returns the specification for porcupine. No call fits once the steps that are left are used up.
func (s Spec[S, C, R]) model(left *int) porcupine.Model {
	step := func(state, input, output any) (fits bool, after any) {
		*left--
		if *left < 0 {
			return false, state
		}
		next, result := s.Step(state.(box[S]).v, input.(box[C]).v)
		got, returned := output.(box[R])
		return !returned || reflect.DeepEqual(got.v, result), box[S]{next}
	}
	m := porcupine.Model{Init: func() any { return box[S]{s.Start} }, Step: step, Equal: reflect.DeepEqual}
	if s.Unknown != nil {
		m = withUnknown(m, func(output any) bool {
			got, returned := output.(box[R])
			return returned && s.Unknown(got.v)
		})
	}
	return m
}

// withUnknown returns a model in which the calls with some outputs can have their effect or none.
func withUnknown(m porcupine.Model, isUnknown func(output any) bool) porcupine.Model {
	either := porcupine.NondeterministicModel{
		Init: func() []any { return []any{m.Init()} },
		Step: func(state, input, output any) []any {
			fits, next := m.Step(state, input, output)
			switch {
			case isUnknown(output):
				return []any{state, next}
			case fits:
				return []any{next}
			}
			return nil
		},
		Equal: m.Equal,
	}
	return either.ToModel()
}

// box contains a value that can be a nil interface.
type box[T any] struct{ v T }

// never is the time of a return that has not happened.
const never = math.MaxInt32

// operations assigns times to the calls, so that exactly those calls overlap that overlap in the
// history.
//
// The number of calls that had returned, summed over all clients, never decreases from one call to
// the next. It is the time of a call. A call returns just before the first call that counts it as
// returned.
func operations[C, R any](calls []Call[C, R]) []porcupine.Operation {
	index := make([]int, len(calls)) // the number of earlier calls of its client that have returned
	for i := 1; i < len(calls); i++ {
		if calls[i].Client == calls[i-1].Client {
			index[i] = index[i-1]
			if calls[i-1].Returned {
				index[i]++
			}
		}
	}
	place := func(i int) int64 { // the number of calls that had returned
		n := index[i]
		for _, m := range calls[i].After {
			n += m
		}
		return int64(n)
	}
	var list []porcupine.Operation
	for i, c := range calls {
		o := porcupine.Operation{ClientId: int(c.Client), Input: box[C]{c.What}, Call: 2 * place(i), Return: never}
		if c.Returned {
			o.Output = box[R]{c.Result}
			for j, d := range calls {
				isLaterOwnCall := d.Client == c.Client && j > i
				counted := d.After[c.Client] > index[i] || isLaterOwnCall
				if counted {
					o.Return = min(o.Return, 2*place(j)-1)
				}
			}
		}
		list = append(list, o)
	}
	return list
}
