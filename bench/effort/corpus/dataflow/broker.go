package dataflow

import (
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// A line is the output for a record: how often its word has occurred so far.
type line struct {
	Record record
	Count  int
}

type transactionName struct {
	Attempt    int
	Worker     model.ID
	Checkpoint int
}

type (
	prepare struct {
		Name  transactionName
		Lines []line
	}
	prepared  struct{ Name transactionName }
	commit    struct{ Names []transactionName }
	committed struct{ Names []transactionName }

	// settle commits some transactions of the given workers, aborts their others, and shuts out their earlier attempts.
	settle struct {
		Attempt int
		Workers []model.ID
		Commit  []transactionName
	}
	settled struct{ Attempt int }
)

func (m prepare) Detail() string  { return fmt.Sprint(m.Name.Checkpoint) }
func (m prepared) Detail() string { return fmt.Sprint(m.Name.Checkpoint) }
func (m settle) Detail() string   { return fmt.Sprint(m.Attempt) }
func (m settled) Detail() string  { return fmt.Sprint(m.Attempt) }

type status int

const (
	staged status = iota + 1
	published
	aborted
)

type transaction struct {
	Status status
	Lines  []line // only while it is staged
}

type brokerState struct {
	Topic        []line // what consumers see
	Transactions map[transactionName]transaction
	Epochs       map[model.ID]int // for each worker, the last attempt that has settled its transactions
}

type broker struct{ job }

func (broker) Fresh(model.ID, []model.ID, int) (brokerState, []message) {
	return brokerState{}, nil
}

func (a broker) Persist(s brokerState) brokerState {
	if a.mistake == outcomesNotPersisted {
		s.Transactions = maps.Clone(s.Transactions)
		maps.DeleteFunc(s.Transactions, func(_ transactionName, t transaction) bool { return t.Status != staged })
	}
	return s
}

func (broker) Restart(_ model.ID, _ []model.ID, _ int, s brokerState) (brokerState, []message) {
	return s, nil
}

func (broker) Receive(s brokerState, m message) (brokerState, []message) {
	switch body := m.Body.(type) {
	case prepare:
		if body.Name.Attempt < s.Epochs[body.Name.Worker] {
			return s, nil
		}
		if _, isKnown := s.Transactions[body.Name]; !isKnown {
			s.Transactions = with(s.Transactions, body.Name, transaction{staged, body.Lines})
		}
		return s, send(m.From, prepared{body.Name})
	case commit:
		s.publish(body.Names)
		return s, send(m.From, committed(body))
	case settle:
		return s.onSettle(m.From, body)
	}
	return s, nil
}

func (s brokerState) onSettle(from model.ID, m settle) (brokerState, []message) {
	if slices.ContainsFunc(m.Workers, func(id model.ID) bool { return s.Epochs[id] > m.Attempt }) {
		return s, nil
	}
	s.publish(m.Commit)
	for _, id := range m.Workers {
		if s.Epochs[id] < m.Attempt {
			s.Epochs = with(s.Epochs, id, m.Attempt)
			s.abortAll(id)
		}
	}
	return s, send(from, settled{m.Attempt})
}

func (s *brokerState) publish(names []transactionName) {
	for _, name := range names {
		if t := s.Transactions[name]; t.Status == staged {
			s.Topic = slices.Concat(s.Topic, t.Lines)
			s.Transactions = with(s.Transactions, name, transaction{Status: published})
		}
	}
}

func (s *brokerState) abortAll(worker model.ID) {
	s.Transactions = maps.Clone(s.Transactions)
	for name, t := range s.Transactions { //tidy:unordered Each transaction changes on its own.
		if name.Worker == worker && t.Status == staged {
			s.Transactions[name] = transaction{Status: aborted}
		}
	}
}
