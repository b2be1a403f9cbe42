package conform

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/agent/direct"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// A check goes through these files. walks.go draws runs of the model, and sequence.go takes an
// agent's part of each, whose right results are in table.go. compare.go gives it to a node. After a
// difference, explain.go shortens its run with runs.go, and timing.go tests whether time is the
// cause. longer.go adds runs with idle events. test.go reports the end.

// checker has all that a check needs.
type checker struct {
	*comparer
	agents   []model.ID // that are tested
	effort   float64
	wanted   string    // Options.WantDifference
	progress func()    // is called after each walk
	stopAt   time.Time // before the test's timeout; it can be zero
}

// newChecker returns an error if a test cannot be checked.
func newChecker(t test) (*checker, error) {
	effort := cmp.Or(testflag.Effort(t.Effort), 1)
	if effort < 0 || effort > testflag.MaxEffort {
		return nil, fmt.Errorf("the effort is %d: use 1 to %d", effort, testflag.MaxEffort)
	}
	c := &checker{effort: float64(effort), wanted: t.WantDifference, progress: func() {}}
	caller, err := call.New(t.sys, 0)
	if err != nil {
		return nil, err
	}
	c.agents, err = t.agents()
	if err := cmp.Or(refusal(t.sys), err); err != nil {
		return nil, err
	}
	table, err := newTable(t.sys)
	if err != nil {
		return nil, err
	}
	c.comparer = &comparer{
		table: table, reader: newReader(t.subject.state), subject: t.subject,
		replayer: replayer{stepper.With(caller, t.sys, call.DefaultLimit), caller},
		bubbles:  bubbles{t: t.T, limit: call.DefaultLimit},
		command:  func(s sequence) string { return t.Command(wordOf(s).String()) },

		canReadTimers: bubble.CanReadTimers(t.T),
	}
	c.heedTimeout(t.T)
	return c, showLabels()
}

// heedTimeout makes the check stop in time for its report. An event gets half of the margin to end.
func (c *checker) heedTimeout(t *testing.T) {
	deadline, hasDeadline := t.Deadline()
	if !hasDeadline {
		return
	}
	left := time.Until(deadline)
	margin := max(left/10, min(left/4, time.Second))
	c.stopAt = deadline.Add(-margin)
	c.bubbles.deadline = deadline.Add(-margin / 2)
	timer := time.AfterFunc(left-margin, func() { c.isLate.Store(true) })
	t.Cleanup(func() { timer.Stop() })
}

func refusal(sys *model.System) error {
	switch {
	case bubble.Inside():
		return errors.New("each node gets a bubble of its own: call Check outside of synctest.Test")
	case !direct.CanWalk(sys):
		return errors.New("an agent runs a library or a service, which a search checks directly: use a model whose states are plain values")
	case sys.Snapshot != nil:
		return errors.New("a new node cannot begin in the state of System.Snapshot: leave that out")
	case slices.ContainsFunc(sys.Agents, func(n model.Node) bool { return n.Versions() != nil }):
		return errors.New("a node cannot change its version, as in scenario.Rolling: check each version against its own system")
	}
	return nil
}

// agents returns those that the adapter stands for.
func (t test) agents() (ids []model.ID, err error) {
	var offers []string
	for _, id := range t.sys.Population() {
		agent := t.sys.Node(id)
		hasRole := t.Role == "" || agent.Role() == t.Role
		if hasRole && agent.StateType() == t.subject.state && agent.BodyType() == t.subject.body {
			ids = append(ids, id)
		}
		offers = append(offers, signature(agent.StateType(), agent.BodyType(), agent.Role()))
	}
	if ids == nil {
		slices.Sort(offers)
		return nil, fmt.Errorf("no agent fits a %s: use a %s", signature(t.subject.state, t.subject.body, t.Role), printable.Enumerate(slices.Compact(offers), "or"))
	}
	return ids, nil
}

func signature(state, body reflect.Type, role string) string {
	text := fmt.Sprintf("Node[%s, %s]", state, body)
	if role != "" {
		text += fmt.Sprintf(" with the role %q", role)
	}
	return text
}

// scaled returns the limit for the effort, from that for an effort of 1.
func (c *checker) scaled(limit int) int { return int(c.effort * float64(limit)) }

// search returns the first finding, or nil.
func (c *checker) search(ctx context.Context, seed uint64) (*finding, error) {
	f, err := c.searchModel(ctx)
	if f != nil || err != nil {
		return f, err
	}
	return c.sample(seed)
}
