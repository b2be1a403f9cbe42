package validate

import (
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

type post struct {
	Role    string
	Term    int
	Won     int // a copy of the term, in memory
	Timeout model.Countdown
}

// official leads from its input "take" until its timeout.
type official struct {
	expiresAs  string // its role after the timeout
	restartsAs string // that of a leader after a restart; unless it is empty, the role is on disk
	raises     bool   // the timeout begins a new term
	recurs     bool   // and starts again
}

func (official) Fresh(model.ID, []model.ID, int) (post, coins)       { return post{}, nil }
func (official) Receive(s post, _ model.Message[coin]) (post, coins) { return s, nil }

func (o official) Persist(s post) post {
	if o.restartsAs == "" {
		return post{Term: s.Term}
	}
	return post{Term: s.Term, Role: s.Role}
}

func (o official) Restart(_ model.ID, _ []model.ID, _ int, s post) (post, coins) {
	if s.Role == "leader" {
		s.Role = o.restartsAs
	}
	return s, nil
}

func (o official) Actions() []model.Action[post, coin] {
	take := func(s post) (post, coins, bool) {
		s.Role, s.Term = "leader", s.Term+1
		s.Won = s.Term
		s.Timeout.Start()
		return s, nil, true
	}
	expire := func(s post) (post, coins) {
		s.Role = o.expiresAs
		if o.raises {
			s.Term++
		}
		if o.recurs {
			s.Timeout.Start()
		}
		return s, nil
	}
	timeout := func(s *post) *model.Countdown { return &s.Timeout }
	return []model.Action[post, coin]{{Name: "take", Kind: model.Input, Do: take}, model.Expiry("timeout", 2, timeout, expire)}
}

// Agent 1 ends while it leads term 1. Long after its timeout, agent 2 leads term 1, and then term 2.
func TestFailovers(t *testing.T) {
	bothLead := func(a, b post) bool { return a.Role == "leader" && b.Role == "leader" }
	leadOneTerm := func(a, b post) bool { return bothLead(a, b) && a.Term == b.Term }
	isDeposed := func(a, b post) bool { return a.Role == "leader" && a.Term < b.Term }
	bothRun := func(a, b post) bool { return a.Timeout.Running() && b.Timeout.Running() }
	raft := official{expiresAs: "candidate", raises: true, recurs: true}
	resumes := official{restartsAs: "leader", raises: true, recurs: true}

	cases := map[string]silenceCase{}
	for name, c := range map[string]struct {
		agent official
		fails func(a, b post) bool
		want  string
	}{
		"the role is cleared":              {official{}, bothLead, "holds"},
		"the role gets a name":             {official{expiresAs: "follower"}, bothLead, "holds"},
		"it ends with a new term":          {official{raises: true}, bothLead, "holds"},
		"it ends with a campaign":          {official{raises: true, recurs: true}, bothLead, "holds"},
		"it ends with a candidate":         {raft, bothLead, "holds"},
		"a restart ends the stored role":   {official{expiresAs: "follower", restartsAs: "recovering"}, bothLead, "holds"},
		"a restart resumes the role":       {official{expiresAs: "follower", restartsAs: "leader"}, bothLead, notJudged},
		"only a campaign would end it":     {resumes, bothLead, notJudged},
		"the timeout ends nothing":         {official{expiresAs: "leader", recurs: true}, bothLead, "violated"},
		"a leader of an earlier term":      {raft, isDeposed, "holds"},
		"two winners of a term":            {raft, func(a, b post) bool { return bothLead(a, b) && a.Won == b.Won }, "violated"},
		"a successor without a later term": {raft, func(a, b post) bool { return bothLead(a, b) && b.Term <= a.Term }, "violated"},
		"a role that needs its term":       {raft, func(a, b post) bool { return bothLead(a, b) && a.Won == a.Term && b.Term == 2 }, "holds"},
		"two leaders in a term":            {raft, leadOneTerm, "violated"},
		"the same, with a single timeout":  {official{raises: true}, leadOneTerm, "violated"},
		"the same, with a stored role":     {resumes, leadOneTerm, "violated"},
	} {
		then := []string{"take"}
		if c.agent.restartsAs != "leader" {
			then = append(then, tracelog.Restart)
		}
		cases[name] = silenceCase{agent: model.Of(c.agent), property: neverInPosts(c.fails), then: then, want: c.want}
		hasFailed := never(func(v model.View) bool { return model.ObserverOf[register](v).HasFailed })
		cases[name+", observed"] = silenceCase{agent: model.Of(c.agent), property: hasFailed, observer: registering(c.fails), then: then, want: c.want}
	}
	cases["the property asks the countdown"] = silenceCase{agent: model.Of(resumes), property: neverInPosts(bothRun), then: restarts, want: "holds"}
	checkSilences(t, cases)
}

func TestAnEarlierFailoverExcusesNoSecondLeaderOfATerm(t *testing.T) {
	fails := func(a, b post) bool {
		isFailover, isOneTerm := a.Term == 1 && b.Term == 2, a.Term == 3 && b.Term == 3
		return a.Role == "leader" && b.Role == "leader" && (isFailover || isOneTerm)
	}
	agent := model.Of(official{expiresAs: "candidate", raises: true, recurs: true})
	sys := &model.System{Agents: []model.Node{agent, agent}, Restart: model.IDs(2), Properties: []model.Property{neverInPosts(fails)}}
	r := newRun(t, sys)
	r.act(0, 1, "take")
	r.stop(1)
	r.act(10, 2, "take")
	r.act(10, 2, "take")
	r.reincarnate(2, tracelog.Restart)
	r.reincarnate(1, tracelog.Restart)
	r.act(11, 1, "take")
	r.act(11, 1, "take")
	r.stop(1)
	r.act(20, 2, "take")
	report := check(t, sys, r.write())
	if report.Verdict != Violated || report.Violation.Point.Incarnation != 1 {
		t.Errorf("the report is %+v", report)
	}
}

func neverInPosts(fails func(a, b post) bool) model.Property {
	return never(func(v model.View) bool { return fails(model.StateOf[post](v, 1), model.StateOf[post](v, 2)) })
}

// register is the memory of an observer that copies both states.
type register struct {
	Posts     [2]post
	HasFailed bool
}

func registering(fails func(a, b post) bool) model.Observer {
	return model.Observe(register{}, func(r register, e model.Event) register {
		r.Posts[e.Agent-1] = e.After.(post)
		r.HasFailed = r.HasFailed || fails(r.Posts[0], r.Posts[1])
		return r
	})
}
