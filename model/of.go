package model

import (
	"fmt"
	"reflect"
)

// Generic code is compiled again for each type of agent, in each package that uses it; so is each method of a
// generic type or interface, several times over. It would double the time to compile an algorithm. So
// this file converts only the values of the handlers that are called most, and node does everything else.

// Of returns a Node for an agent, with all optional interfaces that the agent implements.
// System.Check reports methods whose signature is wrong for an optional interface.
func Of[S, M any](agent Agent[S, M]) Node {
	n := &node{agent: agent, types: agentTypes{
		state:   reflect.TypeFor[S](),
		body:    reflect.TypeFor[M](),
		message: reflect.TypeFor[Message[M]](),
		action:  reflect.TypeFor[Action[S, M]](),
	}}
	n.of = func(other any) Node { return Of(other.(Agent[S, M])) }
	n.fresh = func(self ID, population []ID, incarnation int) Result {
		return untyped(agent.Fresh(self, population, incarnation))
	}
	n.receive = func(state any, m Message[any]) Result {
		return untyped(agent.Receive(as[S](state), Message[M]{m.From, m.To, as[M](m.Body)}))
	}
	if accepter, ok := agent.(Accepter[S, M]); ok {
		n.accepts = func(state any, m Message[any]) bool {
			return accepter.Accepts(as[S](state), Message[M]{m.From, m.To, as[M](m.Body)})
		}
	}
	if actor, ok := agent.(Actor[S, M]); ok {
		for _, a := range actor.Actions() {
			do := func(state any) (Result, bool) {
				s, sent, enabled := a.Do(as[S](state))
				if !enabled {
					return Result{}, false
				}
				return untyped(s, sent), true
			}
			action := NodeAction{Name: a.Name, Kind: a.Kind, Fair: a.Fair, Do: do, Awaits: untypedAwaits(a.Awaits), AwaitsSilence: a.AwaitsSilence}
			n.addAction(action, a.Do, a.expiry)
		}
	}
	n.findMethods()
	n.unexpiring = n.withoutExpiry()
	return n
}

// untypedAwaits converts an Action.Awaits, which can be nil.
func untypedAwaits(typed any) func(state any) string {
	f := reflect.ValueOf(typed)
	if f.IsNil() {
		return nil
	}
	return func(state any) string {
		return f.Call([]reflect.Value{valueAs(state, f.Type().In(0))})[0].String()
	}
}

// untyped returns the results of a handler, without their timing.
//
//go:noinline
func untyped[S, M any](s S, sent []Message[M]) Result {
	r := Result{State: s}
	for _, m := range sent {
		r.Sent = append(r.Sent, Message[any]{m.From, m.To, m.Body})
	}
	return r
}

// as returns v.(T), or the zero T if v is nil: a nil value of an interface type T becomes a nil any.
//
//go:noinline
func as[T any](v any) T {
	t, ok := v.(T)
	if !ok && v != nil {
		panic(wrongType(v, reflect.TypeFor[T]()))
	}
	return t
}

func wrongType(v any, want reflect.Type) string {
	return fmt.Sprintf("model: a value has type %T instead of %s", v, want)
}
