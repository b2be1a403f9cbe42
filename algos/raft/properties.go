package raft

import (
	"fmt"
	"iter"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// properties lists those of the paper's figure 3 that can be read from states, and what must be
// reachable within the bounds.
func (b bounds) properties() []model.Property {
	list := []model.Property{
		pairwise("election safety", "no two servers lead in the same term", electionSafety, leadership),
		pairwise("log matching", "two logs with an entry of the same index and term are equal up to that entry", logMatching, wholeLog),
		pairwise("leader completeness", "a leader has every entry that a server of the same or an earlier term knows to be committed", leaderCompleteness, duties),
		pairwise("state machine safety", "no two servers have committed different entries at the same index", stateMachineSafety, committed),
		committedStays(),
		sometimes("a leader", func(s Server) bool { return s.State == Leader }),
		sometimes("an entry committed", func(s Server) bool { return s.CommitIndex > 0 }),
	}
	if b.terms > 1 {
		list = append(list, sometimes("one of term 2 committed", func(s Server) bool {
			return slices.ContainsFunc(s.Log[:s.CommitIndex], func(e Entry) bool { return e.Term == 2 })
		}))
	}
	if b.removable > 0 {
		list = append(list, sometimes("a change committed", func(s Server) bool {
			return lastChange(s.Log[:s.CommitIndex]) > 0
		}))
	}
	return list
}

// sometimes requires that some server reaches a state that satisfies a condition.
func sometimes(name string, reached func(Server) bool) model.Property {
	return model.Sometimes(name, func(v model.View) bool {
		for _, s := range model.StatesOf[Server](v) {
			if reached(s) {
				return true
			}
		}
		return false
	})
}

// pairwise is a property of any two servers, in either order. project returns a server with only what decides the check, so that a proof
// need not tell the others apart. The reason for a violation is that for the whole servers.
func pairwise(name, doc string, check func(a, b Server) error, project func(Server) Server) model.Property {
	checkPairs := func(all iter.Seq2[model.ID, Server]) error {
		var servers []Server
		for _, s := range all {
			servers = append(servers, s)
		}
		for i, a := range servers {
			for j, b := range servers {
				if i == j {
					continue
				}
				if err := check(a, b); err != nil {
					return err
				}
			}
		}
		return nil
	}
	projected := model.AllAgents(name, func(_ model.ID, s Server) Server { return project(s) }, checkPairs)
	p := model.Always(name, func(v model.View) error {
		if projected.Check(v) == nil {
			return nil
		}
		return checkPairs(model.StatesOf[Server](v))
	})
	p.Doc = doc
	return p
}

// leadership keeps the term in which a server leads.
func leadership(s Server) Server {
	if s.State != Leader {
		return Server{}
	}
	return Server{State: Leader, CurrentTerm: s.CurrentTerm}
}

func wholeLog(s Server) Server { return Server{Log: s.Log} }

// committed keeps the entries that a server knows to be committed.
func committed(s Server) Server {
	if s.CommitIndex == 0 {
		return Server{}
	}
	return Server{Log: slices.Clip(s.Log[:s.CommitIndex]), CommitIndex: s.CommitIndex}
}

// duties keeps what a server has as a leader, and what it demands of the leaders from its term on.
func duties(s Server) Server {
	kept := committed(s)
	if s.State == Leader {
		kept.State, kept.Log = Leader, s.Log
	}
	if s.State == Leader || s.CommitIndex > 0 {
		kept.CurrentTerm = s.CurrentTerm
	}
	return kept
}

func electionSafety(a, b Server) error {
	if a.State == Leader && b.State == Leader && a.CurrentTerm == b.CurrentTerm {
		return fmt.Errorf("servers %d and %d both lead in term %d", a.Self, b.Self, a.CurrentTerm)
	}
	return nil
}

func logMatching(a, b Server) error {
	for n := min(len(a.Log), len(b.Log)); n > 0; n-- {
		if a.Log[n-1].Term == b.Log[n-1].Term && !hasPrefix(a.Log, b.Log[:n]) {
			return fmt.Errorf("entry %d has the same term on servers %d and %d, but the logs differ: %s and %s",
				n, a.Self, b.Self, logText(a.Log, a.CommitIndex), logText(b.Log, b.CommitIndex))
		}
	}
	return nil
}

func leaderCompleteness(a, leader Server) error {
	if leader.State == Leader && leader.CurrentTerm >= a.CurrentTerm && !hasPrefix(leader.Log, a.Log[:a.CommitIndex]) {
		return fmt.Errorf("server %d leads in term %d with log %s, but lacks entries that server %d has committed: %s",
			leader.Self, leader.CurrentTerm, logText(leader.Log, leader.CommitIndex), a.Self, logText(a.Log, a.CommitIndex))
	}
	return nil
}

func stateMachineSafety(a, b Server) error {
	if n := min(a.CommitIndex, b.CommitIndex); !hasPrefix(a.Log, b.Log[:n]) {
		return fmt.Errorf("servers %d and %d have committed different entries: %s and %s",
			a.Self, b.Self, logText(a.Log, a.CommitIndex), logText(b.Log, b.CommitIndex))
	}
	return nil
}

func committedStays() model.Property {
	p := model.EachChange("committed entries stay", func(id model.ID, s, t Server) error {
		if !hasPrefix(t.Log, s.Log[:s.CommitIndex]) {
			return fmt.Errorf("server %d overwrites a committed entry: its log was %s and is %s",
				id, logText(s.Log, s.CommitIndex), logText(t.Log, t.CommitIndex))
		}
		return nil
	})
	p.Doc = "an entry that a server knows to be committed stays in its log"
	return p
}
