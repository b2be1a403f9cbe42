package recipes

import "github.com/caulk-go/caulk/model"

// The agents 1 and 2 are desks.
const desks = 2

type word = model.Message[string]

// desk answers each question.
type desk struct{}

func (desk) Fresh(model.ID, []model.ID, int) (struct{}, []word) { return struct{}{}, nil }

func (desk) Receive(s struct{}, m word) (struct{}, []word) { return s, model.Send(m.From, "answer") }

type inquiry struct {
	Server     model.ID
	IsAnswered bool
}

func (s inquiry) askNext() (inquiry, []word) {
	s.Server = s.Server%desks + 1
	return s, model.Send(s.Server, "question")
}

// caller asks one desk after another, until it has an answer.
type caller struct{}

func (caller) Fresh(model.ID, []model.ID, int) (inquiry, []word) { return inquiry{}.askNext() }

func (caller) Receive(s inquiry, _ word) (inquiry, []word) {
	s.IsAnswered = true
	return s, nil
}

func (caller) Disconnected(s inquiry, b model.Break) (inquiry, []word) {
	if b.Peer != s.Server || s.IsAnswered {
		return s, nil
	}
	return s.askNext()
}

// impatientCaller also leaves a desk that says nothing.
type impatientCaller struct{ caller }

func (impatientCaller) Actions() []model.Action[inquiry, string] {
	return []model.Action[inquiry, string]{{Name: "no answer", Kind: model.Timer, Fair: true, Do: func(s inquiry) (inquiry, []word, bool) {
		next, sent := s.askNext()
		return next, sent, !s.IsAnswered
	}}}
}
