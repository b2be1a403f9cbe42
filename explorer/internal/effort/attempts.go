package effort

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/sweep"
	"github.com/caulk-go/caulk/model"
)

// attempts is what the provers know of each other's work. The zero value knows nothing.
type attempts struct {
	table map[relaxations]*entry

	needsCloser bool // a strategy has tried all over-approximations without queues

	keep      noticed
	hasJudged bool         // see keepJudgedCrashes
	swept     sweep.Result // the last one that deserves a note
}

// entry is what is known about one over-approximation.
type entry struct {
	symbolic     progress
	symbolicTurn *Turn // while that search is running

	violations map[string]violation // by property, or for search.NoPanic
}

// progress says how far the search of an over-approximation has got.
type progress int

const (
	untried progress = iota
	inProgress
	tooLarge // a limit has ended it
	finished // it has ended by itself, or has nothing more to show
	behind   // it proves nothing, because the default limit has made an end give up a connection
	void     // it shows nothing, because user code has asked about a fault that it lacks
)

// canProve reports whether a complete search that has got so far is a proof.
func (p progress) canProve() bool { return p != behind && p != void }

// violation says what is known about a property that an over-approximation violates.
type violation int

const (
	notViolated violation = iota // so far
	unexplained                  // another search may find a path that the system has, too
	spurious                     // its path needs a relaxation
)

// entryOf returns the entry for some relaxations.
func (all *attempts) entryOf(with relaxations) *entry {
	if all.table == nil {
		all.table = map[relaxations]*entry{}
	}
	if all.table[with] == nil {
		all.table[with] = &entry{violations: map[string]violation{}}
	}
	return all.table[with]
}

// attempt is one search of an over-approximation.
type attempt struct {
	Task
	with     relaxations
	known    *entry
	progress progress
}

// newAttempt returns one for the properties that an over-approximation can decide.
func (e *Effort) newAttempt(with relaxations) *attempt {
	a := &attempt{with: with, known: e.attempts.entryOf(with), progress: finished}
	a.System = relax(*e.System, with, e.attempts.keep)
	a.Properties = slices.DeleteFunc(slices.Clone(e.Properties), func(p model.Property) bool { return !e.canCarryOver(p) })
	return a
}

// hasViolation reports whether any search has found one in the over-approximation.
func (a *attempt) hasViolation() bool { return len(a.known.violations) > 0 }

// isSpurious reports whether no search should work on a property in this over-approximation.
func (a *attempt) isSpurious(p model.Property) bool {
	return a.known.violations[p.Name] == spurious || a.known.violations[search.NoPanic] == spurious
}

// hasSpurious reports whether that is so for any property of the attempt.
func (a *attempt) hasSpurious() bool { return slices.ContainsFunc(a.Properties, a.isSpurious) }
