package shardmove

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// paths has a path to a violation for each mistake. A step is a prefix of what describe returns.
var paths = map[Mistake]struct{ property, steps string }{
	sessionsStayBehind: {"stored once", `
		5>2 request, 1 rebalance, 1>2 freeze, 2>4 install, 4>1 staged, 1>4 decision, 5 retry,
		5>2 request, 2>5 notHere, 5>1 lookup, 1>5 routes, 5>4 request, 4>5 response`},
	freezeInMemory: {"one owner", `
		1 rebalance, 1>2 freeze, 2 restarts, 2>4 install, 4>1 staged, 1>4 decision`},
	stagedOfAnyEpoch: {"stored once", `
		1 rebalance, 1>2 freeze, 2>4 install, 1 deadline, 1>2 decision, 2>1 settled, 5>2 request,
		2>5 response, 1 rebalance, 1>2 freeze, 4>1 staged, 1>4 decision {{carts 2}`},
	installRepeats: {"stored once", `
		1 rebalance, 1 resend, 1>2 freeze, 1>2 freeze, 2>4 install, 4>1 staged, 1>4 decision,
		5>2 request, 2>5 notHere, 5>1 lookup, 1>5 routes, 5>4 request, 4>5 response, 2>4 install,
		1 resend, 1>4 decision`},
	noTombstone: {"one owner", `
		1 rebalance, 1>2 freeze, 2>4 install, 4>1 staged, 1 resend, 1>4 decision, 4>1 settled,
		1 rebalance, 1>4 freeze, 4>2 install, 2>1 staged, 1>2 decision {{carts 2},
		1>4 decision {{carts 2}, 1>4 decision {{carts 1}`},
	recoveryAborts: {"one owner", `
		1 rebalance, 1>2 freeze, 2>4 install, 4>1 staged, 1>4 decision, 1 restarts,
		1>2 decision {{carts 1} 2}`},
	frozenServesReads: {"reads own writes", `
		5>2 request, 2>5 response, 1 rebalance, 1>2 freeze, 5>2 request, 2>5 notHere, 5>1 lookup,
		2>4 install, 4>1 staged, 1>4 decision, 5 retry, 5>2 request, 2>5 notHere, 5>1 lookup,
		1>5 routes {map[carts:4, 5>4 request, 4>5 response, 1>5 routes, 5>2 request, 2>5 response`},
	leftoverCopyReused: {"stored once", `
		1 rebalance, 1>2 freeze, 2>4 install, 1 deadline, 1>2 decision, 2>1 settled, 5>2 request,
		2>5 response, 1 rebalance, 1>2 freeze, 2>4 install, 4>1 staged {{carts 2},
		1>4 decision {{carts 2}`},
	lastRequestOnly: {"stored once", `
		5 retry, 5>2 request, 2>5 response, 5>2 request {2, 5>2 request {1`},
	decisionOfAnyEpoch: {"stored once", `
		5>2 request, 2>5 response, 1 rebalance, 1>2 freeze, 2>4 install, 4>1 staged, 1>4 decision,
		4>1 settled, 1 rebalance, 1>4 freeze, 4>2 install, 1>2 decision, 2>1 staged, 1>2 decision`},
}

func describe(m model.Move) string {
	switch m.Kind {
	case model.Deliver:
		_, name, _ := strings.Cut(fmt.Sprintf("%T", m.Body), ".")
		return fmt.Sprintf("%d>%d %s %v", m.From, m.To, name, m.Body)
	case model.Act:
		return fmt.Sprintf("%d %s", m.To, m.Action)
	case model.Restart:
		return fmt.Sprintf("%d restarts", m.To)
	}
	return m.Label()
}

// candidates returns the moves that a step may mean. That is faster than computing all moves.
func candidates(s *stepper.Stepper, state stepper.State, step string) ([]stepper.Choice, error) {
	first := model.ID(step[0] - '0')
	switch {
	case strings.Contains(step, "restarts"):
		return s.Make(state, model.Restart, first, nil)
	case step[1] != '>':
		return s.Make(state, model.Act, first, nil)
	}
	var all []stepper.Choice
	for _, e := range state.Envelopes() {
		if state.Sender(e) == first && e.To == model.ID(step[2]-'0') {
			choices, err := s.Make(state, model.Deliver, e.To, &e)
			if err != nil {
				return nil, err
			}
			all = append(all, choices...)
		}
	}
	return all, nil
}

// follow takes the steps until a property is violated or a step is not possible. It returns how
// many it has taken, and the violations.
func follow(t *testing.T, mistake Mistake, steps []string) (int, []stepper.Failure) {
	t.Helper()
	sys := System(mistake)
	s, err := stepper.New(&sys, 0)
	if err != nil {
		t.Fatal(err)
	}
	state, err := s.Start()
	if err != nil {
		t.Fatal(err)
	}
	for i, step := range steps {
		step = strings.TrimSpace(step)
		choices, err := candidates(s, state, step)
		if err != nil {
			t.Fatal(err)
		}
		at := slices.IndexFunc(choices, func(c stepper.Choice) bool {
			return strings.HasPrefix(describe(c.Move), step)
		})
		if at < 0 {
			return i, nil
		}
		state = choices[at].Next
		if failures := s.Failures(state); len(failures) > 0 {
			return i + 1, failures
		}
	}
	return len(steps), nil
}

func TestMistakes(t *testing.T) {
	for _, mistake := range Mistakes {
		t.Run(string(mistake), func(t *testing.T) {
			path := paths[mistake]
			steps := strings.Split(path.steps, ",")
			taken, failures := follow(t, mistake, steps)
			if taken < len(steps) || len(failures) == 0 || failures[0].Property != path.property {
				t.Fatalf("got %v, want %q; steps left: %q", failures, path.property, steps[taken:])
			}
			t.Logf("after %d moves: %v", taken, failures[0])
			if _, failures := follow(t, "", steps); len(failures) > 0 {
				t.Errorf("the correct design fails too: %v", failures)
			}
		})
	}
}
