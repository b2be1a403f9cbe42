package model

import "reflect"

// method calls an optional method of an agent by reflection, which needs no generic code: see Of. A search
// remembers the results, so the call is cheap beside the encoding of its values.
type method func(arguments ...any) []reflect.Value

// findMethods sets the optional methods that the agent has, with the right signatures.
func (n *node) findMethods() {
	if n.agent == nil {
		return // System.Check refuses it
	}
	found := map[string]method{}
	for _, o := range append(n.types.methods(), optional{name: disconnectedName, wanted: n.types.disconnected()}) {
		if f := reflect.ValueOf(n.agent).MethodByName(o.name); f.IsValid() && f.Type() == o.wanted {
			found[o.name] = methodOf(f)
		}
	}
	n.start, n.halted = found["Start"], found["Halted"]
	n.label, n.present = found["Label"], found["Present"]
	n.persist, n.restart = found["Persist"], found["Restart"]
	n.writes, n.powerFailure = found["Writes"], found["PowerFailure"]
	n.ask, n.answer = found["Ask"], found["Answer"]
	n.disconnected = found[disconnectedName]
	n.ignoredNotices = n.whyNoNotices()
}

func methodOf(f reflect.Value) method {
	t := f.Type()
	return func(arguments ...any) []reflect.Value {
		in := make([]reflect.Value, len(arguments))
		for i, v := range arguments {
			in[i] = valueAs(v, t.In(i))
		}
		return f.Call(in)
	}
}

// valueAs is the function as for a reflect.Type.
func valueAs(v any, t reflect.Type) reflect.Value {
	if v == nil {
		return reflect.Zero(t)
	}
	if !reflect.TypeOf(v).AssignableTo(t) {
		panic(wrongType(v, t))
	}
	return reflect.ValueOf(v)
}

// The fields of Message.
const (
	fromField = iota
	toField
	bodyField
)

// resultOf is untyped for the results of a method.
func resultOf(out []reflect.Value) Result {
	r := Result{State: out[0].Interface()}
	for i := range out[1].Len() {
		m := out[1].Index(i)
		r.Sent = append(r.Sent, Message[any]{ID(m.Field(fromField).Int()), ID(m.Field(toField).Int()), m.Field(bodyField).Interface()})
	}
	return r
}

// elements returns the elements of a slice.
func elements(slice reflect.Value) (all []any) {
	for i := range slice.Len() {
		all = append(all, slice.Index(i).Interface())
	}
	return all
}
