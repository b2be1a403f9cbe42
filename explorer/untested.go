package explorer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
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

const (
	idleText       = "no message ever changed anything"
	idleSampleText = "no message has changed anything so far"
)

// preventedText returns a clause that names the kinds of faults which the assumptions prevent.
func preventedText(e property.Evidence) string {
	var prevented []string
	for _, f := range e.Prevented() {
		prevented = append(prevented, "every "+f.Noun)
	}
	return "the assumptions prevent " + printable.Enumerate(prevented, "and")
}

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

// hasSearchedAsAsked reports whether no limit has ended the search, except one that defines what was to be searched.
func (r *reporter) hasSearchedAsAsked() bool {
	return r.Cut == nil || r.Cut.Name == BoundWalks || !Bound{Name: r.Cut.Name}.IsEarly()
}

// unexercised returns Report.Unexercised.
func (r *reporter) unexercised(report *Report) (gaps []string) {
	if report.Violation != nil || (!report.Complete && !r.hasSearchedAsAsked()) {
		return nil
	}
	if e := r.Checker.Evidence(); len(e.Prevented()) > 0 {
		gaps = append(gaps, preventedText(e))
	}
	switch {
	case r.Beyond > 0 && r.Transitions == 0:
		gaps = append(gaps, "the boundary allows no move, because it is false at the start")
	case !report.Complete && !r.Cut.IsAtDepth() && r.isIdle(report):
		gaps = append(gaps, idleSampleText)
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

// skippedMoves returns an assumption for each property of moves that reads the messages in flight. It is not evaluated for a move that changes only those.
func (r *reporter) skippedMoves() (assumptions []string) {
	for i := range r.Checker.Properties {
		if p := &r.Checker.Properties[i]; p.ByMove() && p.ReadsNetwork {
			assumptions = append(assumptions, fmt.Sprintf("%q need not hold for a move that changes only the messages in flight", p.Name))
		}
	}
	return assumptions
}

// forcedActions returns an assumption if the system's own fairness demands actions that are not declared Fair, such as the inputs of clients.
func (r *reporter) forcedActions() []string {
	if len(r.Sys.Model.Fairness) == 0 || !r.Checker.Any(func(p *property.Property) bool { return p.Kind.Liveness() }) {
		return nil
	}
	fairness, err := global.NewFairness(r.Sys)
	if err != nil { // the check of the property has reported it, or was never made
		return nil
	}
	var names []string
	for agent, node := range r.Sys.Model.Agents {
		for _, a := range node.Actions() {
			step := &local.Transition{Effect: &local.Effect{Kind: model.Act, Action: a.Name}}
			if name := strconv.Quote(a.Name); !a.Fair && len(fairness.Of(-1, agent, step)) > 0 && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	if names == nil {
		return nil
	}
	return []string{"fair runs cannot leave out " + printable.Enumerate(names, "or")}
}
