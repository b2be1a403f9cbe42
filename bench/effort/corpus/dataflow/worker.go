package dataflow

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

type phase int

const (
	stopped phase = iota
	fetching
	settling
	running
)

type workerState struct {
	Self  model.ID
	Plan  plan
	Phase phase
	From  checkpoint // the checkpoint that is being restored

	Received map[model.ID]int
	Barrier  int         // the newest checkpoint of which a barrier has arrived
	Blocked  model.IDSet // the sources whose barrier has arrived, while another's is missing

	Changes    counts // since the last table
	Tables     []table
	LastTable  int
	Compacting int               // how many of the oldest tables are being merged
	Stored     map[fileName]bool // the tables that the store has

	Output    []line // since the last transaction
	Open      []openTransaction
	Snapshots []snapshot
}

type worker struct{ job }

func (worker) Fresh(self model.ID, _ []model.ID, _ int) (workerState, []message) {
	return workerState{Self: self, Plan: firstPlan(), Phase: running}, nil
}

// Persist keeps the number of the attempt, so that no attempt runs twice.
func (worker) Persist(s workerState) workerState {
	return workerState{Self: s.Self, Plan: plan{Attempt: s.Plan.Attempt}}
}

func (worker) Restart(_ model.ID, _ []model.ID, _ int, s workerState) (workerState, []message) {
	return s, nil
}

func (a worker) Actions() []model.Action[workerState, any] {
	return []model.Action[workerState, any]{
		{Name: "compact", Do: startCompaction},
		{Name: "install", Do: a.finishCompaction},
	}
}

// Accepts leaves a record or a barrier in its channel until it is next, and the channel is not blocked.
func (worker) Accepts(s workerState, m message) bool {
	var at position
	switch body := m.Body.(type) {
	case data:
		at = body.At
	case barrier:
		at = body.At
	default:
		return true
	}
	return s.isPast(m.From, at) || s.Phase == running && !s.Blocked[m.From] && at == position{s.Plan.Attempt, s.Received[m.From] + 1}
}

func (s workerState) isPast(from model.ID, at position) bool {
	return at.Attempt < s.Plan.Attempt || at.Attempt == s.Plan.Attempt && at.Seq <= s.Received[from]
}

func (a worker) Receive(s workerState, m message) (workerState, []message) {
	switch body := m.Body.(type) {
	case data:
		if !s.isPast(m.From, body.At) {
			s.Received = with(s.Received, m.From, body.At.Seq)
			s.count(body.Record)
		}
	case barrier:
		if !s.isPast(m.From, body.At) {
			s.Received = with(s.Received, m.From, body.At.Seq)
			return a.align(s, m.From, body.ID)
		}
	case uploaded:
		return s.onUploaded(body.Name)
	case prepared:
		return s.onPrepared(body.Name)
	case completed:
		return s.onCompleted(body.ID)
	case committed:
		return a.onCommitted(s, body.Names), nil
	case deploy:
		return a.onDeploy(s, body)
	case fetched:
		if s.Phase == fetching && (body.Attempt == s.Plan.Attempt || a.mistake == staleFilesRestored) {
			return a.restore(s, body.Tables)
		}
	case settled:
		if s.Phase == settling && body.Attempt == s.Plan.Attempt {
			s.Phase = running
		}
	}
	return s, nil
}

func (s *workerState) count(r record) {
	n, ok := s.Changes[r.word()]
	if !ok {
		n = merged(s.Tables)[r.word()]
	}
	s.Changes = with(s.Changes, r.word(), n+1)
	s.Output = append(slices.Clone(s.Output), line{r, n + 1})
}

// align takes a snapshot when the barriers of all sources have arrived. A source can miss a trigger, so a newer barrier
// ends the wait for an older one.
func (a worker) align(s workerState, from model.ID, id int) (workerState, []message) {
	if id < s.Barrier {
		return s, nil
	}
	var sent []message
	if id > s.Barrier && len(s.Blocked) > 0 {
		sent = send(coordinatorID, decline{s.Barrier})
		if a.mistake != alignmentCarriesOver {
			s.Blocked = nil
		}
	}
	s.Barrier = id
	s.Blocked = s.Blocked.With(from)
	if len(s.Blocked) < len(sourceIDs) {
		return s, sent
	}
	s.Blocked = nil
	s, requests := s.takeSnapshot()
	return s, append(sent, requests...)
}

func (a worker) onDeploy(s workerState, m deploy) (workerState, []message) {
	if m.Plan.Attempt <= s.Plan.Attempt {
		return s, nil
	}
	s = workerState{Self: s.Self, Plan: m.Plan}
	if !slices.Contains(m.Plan.Workers, s.Self) {
		return s, nil
	}
	s.From = m.From
	names := s.From.files(s.Self)
	if s.isRescaled() {
		names = s.From.files(workerIDs...)
	}
	if len(names) == 0 {
		return a.restore(s, nil)
	}
	s.Phase = fetching
	return s, send(storeID, fetch{s.Plan.Attempt, names})
}

func (s workerState) isRescaled() bool {
	return !slices.Equal(s.From.Workers, s.Plan.Workers)
}

// restore goes on with the checkpoint's tables or, if the words have new owners, copies its own words from them.
// It then has the broker finish what the earlier attempts have left.
func (a worker) restore(s workerState, tables []table) (workerState, []message) {
	if s.isRescaled() {
		s.Changes = merged(tables)
		maps.DeleteFunc(s.Changes, func(word string, _ int) bool { return s.Plan.owner(word) != s.Self })
	} else {
		s.Tables = tables
	}
	for _, t := range s.Tables {
		s.Stored = with(s.Stored, t.Name, true)
	}
	request := settle{Attempt: s.Plan.Attempt}
	for _, id := range workerIDs {
		isInherited := s.Plan.heir(id) == s.Self && a.mistake != retiredWorkerIgnored
		if id == s.Self || isInherited {
			request.Workers = append(request.Workers, id)
			request.Commit = append(request.Commit, s.From.Parts[id].Transactions...)
		}
	}
	s.Phase = settling
	s.From = checkpoint{}
	return s, send(brokerID, request)
}
