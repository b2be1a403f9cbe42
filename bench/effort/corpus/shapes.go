package main

import (
	"errors"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// This file has systems whose shapes are unusual for a protocol: one is very deep, the states of one form a tree, and one is endless.

type number = model.Message[int]

// fullLog has a primary that sends the next entry when one of two backups has acknowledged the last. It never compacts its log.
// So the bug needs no unusual order, but four moves for each entry.
func fullLog(room int) model.System {
	hasRoom := model.EachAgent("the log has room", func(_ model.ID, s entries) error {
		if s.Last > room {
			return errors.New("it is full")
		}
		return nil
	})
	agents := []model.Node{model.Of(primary{}), model.Of(backup{}), model.Of(backup{})}
	return model.System{Agents: agents, Network: model.Fifo, Properties: []model.Property{hasRoom}}
}

type (
	primary struct{}
	entries struct{ Last, Committed int }
	backup  struct{}
)

func (primary) Fresh(model.ID, []model.ID, int) (entries, []number) {
	return entries{Last: 1}, model.ToAll([]model.ID{2, 3}, 1)
}

func (primary) Receive(s entries, ack number) (entries, []number) {
	if ack.Body != s.Last {
		return s, nil
	}
	return entries{s.Last + 1, s.Last}, model.ToAll([]model.ID{2, 3}, s.Last+1)
}

func (backup) Fresh(model.ID, []model.ID, int) (int, []number) { return 0, nil }

func (backup) Receive(last int, entry number) (int, []number) {
	return max(last, entry.Body), []number{{To: 1, Body: entry.Body}}
}

// allLogs has a client that opens a session, and a server that then appends one of four commands until its log is full. So the levels
// of a breadth-first search grow until they end at once.
func allLogs(length int) model.System {
	isWhole := model.Always("only a full log is confirmed", func(v model.View) error {
		if model.StateOf[bool](v, 1) && len(model.StateOf[session](v, 2).Log) < length {
			return errors.New("it is too short")
		}
		return nil
	})
	agents := []model.Node{model.Of(client{}), model.Of(server{length})}
	return model.System{Agents: agents, Network: model.Set, Properties: []model.Property{isWhole}}
}

// withEnd adds two properties to allLogs. Only the list and the diagram of all runs can prove the one of ends.
func withEnd(sys model.System) model.System {
	isOpen := model.Always("only an open session has a log", func(v model.View) error {
		if s := model.StateOf[session](v, 2); len(s.Log) > 0 && !s.IsOpen {
			return errors.New("it is closed")
		}
		return nil
	})
	sys.Properties = append(sys.Properties, isOpen, model.AtEnd("the log is confirmed", func(v model.View) error {
		if !model.StateOf[bool](v, 1) {
			return errors.New("it is not")
		}
		return nil
	}))
	return sys
}

type (
	client  struct{} // its state says whether the log is confirmed
	server  struct{ length int }
	session struct {
		IsOpen bool
		Log    []int8
	}
)

func (client) Fresh(model.ID, []model.ID, int) (bool, []number) { return false, []number{{To: 2}} }
func (client) Receive(bool, number) (bool, []number)            { return true, nil }

func (server) Fresh(model.ID, []model.ID, int) (session, []number) { return session{}, nil }
func (server) Receive(s session, _ number) (session, []number)     { return session{true, s.Log}, nil }

func (a server) Actions() (actions []model.Action[session, int]) {
	for command, name := range []string{"a", "b", "c", "d"} {
		actions = append(actions, model.Action[session, int]{Name: name, Do: func(s session) (session, []number, bool) {
			if !s.IsOpen || len(s.Log) == a.length {
				return s, nil, false
			}
			s.Log = append(slices.Clip(s.Log), int8(command))
			if len(s.Log) < a.length {
				return s, nil, true
			}
			return s, []number{{To: 1}}, true
		}})
	}
	return actions
}

// logicalClocks has a ring of agents that pass on their clocks for ever, with a property of infinite runs.
func logicalClocks() model.System {
	ticks := model.Eventually("a clock ticks", func(v model.View) bool { return model.StateOf[int](v, 1) > 0 })
	rises := model.EachChange("clocks rise", func(_ model.ID, before, after int) error {
		if after < before {
			return errors.New("one falls")
		}
		return nil
	})
	return model.System{Agents: slices.Repeat([]model.Node{model.Of(clock{})}, ringSize), Network: model.Fifo, Properties: []model.Property{ticks, rises}}
}

const ringSize = 3

type clock struct{}

func (clock) Fresh(self model.ID, _ []model.ID, _ int) (int, []number) {
	return 0, []number{{To: self%ringSize + 1}}
}

func (clock) Receive(now int, m number) (int, []number) {
	now = max(now, m.Body) + 1
	return now, []number{{To: m.To%ringSize + 1, Body: now}}
}
