package effort

import (
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/agent/smaller"
)

// searchWithoutFaults is the strategy that repeats the head start without faults, and so gets some
// moves deeper. The ladder cannot do that: it begins only the settings that it expects to finish.
func (e *Effort) searchWithoutFaults(t *Turn) error {
	if e.Space == nil {
		return nil
	}
	setting := e.Space.WithoutFaults(smaller.Whole())
	sys, err := e.Space.System(setting)
	if setting.IsWhole() || err != nil {
		return nil
	}
	properties := SameIn(&sys, e.Properties)
	s, err := t.Search(Task{System: &sys, Properties: properties, Work: schedule.HeadStart.Of(t.Unit)})
	if err != nil || s.Violated() == "" {
		return e.Excuse(t, err)
	}
	found := verdict.Of(s, true)
	_, path, _ := found.Violation(properties)
	return e.Confirm(t, path)
}
