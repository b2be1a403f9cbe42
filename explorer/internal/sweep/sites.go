package sweep

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/symbolic"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// A site is a check of some agents. It is the check of an AllAgents, or all checks of EachAgent or EachPair for one or two agents, or
// any other invariant as a whole.
type site struct {
	agents   []int
	property int // the index of its first property

	projection *property.Projection // or nil
	parts      []part               // or nil

	// class contains, by agent and local state, a state that the site cannot tell from this one. It is nil for the other agents.
	class [][]uint32
}

// part is that of a property.
type part struct {
	property.Part
	property int
}

// findSites sets the sites of the invariants. A whole property has no agents until it is classified.
func (w *sweep) findSites() {
	start := &w.starts[0]
	for i := range w.Checker.Properties {
		p := &w.Checker.Properties[i]
		if p.Kind != model.KindAlways {
			continue
		}
		// This is all the evidence of a part or a projection: which agents it reads does not depend on the state.
		if answer, _ := w.Checker.Evaluate(i, start); p.Forbids(answer) {
			w.end(Violated, p.Name)
		}
		check, projection := w.Checker.ConsistsOf(i, start)
		symbolic.StopAt(w.Checker.Err)
		switch {
		case check != nil:
			w.addPart(part{check, i})
		case projection != nil:
			w.sites = append(w.sites, &site{agents: projection.Agents, property: i, projection: projection})
		default:
			w.sites = append(w.sites, &site{property: i})
		}
	}
}

func (w *sweep) addPart(p part) {
	stateType, isPair, _ := p.Shape()
	nodes := w.Sys.Model.Agents
	for a := range nodes {
		for b := a; b < len(nodes); b++ {
			if nodes[a].StateType() != stateType || nodes[b].StateType() != stateType || isPair != (a != b) {
				continue
			}
			agents := slices.Compact([]int{a, b})
			i := slices.IndexFunc(w.sites, func(s *site) bool { return s.parts != nil && slices.Equal(s.agents, agents) })
			if i < 0 {
				i = len(w.sites)
				w.sites = append(w.sites, &site{agents: agents, property: p.property})
			}
			w.sites[i].parts = append(w.sites[i].parts, p)
		}
	}
}

// check ends the sweep if some state violates an invariant.
func (w *sweep) check(vectors *symbolic.Vectors) {
	for _, s := range w.sites {
		vectors.Combinations(s.agents, s.class, func(states []uint32) bool {
			violated := w.violatedAt(s, states)
			symbolic.StopAt(w.Checker.Err)
			if violated >= 0 {
				w.end(Violated, w.Checker.Properties[violated].Name)
			}
			return true
		})
	}
}

// violatedAt returns the index of a property whose check fails at a site, or -1. The states are given by agent.
func (w *sweep) violatedAt(s *site, states []uint32) int {
	var holds bool
	switch {
	case s.parts != nil:
		a, b := s.agents[0], s.agents[len(s.agents)-1]
		for _, p := range s.parts {
			var fails [1]byte
			w.checkParts([]part{p}, a, w.Sys.Value(a, states[a]), b, []any{w.Sys.Value(b, states[b])}, fails[:])
			if fails[0] != 0 {
				return p.property
			}
		}
		return -1
	case s.projection != nil:
		holds = s.projection.Holds(states)
	default:
		f := w.starts[0]
		f.Agents = states
		answer, reads := w.Checker.Evaluate(s.property, &f)
		holds = !w.Checker.Properties[s.property].Forbids(answer) && !reads.Network
	}
	if holds {
		return -1
	}
	return s.property
}

// checkParts calls the checks of parts for a state of agent a, and each of some states of agent b. It sets the element of fails to 1 if one
// of them fails or panics, and otherwise to 0.
func (w *sweep) checkParts(parts []part, a int, x any, b int, ys []any, fails []byte) {
	where := func() call.Site { return call.Site{What: "the check of an EachAgent or EachPair"} }
	for next := 0; next < len(ys); {
		const inCall = 256 // they share the time limit of one call
		end := min(next+inCall, len(ys))
		checkSome := func() {
			for ; next < end; next++ {
				fails[next] = 0
				for _, p := range parts {
					if !p.Holds(model.ID(a+1), x, model.ID(b+1), ys[next]) {
						fails[next] = 1
						break
					}
				}
			}
		}
		first := next
		panicked, _ := call.Within(w.Sys.Caller, func(watch *call.Watch) (*call.PanicError, error) { return watch.Call(where, checkSome), nil })
		if panicked != nil {
			symbolic.StopAt(panicked.Misuse())
		}
		if next < end { // that check has panicked
			fails[next] = 1
			next++
			w.Charge(search.BlockSetup, 1)
		}
		w.Charge(search.PartCheck, (next-first)*len(parts))
		w.spend(next - first)
	}
}

func (w *sweep) hasChangeProperty() bool { return w.Checker.Any((*property.Property).ByMove) }

// forbidding returns the name of an EachChange that forbids a change of an agent, or "".
func (w *sweep) forbidding(agent int, from, to uint32) string {
	if from == to || !w.hasChangeProperty() {
		return ""
	}
	changes := &w.Checker.Parts.Changes[agent]
	doubts := changes.Recall(property.LocalsOf(from, to))
	if doubts == 0 {
		doubts = w.Checker.Parts.Examine(changes, from, to)
		symbolic.StopAt(w.Checker.Err)
	}
	for i := range w.Checker.Properties {
		if p := &w.Checker.Properties[i]; p.ByMove() && !doubts.Clears(i) {
			return p.Name
		}
	}
	return ""
}

// unsetState returns a state of which a property can read no agent.
func (w *sweep) unsetState() global.State {
	f := w.starts[0]
	f.Agents = slices.Repeat([]uint32{global.Unset}, len(f.Agents))
	return f
}
