package walk_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

type letter string

func (l letter) Kind() string { return string(l) }

// writer sends its letters to agent 2, in the order of a text: at the start, or in the action of that name. It counts its steps.
type writer struct{ atStart string }

func letters(text string) (sent []model.Message[letter]) {
	for _, r := range text {
		sent = append(sent, model.Message[letter]{To: 2, Body: letter(r)})
	}
	return sent
}

func (w writer) Fresh(model.ID, []model.ID, int) (int, []model.Message[letter]) {
	return 0, letters(w.atStart)
}
func (writer) Receive(n int, _ model.Message[letter]) (int, []model.Message[letter]) {
	return n + 1, nil
}
func (writer) Actions() (actions []model.Action[int, letter]) {
	for _, text := range []string{"A", "B", "BA"} {
		actions = append(actions, model.Action[int, letter]{Name: text, Do: func(n int) (int, []model.Message[letter], bool) { return n + 1, letters(text), true }})
	}
	return actions
}

// crier sends B and then A to two agents, in the order of a map.
type crier struct {
	writer
	peers model.IDSet
}

func (c crier) Actions() []model.Action[int, letter] {
	return []model.Action[int, letter]{{Name: "cry", Do: func(n int) (_ int, sent []model.Message[letter], _ bool) {
		for id := range c.peers {
			sent = append(sent, model.Message[letter]{To: id, Body: "B"}, model.Message[letter]{To: id, Body: "A"})
		}
		return n + 1, sent, true
	}}}
}

func TestABroadcastOverAMapKeepsTheOrderForEachReceiver(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(crier{peers: model.IDSet{2: true, 3: true}}), model.Of(writer{}), model.Of(writer{})}}
	for order, want := range map[string]int{"BA": 0, "AB": 2} {
		path := []trace.Step{{Label: "cry 1"}}
		for _, r := range order {
			path = append(path, trace.Step{Label: model.Move{Kind: model.Deliver, From: 1, To: 2, Body: letter(r)}.Label()})
		}
		if got := along(&sys, path, "").Steps[2].Overtaken; got != want {
			t.Errorf("%s: the second letter is overtaken in step %d, want %d", order, got, want)
		}
	}
}

func TestUnusualDeliveries(t *testing.T) {
	for _, c := range []struct {
		name    string
		network model.Network
		atStart string
		moves   string // an action, <LETTER for a delivery, or +LETTER for a duplicate
		want    []string
	}{
		{"in order", model.Bag, "", "A B <A <B", nil},
		{"overtaken", model.Bag, "", "A B <B <A", []string{"(sent in move 1; overtaken by the B of move 3)"}},
		{"in the order of one handler", model.Bag, "", "BA <B <A", nil},
		{"against the order of one handler", model.Bag, "", "BA <A <B", []string{"(sent in move 1; overtaken by the A of move 2)"}},
		{"in the order of the start", model.Bag, "BA", "<B <A", nil},
		{"equal messages at the start", model.Set, "AAB", "<B <A", []string{"(sent at the start; overtaken by the B of move 1)"}},
		{"against the order of the start", model.Bag, "BA", "<A <B", []string{"(sent at the start; overtaken by the A of move 1)"}},
		{"a later copy explains one delivery", model.Bag, "", "A B <B A <A <A", []string{"(sent in move 1; overtaken by the B of move 3)"}},
		{"sent twice", model.Bag, "", "A A <A <A", nil},
		{"duplicated", model.Bag, "", "A +A <A <A", []string{"fault", "(sent in move 1; duplicate of move 3)"}},
		{"repeated by a set", model.Set, "", "A <A <A <A", slices.Repeat([]string{"(sent in move 1; duplicate of move 2)"}, 2)},
		{"sent into a set again", model.Set, "", "A <A A <A <A", []string{"(sent in move 3; duplicate of move 4)"}},
		{"a queue", model.Fifo, "", "A B A <A <B <A", nil},
	} {
		sys := model.System{Agents: []model.Node{model.Of(writer{c.atStart}), model.Of(writer{})}, Network: c.network}
		if strings.Contains(c.moves, "+") {
			sys.Budgets = map[model.Budget]int{model.Duplicates: 1}
		}
		var path []trace.Step
		for word := range strings.FieldsSeq(c.moves) {
			label := word + " 1"
			if kind, isOfMessage := map[byte]model.MoveKind{'<': model.Deliver, '+': model.Duplicate}[word[0]]; isOfMessage {
				label = model.Move{Kind: kind, From: 1, To: 2, Body: letter(word[1:])}.Label()
			}
			path = append(path, trace.Step{Label: label})
		}
		s := along(&sys, path, "")
		var got []string
		for i, step := range s.Steps {
			switch {
			case step.Agent == 0:
				t.Fatalf("%s: move %d is not possible", c.name, i+1)
			case step.Fault:
				got = append(got, "fault")
			case step.IsUnusual():
				got = append(got, s.Remark(i))
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
