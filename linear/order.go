package linear

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"

	"github.com/caulk-go/caulk/internal/values/canonical"
)

// violation is the error of Spec.Check for a history that no order explains.
type violation[S, C, R any] struct {
	error
	spec  Spec[S, C, R]
	calls []porcupine.Operation // as in History.Calls
}

// LongestOrder returns the indexes of the most calls that can take effect one after the other, in that order, and the state after
// each. expected has the calls that could come next, with the results that they would then have. Package sim/history draws that.
func (v *violation[S, C, R]) LongestOrder() (order []int, states []string, expected map[int]string) {
	left := cmp.Or(v.spec.MaxSteps, math.MaxInt) // they have been enough for the same search in Check
	_, info := porcupine.CheckOperationsVerbose(v.spec.model(&left), v.calls, 0)
	if orders := slices.Concat(info.PartialLinearizations()...); len(orders) > 0 {
		order = slices.MinFunc(orders, func(a, b []int) int { return cmp.Or(len(b)-len(a), slices.Compare(a, b)) })
	}

	left = math.MaxInt
	m := v.spec.model(&left)
	state := m.Init()
	for _, i := range order {
		_, state = m.Step(state, v.calls[i].Input, v.calls[i].Output)
		states = append(states, describe(state, func(s S) any { return s }))
	}

	var others []int
	firstReturn := int64(never)
	for i, c := range v.calls {
		if !slices.Contains(order, i) {
			others = append(others, i)
			firstReturn = min(firstReturn, c.Return)
		}
	}
	expected = map[int]string{}
	for _, i := range others {
		if v.calls[i].Call > firstReturn {
			continue
		}
		expected[i] = describe(state, func(s S) any {
			_, result := v.spec.Step(s, v.calls[i].Input.(box[C]).v)
			return result
		})
	}
	return order, states, expected
}

// describe returns a function of a state of Spec.model as text. With Spec.Unknown, such a state is a set of the object's states.
func describe[S any](state any, of func(S) any) string {
	states, isSet := state.([]any)
	if !isSet {
		states = []any{state}
	}
	var texts []string
	for _, s := range states {
		texts = append(texts, canonical.Format(of(s.(box[S]).v)))
	}
	slices.Sort(texts)
	return strings.Join(slices.Compact(texts), " or ")
}
