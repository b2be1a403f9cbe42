package verdict

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

// This file reads the findings of a search of the system itself.

// SoFar returns the findings of a search that is paused. It calls no handler, and takes no pass. It reports no violation: a search
// that has one ends.
func SoFar(s *search.Search) Findings {
	f := Findings{Sample: SampleOf(s), HasGivenUp: s.LacksRunsOf(s.System())}
	f.Direct = Direct{
		Properties: map[string]Property{}, Evidence: s.EvidenceSoFar(),
		HasMoved: s.Transitions > 0, HasCrossed: s.Beyond > 0, HasDelivered: s.Sys.HasEffectiveDelivery(),
	}
	f.IsActive = f.Evidence.HasEffect
	f.HasHaltedOnMessage = f.Evidence.HasHalted && s.Sys.HasHaltingDelivery()
	if s.Found != nil {
		f.Depth = max(0, s.Deepest-1)
	}
	for i := range s.Checker.Properties {
		p := &s.Checker.Properties[i]
		found := Property{
			IsReached: p.Reached() && !s.MustRepeatFor(p), Tested: p.Tested, ReadsNetwork: p.ReadsNetwork,
			IsUndecided: p.Undecided, AwaitsAtHalt: p.AwaitsAtHalt, HasStall: p.Stall != nil,
		}
		if found.IsReached && s.Found == nil {
			found.Path = new(hunt.ScriptOf(s, i))
		}
		f.Properties[p.Name] = found
	}
	return f
}

// Of returns the findings of a search that is over. isExhaustive says that it has tried to explore all states, unlike a hunt. Of can take
// passes over the states, so all processes of a group must call it.
func Of(s *search.Search, isExhaustive bool) Findings {
	f := SoFar(s)
	for i := range s.Checker.Properties {
		p := &s.Checker.Properties[i]
		found := f.Properties[p.Name]
		found.IsViolated, found.IsReached = p.Violated(), p.Reached()
		if found.IsViolated || found.IsReached {
			s.Paths[i] = s.PathOf(i) // it scans the states each time, unless the path is stored
			found.Path = new(hunt.ScriptOf(s, i))
		}
		f.Properties[p.Name] = found
	}
	if s.Panic != nil {
		f.Panic = new(hunt.ScriptOfPanic(s))
	}
	f.IsComplete = isExhaustive && s.IsComplete()
	hasDecidedAll := f.IsComplete && !s.Checker.Any((*property.Property).IsUndecided)
	f.IsExhausted = hasDecidedAll || (isExhaustive && s.Cut == nil && !f.HasGivenUp) // a proof on a set needs no limit
	if s.Cut != nil && (s.Left > 0 || !isExhaustive || isCutInRuns(s)) {
		f.EndedBy = s.Cut.Name
	}
	isCutShort := isExhaustive && isEarly(f.EndedBy)
	if !f.IsViolated() && !isCutShort { // otherwise there are no caveats
		f.Evidence = s.Evidence()
		f.IsActive = !s.IsIdle()
		if f.IsComplete {
			f.Unused = s.Unused(f.Evidence)
		}
	}
	return f
}

// isCutInRuns reports whether a limit has ended the check of infinite runs, which follows the search.
func isCutInRuns(s *search.Search) bool {
	return s.Cut.IsMidway() && s.Cut.Name != search.OutOfStates && s.Checker.Any((*property.Property).IsUndecided)
}

// isEarly reports whether a cut ends a search before it has tried what was asked for. The name can be empty.
func isEarly(cut string) bool {
	return !slices.Contains([]string{"", search.AtDepth, search.OutOfWork}, cut)
}

// SampleOf returns the sample of a hunt. That of a search breadth first is empty.
func SampleOf(s *search.Search) Sample {
	if s.Found != nil {
		return Sample{}
	}
	sample := Sample{Moves: s.Transitions, Deepest: s.Deepest, Walks: s.SurveyedWalks, Reaching: map[string]int64{}, Runs: map[string]int64{}}
	for i := range s.Checker.Properties {
		p := &s.Checker.Properties[i]
		if p.Kind == model.KindSometimes {
			sample.Reaching[p.Name] = p.ReachingWalks
		}
		if p.SampledRuns > 0 {
			sample.Runs[p.Name] = p.SampledRuns
		}
	}
	return sample
}

// CountsOf returns the counts of a search.
func CountsOf(s *search.Search) Counts {
	return Counts{
		States: s.States, Transitions: s.Transitions - s.Discarded, Terminal: s.Terminal, HandlerCalls: s.Sys.HandlerCalls,
		Depth: s.Deepest, IsReduced: s.Reduced || s.IsForest(), Symmetry: s.Classes(),
	}
}
