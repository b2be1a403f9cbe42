package twins

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

// A fix can stop the work and still send all messages, like a bank that never charges, or only once. A field then gets less
// far. But so it does with a real fix, if that field only records the bug. The two differ in how far the field gets in a good run
// of the broken twin: one that ends, or goes on, without a violation. This file compares the fixed twin with such runs.

const (
	movesOfRuns = 4000 // for all runs that look for changes
	calmRuns    = 5    // that measure the progress
)

// forChangesOf returns the argument of search.Search.Fields that tells whether some fields change.
func forChangesOf(isWanted func(search.Field) bool) func(search.Field) int {
	return func(f search.Field) int {
		if isWanted(f) {
			return 2
		}
		return 0
	}
}

func anyField(search.Field) bool { return true }

// changedIn returns the fields that a search has changed.
func changedIn(s *search.Search) map[search.Field]bool {
	changed := map[search.Field]bool{}
	for f, values := range s.Fields(forChangesOf(anyField)) { //tidy:unordered it fills a set
		if values.IsChanged() {
			changed[f] = true
		}
	}
	return changed
}

// enoughValues returns the argument of search.Search.Fields for a proof in any setting. It reads only the fields that the broken twin
// has changed in a search or in calm runs, because a constant field needs the whole table. That saves a tenth of the time of twins/diverge in the corpus.
func enoughValues(bug *search.Search, calm map[search.Field]progress) func(search.Field) int {
	byPath := map[string]int{}
	for f := range changedIn(bug) { //tidy:unordered it fills a map
		byPath[f.Path] = 2
	}
	for f, p := range calm { //tidy:unordered likewise
		byPath[f.Path] = max(byPath[f.Path], p.values)
	}
	return func(f search.Field) int { return byPath[f.Path] }
}

// progress is how far the work takes a field in each of some runs, in the agent in which it has the most values.
type progress struct {
	values int      // the least number
	ends   []string // the last value in each run
}

// progressIn returns the progress of the fields that change in every calm run of the broken twin. It is empty unless all of these end well.
func (c *check) progressIn(broken *model.System) map[search.Field]progress {
	w, err := newWalker(*broken, effort.SameIn(broken, c.broken.Properties), anyField)
	if err != nil {
		return nil
	}
	fields := map[search.Field]progress{}
	for range calmRuns {
		r, _ := w.run(true) // after an error, it has not ended
		if !r.hasEnded {
			return nil
		}
		for f, own := range r.working.longest() { //tidy:unordered each field is changed by itself
			p := fields[f]
			fields[f] = progress{min(cmp.Or(p.values, len(own.values)), len(own.values)), append(p.ends, own.last)}
		}
	}
	maps.DeleteFunc(fields, func(_ search.Field, p progress) bool { return p.values < 2 || len(p.ends) < calmRuns })
	return fields
}

// unreachedEnds returns the fields that the fixed twin changes, but in which it stops early, each with a last value in the broken twin. Such
// a field has fewer values in the whole proof than in any one calm run of the broken twin, and none with which such a run ends.
// A real fix can do one of the two: it can make two steps in one, or count from another number.
func (c *check) unreachedEnds(broken *model.System, ofProof map[search.Field]search.Values) map[search.Field]string {
	fixed := maps.Clone(ofProof)
	maps.DeleteFunc(fixed, func(_ search.Field, v search.Values) bool { return !v.IsChanged() || v.All == nil })
	if len(fixed) == 0 {
		return nil
	}
	ends := map[search.Field]string{}
	for f, p := range c.progressIn(broken) { //tidy:unordered it fills a map
		v, has := fixed[f]
		if has && v.Most < p.values && !slices.ContainsFunc(p.ends, func(end string) bool { return v.All[end] }) {
			ends[f] = p.ends[0]
		}
	}
	return ends
}

// changedInGoodRuns returns those of some fields that a system changes in a good run. It can miss some.
func changedInGoodRuns(ctx context.Context, sys model.System, properties []model.Property, fields map[search.Field]bool) map[search.Field]bool {
	changed := map[search.Field]bool{}
	w, err := newWalker(sys, properties, func(f search.Field) bool { return fields[f] && !changed[f] })
	for number := 0; err == nil && w.moves < movesOfRuns && len(changed) < len(fields) && ctx.Err() == nil; number++ {
		var r goodRun
		r, err = w.run(number%2 == 0)         // beyond the states of its searches, a broken twin can break the rules for handlers
		for f, own := range r.all.longest() { //tidy:unordered it fills a set
			if len(own.values) > 1 {
				changed[f] = true
			}
		}
	}
	return changed
}
