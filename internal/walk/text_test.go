package walk_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

func TestNote(t *testing.T) {
	long := "Held [] → [{Knows: [1, 2, 3]}]"
	for _, tt := range []struct {
		name    string
		changes []string
		width   int
		cuts    bool
		want    string
	}{
		{"nothing", nil, 80, true, ""},
		{"all", []string{"N 0 → 1", "M 0 → 1"}, 16, true, "N 0 → 1, M 0 → 1"},
		{"no room for the second", []string{"N 0 → 1", "M 0 → 1"}, 15, true, "N 0 → 1, …"},
		{"more than two", []string{"N 0 → 1", "M 0 → 1", "K 0 → 1"}, 80, true, "N 0 → 1, M 0 → 1, …"},
		{"more than the beginning of the first", []string{long, "N 0 → 1"}, 20, true, "Held → [{Knows:…"},
		{"cut on a terminal", []string{long}, 20, true, "Held → [{Knows: [1,…"},
		{"whole elsewhere", []string{long}, 20, false, long},
		{"cut at the arrow", []string{long}, 8, true, "Held…"},
		{"a message is no change", []string{"answers Delta Whole 1"}, 15, true, "answers Delta…"},
	} {
		if got := (story.Step{Changes: tt.changes}).Note(0, tt.width, tt.cuts); got != tt.want {
			t.Errorf("%s: %q, not %q", tt.name, got, tt.want)
		}
	}
}

// acceptor copies the ballot of a prepare to its promise, but forgets this when it accepts.
type acceptor struct{}

type (
	promise  struct{ Promised, Accepted, Asked int }
	proposal struct {
		Type   string
		Ballot int
	}
)

func (m proposal) Kind() string { return m.Type }

func (acceptor) Fresh(self model.ID, _ []model.ID, _ int) (p promise, sent []model.Message[proposal]) {
	if self == 1 {
		for _, m := range []proposal{{"prepare", 1}, {"prepare", 2}, {"accept", 0}, {"accept", 3}, {"ask", 4}} {
			sent = append(sent, model.Message[proposal]{To: 2, Body: m})
		}
	}
	return p, sent
}

func (acceptor) Receive(p promise, m model.Message[proposal]) (promise, []model.Message[proposal]) {
	switch m.Body.Type {
	case "prepare":
		p.Promised = m.Body.Ballot
	case "accept":
		p.Accepted += 5
	}
	return p, nil
}

// A field that does not change can be the mistake.
func TestWhatStays(t *testing.T) {
	sys := model.System{Network: model.Fifo, Agents: []model.Node{model.Of(acceptor{}), model.Of(acceptor{})}}
	var path []trace.Step
	for _, kind := range []string{"prepare", "prepare", "accept", "accept", "ask"} {
		path = append(path, trace.Step{Label: "{" + kind + ";1->2}", From: 1, To: 2})
	}
	got := strings.Join(along(&sys, path, "").Text(0), "\n")
	want := ` 1  agent 1 → agent 2  prepare Ballot 1  Promised 0 → 1
 2  agent 1 → agent 2  prepare Ballot 2  Promised 1 → 2
 3  agent 1 → agent 2  accept Ballot 0   Accepted 0 → 5, Promised not updated (still 2)
 4  agent 1 → agent 2  accept Ballot 3   Accepted 5 → 10, Promised not updated (still 2)
 5  agent 1 → agent 2  ask Ballot 4      is ignored`
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// On a narrow terminal, a field that should have changed is not left out.
func TestFieldThatStaysIsShown(t *testing.T) {
	l := story.Step{Changes: []string{`Store [] → [{N: 1, Value: "x"}]`, "N not updated (still 0)"}}
	if got := l.Note(0, 40, true); got != "N not updated (still 0), Store → [{N: 1…" {
		t.Error(got)
	}
}
