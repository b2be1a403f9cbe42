package proofs

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

type oldOrder struct{ Amount, Coupon int }

type order struct{ Amount int }

// store has a server that adds up the amounts, and a client whose order comes from a function.
func store[M any](ordered func() M, amount func(M) int) model.System {
	server := agent[int, M]{receive: func(s int, m model.Message[M]) (int, []model.Message[M]) { return s + amount(m.Body), nil }}
	buy := func(hasBought bool) (bool, []model.Message[M], bool) {
		return true, []model.Message[M]{{To: 1, Body: ordered()}}, !hasBought
	}
	client := agent[bool, M]{actions: []model.Action[bool, M]{{Name: "buy", Do: buy}}}
	return model.System{
		Agents:     []model.Node{model.Named("server", model.Of(server)), model.Named("client", model.Of(client))},
		Properties: []model.Property{atMost(1)},
	}
}

// withoutCoupons removes the coupons, whose value for the older server is given.
func withoutCoupons(t *testing.T, value int) model.System {
	older := store(func() oldOrder { return oldOrder{1, 1} }, func(o oldOrder) int { return o.Amount + value*o.Coupon })
	newer := store(func() order { return order{1} }, func(o order) int { return o.Amount })
	sys, err := scenario.Rolling(older, newer, scenario.Rollout{Outside: []string{"client"}})
	check(t, err)
	return sys
}

// Clients have stopped sending coupons before the rollout. It relies on the promise of
// Rollout.Outside that stand-ins "behave as in the newer system from the start".
func TestStandInIsNewFromTheStart(t *testing.T) {
	run(t, withoutCoupons(t, 1), explorer.Options{}, holds)
}

// It relies on Want.Proved without any upgrade, and on the count of states if a removed field
// changes nothing.
func TestProvedWithoutUpgrades(t *testing.T) {
	want := scenario.Want{Verdict: explorer.Holds, Strict: true, States: 15, Proved: map[string]int{"max-upgrades": 0}}
	run(t, withoutCoupons(t, 0), explorer.Options{}, want)
}

// durable is an agent with a disk.
type durable[S any] struct {
	agent[S, int]
	persist func(S) S
}

func (d durable[S]) Persist(s S) S { return d.persist(s) }

func (d durable[S]) Restart(_ model.ID, _ []model.ID, _ int, kept S) (S, []number) { return kept, nil }

func keeper[S any](start S, persist func(S) S) model.System {
	a := durable[S]{persist: persist}
	a.fresh = func(model.ID, []model.ID) (S, []number) { return start, nil }
	return model.System{Agents: []model.Node{model.Of(a)}}
}

// The real build renames Wallet to Account, and no longer keeps a field. It relies on the violation
// that foretells the node's refusal.
func TestRenamedStateThatLosesAField(t *testing.T) {
	type Wallet struct{ Sum, Bonus int }
	type Account struct{ Sum, Bonus int }
	older := keeper(Wallet{1, 1}, func(s Wallet) Wallet { return s })
	newer := keeper(Account{1, 1}, func(s Account) Account { return Account{Sum: s.Sum} })
	sys, err := scenario.Rolling(older, newer, scenario.Rollout{})
	check(t, err)
	run(t, sys, explorer.Options{}, scenario.Want{Verdict: explorer.Violated, Property: "no panic"})
}

type priced struct{ Amount, Price int }

// quotes has a client that calls two servers. Each answers its own caller, in a later step.
func quotes[M any](question, answer M) model.System {
	type message = model.Message[M]
	reply := func(s int) (int, []message, bool) { return 2, []message{{To: 3, Body: answer}}, s == 1 }
	server := model.Named("server", model.Of(agent[int, M]{
		receive: func(int, message) (int, []message) { return 1, nil },
		actions: []model.Action[int, M]{{Name: "reply", Do: reply}},
	}))
	client := agent[int, M]{
		fresh:   func(model.ID, []model.ID) (int, []message) { return 0, model.ToAll(model.IDs(2), question) },
		receive: func(s int, _ message) (int, []message) { return s + 1, nil },
	}
	return model.System{Agents: []model.Node{server, server, model.Named("client", model.Of(client))}, Properties: []model.Property{atMost(2)}}
}

// Answers gain a field, and no node passes on that of another. It relies on a verdict that holds.
func TestEachNodeAnswersItsOwnCaller(t *testing.T) {
	rollout := scenario.Rollout{Outside: []string{"client"}, Added: []string{"priced.Price"}}
	sys, err := scenario.Rolling(quotes(order{1}, order{1}), quotes(priced{1, 0}, priced{1, 5}), rollout)
	check(t, err)
	run(t, sys, explorer.Options{}, holds)
}
