package explorer

import (
	"time"

	"github.com/caulk-go/caulk/explorer/internal/advice"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// longSearch is the time after which any growing quantity is worth a warning.
const longSearch = 5 * time.Second

// progress returns a function that calls Options.Progress, or nil. It looks for quantities that keep growing at its
// first call, and each time the duration has doubled, until it finds some.
func (r *reporter) progress() func(search.Progress) {
	if r.opts.Progress == nil {
		return nil
	}
	var next time.Duration
	hasWarned := false
	return func(p search.Progress) {
		var notes []string
		if !hasWarned && p.Elapsed >= next && p.Frontier > 0 { // without a frontier, the search is over
			next = 2 * p.Elapsed
			if p.Elapsed < longSearch {
				next = min(next, longSearch)
			}
			notes = advice.Warnings(r.Search, p.Elapsed >= longSearch)
			hasWarned = len(notes) > 0
		}
		r.opts.Progress(Progress{
			States: p.States, Depth: p.Depth, Frontier: p.Frontier, Memory: p.Memory, Elapsed: p.Elapsed,
			Growing: notes, Unsaved: checkpointError(r.opts.Checkpoint, p.Unsaved),
		})
	}
}
