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

// asReleased returns the report with which to compare w. Release v0.1.4 called some results untested that are only caveats. If w
// expects that, the result is a copy of the report with those verdicts. Otherwise it is the report itself.
func (w Want) asReleased(r *explorer.Report) *explorer.Report {
	old := *r
	old.Properties = slices.Clone(r.Properties)
	isIdle := func(p explorer.PropertyReport) bool {
		return p.WhyUntested != "" && p.Tested > 0 && p.Verdict != explorer.NotReached
	}
	isSystemUntested := r.Verdict == explorer.Holds && (r.Unexercised != nil || slices.ContainsFunc(r.Properties, isIdle))
	hasChanged := isSystemUntested && w.Verdict == explorer.Untested
	if hasChanged {
		old.Verdict = explorer.Untested
	}
	for i, p := range r.Properties {
		if isIdle(p) && (w.Properties[p.Name] == explorer.Untested || old.Verdict != r.Verdict) {
			old.Properties[i].Verdict, old.Properties[i].Tested = explorer.Untested, 0
			hasChanged = true
		}
	}
	if !hasChanged {
		return r
	}
	return &old
}
