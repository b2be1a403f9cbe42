package dataflow

import (
	"fmt"

	"github.com/caulk-go/caulk/model"
)

// A position numbers the messages from one source to one worker within an attempt. The worker takes them in this order.
type position struct{ Attempt, Seq int }

type (
	data struct {
		At     position
		Record record
	}

	// A barrier follows the records that its checkpoint covers.
	barrier struct {
		At position
		ID int
	}
)

func (m data) Detail() string    { return fmt.Sprint(m.At.Attempt, ".", m.At.Seq) }
func (m barrier) Detail() string { return fmt.Sprint(m.At.Attempt, ".", m.ID) }

type sourceState struct {
	Self      model.ID
	Plan      plan
	IsRunning bool
	Offset    int
	Barrier   int // the last checkpoint for which barriers were sent
	Sent      map[model.ID]int
}

type source struct{ job }

func (source) Fresh(self model.ID, _ []model.ID, _ int) (sourceState, []message) {
	return sourceState{Self: self, Plan: firstPlan(), IsRunning: true}, nil
}

// Persist keeps the number of the attempt, so that no attempt runs twice.
func (a source) Persist(s sourceState) sourceState {
	if a.mistake == sourceForgetsAttempt {
		return sourceState{Self: s.Self}
	}
	return sourceState{Self: s.Self, Plan: plan{Attempt: s.Plan.Attempt}}
}

func (source) Restart(_ model.ID, _ []model.ID, _ int, s sourceState) (sourceState, []message) {
	return s, nil
}

func (a source) Actions() []model.Action[sourceState, any] {
	return []model.Action[sourceState, any]{{Name: "read", Kind: model.Input, Do: a.read}}
}

func (a source) read(s sourceState) (sourceState, []message, bool) {
	if !s.IsRunning || s.Offset >= a.records {
		return s, nil, false
	}
	r := record{s.Self, s.Offset}
	s.Offset++
	to := s.Plan.owner(r.word())
	at := s.advance(to)
	return s, send(to, data{at, r}), true
}

// advance returns the position of the next message to a worker.
func (s *sourceState) advance(to model.ID) position {
	s.Sent = with(s.Sent, to, s.Sent[to]+1)
	return position{s.Plan.Attempt, s.Sent[to]}
}

func (a source) Receive(s sourceState, m message) (sourceState, []message) {
	switch body := m.Body.(type) {
	case deploy:
		if body.Plan.Attempt > s.Plan.Attempt {
			return sourceState{Self: s.Self, Plan: body.Plan, IsRunning: true, Offset: body.From.Parts[s.Self].Offset}, nil
		}
	case trigger:
		return a.onTrigger(s, body)
	}
	return s, nil
}

func (a source) onTrigger(s sourceState, m trigger) (sourceState, []message) {
	if !s.IsRunning || m.Attempt != s.Plan.Attempt {
		return s, send(coordinatorID, decline{m.ID})
	}
	if m.ID < s.Barrier || m.ID == s.Barrier && a.mistake != triggerAnsweredTwice {
		return s, nil
	}
	s.Barrier = m.ID
	sent := send(coordinatorID, ack{m.ID, part{Offset: s.Offset}})
	for _, to := range s.Plan.Workers {
		sent = append(sent, message{To: to, Body: barrier{s.advance(to), m.ID}})
	}
	return s, sent
}
