package scenario

import (
	"slices"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/renamed"
	"github.com/caulk-go/caulk/model"
)

// current returns w with today's names in place of those of earlier releases. The report can be nil.
func (w Want) current(sys *model.System, r *explorer.Report) Want {
	if w.Unhandled == nil {
		w.Unhandled = w.Awry
	}
	w.Property = renamed.Property(sys, w.Property)
	if w.Properties != nil {
		verdicts := map[string]explorer.Verdict{}
		for name, verdict := range w.Properties { //tidy:unordered it fills a map
			verdicts[renamed.Property(sys, name)] = verdict
		}
		w.Properties = verdicts
	}
	if r == nil || r.Violation == nil || len(r.Violation.Path) != len(w.Path) {
		return w
	}
	w.Path = slices.Clone(w.Path)
	for i, step := range r.Violation.Path {
		if renamed.WasLabel(sys, step.Label, w.Path[i]) {
			w.Path[i] = step.Label
		}
	}
	return w
}
