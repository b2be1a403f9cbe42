package effort

import "github.com/caulk-go/caulk/explorer/internal/hunt"

// searchWithoutFaults is the strategy that searches by width. It adds no finding but a violation.
func (e *Effort) searchWithoutFaults(t *Turn) error {
	task := Task{System: e.System, Properties: e.Properties, Work: byWidth.Of(t.Unit), Seed: t.Seed, Explore: hunt.Width}
	task.GivesUp = e.yieldsToFairRuns
	s, err := t.Search(task)
	if err != nil || s.Violated() == "" {
		return err
	}
	e.learnFromPath(t, s)
	return nil
}
