// Package resend is a client that sends its unanswered commands again after a reconnect.
package resend

import (
	"fmt"

	"github.com/caulk-go/caulk/model"
)

const doc = `A client, agent 2, sends commands to a server, agent 1, over a TCP connection,
without waiting for their answers. Each command adds 1 to a counter. When the
client learns that the connection has broken, it sends all unanswered commands
again.

The client cannot know whether the break has lost a command, or only its answer.
So commands are numbered, and the server answers a repeated one without
executing it.

In resend-twice, the server executes every command that it receives.

Labels: the counter; how many commands were answered, of those that were issued.`

// Algorithms lists the algorithm, followed by its broken twin.
func Algorithms() []model.Algorithm {
	right := entry("resend", "commands that are sent again after a reconnect, and executed once", server{})
	broken := entry("resend-twice", "resend whose server does not look at the numbers of commands", server{repeats: true})
	right.Twins, broken.Twins = []string{broken.Name}, []string{right.Name}
	broken.Bug = "the connection breaks, and only the answer is lost: the client sends its command again"
	return []model.Algorithm{right, broken}
}

func entry(name, summary string, s server) model.Algorithm {
	return model.Algorithm{
		Name: name, Summary: summary, Doc: doc,
		Source: `redis/lettuce, issue 1310, "Introduce command replay filter to avoid command replaying after reconnect" (2020), for the client`,
		Params: []model.Param{{Name: "commands", Doc: "how many commands the client issues", Default: 3, Min: 1, Max: 9, IsSize: true}},
		Make: func(c model.Config) model.System {
			commands := c.Params["commands"]
			return model.System{
				Agents:     []model.Node{model.Named("server", model.Of(s)), model.Named("client", model.Of(client{commands}))},
				Network:    model.TCP,
				Budgets:    map[model.Budget]int{model.Disconnects: 2},
				Properties: properties(commands),
				Bodies:     []any{add{}, done{}},
			}
		},
	}
}

const serverID, clientID model.ID = 1, 2

type message = model.Message[any]

// The messages. Commands have the numbers 1, 2, 3 and so on.
type (
	add  struct{ Number int }
	done struct{ Number int }
)

// counter is the state of the server.
type counter struct {
	Value int
	Last  int // the highest number that it has executed
}

type server struct {
	repeats bool // the bug: it executes a command again
}

func (server) Fresh(model.ID, []model.ID, int) (counter, []message) { return counter{}, nil }

func (a server) Receive(s counter, m message) (counter, []message) {
	number := m.Body.(add).Number
	if number > s.Last || a.repeats {
		s.Value++
	}
	s.Last = max(s.Last, number)
	return s, m.Reply(done{number})
}

func (server) Label(s counter) string { return fmt.Sprintf("%d:", s.Value) }

// pipeline is the state of the client.
type pipeline struct{ Issued, Answered int }

type client struct{ commands int }

func (client) Fresh(model.ID, []model.ID, int) (pipeline, []message) { return pipeline{}, nil }

func (c client) Actions() []model.Action[pipeline, any] {
	issue := func(s pipeline) (pipeline, []message, bool) {
		s.Issued++
		return s, model.Send[any](serverID, add{s.Issued}), s.Issued <= c.commands
	}
	return []model.Action[pipeline, any]{{Name: "issue", Kind: model.Input, Do: issue}}
}

func (client) Receive(s pipeline, m message) (pipeline, []message) {
	s.Answered = m.Body.(done).Number
	return s, nil
}

// Disconnected sends the unanswered commands on the next connection.
func (client) Disconnected(s pipeline, b model.Break) (_ pipeline, sent []message) {
	for number := s.Answered + 1; number <= s.Issued; number++ {
		sent = append(sent, message{To: b.Peer, Body: add{number}})
	}
	return s, sent
}

func (client) Label(s pipeline) string { return fmt.Sprintf("%d/%d", s.Answered, s.Issued) }

func properties(commands int) []model.Property {
	once := model.Always("each command is executed once", func(v model.View) error {
		if s := model.StateOf[counter](v, serverID); s.Value != s.Last {
			return fmt.Errorf("the counter is %d after command %d", s.Value, s.Last)
		}
		return nil
	})
	once.Doc = "the counter equals the number of the last command that the server has executed"
	answered := model.Sometimes("all are answered", func(v model.View) bool {
		return model.StateOf[pipeline](v, clientID).Answered == commands
	})
	return []model.Property{once, answered}
}
