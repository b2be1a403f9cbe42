package runner

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/link"
)

// A Player does in reality what a stand-in does in a search: see [Config].Outside. The zero Player
// is for stand-ins that get no messages in reality, such as clients whose place [Node.Call] takes.
type Player struct {
	body   reflect.Type
	atOnce int
	play   func(context.Context, model.Message[any]) ([]any, error)
}

// Play returns a Player that calls f at most once for each message of the node's agent to a
// stand-in, after the step that has sent it is durable. The agent receives the results as messages
// from the stand-in. They reset no timer. The stand-in must be able to give the same answers, and
// must do nothing but answer the sender.
//
// An error means that the message or its answer is lost: the agent gets nothing, and the node logs
// and counts the error. So the agent must repeat what matters. A panic is not recovered.
//
// On tcp, an agent with the method Disconnected is told of each error, as a broken connection to
// the stand-in: see model.Break. Calls then pause, for a time that grows from 20 ms to 1 s.
//
// Up to atOnce calls run at a time for each stand-in; on fifo and tcp, that must be 1. The agent
// never waits for them: if more than 4,096 messages or 16 MiB wait, the oldest are dropped. When
// the node ends, ctx is cancelled, and the waiting messages and results are lost. [Node.Wait] waits
// for f.
//
// The system must be lossy, or use the network set or tcp. Unless it allows any number of losses,
// the node reports each failed, dropped or cancelled call as a fault that was not checked.
func Play[M any](atOnce int, f func(ctx context.Context, m model.Message[M]) ([]M, error)) Player {
	play := func(ctx context.Context, m model.Message[any]) (bodies []any, err error) {
		body, _ := m.Body.(M) // it can be a nil interface
		replies, err := f(ctx, model.Message[M]{From: m.From, To: m.To, Body: body})
		for _, reply := range replies {
			bodies = append(bodies, reply)
		}
		return bodies, err
	}
	return Player{reflect.TypeFor[M](), atOnce, play}
}

func (c *Config) isOutside(agent model.Node) bool {
	_, ok := c.Outside[agent.Role()]
	return ok
}

// members returns the number of agents that nodes run. The stand-ins follow them.
func (c *Config) members() int {
	if i := slices.IndexFunc(c.System.Agents, c.isOutside); i >= 0 {
		return i
	}
	return len(c.System.Agents)
}

func (c *Config) standIns() []model.ID { return c.System.Population()[c.members():] }

// players returns those of the stand-ins, in order.
func (c *Config) players() (players []link.Player) {
	for _, id := range c.standIns() {
		p := c.Outside[c.System.Node(id).Role()]
		players = append(players, link.Player{AtOnce: p.atOnce, Play: p.play})
	}
	return players
}

// logActingStandIns warns of the actions of stand-ins that have a player, which can only answer.
func (n *Node) logActingStandIns() {
	for _, id := range n.c.standIns() {
		standIn := n.c.System.Node(id)
		if n.c.Outside[standIn.Role()].play == nil || len(standIn.Actions()) == 0 {
			continue
		}
		var names []string
		for _, a := range standIn.Actions() {
			names = append(names, a.Name)
		}
		n.log.Warnf("the stand-in %s has the actions %q, but its player can only answer a call: if these send a message, send it from Receive instead",
			n.c.System.NameOf(id), names)
	}
}

func checkOutside(c *Config) error {
	sys := &c.System
	for _, role := range slices.Sorted(maps.Keys(c.Outside)) {
		if err := c.Outside[role].check(sys, role); err != nil {
			return fmt.Errorf("the player of %q in Outside: %w", role, err)
		}
	}
	for _, id := range c.standIns() {
		switch {
		case !c.isOutside(sys.Node(id)):
			return fmt.Errorf("%s comes after an agent that is Outside: put the stand-ins last, and name all their roles", sys.NameOf(id))
		case id == c.Self:
			return fmt.Errorf("%s is Outside, so no node runs it: set Self to another agent", sys.NameOf(id))
		}
	}
	return nil
}

func (p Player) check(sys *model.System, role string) error {
	coversLoss := sys.Lossy || sys.Network == model.Set || sys.Network == model.TCP
	switch {
	case role == "":
		return errors.New("the role is empty: give the stand-in one with model.Named")
	case p.play == nil: // a parameter can leave out the clients
	case !slices.ContainsFunc(sys.Agents, func(n model.Node) bool { return n.Role() == role }):
		return errors.New("no agent has this role: give it to the stand-in with model.Named")
	case p.body != sys.Agents[0].BodyType():
		return fmt.Errorf("it takes messages of the type %s, but those of the system have the type %s", p.body, sys.Agents[0].BodyType())
	case p.atOnce < 1:
		return fmt.Errorf("it cannot make %d calls at once: use at least 1", p.atOnce)
	case p.atOnce > 1 && sys.Network.Ordered():
		return fmt.Errorf("it cannot make %d calls at once on the network %s, which keeps their order: use 1", p.atOnce, sys.Network)
	case !coversLoss:
		return errors.New("a restart loses its calls, which the system does not allow: check it with Lossy, or on a set or on tcp")
	}
	return nil
}
