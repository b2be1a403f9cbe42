package rollouts

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/scenario"
)

// In the random systems of this file, a client calls one of three nodes. Its request follows a route
// through nodes and their players, and the last node answers. Each version has a field that the
// other lacks, and sets it in some messages. A node panics if its player's answer lacks that value.
// In some systems, both fields are optional.

const (
	members   = 3
	gatewayID = model.ID(members + 1)
	clientID  = model.ID(members + 2)
)

// agent is an agent without a disk, made of functions.
type agent[S, M any] struct {
	receive func(s S, m model.Message[M]) (S, []model.Message[M])
	actions []model.Action[S, M]
}

func (agent[S, M]) Fresh(model.ID, []model.ID, int) (s S, _ []model.Message[M]) { return s, nil }
func (a agent[S, M]) Receive(s S, m model.Message[M]) (S, []model.Message[M])   { return a.receive(s, m) }
func (a agent[S, M]) Actions() []model.Action[S, M]                             { return a.actions }

// progress says how far a request has come.
type progress struct {
	Route, Hop int
	Client     model.ID
}

type (
	oldParcel struct {
		At     progress
		Legacy int
		Note   int `caulk:"optional"`
	}
	newParcel struct {
		At    progress
		Extra int
		Hint  int `caulk:"optional"`
	}
)

// hop is a message of a route.
type hop struct {
	to      model.ID
	setsOwn [2]bool // by version: whether the message has a value in the field that the other lacks
}

// route begins with the request of the client, and ends with the answer.
type route []hop

func (r route) home() model.ID { return r[0].to }

// forwardsOwnField reports whether the answer comes from another node, with a field that the home
// can lack. The home skips an optional one, but in a search no client does.
func (r route) forwardsOwnField() bool {
	return r[len(r)-2].to != r.home() && r[len(r)-1].setsOwn != [2]bool{}
}

func randomRoute(rng *rand.Rand, home model.ID) route {
	// Messages between two nodes rarely have such a field, or nearly all systems would be violated.
	next := func(to model.ID, odds int) hop { return hop{to, [2]bool{rng.IntN(odds) == 0, rng.IntN(odds) == 0}} }
	r, at := route{next(home, 3)}, home
	for range rng.IntN(4) {
		if rng.IntN(2) == 0 {
			r = append(r, next(gatewayID, 3), next(at, 3))
			continue
		}
		at = model.ID(1 + rng.IntN(members))
		r = append(r, next(at, 12))
	}
	return append(r, next(clientID, 3))
}

// build is one version of a random system.
type build[M any] struct {
	routes  []route
	version int // 0 or 1
	pack    func(at progress, own int) M
	unpack  func(M) (at progress, own int)
}

func builds(routes []route, isOptional bool) (older build[oldParcel], newer build[newParcel]) {
	older = build[oldParcel]{
		routes: routes, version: 0,
		pack:   func(at progress, own int) oldParcel { return oldParcel{At: at, Legacy: own} },
		unpack: func(p oldParcel) (progress, int) { return p.At, p.Legacy + p.Note },
	}
	newer = build[newParcel]{
		routes: routes, version: 1,
		pack:   func(at progress, own int) newParcel { return newParcel{At: at, Extra: own} },
		unpack: func(p newParcel) (progress, int) { return p.At, p.Extra + p.Hint },
	}
	if isOptional {
		older.pack = func(at progress, own int) oldParcel { return oldParcel{At: at, Note: own} }
		newer.pack = func(at progress, own int) newParcel { return newParcel{At: at, Hint: own} }
	}
	return older, newer
}

func (b build[M]) message(at progress) model.Message[M] {
	h, own := b.routes[at.Route][at.Hop], 0
	if h.setsOwn[b.version] {
		own = 1
	}
	if h.to == clientID {
		h.to = at.Client
	}
	return model.Message[M]{To: h.to, Body: b.pack(at, own)}
}

// pass is what a node or the gateway does with a message.
func (b build[M]) pass(m model.Message[M]) []model.Message[M] {
	at, own := b.unpack(m.Body)
	if m.From == gatewayID && b.routes[at.Route][at.Hop].setsOwn[b.version] && own == 0 {
		panic("the answer is not that of this node's player")
	}
	if at.Hop == 0 {
		at.Client = m.From
	}
	at.Hop++
	return []model.Message[M]{b.message(at)}
}

func (b build[M]) system() model.System {
	type calling struct{ HasCalled, HasAnswer bool }
	passer := model.Of(agent[struct{}, M]{receive: func(s struct{}, m model.Message[M]) (struct{}, []model.Message[M]) {
		return s, b.pass(m)
	}})
	client := agent[calling, M]{receive: func(calling, model.Message[M]) (calling, []model.Message[M]) { return calling{true, true}, nil }}
	for i := range b.routes {
		client.actions = append(client.actions, model.Action[calling, M]{
			Name: fmt.Sprint("call ", i), Kind: model.Input,
			Do: func(s calling) (calling, []model.Message[M], bool) {
				return calling{HasCalled: true}, []model.Message[M]{b.message(progress{Route: i})}, !s.HasCalled
			},
		})
	}
	return model.System{
		Name:   "routes",
		Agents: []model.Node{passer, passer, passer, model.Named("gateway", passer), model.Named("client", model.Of(client))},
		Lossy:  true,
		Properties: []model.Property{model.Sometimes("the client is answered", func(v model.View) bool {
			return model.StateOf[calling](v, clientID).HasAnswer
		})},
	}
}

// realNode is a running node with the requests of its version.
type realNode struct {
	*runner.Node
	request func(route int) any
}

func (b build[M]) start(t *testing.T, id model.ID, transport runner.Transport) realNode {
	play := func(_ context.Context, m model.Message[M]) ([]M, error) { return []M{b.pass(m)[0].Body}, nil }
	n, err := runner.Start(runner.Config{
		System: b.system(), Self: id, Version: 1 + b.version, Cluster: "test", Transport: transport, Log: func(string) {},
		Outside: map[string]runner.Player{"gateway": runner.Play(1, play), "client": {}},
	})
	if err != nil {
		t.Fatal(err)
	}
	return realNode{n, func(route int) any { return b.message(progress{Route: route}).Body }}
}

// wires is a transport in memory.
type wires struct{ nodes sync.Map }

func (w *wires) Send(_ context.Context, to model.ID, packet []byte) error {
	n, isUp := w.nodes.Load(to)
	if !isUp {
		return runner.ErrStopped
	}
	return n.(realNode).Receive(packet)
}

// answersAll reports whether real nodes answer each request. Bit i of upgraded is for agent i+1.
func answersAll(t *testing.T, older build[oldParcel], newer build[newParcel], upgraded int) bool {
	answersAll := true
	synctest.Test(t, func(t *testing.T) {
		var w wires
		var nodes []realNode
		for i, id := range model.IDs(members) {
			start := older.start
			if upgraded>>i&1 == 1 {
				start = newer.start
			}
			nodes = append(nodes, start(t, id, &w))
			w.nodes.Store(id, nodes[i])
		}
		for i, r := range older.routes {
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			home := nodes[r.home()-1]
			_, err := home.Call(ctx, home.request(i))
			answersAll = answersAll && err == nil
			cancel()
		}
		for _, n := range nodes {
			n.Stop()
			if err := n.Wait(); err != nil {
				t.Error(err)
			}
		}
	})
	return answersAll
}

// isKnowable reports whether the search can tell that each answer comes from the node that the
// client has called: there is only one, or each answers at once.
func isKnowable(routes []route) bool {
	return len(routes) == 1 || !slices.ContainsFunc(routes, func(r route) bool { return len(r) > 2 })
}

func TestRandomRolloutsAgreeWithRealNodes(t *testing.T) {
	longtest.RequireOrRace(t)
	compare(t, longtest.Scale(40, 400), false, "holds, works: true", "violated, works: false", "other-version, works: false")
}

func TestRandomRolloutsWithOptionalFields(t *testing.T) {
	compare(t, longtest.Scale(12, 100), true, "holds, works: true")
}

// compare tries so many systems, among whose results the wanted ones must be.
func compare(t *testing.T, systems int, isOptional bool, wanted ...string) {
	results := map[string]int{}
	for seed := range systems {
		rng := rand.New(rand.NewPCG(uint64(seed), 0))
		var routes []route
		for _, i := range rng.Perm(members)[:1+rng.IntN(2)] {
			routes = append(routes, randomRoute(rng, model.ID(i+1)))
		}
		older, newer := builds(routes, isOptional)
		works := true
		for upgraded := 0; works && upgraded < 1<<members; upgraded++ {
			works = answersAll(t, older, newer, upgraded)
		}

		if isOptional && !works {
			t.Errorf("seed %d: real nodes do not skip an optional field; the routes are %v", seed, routes)
		}

		rollout := scenario.Rollout{Outside: []string{"gateway", "client"}, Added: []string{"newParcel.Extra", "newParcel.Hint"}}
		sys, err := scenario.Rolling(older.system(), newer.system(), rollout)
		if err != nil {
			t.Fatal(err)
		}
		r, err := explorer.Explore(t.Context(), sys, explorer.Options{Workers: 1})
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		result := string(r.Verdict)
		if len(r.Caveats) > 0 {
			result = string(r.Caveats[0].Kind)
		}
		allowed := []string{"violated", "other-version"}
		canLoseField := isOptional && slices.ContainsFunc(routes, route.forwardsOwnField)
		switch {
		case works && isKnowable(routes) && !canLoseField:
			allowed = []string{"holds"}
		case works:
			allowed = []string{"holds", "other-version"}
		}
		if works && len(r.Notes) > 0 {
			t.Errorf("seed %d: both versions do the same, but the notes are %q", seed, r.Notes)
		}
		if !slices.Contains(allowed, result) {
			t.Errorf("seed %d: the search says %s, want one of %q: real nodes work: %t; the routes are %v", seed, result, allowed, works, routes)
		}
		results[fmt.Sprint(result, ", works: ", works)]++
	}
	t.Log(results)
	for _, result := range wanted {
		if results[result] == 0 {
			t.Errorf("no system has the result %q", result)
		}
	}
}
