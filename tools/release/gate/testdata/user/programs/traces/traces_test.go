// Package traces validates the traces of real nodes. Its tests pass with v0.1.6, and must pass with
// every release after v0.1.7: do not change them.
package traces

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/validate"
)

type message = model.Message[int]

type state struct {
	Self    model.ID
	Term    int
	Leader  model.ID // is not on disk
	Timeout model.Countdown
}

// candidate begins a new term at each timeout, and tells the other one. The term is on disk.
type candidate struct{ forgetsTerm bool }

func (candidate) Fresh(self model.ID, _ []model.ID, _ int) (state, []message) {
	s := state{Self: self}
	s.Timeout.Start()
	return s, nil
}

func (candidate) Persist(s state) state { return state{Term: s.Term} }

func (c candidate) Restart(self model.ID, all []model.ID, _ int, kept state) (state, []message) {
	s, _ := c.Fresh(self, all, 0)
	if !c.forgetsTerm {
		s.Term = kept.Term
	}
	return s, nil
}

func (candidate) Receive(s state, m message) (state, []message) {
	s.Term, s.Leader = max(s.Term, m.Body), m.From
	return s, nil
}

func (candidate) Actions() []model.Action[state, int] {
	timeout := func(s *state) *model.Countdown { return &s.Timeout }
	return []model.Action[state, int]{model.Expiry("campaign", 3, timeout, func(s state) (state, []message) {
		s.Term++
		s.Timeout.Start()
		return s, []message{{To: 3 - s.Self, Body: s.Term}}
	})}
}

var neverFalls = model.EachChange("the term never falls", func(_ model.ID, before, after state) error {
	if after.Term < before.Term {
		return fmt.Errorf("term %d follows term %d", after.Term, before.Term)
	}
	return nil
})

var termsArePositive = model.Always("terms in flight are positive", func(v model.View) error {
	for _, m := range v.InFlight() {
		if m.Body.(int) < 1 {
			return fmt.Errorf("term %d is in flight", m.Body)
		}
	}
	return nil
})

var termsAreNotNegative = model.EachAgent("terms are not negative", func(_ model.ID, s state) error {
	if s.Term < 0 {
		return fmt.Errorf("the term is %d", s.Term)
	}
	return nil
})

type network struct{ nodes sync.Map }

func (w *network) Send(_ context.Context, to model.ID, packet []byte) error {
	if n, isUp := w.nodes.Load(to); isUp {
		_ = n.(*runner.Node).Receive(packet) // the system is lossy
	}
	return nil
}

type storage struct{ record []byte }

func (s *storage) Load() ([]byte, error) { return s.record, nil }
func (s *storage) Save(record []byte) error {
	s.record = record
	return nil
}

// judge runs two nodes, stops agent 2 cleanly for a while, starts it again, and validates the traces.
func judge(t *testing.T, c candidate, property model.Property, down time.Duration) *validate.Report {
	sys := model.System{
		Name: "terms", Agents: []model.Node{model.Of(c), model.Of(c)}, Lossy: true, Restart: []model.ID{2}, Properties: []model.Property{property},
	}
	folder := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		var w network
		var disks [3]storage
		start := func(id model.ID) (stop func()) {
			n, err := runner.Start(runner.Config{System: sys, Self: id, Transport: &w, Storage: &disks[id], Trace: folder, Timer: 100 * time.Millisecond})
			if err != nil {
				t.Fatal(err)
			}
			w.nodes.Store(id, n)
			return func() {
				n.Stop()
				if err := n.Wait(); err != nil {
					t.Error(err)
				}
			}
		}
		defer start(1)()
		stop := start(2)
		time.Sleep(2 * time.Second)
		stop()
		time.Sleep(down)
		defer start(2)()
		time.Sleep(time.Second)
	})
	_, files, err := validate.Setting([]string{folder})
	if err != nil {
		t.Fatal(err)
	}
	r, err := validate.Check(&sys, files, nil)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func want(t *testing.T, r *validate.Report, ofRun validate.Verdict, ofProperty string) {
	t.Helper()
	if r.Verdict != ofRun || r.Properties[0].Verdict != ofProperty {
		t.Errorf("the run is %s, with %+v; want %s and %q", r.Verdict, r.Properties[0], ofRun, ofProperty)
	}
}

// The agent has a bug: it restarts in term 0. Its trace shows that.
func TestForgottenTermIsFound(t *testing.T) {
	want(t, judge(t, candidate{forgetsTerm: true}, neverFalls, time.Second), validate.Violated, "violated")
}

// The same bug, with a restart that is quicker than the timeout.
func TestForgottenTermAfterAQuickRestart(t *testing.T) {
	want(t, judge(t, candidate{forgetsTerm: true}, neverFalls, 0), validate.Violated, "violated")
}

func TestKeptTermHolds(t *testing.T) {
	want(t, judge(t, candidate{}, neverFalls, time.Second), validate.Valid, "holds")
}

func TestNetworkAfterALongStop(t *testing.T) {
	want(t, judge(t, candidate{}, termsArePositive, 305*time.Second), validate.Valid, "holds")
}

func TestStatesAfterALongStop(t *testing.T) {
	want(t, judge(t, candidate{}, termsAreNotNegative, time.Minute), validate.Valid, "holds")
}
