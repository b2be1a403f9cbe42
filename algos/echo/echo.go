// Package echo is a broadcast that tolerates a Byzantine agent: the echo step of the broadcast in Gabriel
// Bracha, "Asynchronous Byzantine Agreement Protocols", Information and Computation 75 (1987).
//
// Agent 1 sends a value to all. Each agent echoes the first value that it gets from there, and delivers a
// value that more than (n+f)/2 of the n agents have echoed. Two such quorums have more than f agents
// in common, so one of these is correct, and has echoed only one value.
package echo

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/model"
)

const doc = `Consistent broadcast among four agents, of which one is Byzantine: the traitor
can send any message to any agent, at any time, but only under its own name.

Agent 1 sends a value to all. Each correct agent echoes the first value that it
gets from agent 1, and delivers a value that three agents have echoed. No two
correct agents deliver different values, even if agent 1 is the traitor. Then,
however, some may deliver nothing.

echo-twice echoes every value that it gets. This is correct only if the sender
never changes its mind.

Labels: the values that an agent has echoed, and after a ! the one that it has
delivered. T is the traitor.`

// Algorithms lists the broadcast, followed by its broken twin.
func Algorithms() []model.Algorithm {
	correct := entry("echo", "consistent broadcast with a Byzantine agent: all deliver the same value, or none", process{})
	correct.Twins = []string{"echo-twice"}
	twice := entry("echo-twice", "echo whose agents echo every value of the sender", process{echoesAll: true})
	twice.Twins = []string{"echo"}
	twice.Bug = "a Byzantine sender sends two values, and both are echoed: two agents deliver different values"
	return []model.Algorithm{correct, twice}
}

func entry(name, summary string, p process) model.Algorithm {
	return model.Algorithm{
		Name: name, Summary: summary, Doc: doc,
		Source: `Bracha, "Asynchronous Byzantine Agreement Protocols" (1987)`,
		Params: []model.Param{{Name: "traitor", Doc: "the Byzantine agent; 1 is the sender", Default: 1, Min: 1, Max: agents}},
		Make:   func(c model.Config) model.System { return system(p, model.ID(c.Params["traitor"])) },
	}
}

const (
	agents = 4
	faulty = 1
	quorum = (agents+faulty)/2 + 1

	sender model.ID = 1
)

func system(p process, byzantine model.ID) model.System {
	s := model.System{
		Agents:     slices.Repeat([]model.Node{model.Of(p)}, agents),
		Network:    model.Set,
		Properties: []model.Property{consistent(), model.Sometimes("all deliver", allDeliver)},
		Bodies:     []any{Initial{}, Echo{}},
	}
	s.Agents[byzantine-1] = model.Named("traitor", model.Of(traitor{}))
	s.Symmetric = [][]model.ID{slices.DeleteFunc(s.Population(), func(id model.ID) bool { return id == sender || id == byzantine })}
	if byzantine != sender {
		s.Properties = append(s.Properties, authentic())
	}
	return s
}

// Message is a message between two agents. The receiver can trust its From.
type Message = model.Message[any]

// The messages.
type (
	// Initial is the value that the sender broadcasts.
	Initial struct{ Value string }

	// Echo says that its sender has got the value from the sender of the broadcast.
	Echo struct{ Value string }
)

// Detail implements model.Detailer.
func (m Initial) Detail() string { return m.Value }

// Detail implements model.Detailer.
func (m Echo) Detail() string { return m.Value }

// A correct sender broadcasts the first value. The traitor needs only one other to contradict it.
const value, otherValue = "x", "y"

// State is the state of a correct agent.
type State struct {
	Echoed    []string            // its own echoes, sorted
	Echoes    map[model.ID]string // the first echo of each agent, until a value is delivered
	Delivered string
}

type process struct {
	echoesAll bool // the bug: it echoes a second value, too
}

func (process) Fresh(self model.ID, _ []model.ID, _ int) (State, []Message) {
	if self == sender {
		return State{}, model.ToAll[any](model.IDs(agents), Initial{value})
	}
	return State{}, nil
}

// Receive echoes the value of the sender, and counts the echoes.
func (p process) Receive(s State, m Message) (State, []Message) {
	switch body := m.Body.(type) {
	case Initial:
		if m.From != sender || slices.Contains(s.Echoed, body.Value) || len(s.Echoed) > 0 && !p.echoesAll {
			return s, nil
		}
		s.Echoed = slices.Sorted(slices.Values(append(s.Echoed, body.Value)))
		return s, model.ToAll[any](model.IDs(agents), Echo(body))
	case Echo:
		if s.Delivered != "" || s.Echoes[m.From] != "" {
			return s, nil
		}
		echoes := map[model.ID]string{m.From: body.Value}
		maps.Copy(echoes, s.Echoes)
		s.Echoes = echoes
		if s.votes(body.Value) >= quorum {
			s.Delivered, s.Echoes = body.Value, nil
		}
	}
	return s, nil
}

func (s State) votes(v string) (n int) {
	for id := model.ID(1); id <= agents; id++ {
		if s.Echoes[id] == v {
			n++
		}
	}
	return n
}

func (process) Label(s State) string {
	label := "(" + strings.Join(s.Echoed, "")
	if s.Delivered != "" {
		label += "!" + s.Delivered
	}
	return label + ")"
}

// traitor is the Byzantine agent. It sends every message to every other agent at the start. The search then chooses
// which of them arrive, when, and how often, so this includes everything that it could do.
type traitor struct{}

func (traitor) Fresh(self model.ID, population []model.ID, _ int) (_ struct{}, sent []Message) {
	for _, id := range population {
		for _, body := range []any{Initial{value}, Initial{otherValue}, Echo{value}, Echo{otherValue}} {
			if id != self {
				sent = append(sent, Message{To: id, Body: body})
			}
		}
	}
	return struct{}{}, sent
}

func (traitor) Receive(s struct{}, _ Message) (struct{}, []Message) { return s, nil }

func (traitor) Label(struct{}) string { return "T" }

func consistent() model.Property {
	p := model.Always("consistent", func(v model.View) error {
		for i, s := range model.StatesOf[State](v) {
			for j, t := range model.StatesOf[State](v) {
				if s.Delivered != "" && t.Delivered != "" && s.Delivered != t.Delivered {
					return fmt.Errorf("agent %d has delivered %s, and agent %d has delivered %s", i, s.Delivered, j, t.Delivered)
				}
			}
		}
		return nil
	})
	p.Doc = "no two correct agents deliver different values"
	return p
}

func authentic() model.Property {
	p := model.Always("authentic", func(v model.View) error {
		for id, s := range model.StatesOf[State](v) {
			if s.Delivered != "" && s.Delivered != value {
				return fmt.Errorf("agent %d has delivered %s, but the sender has sent %s", id, s.Delivered, value)
			}
		}
		return nil
	})
	p.Doc = "if the sender is correct, correct agents deliver only its value"
	return p
}

func allDeliver(v model.View) bool {
	for _, s := range model.StatesOf[State](v) {
		if s.Delivered == "" {
			return false
		}
	}
	return true
}
