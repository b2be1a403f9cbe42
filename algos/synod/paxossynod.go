package synod

import (
	"fmt"
	"iter"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// synod returns a variant of paxossynod.
func synod(name, summary, doc, bug string, ballots int, system func(model.Config) model.System, twins ...string) model.Algorithm {
	return model.Algorithm{
		Name: name, Summary: summary, Doc: doc, Bug: bug, Twins: twins,
		Source: madeSimple + ".2",
		Params: []model.Param{
			{Name: "acceptors", Doc: "acceptors; the proposers come after them", Default: 3, Min: 1, Max: 9, IsSize: true},
			{Name: "proposers", Doc: "proposers, each with a value of its own", Default: 2, Min: 1, Max: 9, IsSize: true},
			{Name: "ballots", Doc: "the number of ballots; proposers take turns", Default: ballots, Min: 1, Max: 99, IsSize: true},
			{Name: "learn", Doc: "1: proposers learn what is chosen", Default: 0, Min: 0, Max: 1},
		},
		Make: system,
	}
}

func paxossynodAlgorithms() []model.Algorithm {
	return []model.Algorithm{
		synod("paxossynod", "single-decree Paxos with separate proposers and acceptors", paxossynodDoc,
			"", 3, acceptor{}.system, "paxossynod-belowpromise", "paxossynod-promiseonly", "paxossynod-oneballot"),
		synod("paxossynod-belowpromise", "single-decree Paxos whose acceptors accept in ballots before the promised one", belowPromiseDoc,
			"an acceptor accepts in a ballot before the promised one: two values are chosen", 2, acceptor{belowPromise: true}.system, "paxossynod"),
		synod("paxossynod-promiseonly", "single-decree Paxos whose acceptors do not promise the ballot in which they accept", promiseOnlyDoc,
			"accepting does not raise the promise: an older proposal replaces a newer one, and two values are chosen", 3, acceptor{promiseOnly: true}.system, "paxossynod"),
		synod("paxossynod-oneballot", "single-decree Paxos whose acceptors keep one ballot number for promised and accepted", oneBallotDoc,
			"a promise reports the promised ballot instead of the accepted one: an old value wins, and two are chosen", 4, acceptor{oneBallot: true}.system, "paxossynod"),
	}
}

const paxossynodDoc = `Single-decree Paxos on a set network. The first agents are acceptors, the others
proposers. Ballots take turns: of two proposers the first has 1 and 3, the
second 2 and 4.

Phase 1: a proposer asks all acceptors to promise its ballot. An acceptor does
so if it has promised no later one, and reports the proposal that it has
accepted.

Phase 2: with the promises of a majority the proposer proposes the value of the
latest ballot in which one was accepted, or its own (a or b) if there is none.
An acceptor accepts it unless it has promised a later ballot.

A value is chosen when a majority has accepted it in one ballot. A proposer may
time out at any point and begin its next ballot. With --param learn=1 it learns
that its value is chosen, and stops. That makes five times as many states, and
no difference as long as no acceptor is wiped.

Labels: for an acceptor the promised ballot and the accepted proposal: A3(1a).
For a proposer I, or P, the ballot and the proposed value, with a star once it
is known to be chosen: P3a*.

It holds with the 2, 3 and 4 ballots that the broken twins need. After a restart
an acceptor has its whole state, and a proposer knows its last ballot, so it
begins none twice. An acceptor that is wiped forgets its promise and its vote,
and two values can be chosen: --param ballots=2 --param learn=1 --wipe 1
--max-wipes 1.`

const belowPromiseDoc = `Single-decree Paxos whose acceptors accept every proposal.

Two ballots are enough. A majority promises ballot 1, and a majority promises
ballot 2, before anything is accepted. Both proposers propose their own values,
and the acceptor that is in both majorities accepts both.

Seen in Marc Brooker's blog, brooker.co.za, 2021. With one ballot it holds:
--param ballots=1.`

const promiseOnlyDoc = `Single-decree Paxos whose acceptors compare a proposal with the promised ballot,
but do not promise the ballot in which they accept.

An acceptor that has promised nothing accepts b in ballot 2. Then a late Accept
of ballot 1 arrives, and the acceptor accepts a instead. In ballot 3 it reports
a, which is proposed and chosen. But the acceptor was in the majority that had
chosen b in ballot 2.

With two ballots it holds, because nobody asks for a promise afterwards. Seen in
apache/cassandra, pull request 1327.`

const oneBallotDoc = `Single-decree Paxos whose acceptors have one variable for the ballot: they
report the last promised ballot as the one in which they accepted.

An acceptor accepts b in ballot 2 and promises ballot 3, in which the others
choose a. In ballot 4 it reports b as if accepted in ballot 3. That is as late
as a, and the proposer takes the greater value. In longer paths the old value is
reported with the later ballot.

With three ballots it holds by chance: only a can be old then, it is reported
with the ballot in which b was chosen, and b is the greater value. If the
proposer took the first report, three ballots would do, with a path of 21 moves.

Seen in efficient/epaxos, issue 20; Pierre Sutra, "On the correctness of
Egalitarian Paxos", arXiv 1906.10917.`

func (r acceptor) system(c model.Config) model.System {
	p := proposerOf(c)
	return r.systemWith(p, p.agreement())
}

func proposerOf(c model.Config) proposer {
	return proposer{roles: roles{c.Params["acceptors"], c.Params["proposers"]}, ballots: c.Params["ballots"], learns: c.Params["learn"] == 1}
}

func (r acceptor) systemWith(p proposer, safety model.Property) model.System {
	s := model.System{Network: model.Set, Properties: p.properties(safety), Bodies: []any{Prepare{}, Promise{}, Accept{}, Accepted{}}}
	for range p.acceptors {
		s.Agents = append(s.Agents, model.Named("acceptor", model.Of(r)))
	}
	s.Symmetric = [][]model.ID{s.Population()} // so far, the acceptors
	for range p.proposers {
		s.Agents = append(s.Agents, model.Named("proposer", model.Of(p)))
	}
	return s
}

func (r proposer) agreement() model.Property {
	votesOf := func(_ model.ID, s Acceptor) map[Proposal]bool { return s.Votes }
	agreement := model.AllAgents("agreement", votesOf, func(votes iter.Seq2[model.ID, map[Proposal]bool]) error {
		return agree(r.withMajority(votes))
	})
	if r.learns {
		agreement = model.Always("agreement", func(v model.View) error { return agree(r.chosen(v)) })
	}
	agreement.Doc = "at most one value is chosen"
	return agreement
}

// agree returns an error unless all chosen proposals have one value.
func agree(chosen []Proposal) error {
	for _, p := range chosen {
		if first := chosen[0]; p.Value != first.Value {
			return fmt.Errorf("%q is chosen in ballot %d, and %q in ballot %d", first.Value, first.Ballot, p.Value, p.Ballot)
		}
	}
	return nil
}

func (r proposer) properties(safety model.Property) []model.Property {
	list := []model.Property{safety, model.Sometimes("chosen", func(v model.View) bool { return len(r.chosen(v)) > 0 })}
	if r.ballots > 1 && r.proposers > 1 && !r.insists {
		list = append(list, model.Sometimes("another's value proposed", func(v model.View) bool {
			for id, s := range model.StatesOf[Proposer](v) {
				if s.Value != "" && s.Value != r.value(id) {
					return true
				}
			}
			return false
		}))
	}
	return list
}

// withMajority lists, by ballot, the proposals that a majority has accepted.
func (r proposer) withMajority(votes iter.Seq2[model.ID, map[Proposal]bool]) []Proposal {
	counts := map[Proposal]int{}
	for _, ofAcceptor := range votes {
		for p := range ofAcceptor { //tidy:unordered a sum for each
			counts[p]++
		}
	}
	maps.DeleteFunc(counts, func(_ Proposal, n int) bool { return n <= r.acceptors/2 })
	return slices.SortedFunc(maps.Keys(counts), Proposal.compare)
}

// chosen lists, by ballot, the proposals that a majority has accepted and those that a
// proposer has learned to be chosen.
func (r proposer) chosen(v model.View) []Proposal {
	chosen := r.withMajority(func(yield func(model.ID, map[Proposal]bool) bool) {
		for id, s := range model.StatesOf[Acceptor](v) {
			if !yield(id, s.Votes) {
				return
			}
		}
	})
	if !r.learns { // the property then does not depend on the proposers
		return chosen
	}
	for _, s := range model.StatesOf[Proposer](v) {
		if s.Learned {
			chosen = append(chosen, Proposal{s.Ballot, s.Value})
		}
	}
	slices.SortFunc(chosen, Proposal.compare)
	return slices.Compact(chosen)
}
