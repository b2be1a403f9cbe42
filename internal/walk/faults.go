package walk

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// FaultNote returns a note on the faults in a run that violates a property of infinite runs, or "". Hardly any
// algorithm makes progress if faults never end, and few do without an agent.
func (w Walk) FaultNote(sys *model.System, property string, loopFrom *int) string {
	isOfRuns := func(p model.Property) bool { return p.Name == property && p.Kind.Liveness() }
	if !slices.ContainsFunc(sys.Properties, isOfRuns) {
		return ""
	}
	for i, e := range w.Effects {
		budget, ok := endless[e.Move.Kind]
		if ok && loopFrom != nil && i >= *loopFrom {
			return fmt.Sprintf("Note: this loop has %s without end. To let them end, try --max-%[1]s 2, or System.Budgets.", budget)
		}
	}
	for _, e := range w.Effects {
		if e.Move.Kind == model.Crash {
			return fmt.Sprintf("Note: %s never comes back. If it is needed, allow restarts in place of crashes, or let the property ask View.Crashed.",
				printable.Line(sys.NameOf(e.Agent)))
		}
	}
	return ""
}

// endless has the budgets of the faults that can happen without one.
var endless = map[model.MoveKind]model.Budget{
	model.Wipe: model.Wipes, model.Drop: model.Drops,
	model.Restart: model.Restarts, model.Interrupt: model.Restarts, model.InterruptAct: model.Restarts,
}
