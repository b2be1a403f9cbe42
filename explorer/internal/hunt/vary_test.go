package hunt

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer/internal/bfs"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// auction is a setting in which clients bid at the first server. A client must not win, but it does if
// it bids after the first round and before the last.
type auction struct{ servers, clients, rounds, price int }

// bidder is any agent of an auction, so only the roles tell servers and clients apart. Its state is
// its round, or hasWon.
type bidder struct {
	auction
	isServer bool
}

const hasWon = -1

func (bidder) Fresh(model.ID, []model.ID, int) (int, []model.Message[ballot]) { return 0, nil }

func (b bidder) Receive(round int, m model.Message[ballot]) (int, []model.Message[ballot]) {
	switch {
	case b.isServer:
		return round, m.Reply(m.Body)
	case m.Body.Term == b.price+round:
		return hasWon, nil
	}
	return round, nil
}

func (b bidder) Actions() []model.Action[int, ballot] {
	if b.isServer {
		return nil
	}
	next := func(round int) (int, []model.Message[ballot], bool) {
		return round + 1, nil, round != hasWon && round < b.rounds
	}
	bid := func(round int) (int, []model.Message[ballot], bool) {
		return round, model.Send(1, ballot{b.price + round}), round > 0 && round < b.rounds
	}
	return []model.Action[int, ballot]{{Name: "next", Do: next}, {Name: fmt.Sprint("bid ", b.price), Do: bid}}
}

func (a auction) system() model.System {
	servers := slices.Repeat([]model.Node{model.Named("server", model.Of(bidder{a, true}))}, a.servers)
	clients := slices.Repeat([]model.Node{model.Named("client", model.Of(bidder{a, false}))}, a.clients)
	neverWins := model.EachAgent("never wins", func(_ model.ID, round int) error {
		if round == hasWon {
			return errors.New("it has won")
		}
		return nil
	})
	return model.System{Agents: slices.Concat(servers, clients), Properties: []model.Property{neverWins}}
}

// scriptOfWin returns the path on which the last client bids in the latest possible round, and wins.
func (a auction) scriptOfWin(t *testing.T) Script {
	t.Helper()
	const deliver = "" // a delivery has no action
	actions := append(slices.Repeat([]string{"next"}, a.rounds-1), fmt.Sprint("bid ", a.price), deliver, deliver)
	s := newSearch(t, a.system())
	var script Script
	err := run(s, func(h *hunter) error {
		p := h.start(0)
		for _, action := range actions {
			moves, _, err := h.movesAt(p)
			if err != nil {
				return err
			}
			isNext := func(m global.Move) bool {
				isOfLast := int(m.Agent) == a.servers+a.clients-1
				return m.Action == action && (action == deliver || isOfLast)
			}
			h.advance(p, moves[slices.IndexFunc(moves, isNext)])
			h.visit(p)
		}
		script = ScriptOf(s, 0) // before run removes the needless rounds
		return nil
	})
	if err != nil || !s.Checker.Properties[0].Violated() {
		t.Fatalf("the client does not win; the error is %v", err)
	}
	return script
}

func TestVaryFindsTheBugWhereFollowFails(t *testing.T) {
	small := auction{servers: 1, clients: 2, rounds: 2, price: 10}
	for name, large := range map[string]auction{
		"other bodies":             {servers: 1, clients: 2, rounds: 2, price: 20},
		"a needless round":         {servers: 1, clients: 2, rounds: 3, price: 10},
		"the last of three agents": {servers: 1, clients: 3, rounds: 2, price: 10},
		"one server less":          {servers: 2, clients: 2, rounds: 2, price: 10},
		"all at once":              {servers: 3, clients: 3, rounds: 4, price: 20},
	} {
		t.Run(name, func(t *testing.T) {
			script := large.scriptOfWin(t)
			s := newSearch(t, small.system())
			if err := Follow(s, script, false); err != nil || s.Checker.Properties[0].Violated() {
				t.Fatalf("the script needs no variation; the error is %v", err)
			}
			s = newSearch(t, small.system())
			if err := Vary(s, script, false); err != nil || !s.Checker.Properties[0].Violated() {
				t.Fatalf("no variation fails; the error is %v", err)
			}
			replay := newSearch(t, small.system())
			if err := Follow(replay, ScriptOf(s, 0), false); err != nil || !replay.Checker.Properties[0].Violated() {
				t.Errorf("the new path does not fail again; the error is %v", err)
			}
		})
	}
}

// gambler is an agent with random rules. Each rule raises its state, so its systems are finite.
type gambler struct {
	seed   uint64
	agents int
}

const jackpot = 5

func (gambler) Fresh(model.ID, []model.ID, int) (int, []model.Message[int]) { return 0, nil }

// rule returns the same outcome in each setting, apart from the receiver.
func (l gambler) rule(state, input int) (next int, sent []model.Message[int], isEnabled bool) {
	rng := rand.New(rand.NewPCG(l.seed, uint64(100*state+input)))
	next = state + 1 + rng.IntN(2)
	if next > jackpot || rng.IntN(3) == 0 {
		return state, nil, false
	}
	return next, model.Send(model.ID(1+rng.IntN(6)%l.agents), rng.IntN(3)), true
}

func (l gambler) Receive(state int, m model.Message[int]) (int, []model.Message[int]) {
	next, sent, _ := l.rule(state, 1+m.Body)
	return next, sent
}

func (l gambler) Actions() []model.Action[int, int] {
	draw := func(state int) (int, []model.Message[int], bool) { return l.rule(state, 0) }
	return []model.Action[int, int]{{Name: "draw", Do: draw}}
}

func (l gambler) system() model.System {
	hasOneWinner := model.Always("one winner", func(v model.View) error {
		winners := 0
		for _, state := range model.StatesOf[int](v) {
			winners += state / jackpot
		}
		if winners > 1 {
			return errors.New("several have won")
		}
		return nil
	})
	return model.System{Agents: slices.Repeat([]model.Node{model.Of(l)}, l.agents), Properties: []model.Property{hasOneWinner}}
}

func TestVaryInventsNoViolation(t *testing.T) {
	longtest.Require(t)
	var safe, found int
	for seed := range uint64(150) {
		large := newSearch(t, gambler{seed, 3}.system())
		if err := bfs.Explore(large); err != nil {
			t.Fatal(err)
		}
		if !large.Checker.Properties[0].Violated() {
			continue
		}
		script := ScriptOf(large, 0)
		for _, other := range []gambler{{seed, 2}, {seed + 1, 2}, {seed + 1, 3}} {
			plain := newSearch(t, other.system())
			varied := newSearch(t, other.system())
			if err := errors.Join(bfs.Explore(plain), Vary(varied, script, false)); err != nil {
				t.Fatal(err)
			}
			hasBug := plain.Checker.Properties[0].Violated()
			isReported := varied.Checker.Properties[0].Violated()
			switch {
			case isReported && !hasBug:
				t.Errorf("the script of seed %d violates %+v, which has no violation", seed, other)
			case isReported:
				found++
			case !hasBug:
				safe++
			}
		}
	}
	if safe < 20 || found < 20 {
		t.Errorf("the sample says too little: %d systems are safe, and Vary finds the bug in %d", safe, found)
	}
}
