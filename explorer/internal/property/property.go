// Package property evaluates properties and the boundary, and stores the results. It does not know
// how states are stored and searched.
package property

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/model"
)

// Property is a property, with its results so far.
type Property struct {
	model.Property
	Tested       int64  // number of states or moves in which it applied
	Nearest      *Hit   // the nearest violation, or the nearest state that a sometimes property asks for; or nil
	Depth        int    // the distance of Nearest from the start
	Lasso        *Lasso // for properties of infinite runs: a violation, or nil
	Undecided    bool   // for properties of infinite runs: too few states were expanded to prove it
	AwaitsAtHalt bool   // for properties of infinite runs: it is still pending where an agent halts
	Stall        *Stall // for properties of infinite runs: a suspicion of a hunt, or nil
	SampledRuns  int64  // for properties of infinite runs: the fair runs of a hunt
	ReadsNetwork bool   // an evaluation has read the messages in flight
	Looks        Looks

	ReachingWalks int64 // for sometimes properties: how many of the search's SurveyedWalks have reached it

	findings []finding // that Looks contains
	loops    []string  // see Evidence.Loops
	settled  bool      // a sometimes property that was reached, and need not be evaluated again
	growing  *Hit      // like Nearest, for the growing level
}

// Hit is a state in which a property is violated or reached, or a move that violates it, from At to
// To.
type Hit struct {
	At     global.State
	To     *global.State
	Panics bool // the property panics
}

// Answer is the result of a property in a state or for a move.
type Answer uint8

// The answers. Unknown means that the property has not been evaluated yet.
const (
	Unknown       Answer = iota
	NotApplicable        // the property does not apply
	Holds                // or is reached
	Fails
	Panics       // violates a property of any kind
	MetElsewhere // leads-to: the property does not apply, but its condition holds
)

// Answers is a set of answers.
type Answers uint8

// Applied contains the answers of a property that applied.
const Applied Answers = 1<<Holds | 1<<Fails | 1<<Panics

// Applies reports whether the property applied.
func (a Answer) Applies() bool { return Applied>>a&1 != 0 }

// Notable returns the answers for a state that need more than counting.
func (p *Property) Notable() (notable Answers) {
	for a := range MetElsewhere + 1 {
		if a == Unknown || p.Forbids(a) || p.IsHit(a) {
			notable |= 1 << a
		}
	}
	return notable
}

// ByState reports whether the property is evaluated in every new state. Other properties are
// evaluated when a state is expanded.
func (p *Property) ByState() bool { return !p.ByMove() && !p.ByEnd() }

// ByMove reports whether the property is evaluated for moves.
func (p *Property) ByMove() bool { return p.Kind == model.KindStep }

// ByEnd reports whether the property is evaluated in ends.
func (p *Property) ByEnd() bool { return p.Kind == model.KindAtEnd }

// Given returns the result that is known for all states without an evaluation, or Unknown.
func (p *Property) Given() Answer {
	switch {
	case p.settled:
		return Holds
	case !p.ByState():
		return NotApplicable
	}
	return Unknown
}

// Violated reports whether a violation was found.
func (p *Property) Violated() bool {
	// The nearest state of a sometimes property is its witness, unless the check has panicked there.
	hasFinitePath := p.Nearest != nil && (p.Kind != model.KindSometimes || p.Nearest.Panics)
	return hasFinitePath || p.Lasso != nil
}

// IsTested reports whether the property has applied somewhere, and can be what its author has meant.
func (p *Property) IsTested() bool { return p.Tested > 0 && !p.Looks.IsMistaken() }

// IsUndecided reports whether the property is about infinite runs, and has no verdict yet.
func (p *Property) IsUndecided() bool { return p.Undecided && !p.Violated() }

// SeesNetwork reports whether the property reads the messages in flight, and can still be
// evaluated.
func (p *Property) SeesNetwork() bool { return p.ReadsNetwork && !p.settled }

// Reached reports whether a sometimes was reached.
func (p *Property) Reached() bool {
	return p.Kind == model.KindSometimes && p.Nearest != nil && !p.Nearest.Panics
}

// Forbids reports whether an answer makes a state inconsistent. A sometimes property that was
// reached no longer matters.
func (p *Property) Forbids(a Answer) bool {
	if a == Panics {
		return p.Kind != model.KindSometimes || p.Nearest == nil || p.Nearest.Panics
	}
	return a == Fails && p.ByState() && p.Kind != model.KindSometimes && !p.Kind.Liveness()
}

// IsHit reports whether an answer is the first violation, or the first time that a sometimes
// property is reached.
func (p *Property) IsHit(a Answer) bool {
	switch {
	case p.Nearest != nil:
		return false
	case !p.ByState():
		return a == Fails || a == Panics
	}
	isWitness := p.Kind == model.KindSometimes && a == Holds
	return p.Forbids(a) || isWitness
}

// HitAnswer returns the answer at Nearest.
func (p *Property) HitAnswer() Answer {
	switch {
	case p.Nearest.Panics:
		return Panics
	case p.Kind == model.KindSometimes:
		return Holds
	}
	return Fails
}

// choose returns the properties with the given names, or all if names is nil.
func choose(all []model.Property, names []string) ([]Property, error) {
	var chosen []Property
	var known []string
	for _, p := range all {
		if known = append(known, strconv.Quote(p.Name)); names == nil || slices.Contains(names, p.Name) {
			chosen = append(chosen, Property{Property: p, Undecided: p.Kind.Liveness()}) // until they are evaluated
		}
	}
	for _, n := range names {
		if !slices.Contains(known, strconv.Quote(n)) {
			return nil, fmt.Errorf("there is no property %q: there are %s", n, strings.Join(known, ", "))
		}
	}
	return chosen, nil
}
