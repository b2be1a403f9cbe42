package twophase

import (
	"fmt"

	"github.com/caulk-go/caulk/model"
)

// Coordinator is the state of the transaction manager.
type Coordinator struct {
	Decision Decision
	Prepared model.IDSet // the managers whose Prepared it has counted
}

// Decision is what the transaction manager has decided.
type Decision int

// The decisions.
const (
	Undecided Decision = iota
	ToCommit
	ToAbort
)

func (d Decision) String() string { return [...]string{"Undecided", "ToCommit", "ToAbort"}[d] }

// coordinator is the transaction manager. It counts the prepared resource managers, and decides once.
type coordinator struct {
	managers       int
	trustsMajority bool // the bug of twophase-majority
}

func (coordinator) Fresh(model.ID, []model.ID, int) (Coordinator, []Message) {
	return Coordinator{}, nil
}

// Receive counts a prepared manager, unless the decision is made.
func (c coordinator) Receive(s Coordinator, m Message) (Coordinator, []Message) {
	if _, ok := m.Body.(Prepared); ok && s.Decision == Undecided && 1 <= m.From && int(m.From) <= c.managers {
		s.Prepared = s.Prepared.With(m.From)
	}
	return s, nil
}

func (c coordinator) Actions() []model.Action[Coordinator, Body] {
	return []model.Action[Coordinator, Body]{
		{Name: "commit", Kind: model.Step, Do: c.commit},
		{Name: "abort", Kind: model.Timer, Do: c.abort},
	}
}

// commit decides to commit when all managers are prepared.
func (c coordinator) commit(s Coordinator) (Coordinator, []Message, bool) {
	isEnough := len(s.Prepared) == c.managers || c.trustsMajority && len(s.Prepared) > c.managers/2
	enabled := s.Decision == Undecided && isEnough
	s.Decision = ToCommit
	return s, model.ToAll[Body](model.IDs(c.managers), Commit{}), enabled
}

// abort decides to abort, however many managers are prepared.
func (c coordinator) abort(s Coordinator) (Coordinator, []Message, bool) {
	enabled := s.Decision == Undecided
	s.Decision = ToAbort
	return s, model.ToAll[Body](model.IDs(c.managers), Abort{}), enabled
}

// Label is C or A once it has decided; until then I and how many managers it
// has counted: I2.
func (coordinator) Label(s Coordinator) string {
	switch s.Decision {
	case ToCommit:
		return "C"
	case ToAbort:
		return "A"
	}
	return fmt.Sprintf("I%d", len(s.Prepared))
}
