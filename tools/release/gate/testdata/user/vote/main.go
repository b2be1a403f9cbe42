// Vote checks an election with package live. Stored files belong to this program: do not change it.
package main

import (
	"errors"
	"os"

	"github.com/caulk-go/caulk/cli"
	"github.com/caulk-go/caulk/live"
	"github.com/caulk-go/caulk/model"
)

func main() { os.Exit(cli.Main(algorithms())) }

type letter struct {
	To      model.ID
	Granted bool
}

// server votes once. With the vote of server 3, a candidate leads.
type server struct {
	id, vote, saved model.ID
	leads           bool
	outbox          []letter
}

type (
	send = live.Send[letter]
	step = live.Step[server, letter]
)

func (s *server) campaign(send) {
	if s.vote == 0 && s.id != 3 {
		s.vote = s.id
		s.outbox = append(s.outbox, letter{To: 3})
	}
}

func (s *server) receive(m model.Message[letter], _ send) {
	if m.Body.Granted {
		s.leads = true
	} else if s.vote == 0 {
		s.vote = m.From
		s.outbox = append(s.outbox, letter{To: m.From, Granted: true})
	}
}

func algorithms() []model.Algorithm {
	save := step{Name: "save", Do: func(s *server, _ send) { s.saved = s.vote }}
	post := step{Name: "send", Do: func(s *server, send send) {
		for _, l := range s.outbox {
			send(l.To, l)
		}
		s.outbox = nil
	}}
	return []model.Algorithm{
		{Name: "vote", Make: func(model.Config) model.System { return system(save, post) }},
		{Name: "hasty", Make: func(model.Config) model.System { return system(post, save) }},
	}
}

func system(steps ...step) model.System {
	nodes := live.New(live.Adapter[server, letter]{
		New: func(self model.ID, _ []model.ID) *server { return &server{id: self} },
		Restart: func(self model.ID, _ []model.ID, old *server) *server {
			return &server{id: self, vote: old.saved, saved: old.saved}
		},
		Receive: (*server).receive,
		Actions: []live.Action[server, letter]{{Name: "campaign", Kind: model.Timer, Do: (*server).campaign}},
		Loop:    live.Loop[server, letter]{When: func(s *server) bool { return len(s.outbox) > 0 }, Steps: steps, Split: true},
	})
	return model.System{
		Agents:  nodes.Agents(3),
		Restart: []model.ID{3},
		Budgets: map[model.Budget]int{model.Restarts: 1},
		Properties: []model.Property{model.Always("one leader", func(v model.View) error {
			if nodes.Object(v, 1).leads && nodes.Object(v, 2).leads {
				return errors.New("servers 1 and 2 lead")
			}
			return nil
		})},
	}
}
