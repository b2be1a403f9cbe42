package algos_test

import (
	"math/rand/v2"
	"reflect"
	"runtime/debug"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// Handlers, observers and properties work when a Go test calls them directly. caulk gives
// them private copies, without nil maps or spare capacity. In a direct call, they receive
// their own earlier results, and must behave the same: a handler that writes to a nil map
// panics, and one that appends in place changes the state that another call has returned.
func TestHandlersWorkWithoutCaulk(t *testing.T) {
	longtest.RequireOrRace(t)
	for _, a := range algos.All() {
		t.Run(a.Name, func(t *testing.T) {
			t.Parallel()
			sys, err := a.System(model.Config{})
			if err != nil {
				t.Fatal(err)
			}
			defer func() {
				if p := recover(); p != nil {
					t.Fatalf("it panics: %v\n%s", p, debug.Stack())
				}
			}()
			for seed := range longtest.Scale[uint64](1, 10) {
				w := &directWalk{t: t, sys: &sys, types: canonical.NewTypes(), rng: rand.New(rand.NewPCG(seed, 0))}
				w.run(100)
			}
		})
	}
}

// directWalk is a random walk on values as the algorithm's functions return them. It goes
// back to earlier states now and then, so that some have several successors.
type directWalk struct {
	t     *testing.T
	sys   *model.System
	types *canonical.Types
	rng   *rand.Rand

	states []directState
	texts  []string // the texts of the states when they were created
}

type directState struct {
	locals  []model.Local
	network []model.Message[any]
	memory  any // of the observer
}

func (w *directWalk) run(moves int) {
	start := directState{locals: make([]model.Local, len(w.sys.Agents))}
	if w.sys.Observer != nil {
		start.memory = w.sys.Observer.Start()
	}
	for _, id := range w.sys.Population() {
		start = w.after(start, id, model.Begin(w.sys, id))
	}
	w.add(start)
	for range moves {
		at := len(w.states) - 1
		if w.rng.IntN(8) == 0 {
			at = w.rng.IntN(len(w.states))
		}
		w.move(w.states[at])
	}
	for i, s := range w.states {
		if text := w.text(s); text != w.texts[i] {
			w.t.Fatalf("a later call changed a state, from\n%s\nto\n%s", w.texts[i], text)
		}
	}
}

func (w *directWalk) add(s directState) {
	w.states, w.texts = append(w.states, s), append(w.texts, w.text(s))
	w.check(s)
}

// move makes a move in a state, if the one that is chosen is possible there.
func (w *directWalk) move(s directState) {
	kind := model.Deliver
	switch n := w.rng.IntN(20); {
	case n == 0:
		kind = model.Wipe
	case n == 1:
		kind = model.Restart
	case n < 10:
		kind = model.Act
	}
	id, message := model.ID(1+w.rng.IntN(len(s.locals))), model.Message[any]{}
	if kind == model.Deliver {
		if len(s.network) == 0 {
			return
		}
		message = s.network[w.rng.IntN(len(s.network))]
		id = message.To
	}
	node, local := w.sys.Node(id), s.locals[id-1]
	if !kind.Concerns(w.sys, id) || node.Halted(local.State) {
		return
	}
	site := model.Site{Node: node, Self: id, Agents: len(w.sys.Agents)}
	copied, sent := local, message
	copied.State = w.copied(node.StateType(), local.State)
	if kind.OfMessage() {
		sent.Body = w.copied(node.BodyType(), message.Body)
	}
	want := kind.Outcomes(site, copied, sent)
	got := kind.Outcomes(site, local, message)
	if len(got) != len(want) {
		w.t.Fatalf("%s has %d outcomes with private copies, and %d without", kind, len(want), len(got))
	}
	if len(got) == 0 {
		return
	}
	i := w.rng.IntN(len(got))
	if a, b := canonical.Format(want[i]), canonical.Format(got[i]); a != b {
		w.t.Fatalf("with private copies it is\n%s\nand without\n%s", a, b)
	}
	w.add(w.after(s, id, got[i]))
}

// after returns the state after a move. Messages remain, and can be delivered again.
func (w *directWalk) after(s directState, id model.ID, o model.Outcome) directState {
	next := directState{slices.Clone(s.locals), slices.Clone(s.network), s.memory}
	next.locals[id-1] = o.Next
	for _, m := range o.Sent {
		if w.sys.Has(m.To) == nil {
			next.network = append(next.network, m)
		}
	}
	if w.sys.Observer != nil && w.sys.Observer.Sees(id) {
		next.memory = w.sys.Observer.See(s.memory, model.Event{Move: o.Move, Agent: id, Before: s.locals[id-1].State, After: o.Next.State, Sent: o.Sent})
	}
	return next
}

func (w *directWalk) copied(t reflect.Type, v any) any {
	codec, err := w.types.Codec(t)
	if err != nil {
		w.t.Fatal(err)
	}
	b, err := codec.Append(nil, v)
	if err != nil {
		w.t.Fatal(err)
	}
	if v, err = codec.Decode(b); err != nil {
		w.t.Fatal(err)
	}
	return v
}

func (w *directWalk) text(s directState) string {
	return canonical.Format(s.locals) + canonical.Format(s.network) + canonical.Format(s.memory)
}

// check evaluates the properties of states, and ignores their results.
func (w *directWalk) check(s directState) {
	v := directView{w, s}
	for _, p := range w.sys.Properties {
		if (p.Kind == model.KindAlways || p.Kind == model.KindSometimes) && (p.Applies == nil || p.Applies(v)) {
			_ = p.Check(v)
		}
	}
}

type directView struct {
	w *directWalk
	s directState
}

func (v directView) Population() []model.ID             { return v.w.sys.Population() }
func (v directView) StateType(id model.ID) reflect.Type { return v.w.sys.Node(id).StateType() }
func (v directView) State(id model.ID) any              { return v.s.locals[id-1].State }
func (v directView) Crashed(model.ID) bool              { return false }
func (v directView) Observer() any                      { return v.s.memory }
func (v directView) InFlight() []model.Message[any]     { return v.s.network }
