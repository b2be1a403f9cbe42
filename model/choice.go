package model

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/choice"
	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/values/canonical"
)

// Chooser lets the handlers of an agent call Choose. It comes from Choosing, and belongs in a field of the agent, not in
// its state.
type Chooser struct{ script *choice.Script }

// Choosing returns an agent whose handlers can make choices:
//
//	model.Choosing(func(c model.Chooser) model.Node { return model.Of(process{coin: c}) })
//
// caulk calls create any number of times, also later and concurrently. Each call must return a new agent that differs
// from the others only in its Chooser.
func Choosing(create func(c Chooser) Node) Node {
	n := create(Chooser{})
	if n == nil {
		return nil // System.Check refuses it
	}
	return choosing{n, choice.NewPool(func(s *choice.Script) any { return create(Chooser{s}) })}
}

// Choose returns one of the alternatives: a side of a coin, a peer, a value. A search calls the handler once for each, and
// each result is a move of its own, with its Move.Choice. On a real network, all alternatives are equally likely, and the trace
// records the one taken.
//
// Only Receive, Disconnected and the Do of an action can choose. They can do so several times, with at most 10,000 results in all. They
// remain pure functions of their arguments and of what Choose returns, so the alternatives need a fixed order. An action is
// possible if some choice enables it, and then makes only such choices. Choose panics if there is no alternative.
//
// Fairness applies to the step, and not to its alternatives: a fair run can take the same one for ever, even one that
// changes nothing.
func Choose[T any](c Chooser, alternatives ...T) T {
	return alternatives[c.script.Answer(len(alternatives), func(i int) string { return choiceText(alternatives[i]) })]
}

// choiceText returns a text that JSON does not change, because checkpoints contain it.
func choiceText(alternative any) string {
	return strings.ToValidUTF8(canonical.BriefText(alternative), "\uFFFD")
}

// choosing is an agent whose steps are made by the agents of a pool. Its own methods have no script, and so cannot choose.
type choosing struct {
	Node
	pool *choice.Pool
}

// ChoicePool is for choice.PoolOf.
func (n choosing) ChoicePool() *choice.Pool { return n.pool }

// ChoicePool is for choice.PoolOf.
func (n named) ChoicePool() *choice.Pool { return choice.PoolOf(n.Node) }

func (n choosing) check(id ID) error {
	switch {
	case choice.PoolOf(n.Node) != nil:
		return fmt.Errorf("agent %d has model.Choosing twice: use one Chooser for all its choices", id)
	case n.StateType().Implements(reflect.TypeFor[engine.Bound]()): // it remembers its steps, and would try only one alternative
		return fmt.Errorf("agent %d cannot use model.Choosing, because its states are objects in memory: give it an action for each alternative", id)
	}
	return n.Node.check(id)
}

// alternatives returns the outcomes of a step for each way to make its choices.
func alternatives(pool *choice.Pool, at Site, l Local, m Message[any], step func(Site, Local, Message[any]) []Outcome) (all []Outcome) {
	checkArguments := pool.Protect(l.State, m.Body)
	pool.Each(choice.InOrder, func(agent any, s *choice.Script) bool {
		at.Node = agent.(Node)
		for _, o := range step(at, l, m) {
			o.Move.Choice = s.Text()
			o.Next.State = pool.Copy(o.Next.State)
			o.Sent = pool.Copy(o.Sent).([]Message[any])
			all = append(all, o)
		}
		checkArguments()
		return true
	})
	return all
}

// actWithChoices is act for an agent from Choosing.
func actWithChoices(pool *choice.Pool, at Site, l Local) (all []Outcome) {
	for i, a := range at.actions() {
		if at.Called != nil {
			at.Called(i)
		}
		all = append(all, alternatives(pool, at, l, Message[any]{}, func(at Site, l Local, m Message[any]) []Outcome {
			actions := at.Node.Actions()
			same := slices.IndexFunc(actions, func(b NodeAction) bool { return b.Name == a.Name })
			at.Actions = actions[same : same+1]
			at.Called, at.Buffer = nil, nil
			return act(at, l, m)
		})...)
	}
	return all
}
