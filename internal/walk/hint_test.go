package walk_test

import (
	"errors"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// acceptor takes the ballot of a prepare, but not that of an accept. Agent 1 sends the messages.
type acceptor struct{ sent []model.Message[proposal] }

type (
	promise  struct{ Ballot, Accepted int }
	proposal struct {
		Type   string
		Ballot int
	}
)

func (m proposal) Kind() string { return m.Type }

func (a acceptor) Fresh(self model.ID, _ []model.ID, _ int) (p promise, sent []model.Message[proposal]) {
	if self == 1 {
		return p, a.sent
	}
	return p, nil
}

func (acceptor) Receive(p promise, m model.Message[proposal]) (promise, []model.Message[proposal]) {
	switch m.Body.Type {
	case "prepare":
		p.Ballot = m.Body.Ballot
	case "accept":
		p.Accepted++
	}
	return p, nil
}

func TestTheHintNeedsEvidence(t *testing.T) {
	to := func(id model.ID, kind string, ballot int) model.Message[proposal] {
		return model.Message[proposal]{To: id, Body: proposal{kind, ballot}}
	}
	lags := func(p promise) bool { return p.Accepted > 0 && p.Ballot < 2 }
	const hint = "Ballot not updated (still 0)"
	for _, c := range []struct {
		name    string
		sent    []model.Message[proposal]
		isWrong func(promise) bool // of agent 3
		want    string
	}{
		{"the number would cure it", []model.Message[proposal]{to(2, "prepare", 2), to(3, "accept", 2)}, lags, hint},
		{"the number would not cure it", []model.Message[proposal]{to(2, "prepare", 2), to(3, "accept", 2)}, func(p promise) bool { return p.Accepted > 0 }, ""},
		{"no agent takes the number", []model.Message[proposal]{to(2, "prepare", 1), to(3, "accept", 2)}, lags, ""},
		{"the message is ignored", []model.Message[proposal]{to(2, "prepare", 2), to(3, "accept", 0), to(3, "ask", 2)}, lags, ""},
		{"the field changes later", []model.Message[proposal]{to(2, "prepare", 2), to(3, "accept", 2), to(3, "prepare", 1)}, lags, ""},
		{"the message is old", []model.Message[proposal]{to(2, "prepare", 2), to(3, "prepare", 3), to(3, "accept", 2)}, func(p promise) bool { return p.Accepted > 0 && p.Ballot > 2 }, ""},
	} {
		node := model.Of(acceptor{c.sent})
		sys := model.System{Network: model.Fifo, Agents: []model.Node{node, node, node}}
		sys.Properties = []model.Property{model.Always("p", func(v model.View) error {
			if c.isWrong(model.StateOf[promise](v, 3)) {
				return errors.New("wrong")
			}
			return nil
		})}
		var path []trace.Step
		for _, m := range c.sent {
			path = append(path, trace.Step{Label: model.Move{Kind: model.Deliver, From: 1, To: m.To, Body: m.Body}.Label()})
		}
		s, got := along(&sys, path, "p"), ""
		for _, step := range s.Steps {
			got += step.Hint
		}
		if got != c.want || !s.Agents[2].Decides {
			t.Errorf("%s: the hint is %q, want %q; agent 3 decides: %t", c.name, got, c.want, s.Agents[2].Decides)
		}
	}
}

// The field is 0 before the move and at the end, but only because a wipe has erased the update.
func TestAnUpdateThatIsLostLaterGetsNoHint(t *testing.T) {
	prepare := model.Message[proposal]{To: 2, Body: proposal{"prepare", 2}}
	node := model.Of(acceptor{[]model.Message[proposal]{prepare}})
	sys := model.System{Agents: []model.Node{node, node}, Wipe: []model.ID{2}}
	sys.Properties = []model.Property{model.Always("it remembers", func(v model.View) error {
		if len(v.InFlight()) == 0 && model.StateOf[promise](v, 2).Ballot < 2 {
			return errors.New("the promise is gone")
		}
		return nil
	})}
	path := stepsOf(model.Move{Kind: model.Deliver, From: 1, To: 2, Body: prepare.Body}.Label(), "Wipe 2")
	first := along(&sys, path, "it remembers").Steps[0]
	if first.Hint != "" || first.Changes[0] != "Ballot 0 → 2" {
		t.Errorf("the move has the changes %q, and the hint %q", first.Changes, first.Hint)
	}
}
