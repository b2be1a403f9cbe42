package synod

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/model"
)

func mark6Algorithms() []model.Algorithm {
	promises := mark6Twin("mark6-promises", "mark6 that counts promises only if they are current, but every vote", mark6PromisesDoc,
		"counts a vote from before its acceptor was wiped: two values are decided")
	promises.Make = mark6{staleVotes: true}.system

	nonce := mark6Twin("mark6-nonce", "mark6 that recovers with a nonce only, as in Viewstamped Replication Revisited", mark6NonceDoc,
		"counts a promise or a vote from before its acceptor was wiped: two values are decided")
	nonce.Make = mark6{staleVotes: true, stalePromises: true}.system

	a := mark6Twin("mark6", "mark4 whose wiped agents recover from the others", mark6Doc, "")
	a.Twins = []string{"mark6-promises", "mark6-nonce"}
	a.Make = mark6{}.system
	return []model.Algorithm{a, promises, nonce}
}

const mark6Doc = `Mark5 fails when an agent is wiped, because the agent does not know what it has
lost. Here it knows: it is a new incarnation, and takes no part until it has
recovered. It asks all acceptors, and adopts the latest promise and the latest
accepted proposal of a majority that is not recovering.

"Viewstamped Replication Revisited" (section 4.3) does just that, with a nonce
that identifies the responses. But messages that the agent sent before the wipe
are still in flight: see mark6-nonce. So every message carries a crash vector,
which says how often its sender knows each agent to have been wiped. A promise,
a vote or a recovery response counts only as long as its sender is not known to
have been wiped since. (Michael et al., "Recovering Shared Objects Without
Stable Storage", DISC 2017.)

Agreement holds as long as at most a minority is recovering at the same time. If
more are, or if a response is lost, agents may wait forever. A wiped agent
accepts but no longer proposes, because it does not know which ballots it had
begun.

The number of wipes is part of the state, so wipes need a budget: --start 1=x
--start 2=y --wipe 3 --max-wipes 1. With --param proposers=2, agents 4 and 5
propose x and y, and the others only accept.

Labels: as in mark4; ? for an agent that is recovering; and a ' for each wipe.`

const mark6PromisesDoc = `Mark6 that ignores a promise whose acceptor was wiped since, but counts such a
vote. An acceptor accepts a proposal, is wiped, and recovers from agents that do
not know the proposal. It promises a later ballot, whose proposer does not learn
of the proposal, and then the vote arrives.

This needs separate proposers and a wipe: --param proposers=2 --wipe 1
--max-wipes 1. With three agents that have both roles it holds, because the
proposer is one of the two that a wiped agent recovers from.`

const mark6NonceDoc = `Mark6 without crash vectors. A promise is still in flight when its acceptor is
wiped and recovers from agents that do not know the ballot. The published
counterexample has 23 moves, two of which start the proposers.

This needs separate proposers and a wipe: --param proposers=2 --wipe 1
--max-wipes 1. With three agents that have both roles it holds, because the
proposer is one of the two that a wiped agent recovers from.

"Viewstamped Replication Revisited" (2012), section 4.3; the bug was found by
Michael et al., DISC 2017.`

// mark6Twin is the entry of mark6, or of a broken twin if it has a bug.
func mark6Twin(name, summary, doc, bug string) model.Algorithm {
	a := model.Algorithm{
		Name: name, Summary: summary, Doc: doc, Bug: bug,
		Source: parliament + "; Michael et al., DISC 2017",
		Params: []model.Param{
			{Name: "acceptors", Doc: "agents that accept", Default: 3, Min: 1, Max: 9},
			{Name: "proposers", Doc: "further agents, which propose a value each; 0: the acceptors propose", Default: 0, Min: 0, Max: 9},
			{Name: "retries", Doc: retriesDoc, Default: 0, Min: 0, Max: 99},
		},
		Starts: map[model.ID]string{1: "x"},
	}
	if bug != "" {
		a.Twins = []string{"mark6"}
		a.BugFlags = "--param proposers=2 --start 4=x --start 5=y --wipe 1 --max-wipes 1"
	}
	return a
}

// Replica is the state of an agent of mark6.
type Replica struct {
	Agent
	Crashes    CrashVector
	Recovering bool
	Recoveries map[model.ID]RecoveryResponse // while it is recovering
}

// CrashVector contains the known number of wipes of each agent. A missing entry means 0.
type CrashVector map[model.ID]int

// Stamped is a message with the crash vector of its sender.
type Stamped struct {
	Crashes CrashVector
	Body    Body
}

// Kind is the kind of the message.
func (m Stamped) Kind() string { return model.MessageKind(m.Body) }

// Detail is the detail of the message.
func (m Stamped) Detail() string { return m.Body.Detail() }

type (
	// Recovery asks an acceptor for its state. The nonce is the incarnation of the
	// sender.
	Recovery struct{ Nonce int }

	// RecoveryResponse is the state of an acceptor.
	RecoveryResponse struct {
		Nonce, Promised int
		Accepted        Proposal
	}
)

// Detail is empty.
func (m Recovery) Detail() string { return "" }

// Detail is the promised ballot: n=1.
func (m RecoveryResponse) Detail() string { return fmt.Sprintf("n=%d", m.Promised) }

// mark6 is mark4 with recovery.
type mark6 struct {
	mark4

	// What the broken twins get wrong: they count messages from before a wipe.
	staleVotes    bool // mark6-promises, mark6-nonce
	stalePromises bool // mark6-nonce
}

// AsksIncarnation makes Fresh receive the number of wipes.
func (mark6) AsksIncarnation() {}

// Fresh starts the recovery of an acceptor that was wiped.
func (r mark6) Fresh(self model.ID, population []model.ID, incarnation int) (Replica, []model.Message[Stamped]) {
	a, _ := r.mark4.Fresh(self, population, incarnation)
	s := Replica{Agent: a, Crashes: CrashVector{}, Recoveries: map[model.ID]RecoveryResponse{}}
	if incarnation == 0 {
		return s, nil
	}
	s.Crashes[self] = incarnation
	if !r.accepts(self) {
		return s, nil
	}
	s.Recovering = true
	return s, r.stamp(s, model.ToOthers[Body](self, model.IDs(r.acceptors), Recovery{incarnation}))
}

// Start makes an agent propose a value if it was never wiped.
func (r mark6) Start(s Replica, value string) (Replica, []model.Message[Stamped]) {
	if s.Crashes[s.Self] > 0 {
		return s, nil
	}
	var sent []Message
	s.Agent, sent = r.mark4.Start(s.Agent, value)
	return s, r.stamp(s, sent)
}

func (r mark6) Receive(s Replica, m model.Message[Stamped]) (Replica, []model.Message[Stamped]) {
	s = r.merge(s, m.Body.Crashes)
	if m.Body.Crashes[m.From] < s.Crashes[m.From] && r.mustBeCurrent(m.Body.Body) {
		return s, nil // the sender was wiped since
	}
	switch b := m.Body.Body.(type) {
	case RecoveryResponse:
		return r.recover(s, m.From, b), nil
	case Recovery:
		if s.Recovering {
			return s, nil
		}
		return s, r.stamp(s, []Message{{To: m.From, Body: RecoveryResponse{b.Nonce, s.Promised, s.Accepted}}})
	}
	if s.Recovering {
		return s, nil
	}
	var sent []Message
	s.Agent, sent = r.mark4.Receive(s.Agent, Message{From: m.From, To: m.To, Body: m.Body.Body})
	return s, r.stamp(s, sent)
}

// mustBeCurrent reports whether a message counts only if its sender was not wiped
// since.
func (r mark6) mustBeCurrent(b Body) bool {
	switch b.(type) {
	case Promise, RecoveryResponse:
		return !r.stalePromises
	case Accepted:
		return !r.staleVotes
	}
	return false
}

// merge updates the crash vector, and discards responses of agents that were wiped
// since.
func (r mark6) merge(s Replica, crashes CrashVector) Replica {
	discard := !r.stalePromises
	if s.Value != "" { // the responses are votes
		discard = !r.staleVotes
	}
	s.Crashes, s.Recoveries = maps.Clone(s.Crashes), maps.Clone(s.Recoveries)
	for _, id := range slices.Sorted(maps.Keys(crashes)) {
		if crashes[id] <= s.Crashes[id] {
			continue
		}
		s.Crashes[id] = crashes[id]
		delete(s.Recoveries, id)
		if discard {
			s.Responses = s.Responses.Without(id)
		}
	}
	return s
}

// recover adopts the latest state of a majority of the acceptors, once it has
// responded.
func (r mark6) recover(s Replica, from model.ID, b RecoveryResponse) Replica {
	if !s.Recovering || b.Nonce != s.Crashes[s.Self] {
		return s
	}
	s.Recoveries[from] = b
	if len(s.Recoveries) <= r.acceptors/2 {
		return s
	}
	for _, id := range slices.Sorted(maps.Keys(s.Recoveries)) {
		s.Promised = max(s.Promised, s.Recoveries[id].Promised)
		s.Accepted = latest(s.Accepted, s.Recoveries[id].Accepted)
	}
	s.Recovering, s.Recoveries = false, nil
	return s
}

// stamp adds the crash vector to messages, if anybody reads it.
func (r mark6) stamp(s Replica, sent []Message) []model.Message[Stamped] {
	crashes := s.Crashes
	if r.stalePromises && r.staleVotes {
		crashes = nil
	}
	var stamped []model.Message[Stamped]
	for _, m := range sent {
		stamped = append(stamped, model.Message[Stamped]{To: m.To, Body: Stamped{crashes, m.Body}})
	}
	return stamped
}

// Phase is that of the Agent, unless it is recovering.
func (s Replica) Phase() string {
	if s.Recovering {
		return "recovering"
	}
	return s.Agent.Phase()
}

// Label is that of mark4, or ? for an agent that is recovering, and a ' for each wipe.
func (mark6) Label(s Replica) string {
	label := s.label()
	if s.Recovering {
		label = "?"
	}
	return label + strings.Repeat("'", s.Crashes[s.Self])
}

func (r mark6) system(c model.Config) model.System {
	r.roles, r.retries = roles{c.Params["acceptors"], c.Params["proposers"]}, c.Params["retries"]
	s := markSystem(model.Of(r), r.acceptors+r.proposers, recordDecisions(func(s Replica) Agent { return s.Agent }))
	if r.proposers > 0 {
		s.Starts = map[model.ID]string{}
		for i := range r.proposers {
			s.Starts[model.ID(r.acceptors+i+1)] = string("xyzuvwrst"[i])
		}
	}
	s.Bodies = []any{Stamped{Body: Recovery{}}, Stamped{Body: RecoveryResponse{}}}
	for _, b := range markBodies() {
		s.Bodies = append(s.Bodies, Stamped{Body: b.(Body)})
	}
	return s
}
