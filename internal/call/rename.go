package call

import (
	"reflect"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// Renamer replaces the values of type model.ID in the encodings of a Caller. Its methods append the result to
// dst; see canonical.Codec.AppendReplaced.
type Renamer struct{ values *values }

// RenamerOf returns the renamer for the encodings of a caller.
func RenamerOf(c *Caller) Renamer { return Renamer{&c.values} }

// Local renames a local state of an agent.
func (r Renamer) Local(dst []byte, id model.ID, local string, f func(model.ID) model.ID) (_ []byte, ok bool) {
	_, state := splitLocal(local)
	return rename(append(dst, local[:len(local)-len(state)]...), r.values.states[id-1], state, f)
}

// Body renames the body of an envelope.
func (r Renamer) Body(dst []byte, body string, f func(model.ID) model.ID) (_ []byte, ok bool) {
	if r.values.IsSignal(body) {
		return append(dst, body...), true
	}
	return rename(dst, r.values.body, body, f)
}

// Memory renames a state of the observer.
func (r Renamer) Memory(dst []byte, memory string, f func(model.ID) model.ID) (_ []byte, ok bool) {
	return rename(dst, r.values.memory, memory, f)
}

func rename(dst []byte, c *canonical.Codec, encoding string, f func(model.ID) model.ID) (_ []byte, ok bool) {
	return c.AppendReplaced(dst, encoding, reflect.TypeFor[model.ID](), func(n int) int { return int(f(model.ID(n))) })
}
