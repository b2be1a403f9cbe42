// Package viewchange is Viewstamped Replication with view changes and state transfer. A replica that hears of a later
// view from its primary fetches the log. If it enters that view and cuts its log back to its commit number before the
// answer arrives, its short log can win the next view change, and a committed operation is lost. With the fix, the
// replica changes nothing until it has the answer.
package viewchange

import (
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// history is a log, in which an operation is the view in which it was requested.
type history struct {
	Normal int // the last view in which the replica worked normally
	Log    []int
	Commit int
}

type message struct {
	Type       string // Prepare, PrepareOK, StartViewChange, DoViewChange, StartView, GetState or NewState
	View       int
	Op, Commit int
	History    history
}

func (m message) Kind() string { return m.Type }

type envelope = model.Message[message]

type replica struct {
	fixed                bool
	replicas, views, ops int
}

type state struct {
	Self model.ID
	View int
	history
	Acked    map[model.ID]int // on the primary
	Changing model.IDSet      // who has started the view change
	Reported model.IDSet      // on the next primary: who has sent its history
	Best     history          // the best of these
}

func (s state) normal() bool { return s.Normal == s.View }

func (a replica) primary(view int) model.ID { return model.ID(view%a.replicas + 1) }
func (a replica) leads(s state) bool        { return s.normal() && a.primary(s.View) == s.Self }
func (a replica) quorum() int               { return a.replicas/2 + 1 }

func (a replica) toOthers(s state, m message) (sent []envelope) {
	for id := model.ID(1); int(id) <= a.replicas; id++ {
		if id != s.Self {
			sent = append(sent, envelope{To: id, Body: m})
		}
	}
	return sent
}

func (replica) Fresh(self model.ID, _ []model.ID, _ int) (state, []envelope) {
	return state{Self: self}, nil
}

func (a replica) Actions() []model.Action[state, message] {
	return []model.Action[state, message]{
		{Name: "request", Kind: model.Input, Do: func(s state) (state, []envelope, bool) {
			s.Log = append(slices.Clone(s.Log), s.View)
			return s, a.toOthers(s, message{Type: "Prepare", View: s.View, Op: len(s.Log), Commit: s.Commit}), a.leads(s) && len(s.Log) <= a.ops
		}},
		{Name: "timeout", Kind: model.Timer, Do: func(s state) (state, []envelope, bool) {
			next, sent := a.change(s, s.View+1)
			return next, sent, !a.leads(s) && next.View < a.views
		}},
	}
}

func (a replica) change(s state, view int) (state, []envelope) {
	s = state{Self: s.Self, View: view, history: s.history, Changing: model.IDSet{s.Self: true}}
	return s, a.toOthers(s, message{Type: "StartViewChange", View: view})
}

// enter begins normal work in a view.
func (s state) enter(view int, log []int, commit int) state {
	return state{Self: s.Self, View: view, history: history{view, log, min(max(s.Commit, commit), len(log))}}
}

func (a replica) acknowledge(s state) []envelope {
	if len(s.Log) == s.Commit {
		return nil
	}
	return []envelope{{To: a.primary(s.View), Body: message{Type: "PrepareOK", View: s.View, Op: len(s.Log)}}}
}

// Accepts lets a Prepare of the current view wait for the start of the view, and for the operations before it.
func (replica) Accepts(s state, m envelope) bool {
	return m.Body.Type != "Prepare" || m.Body.View != s.View || s.normal() && m.Body.Op <= len(s.Log)+1
}

func (a replica) Receive(s state, m envelope) (state, []envelope) {
	b := m.Body
	switch {
	case b.View < s.View:
	case b.Type == "StartViewChange" || b.Type == "DoViewChange":
		return a.viewChange(s, m.From, b)
	case b.Type == "StartView" || b.Type == "NewState":
		if b.View > s.Normal || len(b.History.Log) > len(s.Log) {
			s = s.enter(b.View, b.History.Log, b.History.Commit)
			return s, a.acknowledge(s)
		}
	case b.Type == "Prepare" && b.View > s.View:
		if !a.fixed {
			s = s.enter(b.View, s.Log[:s.Commit], 0)
		}
		return s, []envelope{{To: m.From, Body: message{Type: "GetState", View: b.View}}}
	case b.Type == "Prepare" && b.Op == len(s.Log)+1:
		s.Log, s.Commit = append(slices.Clone(s.Log), b.View), max(s.Commit, b.Commit)
		return s, a.acknowledge(s)
	case b.Type == "GetState":
		return s, []envelope{{To: m.From, Body: message{Type: "NewState", View: s.View, History: s.history}}}
	case b.Type == "PrepareOK":
		acked := map[model.ID]int{}
		maps.Copy(acked, s.Acked)
		acked[m.From] = max(acked[m.From], b.Op)
		s.Acked = acked
		if ops := slices.Sorted(maps.Values(acked)); len(ops) >= a.quorum()-1 {
			s.Commit = max(s.Commit, ops[len(ops)-(a.quorum()-1)])
		}
	}
	return s, nil
}

func (a replica) viewChange(s state, from model.ID, b message) (_ state, sent []envelope) {
	if b.View > s.View {
		s, sent = a.change(s, b.View)
	}
	switch {
	case s.normal():
	case b.Type == "StartViewChange" && len(s.Changing) < a.quorum():
		if s.Changing = s.Changing.With(from); len(s.Changing) == a.quorum() {
			sent = append(sent, envelope{To: a.primary(s.View), Body: message{Type: "DoViewChange", View: s.View, History: s.history}})
		}
	case b.Type == "DoViewChange":
		h := b.History
		if h.Normal > s.Best.Normal || h.Normal == s.Best.Normal && len(h.Log) > len(s.Best.Log) {
			s.Best.Normal, s.Best.Log = h.Normal, h.Log
		}
		s.Best.Commit, s.Reported = max(s.Best.Commit, h.Commit), s.Reported.With(from)
		if len(s.Reported) == a.quorum() {
			s = s.enter(s.View, s.Best.Log, s.Best.Commit)
			sent = append(sent, a.toOthers(s, message{Type: "StartView", View: s.View, History: s.history})...)
		}
	}
	return s, sent
}

// System has five replicas, three views and two operations.
func System(fixed bool) model.System { return Sized(fixed, 5, 3, 2) }

// Sized has at least two replicas. Views count from 0, and a log has at most ops operations.
func Sized(fixed bool, replicas, views, ops int) model.System {
	a := replica{fixed, replicas, views, ops}
	sys := model.System{Agents: slices.Repeat([]model.Node{model.Named("replica", model.Of(a))}, replicas)}
	sys.Properties = []model.Property{
		model.EachPair("primaries have what is committed", func(i model.ID, s state, j model.ID, t state) error {
			if a.leads(t) && t.View >= s.View && (len(t.Log) < s.Commit || !slices.Equal(t.Log[:s.Commit], s.Log[:s.Commit])) {
				return fmt.Errorf("replica %d has committed %v, but replica %d leads view %d with %v", i, s.Log[:s.Commit], j, t.View, t.Log)
			}
			return nil
		}),
		model.Sometimes("an operation of the last view is committed", func(v model.View) bool {
			for _, s := range model.StatesOf[state](v) {
				if slices.Contains(s.Log[:s.Commit], views-1) {
					return true
				}
			}
			return false
		}),
	}
	return sys
}
