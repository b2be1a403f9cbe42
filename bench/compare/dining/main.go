// Command dining checks the hygienic philosophers (Mani Chandy and Jayadev Misra, "The Drinking Philosophers Problem", ACM TOPLAS 6,
// 1984) on a ring. It is the comparison's system with a liveness property; ../../models/Dining.pml is the same for SPIN.
package main

import (
	"fmt"
	"os"
	"slices"

	"github.com/caulk-go/caulk/cli"
	"github.com/caulk-go/caulk/model"
)

func main() { os.Exit(cli.Main([]model.Algorithm{algorithm()})) }

type phase int

const (
	thinking phase = iota
	hungry
	eating
)

// seat is the state of a philosopher.
type seat struct {
	Phase phase
	Sides [2]side
}

// side is what a philosopher has of the edge to a neighbour. With the token it can ask for the fork. If it has both, the neighbour has asked.
type side struct {
	Neighbour          model.ID
	Fork, Dirty, Token bool
}

type item string

const (
	fork  item = "fork"
	token item = "token"
)

type message = model.Message[item]

type philosopher struct{}

// Fresh gives each fork, dirty, to the philosopher with the lower ID, so that nobody waits in a cycle.
func (philosopher) Fresh(self model.ID, population []model.ID, _ int) (s seat, _ []message) {
	n := model.ID(len(population))
	for i, neighbour := range []model.ID{(self+n-2)%n + 1, self%n + 1} {
		isOwner := self < neighbour
		s.Sides[i] = side{Neighbour: neighbour, Fork: isOwner, Dirty: isOwner, Token: !isOwner}
	}
	return s, nil
}

func (philosopher) Actions() []model.Action[seat, item] {
	change := func(name string, from, to phase) model.Action[seat, item] {
		return model.Action[seat, item]{Name: name, Fair: true, Do: func(s seat) (seat, []message, bool) {
			if s.Phase != from {
				return s, nil, false
			}
			s.Phase = to
			s, sent := s.settle()
			return s, sent, true
		}}
	}
	return []model.Action[seat, item]{change("get hungry", thinking, hungry), change("finish", eating, thinking)}
}

func (philosopher) Receive(s seat, m message) (seat, []message) {
	e := &s.Sides[slices.IndexFunc(s.Sides[:], func(e side) bool { return e.Neighbour == m.From })]
	if m.Body == fork {
		e.Fork = true
	} else {
		e.Token = true
	}
	return s.settle()
}

// settle gives up the dirty forks that were asked for, asks for the missing ones, and eats if it can.
func (s seat) settle() (_ seat, sent []message) {
	for i := range s.Sides {
		e := &s.Sides[i]
		if s.Phase != eating && e.Fork && e.Dirty && e.Token {
			e.Fork, e.Dirty = false, false
			sent = append(sent, message{To: e.Neighbour, Body: fork})
		}
		if s.Phase == hungry && !e.Fork && e.Token {
			e.Token = false
			sent = append(sent, message{To: e.Neighbour, Body: token})
		}
	}
	if s.Phase == hungry && s.Sides[0].Fork && s.Sides[1].Fork {
		s.Phase = eating
		s.Sides[0].Dirty, s.Sides[1].Dirty = true, true
	}
	return s, sent
}

func noNeighboursEat(id model.ID, a seat, other model.ID, b seat) error {
	if a.Sides[1].Neighbour == other && a.Phase == eating && b.Phase == eating {
		return fmt.Errorf("the neighbours %d and %d eat", id, other)
	}
	return nil
}

func firstIs(p phase) func(model.View) bool {
	return func(v model.View) bool { return model.StateOf[seat](v, 1).Phase == p }
}

func algorithm() model.Algorithm {
	return model.Algorithm{
		Name: "dining", Summary: "philosophers on a ring, who never starve",
		Agents: 3, MinAgents: 3,
		Make: func(c model.Config) model.System {
			sys := model.System{
				Agents:  slices.Repeat([]model.Node{model.Of(philosopher{})}, c.Agents),
				Network: model.Fifo,
				Properties: []model.Property{
					model.EachPair("no neighbours eat", noNeighboursEat),
					model.LeadsTo("the first eats", firstIs(hungry), firstIs(eating)),
				},
			}
			sys.AllowConcurrentCalls()
			return sys
		},
	}
}
