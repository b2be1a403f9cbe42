package scenario

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

type till struct {
	Requests   int
	Sums       struct{ Charges int }
	IsBusy     bool // it is false again at the end
	IsOverpaid bool // it only records the bug
}

// cashier charges for the requests of which its function says so. Only the network repeats a request.
type cashier struct{ charges, becomesBusy func(s till) bool }

func (cashier) Fresh(model.ID, []model.ID, int) (till, []model.Message[string]) {
	return till{}, model.Send(1, "pay")
}

func (c cashier) Receive(s till, m model.Message[string]) (till, []model.Message[string]) {
	if m.Body == "done" {
		s.IsBusy = false
		return s, nil
	}
	if c.charges(s) {
		s.Sums.Charges++
	}
	s.Requests, s.IsBusy, s.IsOverpaid = min(s.Requests+1, 2), c.becomesBusy(s), s.Sums.Charges > 1
	return s, model.Send(1, "done")
}

func TestAFixMustStillChangeItsFields(t *testing.T) {
	always, never, first := func(till) bool { return true }, func(till) bool { return false }, func(s till) bool { return s.Requests == 0 }
	twin := func(c cashier, network model.Network) explorer.Twin {
		once := model.EachAgent("charged once", func(_ model.ID, s till) error {
			if s.IsOverpaid {
				return errors.New("it is charged again")
			}
			return nil
		})
		sys := model.System{Agents: []model.Node{model.Of(c)}, Network: network, Properties: []model.Property{once}}
		if network == model.Bag {
			sys.Budgets = map[model.Budget]int{model.Duplicates: 1}
		}
		return explorer.Twin{System: sys}
	}
	for name, c := range map[string]struct {
		fixed cashier
		says  string
	}{
		"a real fix":    {cashier{first, always}, ""},
		"never charges": {cashier{never, always}, "only the broken twin has a change of Sums.Charges of agent 1:"},
		"never works":   {cashier{first, never}, "only the broken twin has a change of IsBusy of agent 1:"},
	} {
		for _, network := range []model.Network{model.Bag, model.Set} {
			pair := Twins{Broken: twin(cashier{always, always}, network), Fixed: twin(c.fixed, network)}
			wantFailure(t, name+" on a "+network.String(), checkTwins(t.Context(), t, pair, time.Minute), c.says)
		}
	}
}

type errands struct {
	Done, Receipt int
	IsCharged     [4]bool // by the number of the order
	IsOverpaid    bool
}

// shopper orders three things, one after the other. Only the network repeats an order.
type shopper struct {
	ignoresRepeats bool
	last           int             // the order after which it says goodbye
	receipt        func(n int) int // after so many orders
}

func (shopper) Fresh(model.ID, []model.ID, int) (errands, []model.Message[int]) {
	return errands{}, model.Send(1, 1)
}

func (p shopper) Receive(s errands, m model.Message[int]) (errands, []model.Message[int]) {
	if m.Body < 0 {
		return s, nil
	}
	if s.IsCharged[m.Body] {
		s.IsOverpaid = !p.ignoresRepeats
		return s, nil
	}
	s.IsCharged[m.Body], s.Done, s.Receipt = true, m.Body, p.receipt(m.Body)
	if s.Done == p.last {
		return s, model.Send(1, -m.Body)
	}
	return s, model.Send(1, m.Body+1)
}

func TestAFixMustNotStopEarly(t *testing.T) {
	twin := func(p shopper) explorer.Twin {
		once := model.EachAgent("charged once", func(_ model.ID, s errands) error {
			if s.IsOverpaid {
				return errors.New("it is charged again")
			}
			return nil
		})
		budgets := map[model.Budget]int{model.Duplicates: 1}
		return explorer.Twin{System: model.System{Agents: []model.Node{model.Of(p)}, Budgets: budgets, Properties: []model.Property{once}}}
	}
	each := func(n int) int { return n }
	for name, c := range map[string]struct {
		fixed shopper
		says  string
	}{
		"a real fix":             {shopper{true, 3, each}, ""},
		"one receipt for all":    {shopper{true, 3, func(n int) int { return n / 3 * 3 }}, ""},
		"other numbers":          {shopper{true, 3, func(n int) int { return 100 + n }}, ""},
		"stops after the first":  {shopper{true, 1, each}, "the value 3 of Done of agent 1"},
		"stops before the third": {shopper{true, 2, each}, "the value 3 of Done of agent 1"},
	} {
		pair := Twins{Broken: twin(shopper{false, 3, each}), Fixed: twin(c.fixed)}
		wantFailure(t, name, checkTwins(t.Context(), t, pair, time.Minute), c.says)
	}
}

type quorum struct {
	Acks int
	From [4]bool
}

// collector has three acks on their way, and commits at the second. It sends the commit again for the third, unless it is fixed.
type collector struct{ isFixed bool }

func (collector) Fresh(model.ID, []model.ID, int) (quorum, []model.Message[int]) {
	return quorum{}, slices.Concat(model.Send(1, 1), model.Send(1, 2), model.Send(1, 3))
}

func (c collector) Receive(s quorum, m model.Message[int]) (quorum, []model.Message[int]) {
	if m.Body == 0 || c.isFixed && (s.Acks >= 2 || s.From[m.Body]) {
		return s, nil
	}
	s.Acks, s.From[m.Body] = s.Acks+1, true
	if s.Acks < 2 {
		return s, nil
	}
	return s, model.Send(1, 0)
}

func TestAFixMayIgnoreWhatComesAfterADecision(t *testing.T) {
	twin := func(c collector) explorer.Twin {
		hasQuorum := model.EachAgent("two have answered", func(_ model.ID, s quorum) error {
			if s.Acks >= 2 && len(slices.DeleteFunc(s.From[:], func(has bool) bool { return !has })) < 2 {
				return errors.New("one is counted twice")
			}
			return nil
		})
		budgets := map[model.Budget]int{model.Duplicates: 1}
		return explorer.Twin{System: model.System{Agents: []model.Node{model.Of(c)}, Budgets: budgets, Properties: []model.Property{hasQuorum}}}
	}
	wantFailure(t, "the fix", checkTwins(t.Context(), t, Twins{Broken: twin(collector{}), Fixed: twin(collector{true})}, time.Minute), "")
}
