package advice

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/knob"
	"github.com/caulk-go/caulk/model"
)

// OfLasso returns a sentence about the fair timers that only model.System.TimersLast keeps from expiring in the loop of a lasso, or
// none. The lasso can be nil.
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
		starved = slices.DeleteFunc(starved, func(timer string) bool { return !slices.Contains(still, timer) })
	}
	if len(starved) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("the fair timer %s never expires in this loop, because timers wait for the messages, which never pause; "+
		"on real nodes it does expire, unless these messages keep resetting it (see Action.Awaits): "+
		"let that traffic end, or check this property without %s", printable.Enumerate(starved, "or"), knob.TimersLast)}
}

func fairTimersHeldBack(sys global.System, state global.State) (names []string) {
	for _, m := range global.EnvironmentOf(sys).TimersHeldBack(state) {
		isFair := slices.ContainsFunc(sys.Model.Agents[m.Agent].Actions(), func(a model.NodeAction) bool { return a.Name == m.Action && a.Fair })
		if name := moveName(sys, m); isFair && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
