// Package efforttext words what an effort has shown, for the command line and for scenarios. Its results can contain users' text.
package efforttext

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/smaller"
	"github.com/caulk-go/caulk/model"
)

// Property says where a property holds that the effort has not decided, or how it was proved. It returns "" if there is nothing to say.
func Property(e *explorer.Effort, p explorer.PropertyReport) string {
	const mostShown = 2
	if slices.Contains(e.OnSet, p.Name) {
		return "proved on a set"
	}
	if p.Verdict != explorer.Incomplete {
		return ""
	}
	if p.Kind == model.KindSometimes.String() {
		return "not reached so far"
	}
	settings := largest(e, func(s explorer.SmallerSetting) bool { return slices.Contains(s.Holds, p.Name) })
	var texts []string
	for _, s := range settings[:min(len(settings), mostShown)] {
		texts = append(texts, "with "+smaller.Setting(s.Lowered).String())
	}
	if len(texts) == 0 {
		return ""
	}
	return "holds " + strings.Join(texts, "; and ")
}

// largest returns the largest of some smaller settings, those with the most states first.
func largest(e *explorer.Effort, keep func(explorer.SmallerSetting) bool) []explorer.SmallerSetting {
	kept := slices.DeleteFunc(slices.Clone(e.Smaller), func(s explorer.SmallerSetting) bool { return !keep(s) })
	kept = smaller.Largest(kept, func(s explorer.SmallerSetting) smaller.Setting { return s.Lowered })
	slices.SortStableFunc(kept, func(a, b explorer.SmallerSetting) int { return cmp.Compare(b.States, a.States) })
	return kept
}

// Extent says how far the setting that was asked for has been searched.
func Extent(e *explorer.Effort, sys *model.System) string {
	text := fmt.Sprintf("all paths of up to %s, and a sample of %s to a depth of %s",
		printable.Plural(int64(e.CompleteDepth), "move"), printable.Plural(e.SampledMoves, "move"), printable.Grouped(int64(e.SampledDepth)))
	if slices.ContainsFunc(sys.Properties, func(p model.Property) bool { return p.Kind.Liveness() }) {
		text += "; the sample does not check liveness"
	}
	return text
}

// Doubt is a violation in a smaller setting that changes no verdict.
type Doubt struct {
	Text  string
	Flags []string // of the command explore, to show it
}

// Doubts returns each property that is violated only in smaller settings, with the largest of them.
func Doubts(e *explorer.Effort) (doubts []Doubt) {
	var names []string
	for _, s := range e.Smaller {
		names = append(names, s.Violated...)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		for _, s := range largest(e, func(s explorer.SmallerSetting) bool { return slices.Contains(s.Violated, name) }) {
			d := Doubt{fmt.Sprintf("%q is violated with %s, but that path is no violation here", name, smaller.Setting(s.Lowered)), s.Flags}
			if name != "no panic" {
				d.Flags = append(slices.Clone(d.Flags), "--property", name)
			}
			doubts = append(doubts, d)
		}
	}
	return doubts
}

// Smaller returns the clause for a violation in a smaller size of the system, or "". The effort can be nil.
func Smaller(e *explorer.Effort) string {
	if e == nil || e.Lowered == nil {
		return ""
	}
	return ", in the smaller setting " + smaller.Setting(e.Lowered).String()
}
