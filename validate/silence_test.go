package validate

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// renter is a lessee with another disk, restart or ping.
type renter struct {
	lessee
	persist, restart func(leasehold) leasehold
	ping             func(leasehold) (leasehold, coins)
}

func (a renter) Persist(s leasehold) leasehold {
	if a.persist == nil {
		return a.lessee.Persist(s)
	}
	return a.persist(s)
}

func (a renter) Restart(_ model.ID, _ []model.ID, _ int, s leasehold) (leasehold, coins) {
	if a.restart != nil {
		s = a.restart(s)
	}
	return s, nil
}

func (a renter) Actions() []model.Action[leasehold, coin] {
	actions := a.lessee.Actions()
	actions[4] = model.Expiry("ping ends", 1, func(s *leasehold) *model.Countdown { return &s.Ping }, a.ping)
	return actions
}

// lodger is a renter without a disk.
type lodger struct{ renter renter }

func (lodger) Fresh(model.ID, []model.ID, int) (leasehold, coins)            { return leasehold{}, nil }
func (lodger) Receive(s leasehold, _ model.Message[coin]) (leasehold, coins) { return s, nil }
func (a lodger) Actions() []model.Action[leasehold, coin]                    { return a.renter.Actions() }

func keepAll(s leasehold) leasehold { return s }

func forgetTerm(s leasehold) leasehold {
	s.Term = 0
	return s
}

// campaign begins a term and tells agent 2, again and again.
func campaign(s leasehold) (leasehold, coins) {
	s.Term++
	s.Ping.Start()
	return s, coins{{To: 2}}
}

func campaignOnce(s leasehold) (leasehold, coins) {
	s.Term++
	return s, nil
}

func first(v model.View) leasehold  { return model.StateOf[leasehold](v, 1) }
func second(v model.View) leasehold { return model.StateOf[leasehold](v, 2) }

func never(is func(v model.View) bool) model.Property {
	return model.Always("never", func(v model.View) error { return failsIf(is(v)) })
}

func noStep(is func(before, after model.View) bool) model.Property {
	return model.EveryStep("no step", func(before, after model.View) error { return failsIf(is(before, after)) })
}

func bothHold(v model.View) bool              { return first(v).Holds && second(v).Holds }
func haveOneTerm(v model.View) bool           { return first(v).Term > 0 && first(v).Term == second(v).Term }
func isInSecondTerm(v model.View) bool        { return first(v).Term >= 0 && second(v).Term == 2 }
func isNoted(v model.View) bool               { return model.ObserverOf[bool](v) }
func termFalls(before, after model.View) bool { return first(after).Term < first(before).Term }
func termVanishes(before, after model.View) bool {
	return first(before).Term == 1 && first(after).Term == 0
}

// noting returns an observer that remembers whether there was a step of a kind.
func noting(is func(before, after leasehold) bool) model.Observer {
	return model.Observe(false, func(isNoted bool, e model.Event) bool {
		before, _ := e.Before.(leasehold) // nil at the beginning
		return isNoted || is(before, e.After.(leasehold))
	})
}

// oneAfterAnother is the specification of a lease. Its state has a bit for each holder.
var oneAfterAnother = model.Refines("one after another", model.Spec[int]{
	Starts: []int{0},
	Next: func(holders int, step func(string, int)) {
		if holders == 0 {
			step("1 takes", 1)
			step("2 takes", 2)
		}
		step("release", 0)
	},
}, func(v model.View) (holders int) {
	for id, s := range model.StatesOf[leasehold](v) {
		if s.Holds {
			holders |= int(id)
		}
	}
	return holders
})

type silenceCase struct {
	agent     model.Node
	property  model.Property
	observer  model.Observer
	noRestart bool
	noTick    bool    // as in the traces of v0.1.5
	pings     bool    // agent 1 starts its ping
	down      float64 // the ticks until agent 2 takes the lease; 0 means 10
	then      []string
	want      string // the verdict of the property
	afterKill string // the same if agent 1 is killed; empty if that makes no difference
}

// verdict lets agent 1 take the lease and end. Agent 2 takes it later, and the moves in then
// follow.
func (c silenceCase) verdict(t *testing.T, isKilled bool) string {
	sys := &model.System{Agents: []model.Node{c.agent, c.agent}, Observer: c.observer, Properties: []model.Property{c.property}, Wipe: model.IDs(2)}
	if !c.noRestart {
		sys.Restart = sys.Persistent()
	}
	r := newRun(t, sys)
	if c.noTick {
		r.nodes[0].files[0][0].Head.Tick = 0
	}
	r.act(0, 1, "take")
	if c.pings {
		r.act(0.1, 1, "ping")
	}
	if !isKilled {
		r.stop(1)
	}
	r.act(max(c.down, 10), 2, "take")
	for _, move := range c.then {
		if tracelog.First(move) {
			r.reincarnate(1, move)
			continue
		}
		r.act(max(c.down, 10)+0.5, 2, move)
	}
	report := check(t, sys, r.write())
	verdict := report.Properties[0].Verdict
	if report.FirstInvalid != nil || (verdict == "violated") != (report.Verdict == Violated) {
		t.Errorf("the report is %+v", report)
	}
	return verdict
}

func checkSilences(t *testing.T, cases map[string]silenceCase) {
	for name, c := range cases {
		for _, isKilled := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/killed=%t", name, isKilled), func(t *testing.T) {
				want := c.want
				if isKilled && c.afterKill != "" {
					want = c.afterKill
				}
				if got := c.verdict(t, isKilled); got != want {
					t.Errorf("the verdict is %q, want %q", got, want)
				}
			})
		}
	}
}

var restarts = []string{tracelog.Restart}

func TestExpiriesHideNoViolation(t *testing.T) {
	keeps, forgets := model.Of(renter{ping: campaign}), model.Of(renter{ping: campaign, restart: forgetTerm})
	inMemory := model.Of(lodger{renter{ping: campaign}})
	forgetsOnDisk := model.Of(renter{ping: campaignOnce, persist: keepAll, restart: forgetTerm})
	chooses := model.Choosing(func(c model.Chooser) model.Node {
		return model.Of(lodger{renter{ping: func(s leasehold) (leasehold, coins) {
			s.Term += model.Choose(c, 1, 2)
			return s, nil
		}}})
	})
	vanishes := noting(func(before, after leasehold) bool { return before.Term == 1 && after.Term == 0 })
	panics := model.Of(lodger{renter{ping: func(leasehold) (leasehold, coins) { panic("no ping") }}})
	isAheadOfDisk := func(_, after model.View) bool { return second(after).Term > first(after).Term }
	type loss struct{ IsTaken, IsLost bool }
	losesLate := model.Observe(loss{}, func(l loss, e model.Event) loss {
		before, _ := e.Before.(leasehold) // nil at the beginning
		after := e.After.(leasehold)
		return loss{l.IsTaken || e.Agent == 2 && after.Holds, l.IsLost || l.IsTaken && before.Term == 1 && after.Term == 0}
	})
	isLostLate := func(v model.View) bool { return model.ObserverOf[loss](v).IsLost }
	cases := map[string]silenceCase{
		"a restart forgets the term":       {agent: forgets, property: noStep(termFalls), then: restarts},
		"the expiries would excuse that":   {agent: forgets, property: noStep(termVanishes), then: restarts},
		"a wipe loses the term":            {agent: inMemory, property: noStep(termVanishes), then: []string{tracelog.Wipe}},
		"an observer sees the restart":     {agent: forgets, property: never(isNoted), observer: vanishes, then: restarts},
		"the countdowns are on disk":       {agent: forgetsOnDisk, property: noStep(termVanishes), then: restarts},
		"an observer sees such a restart":  {agent: forgetsOnDisk, property: never(isNoted), observer: vanishes, then: restarts},
		"the disks of two agents conflict": {agent: keeps, property: never(haveOneTerm)},
		"no tick is known at a restart":    {agent: forgets, property: noStep(termVanishes), then: restarts, noTick: true},
		"no tick is known, and no restart": {agent: inMemory, property: never(isInSecondTerm), then: []string{"take"}, noTick: true},
		"a node that returns has not crashed": {agent: forgets, then: restarts, property: noStep(func(before, after model.View) bool {
			return !before.Crashed(1) && termFalls(before, after)
		})},
		"the restart fails because of later steps": {agent: forgets, then: restarts, property: noStep(func(before, after model.View) bool {
			return second(before).Holds && termFalls(before, after)
		})},
		"the ended lease has made the property fail before": {agent: forgets, then: restarts, property: noStep(func(before, after model.View) bool {
			return bothHold(after) || termVanishes(before, after)
		})},
		"an expiry chooses": {agent: chooses, property: never(isNoted), then: []string{"wait"}, observer: noting(func(_, after leasehold) bool {
			return after.Wait.Running()
		})},
		"a single campaign on disk":      {agent: model.Of(renter{ping: campaignOnce, persist: keepAll}), property: never(haveOneTerm)},
		"a timer would flush":            {agent: model.Of(renter{ping: campaignOnce}), property: noStep(isAheadOfDisk), then: []string{"take"}},
		"the observer needs later steps": {agent: forgets, property: never(isLostLate), observer: losesLate, then: restarts},
		"another node's expiry panics":   {agent: panics, property: never(isInSecondTerm), then: []string{"take"}},
		"a message is missing":           {agent: keeps, property: never(func(v model.View) bool { return second(v).Holds && len(v.InFlight()) == 0 })},
	}
	if longtest.Enabled() {
		cases["a very long stop"] = silenceCase{agent: inMemory, property: never(isInSecondTerm), then: []string{"take"}, down: 2 * mostExpiries}
	}
	for name, c := range cases {
		c.pings, c.want = true, "violated"
		cases[name] = c
	}
	checkSilences(t, cases)
}

func TestALeaseEndsWhileItsNodeIsDown(t *testing.T) {
	plain, onDisk := model.Of(renter{}), model.Of(renter{persist: keepAll})
	flagOnDisk := model.Of(renter{persist: func(s leasehold) leasehold { return leasehold{Holds: s.Holds} }})
	endsTooLate := noStep(func(before, after model.View) bool { return bothHold(before) && !first(after).Holds })
	panics := model.Of(lodger{renter{ping: func(leasehold) (leasehold, coins) { panic("no ping") }}})
	checkSilences(t, map[string]silenceCase{
		"an expiry panics":              {agent: panics, pings: true, property: never(bothHold), want: notJudged},
		"a property of states":          {agent: plain, property: never(bothHold), then: restarts, want: "holds"},
		"a property of moves":           {agent: plain, property: noStep(func(_, after model.View) bool { return bothHold(after) }), want: "holds"},
		"a refinement":                  {agent: plain, property: oneAfterAnother, then: restarts, want: "holds"},
		"a refinement, with writes":     {agent: model.Of(renter{ping: campaign}), pings: true, property: oneAfterAnother, then: restarts, want: "holds"},
		"the restart ends it late":      {agent: plain, property: endsTooLate, then: restarts, want: "holds"},
		"the same with writes":          {agent: model.Of(renter{ping: campaign}), pings: true, property: endsTooLate, then: restarts, want: "holds"},
		"the node has no disk":          {agent: model.Of(lodger{}), property: never(bothHold), want: "holds"},
		"the lease is on disk":          {agent: onDisk, property: never(bothHold), want: "holds"},
		"only its flag is on disk":      {agent: flagOnDisk, noRestart: true, property: never(bothHold), want: "holds"},
		"no tick says whether it's due": {agent: plain, noTick: true, property: never(bothHold), want: notJudged},
	})
}

func TestANodeThatIsDownNeitherWritesNorSends(t *testing.T) {
	longtest.RequireOrRace(t)
	agent := model.Of(renter{ping: campaign})
	falls := noting(func(before, after leasehold) bool { return after.Term < before.Term })
	isAhead := never(func(v model.View) bool { return first(v).Term > 1 })
	hasMessage := never(func(v model.View) bool { return len(v.InFlight()) > 0 })
	lacksMessage := never(func(v model.View) bool { return second(v).Holds && len(v.InFlight()) == 0 })
	conflictsAlive := never(func(v model.View) bool { return !v.Crashed(1) && haveOneTerm(v) })
	cases := map[string]silenceCase{
		"a restart keeps the term":      {agent: agent, property: noStep(termFalls), then: restarts, want: "holds"},
		"an observer sees that":         {agent: agent, property: never(isNoted), observer: falls, then: restarts, want: "holds"},
		"no write":                      {agent: agent, property: isAhead, want: "holds", afterKill: notJudged},
		"no write before a restart":     {agent: agent, property: isAhead, then: restarts, want: "holds"},
		"no message":                    {agent: agent, property: hasMessage, down: 2 * mostDelayed, want: "holds", afterKill: notJudged},
		"no message excuses a failure":  {agent: model.Of(lodger{renter{ping: campaign}}), property: lacksMessage, want: "violated"},
		"a killed node can be excluded": {agent: agent, property: conflictsAlive, want: "violated", afterKill: notJudged},
	}
	for name, c := range cases {
		c.pings = true
		cases[name] = c
	}
	checkSilences(t, cases)
}

// No observer may see an invented write, which the restart would undo. It would confirm a later
// failure that an ended lease causes.
func TestAnObserverSeesNoInventedWrite(t *testing.T) {
	release := func(s leasehold) leasehold {
		s.Holds = false
		return s
	}
	for _, agent := range []renter{{ping: campaign}, {ping: campaignOnce, persist: keepAll, restart: release}} {
		sys := &model.System{
			Agents: slices.Repeat([]model.Node{model.Of(agent)}, 2), Restart: model.IDs(2),
			Observer:   noting(func(before, after leasehold) bool { return after.Term < before.Term }),
			Properties: []model.Property{never(func(v model.View) bool { return isNoted(v) || bothHold(v) })},
		}
		r := newRun(t, sys)
		r.act(0, 1, "take")
		r.act(0.1, 1, "ping")
		r.act(10, 2, "take")
		r.reincarnate(1, tracelog.Restart)
		r.stop(2)
		r.act(20, 1, "take")
		if got := check(t, sys, r.write()).Properties[0].Verdict; got != "holds" {
			t.Errorf("the verdict is %q, want holds", got)
		}
	}
}

func TestARestartIsJudgedWhileAnotherNodeIsDown(t *testing.T) {
	vanishes := func(before, after leasehold) bool { return before.Term == 1 && after.Term == 0 }
	asserts := noting(func(before, after leasehold) bool {
		if vanishes(before, after) {
			panic("the term vanishes")
		}
		return false
	})
	readsBoth := noStep(func(before, after model.View) bool { return !second(after).Holds && termVanishes(before, after) })
	forgets := model.Of(renter{ping: campaignOnce, persist: keepAll, restart: forgetTerm})
	for _, sys := range []*model.System{
		{Agents: []model.Node{forgets, model.Of(renter{})}, Properties: []model.Property{readsBoth}},
		{Agents: []model.Node{forgets, forgets}, Observer: asserts},
	} {
		sys.Restart = []model.ID{1}
		r := newRun(t, sys)
		r.act(0, 2, "ping")
		r.stop(2)
		r.act(5, 1, "take")
		r.act(5.1, 1, "ping")
		r.stop(1)
		r.clock += 10 * tick
		r.reincarnate(1, tracelog.Restart)
		verdicts(t, check(t, sys, r.write()), Violated)
	}
}

func TestAKeptTermHoldsWhileAnotherTraceJustEnds(t *testing.T) {
	agent := model.Of(renter{ping: campaign})
	sys := &model.System{Agents: []model.Node{agent, agent}, Restart: model.IDs(2), Properties: []model.Property{noStep(termFalls)}}
	r := newRun(t, sys)
	r.act(0, 2, "ping")
	r.act(0.1, 1, "ping")
	r.clock += 10 * tick
	r.reincarnate(1, tracelog.Restart)
	if p := check(t, sys, r.write()).Properties[0]; p.Verdict != "holds" {
		t.Errorf("the result is %+v", p)
	}
}

// The role is in memory, and lasts until the next campaign. The lease is on disk, and counts down.
func TestRecurringWorkEndsNoRoleButALeaseCanCountDown(t *testing.T) {
	stepsDown := func(s leasehold) (leasehold, coins) {
		s.Holds = false
		return campaign(s)
	}
	countsDown := func(s leasehold) (leasehold, coins) {
		s.Term--
		return s, nil
	}
	leadOneTerm := never(func(v model.View) bool { return bothHold(v) && haveOneTerm(v) })
	checkSilences(t, map[string]silenceCase{
		"two leaders in a term": {agent: model.Of(tenured{renter{ping: stepsDown}}), pings: true, property: leadOneTerm, want: "violated"},
		"a stored count":        {agent: model.Of(renter{ping: countsDown}), pings: true, property: never(haveOneTerm), want: "holds"},
	})
}

// tenured is a renter whose lease ends nothing.
type tenured struct{ renter }

func (a tenured) Actions() []model.Action[leasehold, coin] {
	actions := a.renter.Actions()
	actions[5] = model.Expiry[leasehold, coin]("lease ends", 2, func(s *leasehold) *model.Countdown { return &s.Lease }, nil)
	return actions
}

func TestAnObserverFollowsALeaseByItsMessages(t *testing.T) {
	holders := model.Observe(0, func(n int, e model.Event) int {
		if e.Move.Action == "take" {
			n++
		}
		return n - len(e.Sent)
	})
	hasTwo := never(func(v model.View) bool { return model.ObserverOf[int](v) > 1 })
	checkSilences(t, map[string]silenceCase{"it ends": {agent: model.Of(giver{}), observer: holders, property: hasTwo, want: "holds"}})
}

// episode is a run in which agents take the lease, ping, stop and restart, 10 ticks apart.
func episode(t *testing.T, sys *model.System, moves ...string) *Report {
	sys.Restart = sys.Persistent()
	r := newRun(t, sys)
	for i, move := range moves {
		var verb string
		var id model.ID
		if _, err := fmt.Sscan(move, &verb, &id); err != nil {
			t.Fatal(err)
		}
		switch at := float64(10 * i); verb {
		case "lead": // it stops while its countdowns run
			r.act(at, id, "take")
			r.act(at+0.1, id, "ping")
			r.stop(id)
		case "restart":
			r.clock = 1000 + int64(at)*tick
			r.reincarnate(id, tracelog.Restart)
		default:
			r.act(at, id, verb)
		}
	}
	return check(t, sys, r.write())
}

func TestAnObserverForgetsTheExpiriesOfANodeThatIsBack(t *testing.T) {
	type takes struct {
		Last    [4]int // by agent, the term in which it last had the lease
		IsTwice bool
	}
	twice := model.Observe(takes{}, func(m takes, e model.Event) takes {
		s := e.After.(leasehold)
		m.IsTwice = m.IsTwice || e.Move.Action == "take" && m.Last[e.Agent] == s.Term
		if s.Holds {
			m.Last[e.Agent] = s.Term
		}
		return m
	})
	forgets := model.Of(renter{ping: campaign, restart: forgetTerm})
	for _, moves := range [][]string{{"lead 1", "restart 1", "take 1"}, {"lead 2", "lead 3", "lead 1", "restart 1", "take 1", "restart 2"}} {
		sys := &model.System{Agents: []model.Node{forgets, forgets, forgets}, Observer: twice}
		sys.Properties = []model.Property{never(func(v model.View) bool { return model.ObserverOf[takes](v).IsTwice })}
		verdicts(t, episode(t, sys, moves...), Violated)
	}
}

func TestAnObserverCountsTheHoldersThroughSeveralOutages(t *testing.T) {
	agent := model.Of(renter{})
	holders := model.Observe(0, func(n int, e model.Event) int {
		before, _ := e.Before.(leasehold) // nil at the beginning
		switch after := e.After.(leasehold); {
		case before.Holds == after.Holds:
			return n
		case before.Holds:
			return n - 1
		}
		return n + 1
	})
	sys := &model.System{Agents: []model.Node{agent, agent}, Observer: holders}
	sys.Properties = []model.Property{never(func(v model.View) bool { return model.ObserverOf[int](v) > 1 })}
	verdicts(t, episode(t, sys, "lead 1", "restart 1", "lead 2", "lead 1", "restart 2"), Valid)
}

func TestARestartLosesWhatAnExpiryWouldHaveSent(t *testing.T) {
	agent := model.Of(giver{})
	sys := &model.System{Agents: []model.Node{agent, agent}, Properties: []model.Property{noStep(func(before, after model.View) bool {
		return first(before).Holds && !first(after).Holds && len(after.InFlight()) == 0
	})}}
	verdicts(t, episode(t, sys, "lead 1", "restart 1"), Violated)
}

func TestALeaseThatEndsWithABid(t *testing.T) {
	rebids := model.Of(tenured{renter{ping: func(s leasehold) (leasehold, coins) {
		s.Holds = false
		return campaign(s)
	}}})
	sys := &model.System{Agents: []model.Node{rebids, rebids}, Properties: []model.Property{never(bothHold)}}
	verdicts(t, episode(t, sys, "lead 1", "take 2"), Valid)
	sys.Properties = []model.Property{never(haveOneTerm)}
	if r := episode(t, sys, "lead 1", "take 2"); r.Verdict != Violated || !strings.Contains(fmt.Sprint(r.Notes), "ask whether its countdown is Running") {
		t.Errorf("the report is %+v", r)
	}
	sys.Properties = []model.Property{never(func(v model.View) bool { return bothHold(v) && first(v).Ping.Running() })}
	verdicts(t, episode(t, sys, "lead 1", "take 2"), Valid)
}

func TestWorkInMemoryExcusesNothing(t *testing.T) {
	forgetsAll := func(leasehold) leasehold { return leasehold{} }
	applies := model.Of(tenured{renter{ping: campaignOnce, persist: forgetsAll}})
	isAhead := func(_, after model.View) bool { return second(after).Term > first(after).Term }
	bothHoldUnflagged := func(v model.View) bool { return bothHold(v) && first(v).Term == 1 }
	hasNoMemory := func(v model.View) bool { return second(v).Holds && !first(v).Holds }
	isEither := func(v model.View) bool { return bothHoldUnflagged(v) || hasNoMemory(v) }
	checkSilences(t, map[string]silenceCase{
		"the model has no restart":     {agent: applies, pings: true, noRestart: true, property: never(isEither), want: "holds"},
		"a timer would apply an entry": {agent: applies, pings: true, property: noStep(isAhead), then: []string{"take"}, want: "violated"},
		"a flag ends the lease":        {agent: applies, pings: true, property: never(bothHoldUnflagged), want: "holds"},
	})
}

func TestAnExpiryThatChangesAResultIsNamed(t *testing.T) {
	clears := model.Of(renter{ping: func(s leasehold) (leasehold, coins) { return forgetTerm(s), nil }})
	asserts := model.Observe(0, func(holders int, e model.Event) int {
		if e.After.(leasehold).Holds {
			holders |= int(e.Agent)
		} else {
			holders &^= int(e.Agent)
		}
		if holders == 3 {
			panic("both hold it")
		}
		return holders
	})
	sys := &model.System{Agents: []model.Node{clears, clears}, Observer: asserts}
	sys.Properties = []model.Property{never(haveOneTerm), model.Always("other", func(model.View) error { return nil })}
	r := episode(t, sys, "lead 1", "take 2")
	verdicts(t, r, Valid)
	for want, clause := range map[string]string{"ping ends": r.Assumes["never"], "lease ends": r.Assumes[noPanic]} {
		if !strings.HasPrefix(clause, "at step 2 of agent 2 ") || !strings.Contains(clause, fmt.Sprintf("%q of agent 1", want)) {
			t.Errorf("the report assumes %q", clause)
		}
	}
	if clause := r.Assumes["other"]; clause != "" {
		t.Errorf("a property that never fails assumes %q", clause)
	}
}

func TestTheExpiriesOfAllOutagesAreNamed(t *testing.T) {
	agent := model.Of(renter{})
	sys := &model.System{Agents: []model.Node{agent, agent, agent}, Properties: []model.Property{never(bothHold)}}
	r := episode(t, sys, "lead 3", "lead 1", "lead 2", "restart 1", "take 1")
	clause := r.Assumes["never"]
	for id, want := range map[model.ID]bool{1: true, 2: true, 3: false} { // the property does not read agent 3
		if strings.Contains(clause, fmt.Sprintf(`"lease ends" of agent %d`, id)) != want {
			t.Errorf("for agent %d, the report assumes %q", id, clause)
		}
	}
}

func TestAMessageThatHasNeverLeftExcusesNothing(t *testing.T) {
	agent := model.Of(giver{})
	givenOf1 := model.Observe(false, func(hasGiven bool, e model.Event) bool { return hasGiven || e.Agent == 1 && len(e.Sent) > 0 })
	for _, moves := range [][]string{{"lead 1", "restart 1", "take 1"}, {"lead 2", "lead 1", "restart 1", "take 1"}} {
		sys := &model.System{Agents: []model.Node{agent, agent}, Observer: givenOf1}
		sys.Properties = []model.Property{never(func(v model.View) bool { return first(v).Term == 2 && !isNoted(v) })}
		verdicts(t, episode(t, sys, moves...), Violated)
	}
}
