package validate

import (
	"errors"
	"fmt"

	"github.com/caulk-go/caulk/model"
)

// elector is one of three agents that elect a leader for each term, as in Raft. Apart from that, it
// takes a lease when it is told to. Its broken twins forget a persistent field.
type elector struct {
	forgets      field
	inRestart    bool // the mistake is in Restart, and not in Persist
	storesExpiry bool // the end of the lease is a write
}

type field int

const (
	noField field = iota
	termField
	voteField
)

type electorate struct {
	Self model.ID

	Term, Expiries int // on disk, like the next two
	Vote           model.ID
	Leads          bool

	Holds          bool
	Timeout, Lease model.Countdown
}

type ballot struct {
	Term    int
	IsGrant bool
}

type ballots = []model.Message[ballot]

const (
	timeoutTicks = 3
	leaseTicks   = 4 // so a timeout can be due before the lease, or after it
)

func (elector) Fresh(self model.ID, _ []model.ID, _ int) (electorate, ballots) {
	s := electorate{Self: self}
	s.Timeout.Start()
	return s, nil
}

func (e elector) forget(s electorate) electorate {
	switch e.forgets {
	case termField:
		s.Term = 0
	case voteField:
		s.Vote = 0
	}
	return s
}

func (e elector) Persist(s electorate) electorate {
	disk := electorate{Term: s.Term, Expiries: s.Expiries, Vote: s.Vote, Leads: s.Leads}
	if e.inRestart {
		return disk
	}
	return e.forget(disk)
}

func (e elector) Restart(self model.ID, _ []model.ID, _ int, s electorate) (electorate, ballots) {
	s.Self = self
	s.Timeout.Start()
	return e.forget(s), nil
}

func (elector) Receive(s electorate, m model.Message[ballot]) (electorate, ballots) {
	if m.Body.Term > s.Term {
		s.Term, s.Vote, s.Leads = m.Body.Term, 0, false
	}
	switch {
	case m.Body.Term < s.Term:
	case m.Body.IsGrant:
		s.Leads = true
	case s.Vote == 0:
		s.Vote = m.From
		s.Timeout.Start()
		return s, ballots{{To: m.From, Body: ballot{s.Term, true}}}
	}
	return s, nil
}

func (e elector) Actions() []model.Action[electorate, ballot] {
	take := func(s electorate) (electorate, ballots, bool) {
		s.Holds = true
		s.Lease.Start()
		return s, nil, true
	}
	release := func(s electorate) (electorate, ballots) {
		s.Holds = false
		if e.storesExpiry {
			s.Expiries++
		}
		return s, nil
	}
	campaign := func(s electorate) (electorate, ballots) {
		s.Term, s.Vote, s.Leads = s.Term+1, s.Self, false
		s.Timeout.Start()
		return s, model.ToOthers(s.Self, model.IDs(3), ballot{Term: s.Term})
	}
	return []model.Action[electorate, ballot]{
		{Name: "take", Kind: model.Input, Do: take},
		model.Expiry("campaign", timeoutTicks, func(s *electorate) *model.Countdown { return &s.Timeout }, campaign),
		model.Expiry("lease ends", leaseTicks, func(s *electorate) *model.Countdown { return &s.Lease }, release),
	}
}

// assembly has the states of all electors, by ID.
type assembly [4]electorate

// rule is a requirement on a step. It returns true if the step breaks it.
type rule func(before, after assembly) bool

const oneLeader = "one leader in a term"

// electorRules has requirements that hold in every run of correct electors, unless one is wiped or
// takes the lease too early.
var electorRules = map[string]rule{
	"terms and expiries never fall": func(before, after assembly) bool {
		return anyElector(func(id model.ID) bool {
			return after[id].Term < before[id].Term || after[id].Expiries < before[id].Expiries
		})
	},
	"one vote in a term": func(before, after assembly) bool {
		return anyElector(func(id model.ID) bool {
			s, t := before[id], after[id]
			return s.Term == t.Term && s.Vote != 0 && s.Vote != t.Vote
		})
	},
	oneLeader: func(_, after assembly) bool {
		return anyPair(after, func(s, t electorate) bool { return s.Leads && t.Leads && s.Term == t.Term })
	},
	"one holder": hasTwoHolders,
	"one holder, and expiries never fall": func(before, after assembly) bool {
		falls := anyElector(func(id model.ID) bool { return after[id].Expiries < before[id].Expiries })
		return falls || hasTwoHolders(before, before) || hasTwoHolders(after, after)
	},
}

func hasTwoHolders(_, after assembly) bool {
	return anyPair(after, func(s, t electorate) bool { return s.Holds && t.Holds })
}

func anyElector(is func(model.ID) bool) bool { return is(1) || is(2) || is(3) }

func anyPair(a assembly, is func(s, t electorate) bool) bool {
	return is(a[1], a[2]) || is(a[1], a[3]) || is(a[2], a[3])
}

func assemblyOf(v model.View) (a assembly) {
	for id, s := range model.StatesOf[electorate](v) {
		a[id] = s
	}
	return a
}

func failsIf(isBroken bool) error {
	if isBroken {
		return errors.New("the rule is broken")
	}
	return nil
}

// minutes is the memory of an observer that checks a rule.
type minutes struct {
	Assembly assembly
	IsBroken bool
}

func (r rule) see(m minutes, e model.Event) minutes {
	before := m.Assembly
	m.Assembly[e.Agent] = e.After.(electorate)
	m.IsBroken = m.IsBroken || r(before, m.Assembly)
	return m
}

// ruleForms has the ways in which a system can state a rule.
var ruleForms = map[string]func(sys *model.System, r rule){
	"moves": func(sys *model.System, r rule) {
		check := func(before, after model.View) error { return failsIf(r(assemblyOf(before), assemblyOf(after))) }
		sys.Properties = []model.Property{model.EveryStep("rule", check)}
	},
	"states": func(sys *model.System, r rule) {
		check := func(v model.View) error { return failsIf(r(assemblyOf(v), assemblyOf(v))) }
		sys.Properties = []model.Property{model.Always("rule", check)}
	},
	"observer": func(sys *model.System, r rule) {
		check := func(v model.View) error { return failsIf(model.ObserverOf[minutes](v).IsBroken) }
		sys.Observer, sys.Properties = model.Observe(minutes{}, r.see), []model.Property{model.Always("rule", check)}
	},
	"assertion": func(sys *model.System, r rule) {
		sys.Observer = model.Observe(minutes{}, func(m minutes, e model.Event) minutes {
			m = r.see(m, e)
			if m.IsBroken {
				panic("the rule is broken")
			}
			return m
		})
	},
}

func (e elector) system() *model.System {
	agent := model.Of(e)
	return &model.System{Name: "electors", Agents: []model.Node{agent, agent, agent}, Lossy: true, Restart: model.IDs(3), Wipe: model.IDs(3)}
}

func (e elector) String() string {
	return fmt.Sprintf("forgets=%d,inRestart=%t,storesExpiry=%t", e.forgets, e.inRestart, e.storesExpiry)
}
