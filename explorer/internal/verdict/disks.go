package verdict

import (
	"fmt"
	"reflect"

	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// DiskAssumptions returns what a search without a violation has assumed about writes that it does not
// interrupt. Only a model.Rewriter describes steps that leave the disk as it was.
func DiskAssumptions(s *search.Search) (assumptions []string) {
	r := premises{s}
	var rewriting []string
	for _, id := range r.Sys.Model.Population() {
		if r.Sys.Model.Node(id).SkipsRewrites() && canRestart(r.Sys.Model, id) && mayBeTrue(r.Search, r.canKeepDisk, id) {
			rewriting = append(rewriting, fmt.Sprint(id))
		}
	}
	if rewriting != nil {
		assumptions = append(assumptions, "a step of agent "+printable.Enumerate(rewriting, "or")+" writes nothing if it leaves the disk as it was")
	}
	return assumptions
}

// mayBeTrue makes a pass over the table of an agent, and returns its result, or true if there is no time for it.
func mayBeTrue(s *search.Search, read func(model.ID) bool, id model.ID) (result bool) {
	ending := s.Pass(0, func() { result = read(id) })
	return result || ending != search.Completed
}

// workOfTable estimates the work of calling an agent again for the known moves of a state.
func workOfTable(s *local.State) int { return 400 * (1 + len(s.Own) + s.Receptions()) }

// canRestart reports whether the budgets let an agent restart from its disk.
func canRestart(sys *model.System, id model.ID) bool {
	restarts, isLimited := sys.Budgets[model.Restarts]
	return model.Restart.Concerns(sys, id) && (!isLimited || restarts > 0) || model.PowerFailure.Concerns(sys, id)
}

// canKeepDisk reports whether the table of an agent has a step that leaves its disk as it was. If
// Persist panics, this is not known, and the result is true.
func (r premises) canKeepDisk(id model.ID) (keeps bool) {
	defer func() {
		if recover() != nil {
			keeps = true
		}
	}()
	states := r.Sys.Agents[id-1].States
	disk := func(s *local.State) any { return r.Sys.Model.Node(id).Persist(r.Sys.Caller.Local(id, s.Bytes).State) }
	for i := 0; !keeps && i < len(states) && r.Spend(workOfTable(&states[i])); i++ {
		before := disk(&states[i])
		check := func(_ uint32, moves []local.Transition) {
			for _, tr := range moves {
				isStep := !tr.Fails && (tr.IsHandled() || tr.Kind == model.Act)
				keeps = keeps || isStep && reflect.DeepEqual(before, disk(&states[tr.Next]))
			}
		}
		check(0, states[i].Own)
		states[i].Received(check)
	}
	return keeps
}
