package sim

import (
	"errors"
	"fmt"

	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/textfile"
	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/search"
	"github.com/caulk-go/caulk/sim/internal/world"
)

// runKept executes a kept plan. If nothing fails, and that may be only because the code has changed, it searches near the plan.
func (s *session) runKept(file string) (*testcall.Failure, string, error) {
	p, err := s.readPlan(file)
	if err != nil {
		return nil, "", testcall.Unreadable(file, err)
	}
	f, err := search.Replay(s, p, world.Options{})
	if errors.Is(err, search.ErrMisfit) {
		return nil, fmt.Sprintf("the kept path %s is no longer possible: %v", file, err), nil
	}
	if f != nil || err != nil {
		return failureOf(f), "", err
	}
	note := "nothing fails on the kept path " + file
	switch {
	case p.Trace == 0:
		note += ", but it has no hash that shows whether its execution is still the same"
	case s.Execute(p, world.Options{}).Trace.HasMet:
		return nil, note + ", whose execution is still the same up to its violation", nil
	default:
		note += ", but its execution has changed since it was kept"
	}
	return s.searchNear(p, note)
}

// searchNear searches with a tenth of the test's work, and continues a note with the result.
func (s *session) searchNear(p plan.Plan, note string) (*testcall.Failure, string, error) {
	near := s.settings()
	if !near.Allows(p) {
		return nil, note + "; there was no search near it, because the options exclude its faults", nil
	}
	const few = 100 // a test with so few executions can afford them again
	near.Near = &p
	near.Work /= 10
	near.Executions = max(near.Executions/10, min(near.Executions, few))
	r, err := near.Run()
	if err != nil {
		return nil, "", err
	}
	if r.Failure == nil {
		return nil, note + "; no violation in " + printable.Plural(int64(r.Executions), "execution") + " near it", nil
	}
	f := failureOf(r.Failure, note+"; this path is near it", foundNote(r))
	f.IsNew = true
	return f, "", nil
}

func (s *session) readPlan(name string) (plan.Plan, error) {
	content, err := textfile.Read(name, textfile.Report)
	if err != nil {
		return plan.Plan{}, err
	}
	testcall.Warn(s.T, name, plan.IgnoredKeys(content))
	return plan.Parse(content)
}
