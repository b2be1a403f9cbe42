package explorer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/printable"
)

// WhyUntested returns the reason for the verdict Untested, without a full stop. It also names
// what was not tested if the verdict is another, and returns "" if there is nothing.
func (r *Report) WhyUntested() string {
	var never, reasons []string
	for _, p := range r.Properties {
		switch {
		case p.WhyUntested != "":
			reasons = append(reasons, p.Name+": never tested, because "+p.WhyUntested)
		case p.Tested == 0:
			never = append(never, p.Name)
		}
	}
	if never != nil {
		reasons = append(reasons, strings.Join(never, ", ")+": never tested")
	}
	if r.Verdict == Untested && len(r.Properties) == 0 {
		reasons = append(reasons, "there is no property to check")
	}
	reasons = append(reasons, r.Unexercised...)
	if r.Verdict == Untested && reasons == nil {
		return idleText
	}
	return strings.Join(reasons, "; ")
}

const idleText = "no message ever changed anything"

// whyUntested returns PropertyReport.WhyUntested.
func whyUntested(p *property.Property) string {
	switch {
	case p.Violated():
		return ""
	case p.Looks.IsVacuous():
		return p.Looks.Gap.Text
	case p.Tested == 0:
		return p.Looks.WhenGap.Text
	}
	return ""
}

// unexercised returns Report.Unexercised.
func (r *reporter) unexercised(report *Report) (gaps []string) {
	wasStopped := r.Cut != nil && r.Cut.Name != "depth" && r.Cut.Name != "walks" && r.Cut.Name != search.OutOfWork
	if report.Violation != nil || wasStopped && !report.Complete {
		return nil
	}
	var prevented []string
	for _, f := range r.Checker.Evidence().Prevented() {
		prevented = append(prevented, "every "+f.Noun)
	}
	if prevented != nil {
		gaps = append(gaps, "the assumptions prevent "+printable.Enumerate(prevented, "and"))
	}
	isShallow := r.Cut != nil && r.Cut.Name == "depth"
	switch {
	case r.Beyond > 0 && r.Transitions == 0:
		gaps = append(gaps, "the boundary allows no move, because it is false at the start")
	case !report.Complete && !isShallow && r.isIdle(report):
		gaps = append(gaps, "no message has changed anything so far")
	}
	return gaps
}

// isIdle reports whether nothing has happened that could violate a property.
func (r *reporter) isIdle(report *Report) bool {
	switch {
	case r.hasEffectElsewhere || r.Sys.HasEffectiveDelivery():
		return false
	case r.Sys.IsIdle():
		return true
	}
	// The table also contains actions whose turn never comes, for lack of time or of a budget. Only the states can tell.
	var moves []global.Move
	return report.Complete && !r.Found.Any(func(f *global.State) bool {
		moves, _ = r.Sys.MovesInto(moves, *f) // the search has made this call without an error
		return slices.ContainsFunc(moves, func(m global.Move) bool { return r.Sys.HasEffect(f.Agents[m.Agent], &m.Transition) })
	})
}

// absentRoles returns an assumption for each property that has checked something, but has also looked for agents in vain. The
// system can lack them on purpose.
func (r *reporter) absentRoles() (assumptions []string) {
	for i := range r.Checker.Properties {
		p := &r.Checker.Properties[i]
		if p.Looks.Gap.Kind == property.Lasting && p.IsTested() && !p.Violated() {
			assumptions = append(assumptions, fmt.Sprintf("a part of %q is meant to check nothing here (%s)", p.Name, p.Looks.Gap.Text))
		}
	}
	return assumptions
}
