package call

import (
	"math"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// NoCounter is the least counter of a value that has none.
const NoCounter = math.MaxInt

// Shifter replaces the values of type model.Counter in the encodings of a Caller. Its methods pass each counter to a function,
// which must never reverse the order of two.
type Shifter struct{ values *values }

// ShifterOf returns the shifter for the encodings of a caller.
func ShifterOf(c *Caller) Shifter { return Shifter{&c.values} }

// Local shifts a local state of an agent.
func (s Shifter) Local(id model.ID, local string, f func(int) int) string {
	_, state := splitLocal(local)
	return local[:len(local)-len(state)] + shift(s.values.states[id-1], state, f)
}

// Body shifts the body of an envelope.
func (s Shifter) Body(body string, f func(int) int) string {
	if s.values.IsSignal(body) {
		return body
	}
	return shift(s.values.body, body, f)
}

// Memory shifts a state of the observer.
func (s Shifter) Memory(memory string, f func(int) int) string {
	return shift(s.values.memory, memory, f)
}

func shift(c *canonical.Codec, encoding string, f func(int) int) string {
	return string(c.AppendRenumbered(nil, encoding, reflect.TypeFor[model.Counter](), f))
}

// Growth is what a round of a loop does to the counters: those from a value on grow by the same amount, and lower ones stay.
type Growth struct{ From, By int }

// Apply returns a counter after the growth.
func (g Growth) Apply(counter int) int {
	if counter < g.From {
		return counter
	}
	return counter + g.By
}

// Times returns the growth in a number of rounds.
func (g Growth) Times(rounds int) Growth { return Growth{g.From, g.By * rounds} }

// GrowthOf returns the only growth that can turn the counters of one state into those of another. It modifies the lists. ok is false if there is
// none, or if it would change a counter that is not positive: 0 can have a meaning of its own.
func GrowthOf(before, after []int) (g Growth, ok bool) {
	slices.Sort(before)
	slices.Sort(after)
	if len(before) != len(after) {
		return Growth{}, false
	}
	g.From = 1
	for i := range before {
		if before[i] != after[i] {
			g.By = after[i] - before[i]
			break
		}
		g.From = max(g.From, before[i]+1)
	}
	return g, g.By > 0 && slices.EqualFunc(before, after, func(old, grown int) bool { return g.Apply(old) == grown })
}
