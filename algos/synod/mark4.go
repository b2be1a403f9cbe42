package synod

import (
	"cmp"

	"github.com/caulk-go/caulk/model"
)

func mark4Algorithms() []model.Algorithm {
	a := mark("mark4", "two or more agents start: ballots of their own, real majorities, no agent halts", mark4Doc)
	a.Twins = []string{"mark4-forgets", "mark4-belowpromise"}
	a.Make = mark4{}.system

	forgets := twin("mark4", "mark4-forgets", "mark4 whose promises do not report accepted proposals", mark4ForgetsDoc,
		"a promise does not report the accepted proposal: a later ballot decides another value", "")
	forgets.Make = mark4{forgets: true}.system

	belowPromise := twin("mark4", "mark4-belowpromise", "mark4 whose acceptors accept in ballots before the promised one", mark4BelowPromiseDoc,
		"an acceptor accepts in a ballot before the promised one: two values are decided", "")
	belowPromise.Make = mark4{belowPromise: true}.system
	return []model.Algorithm{a, forgets, belowPromise}
}

const mark4Doc = `What if two agents start at the same time? Mark3 halts at the first move, and
when an agent is wiped two values are stored in one round. Mark4 fixes what its
diagram showed. A round is now a ballot, as in Lamport's papers:

    two agents request the same round:  every ballot belongs to one proposer
    promises after a value is accepted: they report it, and the proposer
                                        proposes it instead of its input
    an outdated ballot:                 the acceptor refuses, and the proposer
                                        begins a later one, --param retries=1
                                        times
    late and surplus responses:         a majority is enough; the rest is
                                        ignored

Every agent is an acceptor, a proposer and a learner, and its own first
acceptor. Ballots take turns: of three agents the first has 1, 4 and 7. No agent
halts.

Agreement holds for any number of agents that start: --start 1=x --start 2=y.
It depends on what acceptors remember. When one is wiped it fails, as it must:
--start 1=x --start 2=y --wipe 3 --max-wipes 1, after nine moves. Models with
separate proposers need 13, because there a proposer also exchanges messages
with its first acceptor.

Labels: I idle, R requesting promises, L leading, P promised, A accepted, then
the ballot; D decided, then the value.`

const mark4ForgetsDoc = `Mark4 whose acceptors promise a later ballot without reporting the proposal that
they have accepted. The proposer of that ballot then proposes its own input.

With one proposer it holds, because there is only one value: --start 1=x.`

const mark4BelowPromiseDoc = `Mark4 whose acceptors accept every proposal.

An acceptor promises the second ballot before anything is accepted. Then it
accepts in the first ballot, and after that in the second. This takes eight
moves, and 14 with separate proposers (paxossynod-belowpromise).

With one proposer it holds: --start 1=x.`

// mark4 is the behavior of an agent.
type mark4 struct {
	roles
	retries int

	// What the broken twins get wrong.
	forgets      bool // mark4-forgets
	belowPromise bool // mark4-belowpromise
}

// roles contains the number of acceptors, which are the first agents, and the number of
// agents that only propose and learn.
type roles struct{ acceptors, proposers int }

func (r roles) accepts(id model.ID) bool { return int(id) <= r.acceptors }

func (r roles) majority(ids model.IDSet) bool { return len(ids) > r.acceptors/2 }

func (r mark4) Fresh(self model.ID, _ []model.ID, _ int) (Agent, []Message) {
	return Agent{Self: self, Retries: r.retries}, nil
}

// Start makes the agent propose a value, unless it proposes one already or has decided.
func (r mark4) Start(a Agent, value string) (Agent, []Message) {
	if a.Input != "" || a.Decided != "" || value == "" {
		return a, nil
	}
	a.Input = value
	return r.prepare(a, a.Promised)
}

func (r mark4) Receive(a Agent, m Message) (Agent, []Message) {
	switch b := m.Body.(type) {
	case Prepare:
		return r.promise(a, m.From, b)
	case Promise:
		return r.promised(a, m.From, b)
	case Accept:
		return r.accept(a, m.From, Proposal(b))
	case Accepted:
		return r.accepted(a, m.From, b)
	case Outdated:
		return r.outdated(a, b)
	}
	return a, nil
}

// prepare begins the agent's first ballot after another (phase 1a). The agent itself is
// the first to promise.
func (r mark4) prepare(a Agent, after int) (Agent, []Message) {
	a.Ballot = nextBallot(max(after, a.Promised), int(a.Self), r.acceptors+r.proposers)
	a.Promised, a.Highest, a.Value, a.Responses = a.Ballot, Proposal{}, "", model.IDSet{}
	if r.accepts(a.Self) {
		a.Highest, a.Responses[a.Self] = a.Accepted, true
	}
	if r.majority(a.Responses) { // there are no others
		return r.propose(a)
	}
	return a, model.ToOthers[Body](a.Self, model.IDs(r.acceptors), Prepare{a.Ballot})
}

// promise refuses a ballot that is earlier than the promised one (phase 1b).
func (r mark4) promise(a Agent, proposer model.ID, b Prepare) (Agent, []Message) {
	if b.Ballot < a.Promised {
		return a, []Message{{To: proposer, Body: Outdated{b.Ballot, a.Promised}}}
	}
	a = a.join(b.Ballot)
	accepted := a.Accepted
	if r.forgets {
		accepted = Proposal{} // the bug: it does not report what it has accepted
	}
	return a, []Message{{To: proposer, Body: Promise{b.Ballot, accepted}}}
}

// promised collects promises until a majority has promised.
func (r mark4) promised(a Agent, from model.ID, b Promise) (Agent, []Message) {
	if b.Ballot != a.Ballot || a.Value != "" {
		return a, nil
	}
	a.Highest, a.Responses = latest(a.Highest, b.Accepted), a.Responses.With(from)
	if !r.majority(a.Responses) {
		return a, nil
	}
	return r.propose(a)
}

// propose proposes the value of the latest ballot in which one was accepted, or the
// agent's input if there is none (phase 2a).
func (r mark4) propose(a Agent) (Agent, []Message) {
	a.Value = cmp.Or(a.Highest.Value, a.Input)
	a.Highest, a.Responses = Proposal{}, model.IDSet{}
	if r.accepts(a.Self) {
		a.Accepted, a.Responses[a.Self] = Proposal{a.Ballot, a.Value}, true
	}
	if r.majority(a.Responses) { // there are no others
		return a.decide(), nil
	}
	return a, model.ToOthers[Body](a.Self, model.IDs(r.acceptors), Accept{a.Ballot, a.Value})
}

// accept accepts a proposal, unless the agent has promised a later ballot (phase 2b).
func (r mark4) accept(a Agent, proposer model.ID, p Proposal) (Agent, []Message) {
	if p.Ballot < a.Promised && !r.belowPromise {
		return a, []Message{{To: proposer, Body: Outdated{p.Ballot, a.Promised}}}
	}
	a = a.join(p.Ballot)
	a.Accepted = p
	return a, []Message{{To: proposer, Body: Accepted{p.Ballot}}}
}

// accepted decides once a majority has accepted the proposal.
func (r mark4) accepted(a Agent, from model.ID, b Accepted) (Agent, []Message) {
	if b.Ballot != a.Ballot || a.Value == "" {
		return a, nil
	}
	a.Responses = a.Responses.With(from)
	if r.majority(a.Responses) {
		a = a.decide()
	}
	return a, nil
}

// outdated abandons the agent's ballot, and begins a later one if it has retries left.
func (r mark4) outdated(a Agent, b Outdated) (Agent, []Message) {
	switch {
	case b.Ballot != a.Ballot:
		return a, nil
	case a.Retries == 0:
		return a.abandon(), nil
	}
	a.Retries--
	return r.prepare(a, b.Promised)
}

func (a Agent) decide() Agent {
	a.Decided = a.Value
	return a.abandon()
}

// join promises a ballot. An agent that conducts an earlier one abandons it, since it
// would itself refuse to accept in it.
func (a Agent) join(ballot int) Agent {
	if ballot > a.Promised {
		a = a.abandon()
		a.Promised = ballot
	}
	return a
}

// abandon ends the ballot that the agent conducts, if any.
func (a Agent) abandon() Agent {
	a.Ballot, a.Highest, a.Value, a.Responses = 0, Proposal{}, "", nil
	return a
}

// Label is R1 for an agent that requests promises in ballot 1.
func (mark4) Label(a Agent) string { return a.label() }

func (r mark4) system(c model.Config) model.System {
	r.roles, r.retries = roles{acceptors: c.Agents}, c.Params["retries"]
	return markSystem(model.Of(r), c.Agents, recordDecisions(func(a Agent) Agent { return a }))
}
