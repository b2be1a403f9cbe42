// Package adapter runs the sequences of conform that releases have printed as values of -caulk.path.
package adapter

import (
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario/conform"
)

type message = model.Message[int]

// Agent 1 sends 1 and 2. Agent 2 keeps their sum and their number on disk.
type adder struct{}

type sums struct{ Sum, Count int }

func (adder) Fresh(self model.ID, _ []model.ID, _ int) (sums, []message) {
	if self == 1 {
		return sums{}, []message{{To: 2, Body: 1}, {To: 2, Body: 2}}
	}
	return sums{}, nil
}

func (adder) Receive(s sums, m message) (sums, []message) {
	return sums{s.Sum + m.Body, s.Count + 1}, nil
}
func (adder) Persist(s sums) sums                                               { return s }
func (adder) Restart(_ model.ID, _ []model.ID, _ int, s sums) (sums, []message) { return s, nil }

// node forgets its count in a restart if it is forgetful.
type node struct {
	sums
	isForgetful bool
}

func (n *node) Read(s *sums) { *s = n.sums }

func (n *node) Do(m model.Move) []message {
	switch {
	case m.Kind == model.Deliver:
		n.sums = sums{n.Sum + m.Body.(int), n.Count + 1}
	case m.Kind == model.Restart && n.isForgetful:
		n.Count = 0
	}
	return nil
}

// torn writes the sum and the count one after the other.
type torn struct{ node }

func (n *torn) Interrupt(m model.Move, writes int) ([]message, bool) {
	if writes == 1 {
		n.Sum += m.Body.(int)
	}
	return nil, writes < 2
}

func check(t *testing.T, want string, create func() conform.Node[sums, int]) {
	sys := model.System{
		Agents:  []model.Node{model.Named("sender", model.Of(adder{})), model.Named("adder", model.Of(adder{}))},
		Restart: []model.ID{2}, Budgets: map[model.Budget]int{model.Restarts: 1},
	}
	ofAgent := func(*testing.T, model.ID) conform.Node[sums, int] { return create() }
	conform.Check(t, sys, ofAgent, conform.Options{Role: "adder", WantDifference: want})
}

func TestForgetful(t *testing.T) {
	check(t, "Count", func() conform.Node[sums, int] { return &node{isForgetful: true} })
}

func TestTorn(t *testing.T) {
	check(t, "differs", func() conform.Node[sums, int] { return new(torn) })
}

// A command from a log or a ticket must still run its sequence, and show the difference.
func TestPrintedCommands(t *testing.T) {
	stored, err := os.ReadFile("testdata/words.json")
	if err != nil {
		t.Fatal(err)
	}
	var words map[string]string // by the name of the test
	if err := json.Unmarshal(stored, &words); err != nil {
		t.Fatal(err)
	}
	for test, word := range words {
		t.Run(test, func(t *testing.T) {
			out, err := exec.Command(os.Args[0], "-test.v", "-test.run=^"+test+"$", "-caulk.path="+word).CombinedOutput()
			if err != nil || !strings.Contains(string(out), "differs from the model") {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
}
