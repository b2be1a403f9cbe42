package scenario_test

import (
	"errors"

	"github.com/caulk-go/caulk/model"
)

// This file has endless systems, as people write them before they know that a search must be finite.

type packet struct {
	Type string
	N    int
}

func (p packet) Kind() string { return p.Type }

type mail = []model.Message[packet]

// process is an agent that is made of functions. Those that are nil do nothing.
type process[S any] struct {
	fresh   func(self model.ID) (S, mail)
	receive func(S, model.Message[packet]) (S, mail)
	timer   string
	expire  func(S) (S, mail, bool)
}

func (p process[S]) Fresh(self model.ID, _ []model.ID, _ int) (s S, sent mail) {
	if p.fresh == nil {
		return s, nil
	}
	return p.fresh(self)
}

func (p process[S]) Receive(s S, m model.Message[packet]) (S, mail) { return p.receive(s, m) }

func (p process[S]) Actions() []model.Action[S, packet] {
	if p.expire == nil {
		return nil
	}
	return []model.Action[S, packet]{{Name: p.timer, Kind: model.Timer, Fair: true, Do: p.expire}}
}

func post(typ string, n int, to ...model.ID) (sent mail) {
	for _, id := range to {
		sent = append(sent, model.Message[packet]{To: id, Body: packet{typ, n}})
	}
	return sent
}

func require(holds bool, otherwise string) error {
	if holds {
		return nil
	}
	return errors.New(otherwise)
}

type tally struct {
	Votes     [5]bool // by ID
	Committed bool
}

// retriedCommit asks again for the votes that are missing, and commits with a number of the three.
func retriedCommit(quorum int) model.System {
	missing := func(c tally) (sent mail) {
		for id := model.ID(2); id <= 4; id++ {
			if !c.Votes[id] {
				sent = append(sent, post("Prepare", 0, id)...)
			}
		}
		return sent
	}
	coordinator := process[tally]{
		fresh: func(model.ID) (tally, mail) { return tally{}, missing(tally{}) },
		receive: func(c tally, m model.Message[packet]) (tally, mail) {
			c.Votes[m.From] = true
			c.Committed = 3-len(missing(c)) >= quorum
			return c, nil
		},
		timer:  "ask again",
		expire: func(c tally) (tally, mail, bool) { return c, missing(c), !c.Committed },
	}
	participant := model.Of(process[bool]{receive: func(_ bool, m model.Message[packet]) (bool, mail) { return true, post("Yes", 0, m.From) }})
	return model.System{
		Agents: []model.Node{model.Of(coordinator), participant, participant, participant},
		Properties: []model.Property{model.Always("all have prepared", func(v model.View) error {
			prepared := model.StateOf[bool](v, 2) && model.StateOf[bool](v, 3) && model.StateOf[bool](v, 4)
			return require(prepared || !model.StateOf[tally](v, 1).Committed, "it has committed too early")
		})},
	}
}

// eventualCommit has a property that no search on a set can prove.
func eventualCommit() model.System {
	sys := retriedCommit(3)
	sys.Properties = append(sys.Properties, model.Eventually("commits", func(v model.View) bool { return model.StateOf[tally](v, 1).Committed }))
	return sys
}

type neighbour struct {
	Self model.ID
	Max  int
}

func (n neighbour) others() (ids []model.ID) {
	for id := model.ID(1); id <= 4; id++ {
		if id != n.Self {
			ids = append(ids, id)
		}
	}
	return ids
}

func neighbours(p process[neighbour], network model.Network) model.System {
	node := model.Of(p)
	inRange := model.EachAgent("a known value", func(_ model.ID, n neighbour) error { return require(n.Max <= 4, "nobody had it") })
	return model.System{Agents: []model.Node{node, node, node, node}, Network: network, Properties: []model.Property{inRange}}
}

// flood forwards a rumour to all, and forgets to check whether it is new.
func flood(network model.Network) model.System {
	return neighbours(process[neighbour]{
		fresh: func(self model.ID) (neighbour, mail) {
			if self > 1 {
				return neighbour{Self: self}, nil
			}
			return neighbour{self, 1}, post("Rumour", 1, 2)
		},
		receive: func(n neighbour, m model.Message[packet]) (neighbour, mail) {
			n.Max = m.Body.N
			return n, post("Rumour", n.Max, n.others()...)
		},
	}, network)
}

// gossip tells the others its maximum again and again.
func gossip(network model.Network) model.System {
	return neighbours(process[neighbour]{
		fresh: func(self model.ID) (neighbour, mail) { return neighbour{self, int(self)}, nil },
		receive: func(n neighbour, m model.Message[packet]) (neighbour, mail) {
			n.Max = max(n.Max, m.Body.N)
			return n, nil
		},
		timer:  "gossip",
		expire: func(n neighbour) (neighbour, mail, bool) { return n, post("Max", n.Max, n.others()...), true },
	}, network)
}

type lockServer struct {
	Holder  model.ID
	Token   int
	Waiting []model.ID
}

// fencedLock has three clients that take a lock for ever, each time with a higher token.
func fencedLock(network model.Network) model.System {
	server := process[lockServer]{receive: func(s lockServer, m model.Message[packet]) (lockServer, mail) {
		if m.Body.Type == "Acquire" {
			s.Waiting = append(s.Waiting[:len(s.Waiting):len(s.Waiting)], m.From)
		} else {
			s.Holder = 0
		}
		if s.Holder != 0 || len(s.Waiting) == 0 {
			return s, nil
		}
		s.Holder, s.Waiting = s.Waiting[0], s.Waiting[1:]
		s.Token++
		return s, post("Grant", s.Token, s.Holder)
	}}
	client := model.Of(process[bool]{
		fresh:   func(model.ID) (bool, mail) { return false, post("Acquire", 0, 1) },
		receive: func(bool, model.Message[packet]) (bool, mail) { return true, nil },
		timer:   "finish",
		expire: func(holds bool) (bool, mail, bool) {
			return false, append(post("Release", 0, 1), post("Acquire", 0, 1)...), holds
		},
	})
	exclusive := model.EachPair("one holder", func(_ model.ID, a bool, _ model.ID, b bool) error { return require(!a || !b, "two hold the lock") })
	return model.System{Agents: []model.Node{model.Of(server), client, client, client}, Network: network, Properties: []model.Property{exclusive}}
}

// routingLoop passes a packet round for ever, and counts its hops. No agent changes.
func routingLoop(network model.Network) model.System {
	return neighbours(process[neighbour]{
		fresh: func(self model.ID) (neighbour, mail) {
			if self > 1 {
				return neighbour{Self: self}, nil
			}
			return neighbour{Self: self}, post("Data", 0, 2)
		},
		receive: func(n neighbour, m model.Message[packet]) (neighbour, mail) {
			return n, post("Data", m.Body.N+1, n.Self%4+1)
		},
	}, network)
}
