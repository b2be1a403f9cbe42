package walk_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// relay is a primary (1), a backup (2), a client (3), or a bystander (4). The primary answers a write before the backup has it.
type relay struct{}

type register struct {
	Self        model.ID
	Value, Read int
}

func (relay) Fresh(self model.ID, _ []model.ID, _ int) (register, []model.Message[string]) {
	if self == 3 {
		return register{Self: self}, []model.Message[string]{{To: 1, Body: "put"}}
	}
	return register{Self: self}, nil
}

func (relay) Receive(r register, m model.Message[string]) (register, []model.Message[string]) {
	switch m.Body {
	case "put":
		r.Value = 1
		return r, []model.Message[string]{{To: 2, Body: "copy"}, {To: 4, Body: "copy"}, {To: 3, Body: "ok"}}
	case "copy":
		r.Value = 1
	case "ok":
		return r, []model.Message[string]{{To: 2, Body: "get"}}
	case "get":
		return r, []model.Message[string]{{To: 3, Body: "none"}, {To: 1, Body: "late"}}
	case "none":
		r.Read = -1
	}
	return r, nil
}

func (relay) Actions() []model.Action[register, string] {
	return []model.Action[register, string]{{Name: "forget", Do: func(r register) (register, []model.Message[string], bool) {
		return register{Self: r.Self}, nil, r.Self == 1
	}}}
}

func relays() model.System {
	node := model.Of(relay{})
	return model.System{Agents: []model.Node{node, node, node, node}, Properties: []model.Property{
		model.Always("fresh", func(v model.View) error {
			if model.StateOf[register](v, 3).Read < 0 {
				return errors.New("stale")
			}
			return nil
		}),
		model.Eventually("copied", func(v model.View) bool { return model.StateOf[register](v, 2).Value == 1 }),
	}}
}

func checkEnding(t *testing.T, sys model.System, property string, path []trace.Step, want string) {
	t.Helper()
	if got := strings.Join(along(&sys, path, property).Ending(0), "\n"); got != strings.TrimPrefix(want, "\n") {
		t.Errorf("got\n%s\nwant%s", got, want)
	}
}

func delivery(link, body string) trace.Step {
	return trace.Step{Label: "{string;" + link + "}", Body: `"` + body + `"`}
}

// The property reads only the client, but that has heard from the backup. Nothing has come from the bystander, and the message
// "late" was sent after all that the primary has contributed.
func TestAStoryEndsWithTheMessagesThatWereMissed(t *testing.T) {
	put, rest := delivery("3->1", "put"), []trace.Step{delivery("1->3", "ok"), delivery("3->2", "get"), delivery("2->3", "none")}
	checkEnding(t, relays(), "fresh", append([]trace.Step{put}, rest...), `
    not delivered:
    agent 1 → agent 2  "copy"  (sent in move 1)`)
	checkEnding(t, relays(), "", append([]trace.Step{put}, rest...), "")

	// The cut also loses what is sent after it.
	sys := relays()
	sys.Budgets, sys.Cuts = map[model.Budget]int{model.Partitions: 1}, []model.Cut{{From: []model.ID{1}, To: []model.ID{2}}}
	cut := trace.Step{Label: model.Move{Kind: model.Partition, Action: sys.Cuts[0].String()}.Label()}
	checkEnding(t, sys, "fresh", append([]trace.Step{cut, put}, rest...), `
    not delivered:
    agent 1 → agent 2  "copy"  (sent in move 2; lost by move 1, cut between agent 1 and agent 2)`)
}

func TestAStuckRunEndsWithItsStates(t *testing.T) {
	sys := relays()
	sys.Crash = []model.ID{2}
	path := []trace.Step{delivery("3->1", "put"), {Label: "Crash 2"}, delivery("1->3", "ok"), delivery("1->4", "copy")}
	checkEnding(t, sys, "copied", path, `
    the last state, which can last for ever:
    agent 1            Value 1, Self 1, Read 0
    agent 2            crashed, Value 0, Self 2, Read 0
    agent 3            Value 0, Self 3, Read 0
    agent 4            Value 1, Self 4, Read 0
    not delivered:
    agent 1 → agent 2  "copy"  (sent in move 1; the receiver is down from move 2 on)
    agent 3 → agent 2  "get"  (sent in move 3; the receiver is down from move 2 on)
    cannot happen in this state, or would change nothing:
    agent 2            forget
    agent 3            forget
    agent 4            forget
    can happen, but need not, because the action is not marked Fair:
    agent 1            forget`)
	if s := along(&sys, path[:3], "copied"); s.End.Stuck != nil {
		t.Error("the run is called stuck, although a message must still arrive")
	}
}

func TestAnActionThatAnotherCanEnableIsNotGoneForGood(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(requester{})}}
	sys.Properties = []model.Property{model.Eventually("done", func(model.View) bool { return false })}
	checkEnding(t, sys, "done", nil, `
    the last state, which can last for ever:
    agent 1  false
    cannot happen in this state, or would change nothing:
    agent 1  retry
    network  the delivery of a new message, because none is on its way
    can happen, but need not, because the action is not marked Fair:
    agent 1  request`)
}

// requester can retry once it has made a request.
type requester struct{}

func (requester) Fresh(model.ID, []model.ID, int) (bool, []model.Message[string]) { return false, nil }

func (requester) Receive(waits bool, _ model.Message[string]) (bool, []model.Message[string]) {
	return waits, nil
}

func (requester) Actions() []model.Action[bool, string] {
	request := []model.Message[string]{{To: 1, Body: "get"}}
	return []model.Action[bool, string]{
		{Name: "request", Do: func(waits bool) (bool, []model.Message[string], bool) { return true, request, !waits }},
		{Name: "retry", Do: func(waits bool) (bool, []model.Message[string], bool) { return true, request, waits }},
	}
}

// The second answer adds nothing to a set.
func TestAMessageThatIsAnsweredAgainIsNotIgnored(t *testing.T) {
	sys := relays()
	sys.Network = model.Set
	put := delivery("3->1", "put")
	ok := delivery("1->3", "ok")
	again := along(&sys, []trace.Step{put, ok, ok}, "").Steps[2]
	text := strings.Join(append(again.Changes, again.Details...), "; ")
	if !strings.Contains(text, `sends "get"`) || strings.Contains(text, "is ignored") || strings.Contains(text, "does nothing") {
		t.Errorf("the second delivery is told as: %s", text)
	}
}
