package chainlog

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
	batchOfOldEpoch: {"commits agree", `
		5>2 write, 1 suspect 3, 1 suspect 2, 1>4 config, 1>4 config, 1>6 config, 1>6 config,
		6>4 write, 1 admit 3, 1>3 config, 1>3 config, 1>3 config, 2>3 batch`},
	rejoinKeepsSuffix: {"commits agree", `
		5>2 write, 1 suspect 2, 1>3 config, 1>6 config, 6>3 write, 3>4 batch, 1 admit 2,
		1>2 config, 1>2 config`},
	truncateOnEviction: {"commits agree", `
		5>2 write, 1 suspect 2, 1-2 breaks, 1>3 config, 1>6 config, 6>3 write, 3>4 batch,
		1 admit 2, 1 notices 2, 2 notices 1, 1>2 config`},
	readyOfOldEpoch: {"receipts hold", `
		1 suspect 3, 1 suspect 4, 1 admit 3, 1>3 config, 1>3 config, 1>3 config, 3>2 fetch,
		2>3 batch, 1 suspect 3, 1>2 config, 1>2 config, 1>2 config, 1>2 config, 5>2 write,
		2>5 written, 1 admit 3, 3>1 ready, 1 suspect 2`},
	gapNotChecked: {"commits agree", `
		5>2 write, 2-3 breaks, 2 notices 3, 6>2 write, 3 notices 2, 2>3 batch, 3>4 batch, 4>3 ack,
		3>2 fetch, 3>2 ack`},
	overlapNotSkipped: {"committed once", `
		2-3 breaks, 2 notices 3, 3 notices 2, 5>2 write, 3>2 fetch, 2>3 batch, 2>3 batch,
		3>4 batch, 3>4 batch`},
	retryAnsweredEarly: {"receipts hold", `
		5>2 write, 5 retry, 5>2 write, 2>5 written, 1 suspect 2`},
	joinerInMemory: {"receipts hold", `
		1 suspect 4, 1>2 config, 5>2 write, 2>3 batch, 3>2 fetch, 3>2 ack, 2>5 written, 1 admit 4,
		1 restarts, 1 suspect 3, 1 suspect 2`},
	indexNotTruncated: {"receipts hold", `
		5>2 write, 1 suspect 2, 1>3 config, 1>6 config, 6>3 write, 3>4 batch, 1 admit 2,
		1>2 config, 1>2 config, 2>4 fetch, 4>2 batch, 2>1 ready, 1 suspect 3, 1 suspect 4,
		1>2 config, 1>2 config, 5 retry, 5>2 write, 2>5 written`},
	configInMemory: {"commits agree", `
		1 suspect 3, 1 suspect 4, 1>2 config, 1>2 config, 1 admit 3, 1>3 config, 1>3 config,
		1>3 config, 3>2 fetch, 2>3 batch, 3>1 ready, 1 admit 4, 1>2 config, 1>2 config, 5>2 write,
		2>3 batch, 3>4 batch, 3 restarts, 1 suspect 2, 1 suspect 4, 1 notices 3, 1>3 config,
		1>6 config, 1>6 config, 1>6 config, 1>6 config, 1>6 config, 6>3 write`},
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
	case model.Notice:
		return fmt.Sprintf("%d notices %d", m.To, m.From)
	case model.Disconnect:
		return fmt.Sprintf("%d-%d breaks", min(m.From, m.To), max(m.From, m.To))
	}
	return m.Label()
}

// candidates returns the moves that a step may mean. That is faster than computing all moves.
func candidates(s *stepper.Stepper, state stepper.State, step string) ([]stepper.Choice, error) {
	first := model.ID(step[0] - '0')
	switch {
	case strings.Contains(step, "restarts"):
		return s.Make(state, model.Restart, first, nil)
	case strings.Contains(step, "notices"):
		return s.Make(state, model.Notice, first, nil)
	case strings.Contains(step, "breaks"):
		return s.Moves(state)
	case step[1] != '>':
		return s.Make(state, model.Act, first, nil)
	}
	for _, e := range state.Envelopes() {
		if state.Sender(e) == first && e.To == model.ID(step[2]-'0') {
			return s.Make(state, model.Deliver, e.To, &e)
		}
	}
	return nil, nil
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
