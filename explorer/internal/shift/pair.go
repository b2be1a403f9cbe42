package shift

import (
	"errors"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// Assumption is what a verdict must name if a state was folded.
const Assumption = "larger counters behave like those that were checked"

const cure = "use the type model.Counter only for numbers whose differences alone matter, or search without shifts"

// Reducer returns a state without the messages that the search leaves out.
type Reducer func(global.State) global.State

// shiftedPair is a state and one of its shifts, in which crashed agents can be shifted by any amount.
type shiftedPair struct {
	*counters
	reduced   Reducer
	low, high global.State
	by        int

	want, got global.State // buffers
}

// behaviour is what a state does. It is compared with that of many shifts, and so is computed only once.
type behaviour struct {
	answers  []property.Answer // by property; Unknown for those that are not compared in states
	isBeyond bool
	isEnd    bool // the search has not made its moves
	moves    []global.Move
	err      error // of the moves
	steps    []step
}

// step is the result of a move.
type step struct {
	after     global.State
	decreases bool              // the least counter does
	answers   []property.Answer // likewise, for properties of moves
}

// behaviourOf returns the behaviour of a state.
func (c *Checker) behaviourOf(state *global.State) *behaviour {
	sys := c.counters.sys
	b := &behaviour{answers: c.answers(nil, state, nil), isBeyond: c.properties.Beyond(state)}
	b.isEnd = b.isBeyond || c.properties.IsInconsistent(state)
	if b.isEnd {
		return b
	}
	b.moves, b.err = sys.Moves(*state)
	least := c.counters.leastIn(state)
	for _, m := range b.moves {
		after := sys.After(*state, m)
		next := c.reduced(after)
		b.steps = append(b.steps, step{after, c.counters.leastIn(&next) < least, c.answers(nil, state, &next)})
	}
	return b
}

// answers returns the results of the properties of a state or, unless next is nil, those of its move to next. It reuses the memory of buffer.
func (c *Checker) answers(buffer []property.Answer, state, next *global.State) []property.Answer {
	answers := buffer[:0]
	for i := range c.properties.Properties {
		a := property.Unknown
		if p := &c.properties.Properties[i]; p.ByMove() == (next != nil) && !p.Reached() {
			a, _, _ = c.properties.EvaluateStep(i, state, next)
		}
		answers = append(answers, a)
	}
	return answers
}

// compare returns an error unless a shift of a state has its behaviour. It adds the shift to the table.
func (c *Checker) compare(state *global.State, want *behaviour, by int) error {
	t := shiftedPair{counters: c.counters, reduced: c.reduced, low: *state, by: by}
	if err := c.counters.shiftAll(&t.high, state, by); err != nil {
		return t.refusal("%v", err)
	}
	if err := c.check(&t, want); err != nil {
		return err
	}
	least, hasChanged := t.leastIn(state), false
	for a, s := range state.Agents { // they have crashed before the counters grew
		if c.folder.staysBehind(state, a, least) && t.high.Agents[a] != s {
			t.high.Agents[a], hasChanged = s, true
		}
	}
	if !hasChanged {
		return nil
	}
	err := c.check(&t, want)
	if err != nil && !c.folder.KeepsOrder && c.properties.Err == nil {
		return ErrOvertaken
	}
	return err
}

// ErrOvertaken means that the counters of crashed agents matter. The search must be repeated with Folder.KeepsOrder.
var ErrOvertaken = errors.New("a shift has overtaken a crashed agent")

// check returns an error unless t.high has the behaviour of t.low.
func (c *Checker) check(t *shiftedPair, want *behaviour) error {
	if err := c.compareProperties(t, want.answers, nil); err != nil {
		return err
	}
	switch {
	case t.sys.Halted(t.low) != t.sys.Halted(t.high):
		return t.refusal("Halted has another result")
	case want.isBeyond != c.properties.Beyond(&t.high):
		return t.refusal("the boundary has another result")
	case want.isEnd || want.err != nil:
		return want.err
	}
	unmatched, err := t.sys.MovesInto(c.moves, t.high)
	if err != nil {
		return t.refusal("%v", err)
	}
	c.moves = unmatched
	later := len(unmatched)
	for i, m := range want.moves {
		shifted, err := t.mirror(m, &want.steps[i].after, unmatched)
		if err != nil {
			return err
		}
		unmatched = slices.Delete(unmatched, shifted, shifted+1) // two alternatives of a choice can have the same result, but each needs a shift of its own
		if want.steps[i].decreases {
			return fmt.Errorf("counters must only grow, but the least one decreases in the move %s of %s; %s", t.describe(m), t.describeAgent(m.Agent), cure)
		}
		if !c.properties.Any((*property.Property).ByMove) {
			continue
		}
		if err := c.compareProperties(t, want.steps[i].answers, new(t.reduced(t.got))); err != nil {
			return err
		}
	}
	if later != len(want.moves) {
		return t.refusal("there are %d moves instead of %d", later, len(want.moves))
	}
	return c.properties.Err
}

// compareProperties compares the results of properties with those in t.high or, unless next is nil, those of its move to next.
func (c *Checker) compareProperties(t *shiftedPair, want []property.Answer, next *global.State) error {
	c.got = c.answers(c.got, &t.high, next)
	for i := range want {
		if c.got[i] != want[i] {
			return t.refusal("the property %q has another result", c.properties.Properties[i].Name)
		}
	}
	return c.properties.Err
}

// mirror returns the index of the move of t.high that is the shift of a move of t.low, and sets t.got to the state after it. after is the
// state after the move of t.low, and later contains the moves of t.high.
func (t *shiftedPair) mirror(m global.Move, after *global.State, later []global.Move) (int, error) {
	if err := t.shiftAll(&t.want, after, t.by); err != nil {
		return 0, t.refusal("%v", err)
	}
	t.keepCrashed(&t.high, &t.want)
	message := m.Message
	if message >= 0 {
		shifted, err := t.numberOf(item{messages, uint32(message)}, t.by)
		if err != nil {
			return 0, t.refusal("%v", err)
		}
		message = int(shifted)
	}
	for i, n := range later {
		// The text of a choice can contain counters.
		isAlike := n.Kind == m.Kind && n.Agent == m.Agent && n.Action == m.Action && n.Chooses() == m.Chooses() && n.Next == t.want.Agents[m.Agent]
		if !isAlike || n.Message != message {
			continue
		}
		t.got.Set(t.high)
		t.sys.Make(&t.got, n)
		if t.got.Equal(t.want) {
			return i, nil
		}
	}
	return 0, t.refusal("the move %s of %s is not possible, or has another result", t.describe(m), t.describeAgent(m.Agent))
}

func (t *shiftedPair) describe(m global.Move) string { return global.NewLabels(t.sys).Move(m) }

func (t *shiftedPair) describeAgent(agent int) string {
	id := model.ID(agent + 1)
	state := t.sys.Caller.Present(id, t.sys.Agents[agent].States[t.low.Agents[agent]].Bytes)
	return t.sys.Model.NameOf(id) + " in " + canonical.Format(state)
}

func (t *shiftedPair) refusal(format string, args ...any) error {
	state := global.NewLabels(t.sys).State(t.low.Agents)
	return fmt.Errorf("the size of counters matters: if those of the state %s are larger by %d, %s; %s", state, t.by, fmt.Sprintf(format, args...), cure)
}
