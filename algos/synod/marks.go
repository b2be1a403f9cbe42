package synod

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Agent is the state of an agent of mark4 and mark5, which has all roles.
type Agent struct {
	Self model.ID

	// Acceptor.
	Promised int      // the latest ballot that it has promised; 0 if none
	Accepted Proposal // the latest proposal that it has accepted

	// Proposer.
	Input     string      // the value that it was started with; empty if none
	Retries   int         // how many more ballots it may begin
	Ballot    int         // the ballot that it conducts; 0 if none
	Highest   Proposal    // phase 1: the proposal of the latest ballot that a promise reports
	Value     string      // phase 2: the value that it proposes; empty in phase 1
	Responses model.IDSet // who has promised; in phase 2, who has accepted

	// Learner.
	Decided string // empty if it knows of no chosen value
}

// Phase is the letter of the label as a word, for the diagram of roles.
func (a Agent) Phase() string {
	return map[byte]string{'I': "idle", 'R': "requesting promises", 'L': "leading", 'P': "promised", 'A': "accepted", 'D': "decided"}[a.label()[0]]
}

// label is a letter for what the agent is doing, and the ballot: I idle, R requesting
// promises, L leading, P promised, A accepted; or D and the decided value.
func (a Agent) label() string {
	switch {
	case a.Decided != "":
		return "D" + a.Decided
	case a.Ballot > 0 && a.Value == "":
		return fmt.Sprintf("R%d", a.Ballot)
	case a.Ballot > 0:
		return fmt.Sprintf("L%d", a.Ballot)
	case a.Promised == 0:
		return "I0"
	case a.Promised == a.Accepted.Ballot:
		return fmt.Sprintf("A%d", a.Promised)
	}
	return fmt.Sprintf("P%d", a.Promised)
}

// mark returns the algorithm of a mark, with the common settings: three agents on a bag,
// of which the first starts with "x".
func mark(name, summary, doc string) model.Algorithm {
	return model.Algorithm{
		Name: name, Summary: summary, Doc: doc,
		Source: parliament,
		Agents: 3, MinAgents: 1,
		Params: []model.Param{{Name: "retries", Doc: retriesDoc, Default: 1, Min: 0, Max: 99}},
		Starts: map[model.ID]string{1: "x"},
	}
}

const retriesDoc = "how many more ballots an agent begins when one is outdated"

// twin is the entry of a broken mark. Two agents start.
func twin(of, name, summary, doc, bug, bugFlags string) model.Algorithm {
	a := mark(name, summary, doc)
	a.Twins, a.Bug, a.BugFlags = []string{of}, bug, bugFlags
	a.Starts = map[model.ID]string{1: "x", 2: "y"}
	return a
}

func markSystem(node model.Node, agents int, history model.Observer) model.System {
	s := model.System{
		Agents:     slices.Repeat([]model.Node{node}, agents),
		Network:    model.Bag,
		Observer:   history,
		Properties: markProperties(),
		Bodies:     markBodies(),
	}
	s.Symmetric = [][]model.ID{s.Population()} // except for those that start: a ballot depends on the ID
	return s
}

// markBodies has one message of each kind.
func markBodies() []any { return []any{Prepare{}, Promise{}, Accept{}, Accepted{}, Outdated{}} }

// Decisions records every input and every decision, also of agents that have lost them
// since.
type Decisions struct {
	Inputs  map[string]bool
	Decided map[Decision]bool
}

// Decision is an agent's decision for a value.
type Decision struct {
	By    model.ID
	Value string
}

// recordDecisions observes agents whose state contains an Agent.
func recordDecisions[S any](agent func(S) Agent) model.Observer {
	start := Decisions{map[string]bool{}, map[Decision]bool{}}
	return model.Observe(start, func(d Decisions, e model.Event) Decisions {
		a := agent(e.After.(S))
		if a.Input != "" {
			d.Inputs = with(d.Inputs, a.Input)
		}
		if a.Decided != "" {
			d.Decided = with(d.Decided, Decision{a.Self, a.Decided})
		}
		return d
	})
}

func markProperties() []model.Property {
	agreement := model.Always("agreement", func(v model.View) error {
		all := decisions(v)
		for _, d := range all {
			if d.Value != all[0].Value {
				return fmt.Errorf("agent %d has decided %q, and agent %d %q", all[0].By, all[0].Value, d.By, d.Value)
			}
		}
		return nil
	})
	agreement.Doc = "no two agents decide different values"
	validity := model.Always("validity", func(v model.View) error {
		inputs := model.ObserverOf[Decisions](v).Inputs
		for _, d := range decisions(v) {
			if !inputs[d.Value] {
				return fmt.Errorf("agent %d has decided %q, which no agent has proposed", d.By, d.Value)
			}
		}
		return nil
	})
	validity.Doc = "every decided value is the input of an agent"
	return []model.Property{
		agreement,
		validity,
		model.Sometimes("decided", func(v model.View) bool { return len(decisions(v)) > 0 }),
	}
}

// decisions are ordered by agent, then by value.
func decisions(v model.View) []Decision {
	return slices.SortedFunc(maps.Keys(model.ObserverOf[Decisions](v).Decided), func(a, b Decision) int {
		return cmp.Or(cmp.Compare(a.By, b.By), cmp.Compare(a.Value, b.Value))
	})
}

// with returns a copy of a set with one more element.
func with[E comparable](set map[E]bool, e E) map[E]bool {
	set = maps.Clone(set)
	set[e] = true
	return set
}
