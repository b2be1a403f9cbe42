// Package rebalance models Kafka's consumer groups with the cooperative sticky assignor (KAFKA-14639, apache/kafka pull
// request 13550).
//
// Consumers join a generation, its leader assigns the partitions, and all fetch their shares. They keep their partitions
// meanwhile. A partition that must move goes to nobody at first, and its owner joins again once it has let go. The broken
// assignor believes only the claims of the highest generation. The fixed one compares generations for each partition.
//
// Left out: offsets, several topics, and static members.
package rebalance

import (
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

const coordinatorID model.ID = 1

type claim struct {
	Generation int // of the last assignment
	Owned      []int
}

type (
	join struct {
		Member string
		Claim  claim
	}
	joined struct {
		Member     string
		Generation int
		Claims     map[string]claim // only for the leader
	}
	syncGroup struct {
		Member     string
		Generation int
		Assignment map[string][]int // only from the leader
	}
	synced    struct{ Share []int }
	heartbeat struct {
		Member     string
		Generation int
	}
	alive   struct{}
	leave   struct{ Member string }
	failure struct{ Code string }
)

const (
	inProgress    = "REBALANCE_IN_PROGRESS"
	unknownMember = "UNKNOWN_MEMBER_ID"
	oldGeneration = "ILLEGAL_GENERATION"
)

type message = model.Message[any]

type member struct {
	Client    model.ID
	Claim     claim
	Share     []int
	Waits     string // "join", "sync" or nothing
	Connected bool   // on the connection of the request that waits
}

type stored struct {
	Generation int
	Leader     string
	Members    map[string]member
}

type group struct {
	Phase      string // "stable", "preparing" or "completing"
	Generation int
	Leader     string
	Members    map[string]member
	Issued     int // stands for random member IDs
	Stored     stored
}

type coordinator struct {
	generations int
	choice      model.Chooser
}

func (coordinator) Fresh(model.ID, []model.ID, int) (group, []message) {
	return group{Phase: "stable"}, nil
}

func (coordinator) Persist(g group) group { return group{Issued: g.Issued, Stored: g.Stored} }

func (coordinator) Restart(_ model.ID, _ []model.ID, _ int, g group) (group, []message) {
	g.Phase, g.Generation, g.Leader, g.Members = "stable", g.Stored.Generation, g.Stored.Leader, g.Stored.Members
	return g, nil
}

func (coordinator) Disconnected(g group, b model.Break) (group, []message) {
	for id, m := range g.Members { //tidy:unordered each member changes by itself
		if m.Client == b.Peer {
			m.Connected = false
			g.Members = with(g.Members, id, m)
		}
	}
	return g, nil
}

func (c coordinator) Actions() []model.Action[group, any] {
	return []model.Action[group, any]{{Name: "a session expires", Kind: model.Timer, Fair: true, Do: func(g group) (group, []message, bool) {
		var idle []string
		for _, id := range g.ids() {
			if g.Members[id].Waits == "" {
				idle = append(idle, id)
			}
		}
		if len(idle) == 0 {
			return g, nil, false
		}
		g, sent := c.remove(g, model.Choose(c.choice, idle...))
		return g, sent, true
	}}}
}

func (g group) ids() []string { return slices.Sorted(maps.Keys(g.Members)) }

// answer answers all requests of one kind that wait.
func (g group) answer(kind string, body func(id string) any) (_ group, sent []message) {
	for _, id := range g.ids() {
		if m := g.Members[id]; m.Waits == kind {
			if m.Connected {
				sent = append(sent, message{To: m.Client, Body: body(id)})
			}
			m.Waits, m.Connected = "", false
			g.Members = with(g.Members, id, m)
		}
	}
	return g, sent
}

func (g group) welcome(id string) any {
	j := joined{Member: id, Generation: g.Generation}
	if id == g.Leader {
		for other, m := range g.Members { //tidy:unordered it fills a map
			j.Claims = with(j.Claims, other, m.Claim)
		}
	}
	return j
}

func (c coordinator) remove(g group, id string) (group, []message) {
	g.Members = maps.Clone(g.Members)
	delete(g.Members, id)
	return c.rebalance(g)
}

func (c coordinator) rebalance(g group) (group, []message) {
	g, sent := g.answer("sync", func(string) any { return failure{inProgress} })
	g.Phase = "preparing"
	for _, m := range g.Members { //tidy:unordered any such member gives the same result
		if m.Waits != "join" {
			return g, sent
		}
	}
	if g.Generation == c.generations || len(g.Members) == 0 {
		return g, sent
	}
	g.Phase, g.Generation = "completing", g.Generation+1
	if _, ok := g.Members[g.Leader]; !ok {
		g.Leader = g.ids()[0]
	}
	g, more := g.answer("join", g.welcome)
	return g, append(sent, more...)
}

func (g group) check(id string, generation int) string {
	switch _, ok := g.Members[id]; {
	case !ok:
		return unknownMember
	case generation != g.Generation:
		return oldGeneration
	case g.Phase == "preparing":
		return inProgress
	}
	return ""
}

func (c coordinator) Receive(g group, m message) (group, []message) {
	switch b := m.Body.(type) {
	case join:
		old, ok := g.Members[b.Member]
		isSame := ok && old.Claim.Generation == b.Claim.Generation && slices.Equal(old.Claim.Owned, b.Claim.Owned)
		switch {
		case b.Member == "":
			g.Issued++
			b.Member = fmt.Sprint("m", g.Issued)
		case !ok:
			return g, m.Reply(failure{unknownMember})
		case isSame && (g.Phase == "completing" || g.Phase == "stable" && b.Member != g.Leader):
			return g, m.Reply(g.welcome(b.Member))
		}
		g.Members = with(g.Members, b.Member, member{Client: m.From, Claim: b.Claim, Waits: "join", Connected: true})
		return c.rebalance(g)
	case syncGroup:
		if code := g.check(b.Member, b.Generation); code != "" {
			return g, m.Reply(failure{code})
		}
		me := g.Members[b.Member]
		if g.Phase == "stable" {
			return g, m.Reply(synced{me.Share})
		}
		me.Waits, me.Connected = "sync", true
		g.Members = with(g.Members, b.Member, me)
		if b.Member != g.Leader {
			break
		}
		for id, other := range g.Members { //tidy:unordered each member changes by itself
			other.Share = b.Assignment[id]
			g.Members = with(g.Members, id, other)
		}
		g, sent := g.answer("sync", func(id string) any { return synced{b.Assignment[id]} })
		g.Phase, g.Stored = "stable", stored{g.Generation, g.Leader, g.Members}
		return g, sent
	case heartbeat:
		if code := g.check(b.Member, b.Generation); code != "" {
			return g, m.Reply(failure{code})
		}
		return g, m.Reply(alive{})
	case leave:
		if _, ok := g.Members[b.Member]; ok {
			return c.remove(g, b.Member)
		}
	}
	return g, nil
}

type client struct {
	Phase      string // "", "joining", "syncing", "stable", "beating" or "closed"
	Member     string
	Generation int
	Claim      claim
}

type consumer struct {
	partitions int
	isFixed    bool
}

func (consumer) Fresh(model.ID, []model.ID, int) (client, []message) { return client{}, nil }
func (consumer) Persist(client) client                               { return client{} }
func (consumer) Restart(model.ID, []model.ID, int, client) (client, []message) {
	return client{}, nil
}

func (s client) rejoin() (client, []message) {
	s.Phase = "joining"
	return s, model.Send[any](coordinatorID, join{s.Member, s.Claim})
}

func (consumer) Actions() []model.Action[client, any] {
	return []model.Action[client, any]{
		{Name: "subscribe", Kind: model.Input, Do: func(s client) (client, []message, bool) {
			next, sent := s.rejoin()
			return next, sent, s.Phase == ""
		}},
		{Name: "close", Kind: model.Input, Do: func(s client) (client, []message, bool) {
			return client{Phase: "closed"}, model.Send[any](coordinatorID, leave{s.Member}), s.Phase == "stable"
		}},
		{Name: "heartbeat", Kind: model.Timer, Fair: true, Do: func(s client) (client, []message, bool) {
			ok := s.Phase == "stable"
			s.Phase = "beating"
			return s, model.Send[any](coordinatorID, heartbeat{s.Member, s.Generation}), ok
		}},
	}
}

func (consumer) Disconnected(s client, b model.Break) (client, []message) {
	switch {
	case b.Peer != coordinatorID:
	case s.Phase == "beating":
		s.Phase = "stable"
	case s.Phase == "joining" || s.Phase == "syncing":
		return s.rejoin()
	}
	return s, nil
}

func (c consumer) Receive(s client, m message) (client, []message) {
	switch b := m.Body.(type) {
	case joined:
		s.Phase, s.Member, s.Generation = "syncing", b.Member, b.Generation
		return s, m.Reply(syncGroup{s.Member, s.Generation, c.assign(b.Claims)})
	case synced:
		hasRevoked := slices.ContainsFunc(s.Claim.Owned, func(p int) bool { return !slices.Contains(b.Share, p) })
		s.Phase, s.Claim = "stable", claim{s.Generation, b.Share}
		if hasRevoked {
			return s.rejoin()
		}
	case alive:
		s.Phase = "stable"
	case failure:
		if b.Code != inProgress { // its partitions are lost
			s.Generation, s.Claim = 0, claim{}
		}
		if b.Code == unknownMember {
			s.Member = ""
		}
		return s.rejoin()
	}
	return s, nil
}

func (c consumer) assign(claims map[string]claim) map[string][]int {
	if len(claims) == 0 {
		return nil
	}
	ids := slices.Sorted(maps.Keys(claims))
	highest := 0
	for _, id := range ids {
		highest = max(highest, claims[id].Generation)
	}
	owners := map[int]string{}
	for _, id := range ids {
		if !c.isFixed && claims[id].Generation < highest {
			continue
		}
		for _, p := range claims[id].Owned {
			if rival, ok := owners[p]; !ok || claims[id].Generation > claims[rival].Generation {
				owners[p] = id
			}
		}
	}

	// Each member keeps what it has, up to its quota. The others get the rest.
	quota, larger := c.partitions/len(ids), c.partitions%len(ids)
	shares, free := map[string][]int{}, []int{}
	for p := range c.partitions {
		id, ok := owners[p]
		if ok && len(shares[id]) == quota && larger > 0 {
			larger--
		} else if !ok || len(shares[id]) >= quota {
			free = append(free, p)
			continue
		}
		shares[id] = append(shares[id], p)
	}
	for _, p := range free {
		id := slices.MinFunc(ids, func(a, b string) int { return len(shares[a]) - len(shares[b]) })
		shares[id] = append(shares[id], p)
	}

	// A partition that moves goes to nobody in this generation.
	for id, share := range shares { //tidy:unordered each share changes by itself
		shares[id] = slices.DeleteFunc(share, func(p int) bool { return owners[p] != "" && owners[p] != id })
		slices.Sort(shares[id])
	}
	return shares
}

func with[K comparable, V any](m map[K]V, k K, v V) map[K]V {
	next := make(map[K]V, len(m)+1)
	maps.Copy(next, m)
	next[k] = v
	return next
}

// oneOwner skips consumers that have been expelled: they cannot know it yet.
func oneOwner(v model.View) error {
	g, owners := model.StateOf[group](v, coordinatorID), map[int]string{}
	for _, s := range model.StatesOf[client](v) {
		if _, ok := g.Members[s.Member]; !ok {
			continue
		}
		for _, p := range s.Claim.Owned {
			if owners[p] != "" {
				return fmt.Errorf("members %s and %s both own partition %d", owners[p], s.Member, p)
			}
			owners[p] = s.Member
		}
	}
	return nil
}

func shared(v model.View) bool {
	n := 0
	for _, s := range model.StatesOf[client](v) {
		if len(s.Claim.Owned) > 0 {
			n++
		}
	}
	return n > 1
}

// Algorithm is the broken twin, or with fixed=1 the fixed one.
var Algorithm = &model.Algorithm{
	Name: "rebalance",
	Params: []model.Param{
		{Name: "fixed", Max: 1},
		{Name: "consumers", Default: 3, Min: 2, Max: 6, IsSize: true},
		{Name: "partitions", Default: 4, Min: 2, Max: 9, IsSize: true},
		{Name: "generations", Default: 5, Min: 1, Max: 9, IsSize: true},
	},
	Make: func(c model.Config) model.System {
		agents := []model.Node{model.Named("coordinator", model.Choosing(func(choice model.Chooser) model.Node {
			return model.Of(coordinator{c.Params["generations"], choice})
		}))}
		for range c.Params["consumers"] {
			agents = append(agents, model.Named("consumer", model.Of(consumer{c.Params["partitions"], c.Params["fixed"] == 1})))
		}
		return model.System{
			Agents: agents, Network: model.TCP,
			Bodies: []any{join{}, joined{}, syncGroup{}, synced{}, heartbeat{}, alive{}, leave{}, failure{}},
			Properties: []model.Property{
				model.Always("a partition has one owner", oneOwner),
				model.Sometimes("two consumers own partitions", shared),
			},
		}.WithFaults()
	},
}
