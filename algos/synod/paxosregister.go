package synod

import (
	"github.com/caulk-go/caulk/linear"
	"github.com/caulk-go/caulk/model"
)

func paxosregister() model.Algorithm {
	return model.Algorithm{
		Name:    "paxosregister",
		Summary: "a register on Paxos, with clients whose history must be linearizable",
		Doc:     paxosregisterDoc,
		Source:  madeSimple,
		Params: []model.Param{
			{Name: "clients", Doc: "clients; each writes a value, then reads", Default: 2, Min: 1, Max: 4, IsSize: true},
		},
		Make: func(c model.Config) model.System { return registerSystem(c.Params["clients"]) },
	}
}

const paxosregisterDoc = `A register on single-decree Paxos. Agents 1 to 3 are servers, the others
clients. Each client writes a value of its own to one server, and when that is
confirmed reads from the next. The server that receives the write becomes a
proposer. The value that a majority accepts is chosen, and every read returns
it.

An observer records the history of calls and returns, which must be
linearizable.

Labels: for a server the round, with p while it proposes, a once it has accepted
a proposal, d once it knows the chosen value; for a client w while it writes, r
while it reads, and a dot when it is done.`

func registerSystem(clients int) model.System {
	s := model.System{
		Properties: []model.Property{linearizable(), model.Sometimes("value chosen", valueRead)},
		Bodies:     []any{Put{}, PutOk{}, Get{}, GetOk{}, Prepare{}, Promise{}, Accept{}, Accepted{}, Chosen{}},
	}
	for range servers {
		s.Agents = append(s.Agents, model.Named("server", model.Of(server{})))
	}
	for range clients {
		s.Agents = append(s.Agents, model.Named("client", model.Of(client{})))
	}
	s.Observer = model.Observe(History{}, recordCalls, s.Population()[servers:]...)
	return s
}

// History is the history of the clients' calls and returns.
type History = linear.History[linear.RegisterCall[string], string]

// recordCalls records a return when a client receives the response that it waits for,
// and a call when it sends a request.
func recordCalls(h History, e model.Event) History {
	if e.Before != nil && e.Before != e.After {
		read, _ := e.Move.Body.(GetOk)
		h = h.Return(e.Agent, read.Value)
	}
	for _, m := range e.Sent {
		switch b := m.Body.(type) {
		case Put:
			h = h.Invoke(e.Agent, linear.Write(b.Value))
		case Get:
			h = h.Invoke(e.Agent, linear.Read[string]())
		}
	}
	return h
}

func linearizable() model.Property {
	p := linear.Property("linearizable", linear.Register(""))
	p.Doc = "the clients' history is that of one register that serves one call at a time"
	return p
}

// valueRead reports whether a server answers a read. This is Stateright's property
// "value chosen".
func valueRead(v model.View) bool {
	for _, m := range model.InFlightOf[Body](v) {
		if read, ok := m.Body.(GetOk); ok && read.Value != "" {
			return true
		}
	}
	return false
}
