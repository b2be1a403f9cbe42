package validate

import (
	"fmt"
	"slices"
	"strconv"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// seat is the state of a deputy. R is the type of its role, and T the type of its term.
type seat[R comparable, T any] struct {
	Role     R
	Term     T
	Expiries int
	Timeout  model.Countdown
}

// deputy leads from an input "lead N", in term N, until its timeout.
type deputy[R comparable, T any] struct {
	first, leader R // first is the role of a new agent
	storesRole    bool
	setTerm       func(term int) T
	expire        func(s *seat[R, T])
}

func (d deputy[R, T]) Fresh(model.ID, []model.ID, int) (seat[R, T], coins) {
	s := seat[R, T]{Role: d.first, Term: d.setTerm(0)}
	if d.first == d.leader {
		s.Timeout.Start()
	}
	return s, nil
}

func (deputy[R, T]) Receive(s seat[R, T], _ model.Message[coin]) (seat[R, T], coins) { return s, nil }

func (d deputy[R, T]) Persist(s seat[R, T]) seat[R, T] {
	if d.storesRole {
		return s
	}
	return seat[R, T]{Role: d.first, Term: s.Term, Expiries: s.Expiries}
}

func (deputy[R, T]) Restart(_ model.ID, _ []model.ID, _ int, s seat[R, T]) (seat[R, T], coins) {
	return s, nil
}

func (d deputy[R, T]) Actions() []model.Action[seat[R, T], coin] {
	timeout := func(s *seat[R, T]) *model.Countdown { return &s.Timeout }
	actions := []model.Action[seat[R, T], coin]{model.Expiry("timeout", 2, timeout, func(s seat[R, T]) (seat[R, T], coins) {
		d.expire(&s)
		return s, nil
	})}
	for term := 1; term <= 3; term++ {
		lead := func(s seat[R, T]) (seat[R, T], coins, bool) {
			s.Role, s.Term = d.leader, d.setTerm(term)
			s.Timeout.Start()
			return s, nil, true
		}
		actions = append(actions, model.Action[seat[R, T], coin]{Name: fmt.Sprint("lead ", term), Kind: model.Input, Do: lead})
	}
	return actions
}

// verdict returns the verdict of a property that forbids some pairs of states, in a run of two deputies.
func (d deputy[R, T]) verdict(t *testing.T, fails func(a, b seat[R, T]) bool, moves func(*run)) string {
	t.Helper()
	property := never(func(v model.View) bool {
		return fails(model.StateOf[seat[R, T]](v, 1), model.StateOf[seat[R, T]](v, 2))
	})
	sys := &model.System{Agents: []model.Node{model.Of(d), model.Of(d)}, Restart: model.IDs(2), Wipe: model.IDs(2), Properties: []model.Property{property}}
	r := newRun(t, sys)
	moves(r)
	report := check(t, sys, r.write())
	if report.FirstInvalid != nil {
		t.Fatalf("the run is invalid: %+v", report.FirstInvalid)
	}
	return report.Properties[0].Verdict
}

func (d deputy[R, T]) bothLead(a, b seat[R, T]) bool { return a.Role == d.leader && b.Role == d.leader }

func (d deputy[R, T]) leadOneTerm(a, b seat[R, T]) bool {
	return d.bothLead(a, b) && isSame(valueOf(a.Term), valueOf(b.Term))
}

// failover stops agent 1 while it leads term 1. Long after its timeout, agent 2 leads a term.
func failover(term int) func(*run) {
	return func(r *run) {
		r.act(0, 1, "lead 1")
		r.stop(1)
		r.act(20, 2, fmt.Sprint("lead ", term))
	}
}

// failovers has the runs in which agent 2 leads term 1 after agent 1.
var failovers = map[string]func(*run){
	"a stop": failover(1),
	"a kill": func(r *run) {
		r.act(0, 1, "lead 1")
		r.act(20, 2, "lead 1")
	},
	"a wipe": func(r *run) {
		failover(1)(r)
		r.reincarnate(1, tracelog.Wipe)
	},
}

// checkFailovers checks a deputy whose timeout ends its role, and begins the next term.
func (d deputy[R, T]) checkFailovers(t *testing.T) {
	t.Helper()
	for _, d.storesRole = range []bool{false, true} {
		for name, moves := range failovers {
			if name != "a stop" && !longtest.Enabled() {
				continue
			}
			if got := d.verdict(t, d.bothLead, moves); got == "violated" {
				t.Errorf("storesRole=%t, %s: one leader after another is violated", d.storesRole, name)
			}
			if got := d.verdict(t, d.leadOneTerm, moves); got != "violated" {
				t.Errorf("storesRole=%t, %s: two leaders of a term get the verdict %q", d.storesRole, name, got)
			}
		}
		isDeposed := func(a, b seat[R, T]) bool { return d.bothLead(a, b) && !d.leadOneTerm(a, b) }
		if got := d.verdict(t, isDeposed, failover(2)); got == "violated" {
			t.Errorf("storesRole=%t: the leader of an earlier term has ended, but the property is violated", d.storesRole)
		}
	}
}

func plainTerm(term int) int { return term }

func checkRoles[R comparable](t *testing.T, follower, leader, candidate R) {
	t.Run(fmt.Sprintf("%T %v %v %v", leader, follower, leader, candidate), func(t *testing.T) {
		d := deputy[R, int]{first: follower, leader: leader, setTerm: plainTerm}
		d.expire = func(s *seat[R, int]) {
			if s.Role == leader {
				s.Role = candidate
				s.Term++
				s.Expiries++
			}
		}
		d.checkFailovers(t)

		d.storesRole = true
		d.expire = func(s *seat[R, int]) { s.Role = candidate }
		if got := d.verdict(t, d.bothLead, failover(2)); got == "violated" {
			t.Error("a failover is violated if the timeout stores only the role")
		}
	})
}

func TestARoleIsNoTerm(t *testing.T) {
	type role uint8
	for _, order := range [][3]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		checkRoles(t, order[0], order[1], order[2]) // has the type of the term, and can have its value
		if longtest.Enabled() {
			checkRoles(t, role(order[0]), role(order[1]), role(order[2]))
		}
	}
	checkRoles(t, "", "leader", "candidate")
	checkRoles(t, false, true, false)
	checkRoles(t, true, false, true)
}

func checkTerms[T any](t *testing.T, name string, set func(term int) T, get func(T) int) {
	t.Run(name, func(t *testing.T) {
		d := deputy[int, T]{leader: 2, setTerm: set}
		d.expire = func(s *seat[int, T]) { s.Role, s.Term = 3, set(get(s.Term)+1) }
		d.checkFailovers(t)
	})
}

func TestATermHasAnyType(t *testing.T) {
	type epoch uint16
	type round struct {
		owner  string
		number int
	}
	checkTerms(t, "a named number", func(n int) epoch { return epoch(n) }, func(e epoch) int { return int(e) })
	checkTerms(t, "a float", func(n int) float64 { return float64(n) }, func(f float64) int { return int(f) })
	checkTerms(t, "a struct", func(n int) round { return round{"x", n} }, func(r round) int { return r.number })
	checkTerms(t, "a slice", func(n int) []int { return []int{7, n} }, func(s []int) int { return s[1] })
	checkTerms(t, "a map", func(n int) map[string]int { return map[string]int{"a": 7, "b": n} }, func(m map[string]int) int { return m["b"] })
	checkTerms(t, "a model.Map", func(n int) model.Map[int, int] { return model.MapOf(map[int]int{4: n}) }, func(m model.Map[int, int]) int { return m.Get(4) })
	checkTerms(t, "digits", func(n int) string { return strconv.Itoa(n + 7) }, func(digits string) int {
		n, _ := strconv.Atoi(digits)
		return n - 7
	})
	if longtest.Enabled() { // each machine first searches these states for constants
		checkTerms(t, "a pointer", func(n int) *round { return &round{"x", n} }, func(r *round) int { return r.number })
		checkTerms(t, "an interface", func(n int) any { return round{"x", n} }, func(r any) int { return r.(round).number })
	}
}

func TestARoleBesideItsTermInAMap(t *testing.T) {
	type shard struct{ Role, Term int }
	type state = seat[bool, map[string]shard]
	const leader, candidate = 1, 2
	d := deputy[bool, map[string]shard]{leader: true, storesRole: true}
	d.setTerm = func(term int) map[string]shard { return map[string]shard{"a": {min(term, leader), term}} }
	d.expire = func(s *state) { s.Term = map[string]shard{"a": {candidate, s.Term["a"].Term + 1}} }
	bothLead := func(a, b state) bool { return a.Term["a"].Role == leader && b.Term["a"].Role == leader }
	leadOneTerm := func(a, b state) bool { return bothLead(a, b) && a.Term["a"].Term == b.Term["a"].Term }
	got := []string{d.verdict(t, bothLead, failover(1)), d.verdict(t, bothLead, failover(2)), d.verdict(t, leadOneTerm, failover(1))}
	if want := []string{notJudged, notJudged, "violated"}; !slices.Equal(got, want) {
		t.Errorf("the verdicts are %q, want %q", got, want)
	}
}

func TestTheEvidenceForATerm(t *testing.T) {
	type state = seat[int, int]
	const follower, leader = 0, 1
	campaigns := func(s *state) { s.Role, s.Term = follower, s.Term+1 }
	bothLead := deputy[int, int]{leader: leader}.bothLead
	leadOneTerm := deputy[int, int]{leader: leader}.leadOneTerm
	for name, c := range map[string]struct {
		agent deputy[int, int]
		fails func(a, b state) bool
		moves func(*run)
		want  string
	}{
		"a role rises through five stages": {
			deputy[int, int]{storesRole: true, expire: func(s *state) { s.Role = min(s.Role+1, 5) }}, bothLead, failover(2), notJudged,
		},
		"a node starts as the leader": {
			deputy[int, int]{first: leader, storesRole: true, expire: func(s *state) { s.Role = 2 }},
			func(a, b state) bool { return bothLead(a, b) && b.Term > 0 },
			func(r *run) {
				r.stop(1)
				r.act(2, 2, "timeout")
				r.act(20, 2, "lead 1")
			}, notJudged,
		},
		"a role has fallen in another process": {
			deputy[int, int]{storesRole: true, expire: func(s *state) { s.Role++ }}, bothLead,
			func(r *run) {
				r.act(0, 2, "lead 1")
				r.act(2, 2, "timeout")
				r.act(3, 1, "lead 2")
				r.stop(1)
				r.act(20, 2, "lead 3")
			}, notJudged,
		},
		"a lease ends only with both its role and its term": {
			deputy[int, int]{storesRole: true, expire: campaigns},
			func(a, b state) bool { return b.Role == leader && (a.Role == leader || a.Term == 1) }, failover(2), notJudged,
		},
		"a term has fallen": {
			deputy[int, int]{expire: campaigns}, leadOneTerm,
			func(r *run) {
				r.act(0, 1, "lead 3")
				failover(1)(r)
			}, notJudged,
		},
		"only a wipe has lowered a term": {
			deputy[int, int]{expire: campaigns}, leadOneTerm,
			func(r *run) {
				r.act(0, 1, "lead 3")
				r.reincarnate(1, tracelog.Wipe)
				failover(1)(r)
			}, "violated",
		},
		"a term stops rising": {
			deputy[int, int]{leader: 2, expire: func(s *state) { s.Role, s.Term = follower, min(s.Term+1, 3) }},
			deputy[int, int]{leader: 2}.leadOneTerm, failover(1), notJudged,
		},
		"the next term comes from another field": {
			deputy[int, int]{expire: func(s *state) {
				s.Expiries = max(s.Expiries, 1) + 1
				s.Role, s.Term = follower, s.Expiries
			}}, leadOneTerm, failover(1), "violated",
		},
	} {
		c.agent.leader, c.agent.setTerm = max(c.agent.leader, leader), plainTerm
		if got := c.agent.verdict(t, c.fails, c.moves); got != c.want {
			t.Errorf("%s: the verdict is %q, want %q", name, got, c.want)
		}
	}
}

func TestATermThatARestartForgetsIsStillATerm(t *testing.T) {
	agents := []model.Node{model.Of(renter{ping: campaignOnce}), model.Of(renter{restart: forgetTerm})}
	sys := &model.System{Agents: agents, Properties: []model.Property{never(haveOneTerm)}}
	verdicts(t, episode(t, sys, "take 2", "restart 2", "lead 1", "take 2"), Violated)
}
