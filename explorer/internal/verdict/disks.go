package verdict

import (
	"fmt"
	"math"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// DiskAssumptions returns what a search without a violation has assumed about writes that it does not
// interrupt. A fault and the restart after it are one move, so no second fault comes between the writes
// of that restart. And only a model.Rewriter describes steps that leave the disk as it was.
func DiskAssumptions(s *search.Search) (assumptions []string) {
	r := premises{s}
	var restarting, rewriting []string
	for _, id := range r.Sys.Model.Population() {
		node, faults := r.Sys.Model.Node(id), maxRestarts(r.Sys.Model, id)
		if node.CanInterrupt() && faults > 1 && mayBeTrue(r.Search, r.writesInRestart, id) {
			restarting = append(restarting, fmt.Sprint(id))
		}
		if node.SkipsRewrites() && faults > 0 && mayBeTrue(r.Search, r.canKeepDisk, id) {
			rewriting = append(rewriting, fmt.Sprint(id))
		}
	}
	if restarting != nil {
		assumptions = append(assumptions, "no second fault interrupts the writes of Restart in agent "+printable.Enumerate(restarting, "or"))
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

// maxRestarts returns how often the budgets let an agent restart from its disk; math.MaxInt: without limit.
func maxRestarts(sys *model.System, id model.ID) (faults int) {
	if model.Restart.Concerns(sys, id) {
		restarts, limited := sys.Budgets[model.Restarts]
		if !limited {
			return math.MaxInt
		}
		faults += restarts
	}
	if model.PowerFailure.Concerns(sys, id) {
		faults += sys.Budgets[model.PowerFailures]
	}
	return faults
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

// writesInRestart repeats the faults in the table of an agent, and reports whether a restart writes. It
// reads the table, because a search that is resumed from a checkpoint has not made all calls itself.
func (r premises) writesInRestart(id model.ID) (writes bool) {
	for i := range r.Sys.Agents[id-1].States {
		s := &r.Sys.Agents[id-1].States[i]
		if writes || !r.Spend(workOfTable(s)) {
			break
		}
		spent := s.Omitted.Of(r.Sys.Conditions)
		for _, k := range faultsIn(s.Own) {
			writes = writes || call.WritesInRestart(r.Sys.Caller, k, id, s.Bytes, nil, spent...)
		}
		s.Received(func(message uint32, moves []local.Transition) {
			for _, k := range faultsIn(moves) {
				writes = writes || call.WritesInRestart(r.Sys.Caller, k, id, s.Bytes, &r.Sys.Messages[message].Envelope)
			}
		})
	}
	return writes
}

// faultsIn returns the kinds of those faults that have called the agent with success.
func faultsIn(moves []local.Transition) (kinds []model.MoveKind) {
	for _, tr := range moves {
		if tr.Fault && !tr.Fails && tr.Kind.Handler() != "" && !slices.Contains(kinds, tr.Kind) {
			kinds = append(kinds, tr.Kind)
		}
	}
	return kinds
}
