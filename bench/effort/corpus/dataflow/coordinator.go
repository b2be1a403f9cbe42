package dataflow

import (
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

const maxPending = 2

// A part is the share of one task in a checkpoint: the offset of a source, or the files and open transactions of a worker.
type part struct {
	Offset       int
	Files        []fileName
	Transactions []transactionName
}

type checkpoint struct {
	ID      int
	Workers []model.ID
	Parts   map[model.ID]part
}

func (c checkpoint) files(workers ...model.ID) (names []fileName) {
	for _, id := range workers {
		names = append(names, c.Parts[id].Files...)
	}
	return names
}

type (
	deploy struct {
		Plan plan
		From checkpoint
	}
	trigger struct{ Attempt, ID int }

	// An ack needs no attempt, because the ID of a checkpoint is never used again.
	ack struct {
		ID   int
		Part part
	}
	decline   struct{ ID int }
	completed struct{ ID int }
)

func (m deploy) Detail() string    { return fmt.Sprint(m.Plan.Attempt) }
func (m trigger) Detail() string   { return fmt.Sprint(m.Attempt, ".", m.ID) }
func (m ack) Detail() string       { return fmt.Sprint(m.ID) }
func (m decline) Detail() string   { return fmt.Sprint(m.ID) }
func (m completed) Detail() string { return fmt.Sprint(m.ID) }

type coordinatorState struct {
	Plan     plan
	Rescales int
	LastID   int
	Latest   checkpoint // the newest complete checkpoint

	// These fields are lost in a restart.
	Pending []checkpoint // in the order of their IDs
	Files   registry
}

type coordinator struct{ job }

func (coordinator) Fresh(model.ID, []model.ID, int) (coordinatorState, []message) {
	return coordinatorState{Plan: firstPlan()}, nil
}

func (a coordinator) Persist(s coordinatorState) coordinatorState {
	s.Pending = nil
	s.Files = nil
	if a.mistake == checkpointIDReused {
		s.LastID = s.Latest.ID
	}
	return s
}

func (a coordinator) Restart(_ model.ID, _ []model.ID, _ int, s coordinatorState) (coordinatorState, []message) {
	s.Files = a.register(nil, s.Latest.ID, s.Latest.files(workerIDs...))
	return s.redeploy(s.Plan.Workers)
}

func (a coordinator) Actions() []model.Action[coordinatorState, any] {
	return []model.Action[coordinatorState, any]{
		{Name: "checkpoint", Kind: model.Input, Do: a.begin},
		{Name: "rescale", Kind: model.Input, Do: a.rescale},
		{Name: "expire", Kind: model.Timer, Do: a.expire},
		{Name: "failover", Kind: model.Timer, Do: a.failover},
	}
}

func (a coordinator) begin(s coordinatorState) (coordinatorState, []message, bool) {
	if s.LastID >= a.checkpoints || len(s.Pending) >= maxPending {
		return s, nil, false
	}
	s.LastID++
	s.Pending = append(slices.Clone(s.Pending), checkpoint{ID: s.LastID, Workers: s.Plan.Workers})
	return s, model.ToAll[any](sourceIDs, trigger{s.Plan.Attempt, s.LastID}), true
}

// rescale removes a worker or, if only one is left, uses all workers again.
func (a coordinator) rescale(s coordinatorState) (coordinatorState, []message, bool) {
	if s.Rescales >= a.rescales {
		return s, nil, false
	}
	s.Rescales++
	size := len(s.Plan.Workers) - 1
	if size == 0 {
		size = len(workerIDs)
	}
	s, sent := s.redeploy(slices.Clone(workerIDs[:size]))
	return s, sent, true
}

// expire gives up the oldest pending checkpoint.
func (coordinator) expire(s coordinatorState) (coordinatorState, []message, bool) {
	if len(s.Pending) == 0 {
		return s, nil, false
	}
	s.Pending = s.Pending[1:]
	return s, nil, true
}

// failover reacts to missing heartbeats. The tasks may well be alive.
func (coordinator) failover(s coordinatorState) (coordinatorState, []message, bool) {
	s, sent := s.redeploy(s.Plan.Workers)
	return s, sent, true
}

func (s coordinatorState) redeploy(workers []model.ID) (coordinatorState, []message) {
	s.Plan = plan{Attempt: s.Plan.Attempt + 1, Workers: workers}
	s.Pending = nil
	return s, model.ToAll[any](slices.Concat(sourceIDs, workerIDs), deploy{s.Plan, s.Latest})
}

func (a coordinator) Receive(s coordinatorState, m message) (coordinatorState, []message) {
	switch body := m.Body.(type) {
	case ack:
		return a.onAck(s, m.From, body)
	case decline:
		s.Pending = slices.DeleteFunc(slices.Clone(s.Pending), func(c checkpoint) bool { return c.ID == body.ID })
	}
	return s, nil
}

// onAck registers the files even if their checkpoint has been given up, so that they are removed in the end.
func (a coordinator) onAck(s coordinatorState, from model.ID, m ack) (coordinatorState, []message) {
	s.Files = a.register(s.Files, m.ID, m.Part.Files)
	i := slices.IndexFunc(s.Pending, func(c checkpoint) bool { return c.ID == m.ID })
	if i < 0 {
		return s, nil
	}
	s.Pending = slices.Clone(s.Pending)
	s.Pending[i].Parts = with(s.Pending[i].Parts, from, m.Part)
	if len(s.Pending[i].Parts) < len(sourceIDs)+len(s.Pending[i].Workers) {
		return s, nil
	}
	return s.complete(i)
}

// complete makes a pending checkpoint the latest one. It subsumes all earlier checkpoints.
func (s coordinatorState) complete(i int) (coordinatorState, []message) {
	s.Latest = s.Pending[i]
	s.Pending = s.Pending[i+1:]
	sent := model.ToAll[any](s.Latest.Workers, completed{s.Latest.ID})
	var unused []fileName
	s.Files, unused = s.Files.sweep(s.Latest.ID)
	if len(unused) > 0 {
		sent = append(sent, message{To: storeID, Body: remove{unused}})
	}
	return s, sent
}

// with returns a copy of a map in which a key has the given value.
func with[M ~map[K]V, K comparable, V any](m M, key K, value V) M {
	next := make(M, len(m)+1)
	maps.Copy(next, m)
	next[key] = value
	return next
}
