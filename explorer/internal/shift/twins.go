package shift

import (
	"errors"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/internal/canonical"
	"github.com/caulk-go/caulk/model"
)

// Assumption is what a verdict must name if a state was folded.
const Assumption = "larger counters behave like those that were checked"

const cure = "use the type model.Counter only for numbers whose differences alone matter, or search without shifts"

// Reducer returns a state without the messages that the search leaves out.
type Reducer func(global.State) global.State

// twins are a state and one of its shifts, in which crashed agents can be shifted by any amount.
type twins struct {
	*counters
	reduced   Reducer
	low, high global.State
	by        int
}

// compare returns an error unless a shift of a state behaves like it. It adds the shift to the table.
func (c *Checker) compare(state *global.State, by int) error {
	high, err := c.counters.shiftAll(*state, by)
	t := twins{c.counters, c.reduced, *state, high, by}
	if err != nil {
		return t.refusal("%v", err)
	}
	if err := t.check(c.properties); err != nil {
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
	err = t.check(c.properties)
	if err != nil && !c.folder.KeepsOrder && c.properties.Err == nil {
		return ErrOvertaken
	}
	return err
}

// ErrOvertaken means that the counters of crashed agents matter. The search must be repeated with Folder.KeepsOrder.
var ErrOvertaken = errors.New("a shift has overtaken a crashed agent")

func (t *twins) check(checker *property.Checker) error {
	if err := t.compareProperties(checker, nil, nil); err != nil {
		return err
	}
	isBeyond := checker.Beyond(&t.low)
	switch {
	case t.sys.Halted(t.low) != t.sys.Halted(t.high):
		return t.refusal("Halted has another result")
	case isBeyond != checker.Beyond(&t.high):
		return t.refusal("the boundary has another result")
	case isBeyond || checker.IsInconsistent(&t.low):
		return nil
	}
	moves, err := t.sys.Moves(t.low)
	if err != nil {
		return err
	}
	later, err := t.sys.Moves(t.high)
	if err != nil {
		return t.refusal("%v", err)
	}
	unmatched := slices.Clone(later) // two alternatives of a choice can have the same result, but each needs a shift of its own
	for _, m := range moves {
		shifted, next, err := t.mirror(m, unmatched)
		if err != nil {
			return err
		}
		i := slices.Index(unmatched, shifted)
		unmatched = slices.Delete(unmatched, i, i+1)
		if t.leastIn(&next.low) < t.leastIn(&t.low) {
			return fmt.Errorf("counters must only grow, but the least one decreases in the move %s of %s; %s", t.describe(m), t.describeAgent(m.Agent), cure)
		}
		if err := t.compareProperties(checker, &next.low, &next.high); err != nil {
			return err
		}
	}
	if len(later) != len(moves) {
		return t.refusal("there are %d moves instead of %d", len(later), len(moves))
	}
	return nil
}

// compareProperties compares the properties of the twins or, unless low is nil, those of their moves to low and high.
func (t *twins) compareProperties(checker *property.Checker, low, high *global.State) error {
	for i := range checker.Properties {
		p := &checker.Properties[i]
		if p.ByMove() != (low != nil) || p.Reached() {
			continue
		}
		want, _, _ := checker.EvaluateStep(i, &t.low, low)
		got, _, _ := checker.EvaluateStep(i, &t.high, high)
		if got != want {
			return t.refusal("the property %q has another result", p.Name)
		}
	}
	return checker.Err
}

// mirror returns the move of t.high that is the shift of a move of t.low, and the states after both. later contains the
// moves of t.high.
func (t *twins) mirror(m global.Move, later []global.Move) (global.Move, twins, error) {
	after := t.sys.After(t.low, m)
	want, err := t.shiftAll(after, t.by)
	if err != nil {
		return m, twins{}, t.refusal("%v", err)
	}
	t.keepCrashed(&t.high, &want)
	for _, n := range later {
		// The text of a choice can contain counters.
		isAlike := n.Kind == m.Kind && n.Agent == m.Agent && n.Action == m.Action && n.Chooses() == m.Chooses() && n.Next == want.Agents[m.Agent]
		if !isAlike || m.Message >= 0 && t.nameOf(item{messages, uint32(m.Message)}, t.by) != t.nameOf(item{messages, uint32(n.Message)}, 0) {
			continue
		}
		if t.sys.After(t.high, n).Equal(want) {
			return n, twins{t.counters, t.reduced, t.reduced(after), t.reduced(want), t.by}, nil
		}
	}
	return m, twins{}, t.refusal("the move %s of %s is not possible, or has another result", t.describe(m), t.describeAgent(m.Agent))
}

func (t *twins) describe(m global.Move) string { return global.NewLabels(t.sys).Move(m) }

func (t *twins) describeAgent(agent int) string {
	id := model.ID(agent + 1)
	state := t.sys.Caller.Present(id, t.sys.Agents[agent].States[t.low.Agents[agent]].Bytes)
	return t.sys.Model.NameOf(id) + " in " + canonical.Format(state)
}

func (t *twins) refusal(format string, args ...any) error {
	state := global.NewLabels(t.sys).State(t.low.Agents)
	return fmt.Errorf("the size of counters matters: if those of the state %s are larger by %d, %s; %s", state, t.by, fmt.Sprintf(format, args...), cure)
}
