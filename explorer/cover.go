package explorer

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/model"
)

// Coverage lists combinations of states and messages that never occurred.
//
// It groups states and messages by their kinds. The kind of a state is its label without digits: R
// for R1. If the agent has no method Label, it is the name of the state's type. Halted states are
// not included. The kind of a message is that of model.MessageKind. A pair of kinds is possible if
// some agents have states of the first kind and, perhaps in other states, receive messages of the
// second. A model.Break counts as a message of the kind "broken connection".
type Coverage struct {
	// Met contains the pairs for which a handler was called, sorted. It is nil if the report is Reduced.
	// The reduction does not change the other fields of a complete search. If a search ends early, a
	// reduced one can have covered more.
	Met []Pair `json:"-"`

	Pairs    int        `json:"pairs"`     // number of possible pairs of kinds
	NeverMet []KindPair `json:"never_met"` // those that never occurred, sorted

	// NeverSent contains the kinds of System.Bodies that were never sent, sorted. It is nil if
	// System.Bodies is nil.
	NeverSent *[]string `json:"never_sent,omitempty"`

	// NeverTaken contains the actions that were never possible, sorted. After an interrupt or MaxTime, it can
	// lack timers that only partitions, countdowns or System.TimersLast have held back.
	NeverTaken []string `json:"never_taken"`

	// NeverTested contains the properties that applied to no state, in the order of the system.
	NeverTested []string `json:"never_tested"`
}

// Pair is an agent state and a message that the agent received in it.
type Pair struct {
	AgentState string `json:"agent_state"` // the label
	Message    string `json:"message"`     // kind and detail: "Accept n=1"
}

// compare compares pairs by state, then message.
func (p Pair) compare(q Pair) int {
	return cmp.Or(cmp.Compare(p.AgentState, q.AgentState), cmp.Compare(p.Message, q.Message))
}

// KindPair is a kind of state and a kind of message.
type KindPair struct {
	Agent   string `json:"agent"` // name of the state type
	State   string `json:"state"`
	Message string `json:"message"`
}

// coverage computes the coverage from the tables of local transitions, except for NeverTested.
func (r *reporter) coverage() *Coverage {
	unused := r.Unused(r.Evidence())
	c := &Coverage{NeverMet: []KindPair{}, NeverTaken: append([]string{}, unused.Actions...)}
	if r.Sys.Model.Bodies != nil {
		c.NeverSent = new(append([]string{}, unused.Messages...))
	}
	k := newKinds(r.Sys)
	for _, p := range k.possible() {
		c.Pairs++
		if !k.met[p] {
			c.NeverMet = append(c.NeverMet, p)
		}
	}
	if !r.counts.IsReduced {
		met := map[Pair]bool{}
		k.eachMet(func(a int, state, m uint32) { met[Pair{r.names.Agent(a, state), r.Sys.Messages[m].Label}] = true })
		c.Met = slices.SortedFunc(maps.Keys(met), Pair.compare)
	}
	return c
}

func neverTested(r *Report) []string {
	never := []string{}
	for _, p := range r.Properties {
		if p.Tested == 0 {
			never = append(never, p.Name)
		}
	}
	return never
}

// kinds contains the pairs of kinds that have occurred so far.
type kinds struct {
	sys      global.System
	agents   []string // by agent, the name of its state type
	messages []string // by message, its kind
	met      map[KindPair]bool
}

func newKinds(sys global.System) *kinds {
	k := &kinds{sys: sys, met: map[KindPair]bool{}}
	for _, node := range sys.Model.Agents {
		k.agents = append(k.agents, engine.StateName(node.StateType()))
	}
	for _, m := range sys.Messages {
		k.messages = append(k.messages, model.MessageKind(sys.Caller.Body(m.Body)))
	}
	k.eachMet(func(a int, state, m uint32) {
		kind, _ := k.ofState(a, state)
		k.met[KindPair{k.agents[a], kind, k.messages[m]}] = true
	})
	return k
}

// ofState returns the kind of a state, unless the agent is halted or has crashed.
func (k *kinds) ofState(a int, state uint32) (kind string, ok bool) {
	t := &k.sys.Agents[a].States[state]
	if kind = k.agents[a]; t.Named { // a generated label has no kind
		kind = stateKind(k.sys.Agents[a].Label(state))
	}
	return kind, !t.Halted && !t.Crashed
}

// eachMet calls f for each pair of a state and a message for which a handler was called.
func (k *kinds) eachMet(f func(a int, state, m uint32)) {
	for a, agent := range k.sys.Agents {
		for state := range uint32(len(agent.States)) {
			if _, ok := k.ofState(a, state); !ok {
				continue
			}
			agent.States[state].Received(func(m uint32, moves []local.Transition) {
				if slices.ContainsFunc(moves, func(t local.Transition) bool { return t.Kind.Handler() != "" }) {
					f(a, state, m)
				}
			})
		}
	}
}

// isNew reports whether the delivery of a message in a state would add to the coverage. The reduction
// keeps such messages, even if they are ignored. So a reduced search meets the same pairs of kinds.
func (k *kinds) isNew(a int, state, m uint32) bool {
	kind, ok := k.ofState(a, state)
	return ok && !k.met[KindPair{k.agents[a], kind, k.messages[m]}]
}

// possible returns the possible pairs, sorted.
func (k *kinds) possible() (pairs []KindPair) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(k.agents))) {
		states, messages := map[string]bool{}, map[string]bool{}
		for a, agent := range k.sys.Agents {
			if k.agents[a] != name {
				continue
			}
			for _, m := range agent.Messages {
				isNotice := k.messages[m] == connection.Notice.Kind() && model.Notice.Concerns(k.sys.Model, model.ID(a+1))
				if !k.sys.IsSignal(m) || isNotice {
					messages[k.messages[m]] = true
				}
			}
			for state := range uint32(len(agent.States)) {
				if kind, ok := k.ofState(a, state); ok {
					states[kind] = true
				}
			}
		}
		for _, state := range slices.Sorted(maps.Keys(states)) {
			for _, message := range slices.Sorted(maps.Keys(messages)) {
				pairs = append(pairs, KindPair{name, state, message})
			}
		}
	}
	return pairs
}

// stateKind returns the kind of a state with this label.
func stateKind(label string) string {
	kind := strings.TrimSpace(strings.Map(func(r rune) rune {
		if unicode.IsDigit(r) {
			return -1
		}
		return r
	}, label))
	if kind == "" {
		return label
	}
	return kind
}
