package walk_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// numberer sends numbered messages to the other of two agents: at an action, a restart and a notice.
type numberer struct{ peer model.ID }

func (a numberer) next(n int) (int, []model.Message[int])                        { return n + 1, model.Send(a.peer, n+1) }
func (numberer) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (numberer) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) { return n, nil }
func (numberer) Persist(n int) int                                               { return n }

func (a numberer) Restart(_ model.ID, _ []model.ID, _, n int) (int, []model.Message[int]) {
	return a.next(n)
}

func (a numberer) Actions() []model.Action[int, int] {
	return []model.Action[int, int]{{Name: "send", Kind: model.Timer, Do: func(n int) (int, []model.Message[int], bool) {
		n, sent := a.next(n)
		return n, sent, true
	}}}
}

type toldNumberer struct{ numberer }

func (a toldNumberer) Disconnected(n int, _ model.Break) (int, []model.Message[int]) {
	return a.next(n)
}

// numberers returns two agents, of which the first few have the method Disconnected.
func numberers(listeners int) *model.System {
	sys := &model.System{Network: model.TCP, Restart: model.IDs(2), Budgets: map[model.Budget]int{model.Restarts: 2, model.Disconnects: 2}}
	for i, a := range []numberer{{2}, {1}} {
		sys.Agents = append(sys.Agents, model.Of(a))
		if i < listeners {
			sys.Agents[i] = model.Of(toldNumberer{a})
		}
	}
	return sys
}

// randomPath returns a path of at most 14 moves, and the messages in flight after it.
func randomPath(t *testing.T, sys *model.System, rng *rand.Rand) (path []trace.Step, inFlight []string) {
	s, err := stepper.New(sys, 0)
	if err != nil {
		t.Fatal(err)
	}
	at, _ := s.Start()
	for range 1 + rng.IntN(14) {
		choices, err := s.Moves(at)
		if err != nil {
			t.Fatal(err)
		}
		c := choices[rng.IntN(len(choices))]
		path, at = append(path, trace.StepOf(s, c)), c.Next
	}
	for _, m := range s.Network(at) {
		inFlight = append(inFlight, fmt.Sprint(m.From, ":", m.Body))
	}
	return path, inFlight
}

var numberedRow = regexp.MustCompile(`(?m)^ *\d+  `)

func TestStoriesOfRandomBreaks(t *testing.T) {
	for seed := range longtest.Scale[uint64](150, 3000) {
		rng := rand.New(rand.NewPCG(seed, 0))
		sys := numberers(rng.IntN(3))
		sys.MaxBehind = []*int{nil, nil, new(0), new(1)}[rng.IntN(4)]
		sys.SlowRestarts, sys.TimersLast, sys.Lossy = rng.IntN(3) == 0, rng.IntN(3) == 0, rng.IntN(3) == 0
		sys.Budgets[model.Partitions] = rng.IntN(2)
		if rng.IntN(3) == 0 && !sys.SlowRestarts {
			sys.Crash = []model.ID{2}
		}
		path, want := randomPath(t, sys, rng)
		s := along(sys, path, "")
		text := strings.Join(s.Text(200), "\n")
		fail := func(format string, args ...any) {
			t.Helper()
			t.Fatalf("seed %d: %s\n%s\n%+v", seed, fmt.Sprintf(format, args...), text, s.Messages)
		}
		var got []string
		for _, m := range s.Messages {
			if m.IsUndelivered() {
				got = append(got, fmt.Sprint(m.From, ":", m.Text))
			}
			if m.Arrives > 0 && (m.Lost > 0 || m.Gone > 0 || path[m.Arrives-1].Body != m.Text) {
				fail("%+v is lost, or another message arrives", m)
			}
		}
		if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
			fail("in flight are %q, want %q", got, want)
		}
		rows := len(numberedRow.FindAllString(text, -1))
		visible := slices.DeleteFunc(slices.Clone(path), func(s trace.Step) bool { return strings.HasPrefix(s.Label, "Reconnect") })
		if rows != len(visible) || strings.Contains(text, "left out") != (rows < len(path)) {
			fail("%d rows for %d moves, of which %d can be seen", rows, len(path), len(visible))
		}
	}
}

func TestAStoryExplainsABreak(t *testing.T) {
	const leave, delivery = "Reconnect {old connection;1->2}", "{int;1->2}"
	for _, c := range []struct {
		listeners int
		labels    []string
		remarks   string // of each row
	}{
		{0, []string{"send 1", "Restart 1", delivery}, "|(agent 2 has not noticed yet)|(sent in move 1; its connection broke in move 2)"},
		{0, []string{"Restart 1", "send 2"}, "(agent 2 has not noticed yet)|"},
		{0, []string{"Restart 1", leave, delivery}, "||"},
		{0, []string{"Restart 1", leave, "Restart 1", delivery}, "||(agent 2 has not noticed yet)|(sent in move 1; its connection broke in move 3)"},
		{0, []string{"send 1", "Disconnect {idle connection;2->1}", delivery}, "|(agent 2 has not noticed yet)|(sent in move 1; its connection broke in move 2)"},
		{2, []string{"Restart 1", "Notice 1->2", delivery}, "||"},
		{2, []string{"Disconnect {idle connection;2->1}", "send 2"}, "(agent 2 has not noticed yet)|"},
	} {
		var path []trace.Step
		for _, label := range c.labels {
			path = append(path, trace.Step{Label: label, MaxBehind: 2})
		}
		s := along(numberers(c.listeners), path, "")
		if got := remarksOf(s); got != c.remarks {
			t.Errorf("%q has the remarks %q, want %q", c.labels, got, c.remarks)
		}
	}
}

func TestABreakThatOnlyLosesAMessageIsToldAsThatLoss(t *testing.T) {
	const idle, leave = "Disconnect {idle connection;2->1}", "Reconnect {old connection;1->2}"
	for _, c := range []struct {
		labels []string
		want   string // of the disconnect, which is the last but one
	}{
		{[]string{"send 1", idle, leave}, "agent 1 → agent 2: 1 is lost with the connection"},
		{[]string{"send 1", idle, "{int;1->2}"}, "agent 1: loses its connection to agent 2"},
		{[]string{"send 1", "send 1", idle, leave}, "agent 1: loses its connection to agent 2"},
	} {
		var path []trace.Step
		for _, label := range c.labels {
			path = append(path, trace.Step{Label: label, MaxBehind: 2})
		}
		s := along(numberers(0), path, "")
		number := len(path) - 1
		step := s.Step(number)
		isLost := s.Messages[0].Lost == number
		if got := step.Who + ": " + step.What; got != c.want || isLost != strings.Contains(c.want, "is lost") {
			t.Errorf("%q is told as %q, with %+v; want %q", c.labels, got, s.Messages[0], c.want)
		}
	}
}

func remarksOf(s *story.Story) string {
	var remarks []string
	for i := range s.Steps {
		remarks = append(remarks, s.Remark(i))
	}
	return strings.Join(remarks, "|")
}
