package synod

import "github.com/caulk-go/caulk/model"

// consensus is the state of the specification of Paxos: no value is chosen, and then one, for ever.
type consensus struct{ Chosen map[string]bool }

func (r proposer) refinesConsensus() model.Property {
	spec := model.Spec[consensus]{
		Starts: []consensus{{}},
		Next: func(c consensus, step func(string, consensus)) {
			if len(c.Chosen) > 0 {
				return
			}
			for _, value := range r.values() {
				step("choose "+value, consensus{map[string]bool{value: true}})
			}
		},
	}
	p := model.Refines("one value is chosen", spec, func(v model.View) consensus {
		c := consensus{map[string]bool{}}
		for _, proposal := range r.chosen(v) {
			c.Chosen[proposal.Value] = true
		}
		return c
	})
	p.Doc = "the value of one proposer is chosen, and that never changes; a value is chosen when a majority has accepted it in one ballot"
	return p
}

// values returns the own values of all proposers.
func (r proposer) values() (all []string) {
	for _, id := range model.IDs(r.acceptors + r.proposers)[r.acceptors:] {
		all = append(all, r.value(id))
	}
	return all
}

// Refinements lists paxossynod with its specification, and a broken twin.
func Refinements() []model.Algorithm {
	return []model.Algorithm{
		synod("paxossynod-spec", "single-decree Paxos as a refinement of the choice of one value", specDoc,
			"", 3, specified(false), "paxossynod-ownvalue"),
		synod("paxossynod-ownvalue", "single-decree Paxos whose proposers ignore what the promises report", ownValueDoc,
			"a proposer ignores the value that a promise reports: a second value is chosen", 2, specified(true), "paxossynod-spec"),
	}
}

// specified makes paxossynod with its specification in place of the invariant.
func specified(insists bool) func(c model.Config) model.System {
	return func(c model.Config) model.System {
		p := proposerOf(c)
		p.insists = insists
		return acceptor{}.systemWith(p, p.refinesConsensus())
	}
}

const specDoc = `The system of paxossynod, checked against the specification of consensus.

There, the set of chosen values is empty at first. A single step adds the value
of some proposer. The mapping collects the values that a majority has accepted
in one ballot, so nearly all moves change nothing in the specification.

This says more than the invariant of paxossynod: a value also stays chosen.`

const ownValueDoc = `Single-decree Paxos whose proposers always propose their own values.

A promise reports an accepted value, but the proposer ignores it. Both values
are chosen, and the specification has no step for the second. With one ballot
it holds: --param ballots=1.`
