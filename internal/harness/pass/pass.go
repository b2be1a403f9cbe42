// Package pass decides whether the result of a search passes. Tests, twins, replays and the exit
// status of the command all ask [Judge].
//
// A result passes only if caulk knows nothing against it that the user has not accepted by name.
package pass

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/internal/sys/doubts"
	"github.com/caulk-go/caulk/model"
)

// Terms are what a user has said about a result. The zero value expects no violation, and accepts nothing.
type Terms struct {
	// Accept matches caveats as caveats.Unaccepted does. It can have explorer.CaveatUntested.
	Accept []explorer.Caveat

	// Expected is like Accept, for the caveats that the user has asked for in another way.
	Expected []explorer.Caveat

	// IsStrict lets the caveats fail that only say that a sample was small.
	IsStrict bool

	// WantsViolation reports whether the user expects a property to be violated; nil: none.
	WantsViolation func(property string) bool

	// ClaimsNothing is true if the user expects an incomplete search. A property that such a search
	// has not met is then no objection.
	ClaimsNothing bool

	// Proved contains the results of a complete search of a smaller setting, if there is one.
	Proved []explorer.PropertyReport
}

// Objections are the reasons why a result does not pass.
type Objections struct {
	Unrepeated []string // properties that fail, although there is no path; nothing accepts them
	Violated   []string // properties whose violation the user does not expect

	// Caveats contains those that the user has not accepted. What is untested has the kind explorer.CaveatUntested.
	Caveats []explorer.Caveat

	accepted []explorer.Caveat
}

// Passes reports whether there are no objections.
func (o Objections) Passes() bool { return len(o.Unrepeated)+len(o.Violated)+len(o.Caveats) == 0 }

// Judge returns the objections to a report. It does not object to a search that has ended early.
func Judge(r *explorer.Report, terms Terms) Objections {
	o := Objections{Unrepeated: caveats.Unrepeated(r), accepted: terms.Accept}
	if o.Unrepeated != nil {
		return o
	}
	if r.Verdict == explorer.Violated {
		o.Violated = violated(r)
		if terms.WantsViolation != nil {
			o.Violated = slices.DeleteFunc(o.Violated, terms.WantsViolation)
		}
		return o
	}
	for _, c := range slices.Concat(untested(r, terms), r.Caveats) {
		if terms.failsOn(c) {
			o.Caveats = append(o.Caveats, c)
		}
	}
	return o
}

func (terms Terms) failsOn(c explorer.Caveat) bool {
	isAccepted := len(caveats.Unaccepted([]explorer.Caveat{c}, slices.Concat(terms.Accept, terms.Expected))) == 0
	return !isAccepted && (terms.IsStrict || !c.IsOfSample)
}

// With returns the context for a search whose report will be judged by the terms. An effort then does
// all the work that could remove an objection.
func (terms Terms) With(ctx context.Context) context.Context {
	return doubts.With(ctx, func(kind, name string, isOfSample bool) bool {
		return terms.failsOn(explorer.Caveat{Kind: explorer.CaveatKind(kind), Property: name, IsOfSample: isOfSample})
	})
}

// violated returns the names of the properties that a report violates, or does not reach.
func violated(r *explorer.Report) (names []string) {
	if r.Violation != nil {
		names = append(names, r.Violation.Property) // it need not be listed, as with a panic
	}
	for _, p := range r.Properties {
		fails := p.Verdict == explorer.Violated || p.Verdict == explorer.NotReached
		if fails && !slices.Contains(names, p.Name) {
			names = append(names, p.Name)
		}
	}
	return names
}

// untested returns a caveat for each part of a system that could not have failed in the searches.
func untested(r *explorer.Report, terms Terms) (list []explorer.Caveat) {
	add := func(property, text string) {
		list = append(list, explorer.Caveat{Kind: explorer.CaveatUntested, Property: property, Text: text})
	}
	isClaimed := r.Verdict != explorer.Incomplete || !terms.ClaimsNothing
	for _, p := range r.Properties {
		isMissed := p.Tested == 0 && p.Kind != model.KindSometimes.String() && !HoldsSomewhere(r, terms.Proved, p.Name)
		if p.Verdict == explorer.Untested || isMissed && isClaimed {
			add(p.Name, fmt.Sprintf("%q was never tested, because %s", p.Name, cmp.Or(p.WhyUntested, "it applied to no state or move that was searched")))
		}
	}
	if !isClaimed {
		return list
	}
	if len(r.Properties) == 0 {
		add("", "there is no property to check")
	}
	for _, clause := range caveats.Unexercised(r) {
		add("", clause)
	}
	if r.Verdict == explorer.Untested && list == nil {
		add("", caveats.Untested(r))
	}
	return list
}

// HoldsSomewhere reports whether a property holds in the system, in a smaller setting of its effort, or among other results.
func HoldsSomewhere(r *explorer.Report, others []explorer.PropertyReport, name string) bool {
	for _, p := range slices.Concat(r.Properties, others) {
		if p.Name == name && p.Verdict == explorer.Holds {
			return true
		}
	}
	holdsIn := func(s explorer.SmallerSetting) bool { return slices.Contains(s.Holds, name) }
	return r.Effort != nil && slices.ContainsFunc(r.Effort.Smaller, holdsIn)
}
