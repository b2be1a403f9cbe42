package validate

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// lessee takes a lease of 2 ticks at once, or after a wait of 1 tick.
type lessee struct{}

type leasehold struct {
	Holds             bool // until the lease ends
	Term              int  // on disk
	Lease, Wait, Ping model.Countdown
}

type coins = []model.Message[coin]

func (lessee) Fresh(model.ID, []model.ID, int) (leasehold, coins)                      { return leasehold{}, nil }
func (lessee) Persist(s leasehold) leasehold                                           { return leasehold{Term: s.Term} }
func (lessee) Restart(_ model.ID, _ []model.ID, _ int, s leasehold) (leasehold, coins) { return s, nil }
func (lessee) Receive(s leasehold, _ model.Message[coin]) (leasehold, coins)           { return s, nil }

func (lessee) Actions() []model.Action[leasehold, coin] {
	take := func(s leasehold) (leasehold, coins) {
		s.Holds, s.Term = true, s.Term+1
		s.Lease.Start()
		return s, nil
	}
	input := func(name string, do func(leasehold) (leasehold, coins)) model.Action[leasehold, coin] {
		return model.Action[leasehold, coin]{Name: name, Kind: model.Input, Do: func(s leasehold) (leasehold, coins, bool) {
			next, sent := do(s)
			return next, sent, true
		}}
	}
	return []model.Action[leasehold, coin]{
		input("take", take),
		input("call 2", func(s leasehold) (leasehold, coins) { return s, coins{{To: 2}} }),
		input("wait", func(s leasehold) (leasehold, coins) {
			s.Wait.Start()
			return s, nil
		}),
		input("ping", func(s leasehold) (leasehold, coins) {
			s.Ping.Start()
			return s, nil
		}),
		model.Expiry[leasehold, coin]("ping ends", 1, func(s *leasehold) *model.Countdown { return &s.Ping }, nil),
		model.Expiry("lease ends", 2, func(s *leasehold) *model.Countdown { return &s.Lease }, func(s leasehold) (leasehold, coins) {
			s.Holds = false
			return s, nil
		}),
		model.Expiry("wait ends", 1, func(s *leasehold) *model.Countdown { return &s.Wait }, take),
	}
}

func lessees() *model.System {
	oneHolder := func(_ model.ID, a leasehold, _ model.ID, b leasehold) error {
		if a.Holds && b.Holds {
			return errors.New("both hold it")
		}
		return nil
	}
	neverFalls := func(before, after model.View) error {
		if model.StateOf[leasehold](after, 1).Term < model.StateOf[leasehold](before, 1).Term {
			return errors.New("it falls")
		}
		return nil
	}
	return &model.System{
		Agents: []model.Node{model.Of(lessee{}), model.Of(lessee{})}, Restart: model.IDs(2),
		Properties: []model.Property{model.EachPair("one holder", oneHolder), model.EveryStep("the term", neverFalls)},
	}
}

// act makes a durable action at a time, in ticks.
func (r *run) act(ticks float64, id model.ID, action string) {
	r.clock = 1000 + int64(ticks*float64(tickLength.Microseconds()))
	if !r.step(r.nodes[id-1], tracelog.Step{Move: tracelog.Act, Action: action}, r.nodes[id-1].state) {
		r.t.Fatalf("agent %d cannot %s", id, action)
	}
	r.commit(id)
}

func TestALeaseCountsUntilItIsDue(t *testing.T) {
	for name, c := range map[string]struct {
		moves func(r *run)
		want  string
	}{
		"a silent holder, after its lease": {func(r *run) {
			r.act(0, 1, "take")
			r.act(2.1, 2, "take")
		}, "valid holds holds"},
		"a silent holder, during its lease": {func(r *run) {
			r.act(0, 1, "take")
			r.act(1.9, 2, "take")
		}, "violated violated holds"},
		"a paused holder": {func(r *run) {
			r.act(0, 1, "take")
			r.act(2.1, 2, "take")
			r.act(3, 1, "lease ends")
		}, "valid holds holds"},
		"a lease that a late expiry has started": {func(r *run) {
			r.act(0, 1, "wait")
			r.act(2.5, 1, "wait ends")
			r.act(3.1, 2, "take")
		}, "valid holds holds"},
		"a silent node would take the lease, if it were alive": {func(r *run) {
			r.act(0, 1, "wait")
			r.act(1.5, 2, "take")
		}, "valid not judged holds"},
		"the overlap would be over before the next step": {func(r *run) {
			r.act(0, 1, "wait")
			r.act(0.5, 2, "take")
			r.act(2.5, 2, "lease ends")
		}, "valid not judged holds"},
		"a restart shows that it has not": {func(r *run) {
			r.act(0, 1, "wait")
			r.act(9, 2, "take")
			r.reincarnate(1, tracelog.Restart)
		}, "valid holds holds"},
		"a real overlap after a restart": {func(r *run) {
			r.act(0, 1, "wait")
			r.act(1.5, 2, "take")
			r.reincarnate(1, tracelog.Restart)
			r.act(2, 1, "take")
		}, "violated violated holds"},
		"a holder that has stopped, after its lease": {func(r *run) {
			r.act(0, 1, "take")
			r.stop(1)
			r.act(2.1, 2, "take")
		}, "valid holds holds"},
		"a holder that has stopped, during its lease": {func(r *run) {
			r.act(0, 1, "take")
			r.stop(1)
			r.act(1.9, 2, "take")
		}, "violated violated holds"},
		"a node that has stopped does not take the lease": {func(r *run) {
			r.act(0, 1, "wait")
			r.stop(1)
			r.act(1.5, 2, "take")
		}, "valid holds holds"},
		"a message shows that a clock is behind": {func(r *run) {
			r.act(5, 1, "take")
			r.act(5.1, 1, "call 2")
			r.clock = 1000
			r.deliver(0)
			r.act(2.1, 2, "take")
		}, "valid holds holds"},
	} {
		sys := lessees()
		r := newRun(t, sys)
		c.moves(r)
		report := check(t, sys, r.write())
		if got := fmt.Sprint(report.Verdict, " ", report.Properties[0].Verdict, " ", report.Properties[1].Verdict); got != c.want {
			t.Errorf("%s: the verdicts are %q, and not %q: %+v", name, got, c.want, report)
		}
		for _, p := range report.Properties {
			if (p.Verdict == notJudged) != strings.Contains(p.NotJudged, "when agent 1 has ended") {
				t.Errorf("%s: the property has the result %+v", name, p)
			}
		}
	}
}

func TestOtherPropertiesOfASilentHolder(t *testing.T) {
	skipsCrashed := model.Always("one live holder", func(v model.View) error {
		if bothHold(v) && !v.Crashed(1) {
			return errors.New("both hold it")
		}
		return nil
	})
	asserts := model.Observe(0, func(holders int, e model.Event) int {
		before, _ := e.Before.(leasehold) // nil at the beginning
		switch after := e.After.(leasehold); {
		case before.Holds == after.Holds:
			return holders
		case before.Holds:
			return holders - 1
		case holders > 0:
			panic("two holders")
		}
		return 1
	})
	for _, c := range []struct {
		at       float64
		observer model.Observer
		want     string
	}{
		{2.1, nil, "valid holds not reached"},
		{1.9, nil, "violated violated reached"},
		{2.1, asserts, "valid holds not reached"},
		{1.9, asserts, "violated holds not reached"},
	} {
		sys := lessees()
		sys.Observer, sys.Properties = c.observer, []model.Property{skipsCrashed, model.Sometimes("both", bothHold)}
		r := newRun(t, sys)
		r.act(0, 1, "take")
		r.act(0, 1, "ping")
		r.act(c.at, 2, "take")
		report := check(t, sys, r.write())
		if got := fmt.Sprint(report.Verdict, " ", report.Properties[0].Verdict, " ", report.Properties[1].Verdict); got != c.want {
			t.Errorf("at %v, the verdicts are %q, and not %q: %+v", c.at, got, c.want, report)
		}
	}
}

// The traces of v0.1.5 have no tick.
func TestALeaseOfUnknownLengthIsNotJudged(t *testing.T) {
	sys := lessees()
	r := newRun(t, sys)
	r.nodes[0].files[0][0].Head.Tick = 0
	r.act(0, 1, "take")
	r.act(9, 2, "take")
	if report := check(t, sys, r.write()); report.Verdict != Valid || !strings.Contains(report.Properties[0].NotJudged, "how long a tick lasts") {
		t.Errorf("the report is %+v", report)
	}
}

func TestAViolationNamesAClockThatIsBehind(t *testing.T) {
	sys := lessees()
	r := newRun(t, sys)
	r.act(5, 1, "take")
	r.act(5.1, 1, "call 2")
	r.clock = 1000
	r.deliver(0)
	r.act(1, 2, "take")
	if report := check(t, sys, r.write()); report.Verdict != Violated || !strings.Contains(fmt.Sprint(report.Notes), "the clock of agent 2 is behind") {
		t.Errorf("the report is %+v", report)
	}
}

func TestARestartThatIsNotAllowedNamesItsField(t *testing.T) {
	sys := lessees()
	sys.Restart = nil
	r := newRun(t, sys)
	r.reincarnate(1, tracelog.Restart)
	if p := check(t, sys, r.write()).FirstInvalid; p == nil || !strings.Contains(p.Reason, "System.Restart (--restart)") {
		t.Errorf("the problem is %+v", p)
	}
}

// giver sends a coin when its lease ends.
type giver struct {
	lessee
	moreCoins int
}

func (g giver) Actions() []model.Action[leasehold, coin] {
	lease := func(s *leasehold) *model.Countdown { return &s.Lease }
	give := func(s leasehold) (leasehold, coins) {
		s.Holds = false
		return s, slices.Repeat(coins{{To: 2}}, 1+g.moreCoins)
	}
	actions := g.lessee.Actions()
	actions[5] = model.Expiry("lease ends", 2, lease, give)
	return actions
}

func TestTheMessagesOfASilentNodeAreInFlight(t *testing.T) {
	for want, isTrue := range map[string]func(v model.View) bool{
		"holds": func(v model.View) bool {
			s := model.StateOf[leasehold](v, 1)
			isHeld := s.Holds && !v.Crashed(1)
			return s.Term == 0 || isHeld || len(v.InFlight()) == 1
		},
		notJudged: func(v model.View) bool { return len(v.InFlight()) == 0 },
	} {
		p := model.Always("coin", func(v model.View) error {
			if !isTrue(v) {
				return errors.New("it is false")
			}
			return nil
		})
		sys := &model.System{Agents: []model.Node{model.Of(giver{}), model.Of(giver{})}, Properties: []model.Property{p}}
		r := newRun(t, sys)
		r.act(0, 1, "take")
		r.act(2.5, 2, "ping")
		if got := check(t, sys, r.write()).Properties[0].Verdict; got != want {
			t.Errorf("the verdict is %q, want %q", got, want)
		}
	}
}

func TestTooManyMessagesOfASilentNodeAreNotJudged(t *testing.T) {
	readsNetwork := model.Always("coins", func(v model.View) error {
		v.InFlight()
		return nil
	})
	for more, want := range map[int]string{999: "holds", 1000: notJudged} {
		agent := model.Of(giver{moreCoins: more})
		sys := &model.System{Agents: []model.Node{agent, agent}, Properties: []model.Property{readsNetwork}}
		r := newRun(t, sys)
		r.act(0, 1, "take")
		r.act(2.5, 2, "ping")
		if got := check(t, sys, r.write()).Properties[0].Verdict; got != want {
			t.Errorf("with %d more coins, the verdict is %q, want %q", more, got, want)
		}
	}
}
