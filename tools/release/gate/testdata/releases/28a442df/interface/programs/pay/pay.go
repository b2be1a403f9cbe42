package pay

import "github.com/caulk-go/caulk/model"

// Each kind of message has its own type. N is the number of the payment.
type (
	Pay  struct{ N int }
	Paid struct{ N int }
)

type message = model.Message[any]

// The client is agent 1. It makes one payment at a time.
type client struct{}

type orders struct{ Done int }

const payments = 2

func (client) Fresh(model.ID, []model.ID, int) (orders, []message) {
	return orders{}, orders{}.request()
}

func (client) Receive(s orders, m message) (orders, []message) {
	switch b := m.Body.(type) {
	case Paid:
		if b.N == s.Done+1 { // otherwise this is a late answer to an earlier payment
			s.Done++
			return s, s.request()
		}
	}
	return s, nil
}

func (client) Actions() []model.Action[orders, any] {
	return []model.Action[orders, any]{{Name: "retry", Kind: model.Timer, Fair: true, Do: retry}}
}

func retry(s orders) (next orders, sent []message, possible bool) {
	return s, s.request(), s.Done < payments
}

func (s orders) request() []message {
	if s.Done == payments {
		return nil
	}
	return model.Send[any](2, Pay{s.Done + 1})
}

// The bank is agent 2.
type bank struct{ isFixed bool }

type account struct {
	Last    int // the highest payment number that the bank has seen
	Charges int
}

func (bank) Fresh(model.ID, []model.ID, int) (account, []message) { return account{}, nil }

func (a bank) Receive(s account, m message) (next account, sent []message) {
	switch b := m.Body.(type) {
	case Pay:
		if !a.isFixed || b.N > s.Last {
			s.Charges++
		}
		s.Last = max(s.Last, b.N)
		sent = m.Reply(Paid{b.N})
	}
	return s, sent
}
