package linear

import "github.com/caulk-go/caulk/internal/values/canonical"

// RegisterCall is a call of a register: a read, or a write of a value.
type RegisterCall[V any] struct {
	Write bool
	Value V // to write
}

func (c RegisterCall[V]) String() string {
	if c.Write {
		return "write(" + canonical.Format(c.Value) + ")"
	}
	return "read()"
}

// Write returns a call that writes a value. Its result is the zero value.
func Write[V any](v V) RegisterCall[V] { return RegisterCall[V]{true, v} }

// Read returns a call that reads the register.
func Read[V any]() RegisterCall[V] { return RegisterCall[V]{} }

// Register returns the specification of a register with an initial value.
func Register[V any](start V) Spec[V, RegisterCall[V], V] {
	return Spec[V, RegisterCall[V], V]{Start: start, Step: func(s V, c RegisterCall[V]) (V, V) {
		var none V
		if c.Write {
			return c.Value, none
		}
		return s, s
	}}
}
