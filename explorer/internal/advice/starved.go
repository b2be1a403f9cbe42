package advice

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// OfLasso returns a sentence about the fair timers that wait for messages in every state of the loop
// of a lasso, or none. It leaves out a countdown that the loop starts again, which need not expire
// without model.System.TimersLast either. The lasso can be nil.
func OfLasso(sys global.System, lasso *property.Lasso) []string {
	if !sys.Model.TimersLast || lasso == nil || lasso.From == nil {
		return nil
	}
	path, from := lasso.Path, *lasso.From
	state := sys.End(global.Path{Start: path.Start, Moves: path.Moves[:from]})
	starved := fairTimersHeldBack(sys, state)
	for _, m := range path.Moves[from:] {
		state = sys.After(state, m)
		still := fairTimersHeldBack(sys, state)
		starved = slices.DeleteFunc(starved, func(t timer) bool { return !slices.Contains(still, t) || t.isStartedBy(sys, m) })
	}
	if len(starved) == 0 {
		return nil
	}
	var names []string
	for _, t := range starved {
		names = append(names, actionName(sys, t.agent, t.action))
	}
	return []string{fmt.Sprintf("the fair timer %s never expires in this loop, because timers wait for the messages, which never pause: "+
		"change the protocol so that the network is sometimes empty, for example by letting a timer send the next message; "+
		"on real nodes the timer expires, unless these messages keep resetting it (see Action.Awaits)", printable.Enumerate(names, "or"))}
}

// timer is an action of the agent with an index.
type timer struct {
	agent  int
	action string
}

// isStartedBy reports whether the timer is a countdown that a move starts.
func (t timer) isStartedBy(sys global.System, m global.Move) bool {
	i := slices.IndexFunc(model.Countdowns(sys.Model.Agents[t.agent]), func(a model.NodeAction) bool { return a.Name == t.action })
	return i >= 0 && m.Agent == t.agent && m.Timing.Started>>i&1 != 0
}

func fairTimersHeldBack(sys global.System, state global.State) (timers []timer) {
	for _, m := range global.EnvironmentOf(sys).TimersHeldBack(state) {
		t := timer{m.Agent, m.Action}
		if actionOf(sys, m).Fair && !slices.Contains(timers, t) {
			timers = append(timers, t)
		}
	}
	return timers
}
