package search

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/story"
	"github.com/caulk-go/caulk/trace"
)

// directRules returns the rules without any shortcut: new processes that see the whole clock, and in
// which the function of every call runs.
func (t *Test) directRules() *rules.Rules {
	return rules.New(t.Test, t.newTable(true))
}

func (t *Test) newJudge(limit time.Duration) *judge.Judge {
	return judge.New(judge.Test{Host: t.Host, Meter: t.Meter, Jobs: t.Jobs, Properties: t.Properties, Limit: limit})
}

// PropertyNames returns the names of the properties of the rules, and then those of the test.
func (t *Test) PropertyNames() (names []string) {
	for _, p := range t.newJudge(0).All {
		names = append(names, p.Name)
	}
	return names
}

// directMonitor returns a monitor that guesses nothing, of some properties, or without names of all.
func (t *Test) directMonitor(r *rules.Rules, properties []string, limit time.Duration) *judge.Monitor {
	j := t.newJudge(limit)
	j.ReadsResults = true
	if len(properties) == 0 {
		properties = nil
	}
	return j.Monitor(r, properties)
}

// CheckFirstRun runs the jobs once without faults, and then again. State in package-level variables often
// changes only in the very first run, which a search would forget when it starts over. It also looks for tickers.
func (t *Test) CheckFirstRun() error {
	const longest = 100
	defer t.Host.ForgetFeatures()
	t.Host.AssumeFeatures()
	r := t.directRules()
	r.Budget = rules.Budget{}
	s := r.Start()
	for range longest {
		moves := r.Moves(nil, s)
		if len(moves) == 0 || moves[0].Kind == rules.Wait {
			break
		}
		s = r.Apply(s, moves[0])
	}
	for _, p := range s.Processes {
		if s.Failure == nil {
			r.Table.Replay(p.Node)
			r.Table.CountTicks(p.Node)
		}
	}
	if s.Failure == nil && r.Table.Err() == nil {
		timeStart(t, r.Table, s.Processes[0].Path()[0])
	}
	if errors.Is(r.Table.Err(), history.ErrStale) {
		return nil
	}
	return r.Table.Err()
}

// timeStart calls Slow if each of a few starts is slow. One alone can have waited for the processor.
func timeStart(t *Test, table *history.Table, boot *history.Node) {
	const tries = 4
	if t.Slow == nil {
		return
	}
	least := Endless
	for i := 0; i < tries && least > t.SlowStart; i++ {
		began := time.Now()
		table.Replay(boot)
		least = min(least, time.Since(began))
	}
	if least > t.SlowStart {
		t.Slow(least)
	}
}

// execute makes moves directly, up to a violation of a property or a failure.
func (s *search) execute(moves []rules.Move, property string) (*judge.Execution, error) {
	follow := func(table *history.Table) *judge.Execution {
		return s.directMonitor(rules.New(s.Test.Test, table), []string{property}, s.options.HandlerTime).Follow(moves)
	}
	e := follow(keeping{&s.Test}.newTable(true))
	audit(e)
	if e.Rules.Table.Retains() && e.Rules.Table.Err() != nil {
		e = follow(s.newTable(true))
	}
	return e, s.refusalOf(e)
}

// refusalOf returns why an execution shows that the test cannot be checked, or nil.
func (t *Test) refusalOf(e *judge.Execution) error {
	err := cmp.Or(e.Rules.Table.Err(), t.Host.Err())
	if err == nil && e.Violated() == process.Refused {
		return errors.New(e.Failures[0].Reason)
	}
	return err
}

// isDoneShrinking returns a function that reports whether the shrinking that begins now has had some work.
func (s *search) isDoneShrinking(e *judge.Execution, work history.Work) func() bool {
	limit := s.Meter.Work + work
	return func() bool { return s.Meter.Work > limit || s.isLate() || e.Rules.Table.Err() != nil }
}

// violationOf returns the violation with which an execution ends.
func violationOf(e *judge.Execution) *explorer.Violation {
	return &explorer.Violation{
		Property: e.Violated(), Reason: e.Failures[0].Reason,
		Moves: len(e.Moves), Path: stepsOf(e, len(e.Moves)), State: story.Label(e.Rules, e.Last()),
	}
}

// stepsOf returns the first moves of an execution as a path of Test.LazySystem.
func stepsOf(e *judge.Execution, moves int) []trace.Step {
	steps := []trace.Step{}
	for i, m := range e.Moves[:moves] {
		move := action(appendName(nil, e.Rules, e.States[i], m, e.States[i+1])[0])
		steps = append(steps, trace.Step{Move: move.Name(), Label: move.Label(), From: move.From, To: move.To, State: story.Label(e.Rules, e.States[i+1])})
	}
	return steps
}

// readsClock reports whether an execution in which no answer takes time would change if each did.
func readsClock(e *judge.Execution) bool {
	if slices.ContainsFunc(e.Moves, func(m rules.Move) bool { return m.Span == rules.Moment }) {
		return false
	}
	return slices.ContainsFunc(e.Last().Processes, func(p rules.Process) bool {
		return e.Rules.Table.Notices(p.Node, func(n *history.Node) time.Duration {
			if n == nil || n.Input.Kind != process.Answer {
				return 0
			}
			return time.Microsecond
		})
	})
}
