package runner

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/trace/tracelog"
)

// Typed gives a program access to an agent with states of type S, and messages of type M. Its
// methods are safe for concurrent use, and return the errors of requests, such as [ErrStopped].
type Typed[S, M any] struct{ n *Node }

// As returns the agent of a node with its types. Like a type assertion, it panics if it has others.
func As[S, M any](n *Node) Typed[S, M] {
	state, body := reflect.TypeFor[S](), reflect.TypeFor[M]()
	if state != n.node.StateType() || body != n.node.BodyType() {
		panic(fmt.Sprintf("runner.As: the agent has the types %s and %s, not %s and %s", n.node.StateType(), n.node.BodyType(), state, body))
	}
	return Typed[S, M]{n}
}

// Call is [Node.Call].
func (t Typed[S, M]) Call(ctx context.Context, request M) (M, error) {
	v, err := t.n.Call(ctx, request)
	reply, _ := v.(M) // zero after an error
	return reply, err
}

// Send is [Node.Send].
func (t Typed[S, M]) Send(ctx context.Context, message M) error { return t.n.Send(ctx, message) }

// State returns a copy of a committed state that the agent has had during the call. The countdowns
// that were due before the call have expired in it. But a lease in it can be over when State
// returns.
//
// The entries of a model.Map are not copied, so that a large state costs little. Do not modify
// them.
func (t Typed[S, M]) State(ctx context.Context) (S, error) {
	return t.Await(ctx, func(S) bool { return true })
}

// Await is State for the first state that meets a condition: the present one, or that after a later
// commit. Several steps can share a commit, so Await can miss a state that does not last. An event
// that must not be missed is a message to a stand-in: see [Play].
//
// The agent waits for the condition, which must be quick, and must neither modify nor keep the
// state. If it panics, Await returns that as an error.
func (t Typed[S, M]) Await(ctx context.Context, condition func(s S) bool) (S, error) {
	v, err := t.n.await(ctx, func(state any) bool {
		s, _ := state.(S) // it can be a nil interface
		return condition(s)
	})
	s, _ := v.(S)
	return s, err
}

// waiter is a call of Await. Only the loop uses it.
type waiter struct {
	ctx       context.Context
	condition func(state any) bool
	result    chan awaited // buffered
}

type awaited struct {
	state any
	err   error
}

func (n *Node) await(ctx context.Context, condition func(state any) bool) (any, error) {
	w := waiter{ctx, condition, make(chan awaited, 1)}
	begin := func() {
		n.waiters = slices.DeleteFunc(n.waiters, waiter.isAbandoned) // an idle agent has no review
		if !n.finish(w) {
			n.waiters = append(n.waiters, w)
		}
	}
	r, err := submit(ctx, n, tracelog.Step{}, begin, w.result)
	if err != nil {
		return nil, err
	}
	return r.state, r.err
}

func (w waiter) isAbandoned() bool { return w.ctx.Err() != nil }

// reviewWaiters follows each commit of steps.
func (n *Node) reviewWaiters() { n.waiters = slices.DeleteFunc(n.waiters, n.finish) }

// finish gives a waiter its result if there is one, and reports whether it needs no further review.
func (n *Node) finish(w waiter) (isDone bool) {
	defer func() {
		if p := recover(); p != nil {
			w.result <- awaited{err: fmt.Errorf("the condition of Await panics: %v", p)}
			isDone = true
		}
	}()
	a := n.agent
	switch refusal := n.waitError(); {
	case w.isAbandoned():
	case refusal != nil: // the countdowns stand still
		w.result <- awaited{err: refusal}
	case a.committed == a.Seq && w.condition(a.state):
		state, _ := a.copyOfState()
		w.result <- awaited{state: state}
	default:
		return false
	}
	return true
}
