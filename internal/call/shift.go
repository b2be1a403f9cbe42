package call

import (
	"math"
	"reflect"

	"github.com/caulk-go/caulk/internal/canonical"
	"github.com/caulk-go/caulk/model"
)

// NoCounter is the least counter of a value that has none.
const NoCounter = math.MaxInt

// Shifter adds an amount to the values of type model.Counter in the encodings of a Caller. Its methods also
// return the least of them before that.
type Shifter struct{ values *values }

// ShifterOf returns the shifter for the encodings of a caller.
func ShifterOf(c *Caller) Shifter { return Shifter{&c.values} }

// Local shifts a local state of an agent.
func (s Shifter) Local(id model.ID, local string, by int) (shifted string, least int) {
	_, state := splitLocal(local)
	shifted, least = shift(s.values.states[id-1], state, by)
	return local[:len(local)-len(state)] + shifted, least
}

// Body shifts the body of an envelope.
func (s Shifter) Body(body string, by int) (shifted string, least int) {
	return shift(s.values.body, body, by)
}

// Memory shifts a state of the observer.
func (s Shifter) Memory(memory string, by int) (shifted string, least int) {
	return shift(s.values.memory, memory, by)
}

// InLocal returns the counters in a local state of an agent.
func (s Shifter) InLocal(id model.ID, local string) []int {
	_, state := splitLocal(local)
	return s.values.states[id-1].Integers(state, reflect.TypeFor[model.Counter]())
}

// InBody returns the counters in the body of an envelope.
func (s Shifter) InBody(body string) []int {
	return s.values.body.Integers(body, reflect.TypeFor[model.Counter]())
}

// InMemory returns the counters in a state of the observer.
func (s Shifter) InMemory(memory string) []int {
	return s.values.memory.Integers(memory, reflect.TypeFor[model.Counter]())
}

func shift(c *canonical.Codec, encoding string, by int) (shifted string, least int) {
	b, least := c.AppendShifted(nil, encoding, reflect.TypeFor[model.Counter](), by)
	return string(b), least
}
