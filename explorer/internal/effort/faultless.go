package effort

import "github.com/caulk-go/caulk/explorer/internal/hunt"

// searchWithoutFaults is the strategy that searches by width. It adds no finding but a violation.
func (e *Effort) searchWithoutFaults(t *Turn) error {
	s, err := t.Search(Task{System: e.System, Properties: e.Properties, Work: byWidth.Of(t.Unit), Seed: t.Seed, Explore: hunt.Width})
	if err != nil || s.Violated() == "" {
		return e.Excuse(t, err)
	}
	e.learnFromPath(t, s)
	return nil
}
