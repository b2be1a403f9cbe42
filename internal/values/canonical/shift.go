package canonical

import "reflect"

// AppendRenumbered is [Codec.AppendReplaced] for a function that never reverses the order of two numbers. So the order of sorted
// fields stays as it is.
func (c *Codec) AppendRenumbered(dst []byte, encoding string, t reflect.Type, f func(int) int) []byte {
	r := replacer{types: c.types, typ: t, f: f, in: encoding, out: dst, keepsOrder: true}
	r.value(c.plan)
	return r.out
}
