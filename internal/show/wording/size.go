package wording

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/printable"
)

// This file says how far an effort without a proof has got, and why it has got no further.

// size returns the lines about the largest proved settings, and the highest factors. A short report
// has no factors. After the best proof of a property, it has only proofs that need no remark.
func size(r *explorer.Report, reader Reader) (lines []string) {
	if r.Verdict != explorer.Incomplete {
		return nil
	}
	const mostSettings, mostFactors = 3, 2
	for _, p := range r.Properties {
		if p.Verdict != explorer.Incomplete {
			continue
		}
		for i, s := range proofs(r.Effort, p.Name, mostSettings) {
			if reader.IsShort && i > 0 && lacking(s) != "" {
				continue
			}
			line := printable.Line(provedWith(r, s))
			if len(lines) < mostSettings && !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	if reader.IsShort {
		return lines
	}
	var clauses []string
	for _, f := range r.Effort.Factors[:min(len(r.Effort.Factors), mostFactors)] {
		verb := " multiplies the work by "
		if clauses != nil {
			verb = " by "
		}
		clauses = append(clauses, step(f)+verb+ratio(f))
	}
	if clauses != nil {
		lines = append(lines, printable.Line("large because: "+strings.Join(clauses, ", and ")))
	}
	return lines
}

// provedWith returns the line for a smaller setting. It names the properties unless it has all that
// are open.
func provedWith(r *explorer.Report, s explorer.SmallerSetting) string {
	text := "proved with " + smaller.Setting(s.Lowered).String() + lacking(s)
	switch {
	case s.HasBug == nil:
	case *s.HasBug:
		text += ", where the broken twin fails"
	default:
		text += ", where the broken twin was not seen to fail"
	}
	lacksProof := func(p explorer.PropertyReport) bool {
		return p.Verdict == explorer.Incomplete && !isSometimes(p) && !slices.Contains(s.Holds, p.Name)
	}
	if slices.ContainsFunc(r.Properties, lacksProof) {
		text += "; this proof covers only " + quoted(s.Holds, "and")
	}
	return text
}

// step names the change of a factor: "a second client".
func step(f explorer.Factor) string {
	name := strings.TrimPrefix(f.Name, "max-")
	ordinals := []string{"a first", "a second", "a third", "a fourth", "a fifth", "a sixth", "a seventh", "an eighth", "a ninth"}
	noun := singular(name)
	switch {
	case name == "behind":
		return "any number of half-open connections in place of none"
	case f.To == 0:
		return fmt.Sprintf("any number of %s in place of %d", name, f.From)
	case f.To == f.From+1 && f.From >= 0 && f.From < len(ordinals) && noun != "":
		return ordinals[f.From] + " " + noun
	}
	return fmt.Sprintf("%s=%d in place of %d", f.Name, f.To, f.From)
}

// singular returns that of a regular English plural, or "" for a word that may be none.
func singular(word string) string {
	for _, rule := range []struct{ plural, singular string }{
		{"shes", "sh"}, {"sses", "ss"}, {"tches", "tch"}, {"xes", "x"}, {"ries", "ry"},
		{"ss", ""}, {"us", ""}, {"is", ""}, {"ies", ""}, {"ses", ""}, {"ches", ""},
	} {
		stem, hasSuffix := strings.CutSuffix(word, rule.plural)
		if hasSuffix && rule.singular == "" {
			return ""
		}
		if hasSuffix {
			return stem + rule.singular
		}
	}
	if stem, isPlural := strings.CutSuffix(word, "s"); isPlural {
		return stem
	}
	return ""
}

// ratio rounds a factor to two digits. A lower bound is rounded down.
func ratio(f explorer.Factor) string {
	unit := math.Pow(10, math.Floor(math.Log10(f.Work))-1)
	if f.IsAtLeast {
		return fmt.Sprintf("more than %.6g", math.Floor(f.Work/unit)*unit)
	}
	return fmt.Sprintf("about %.6g", math.Round(f.Work/unit)*unit)
}

// byUse orders proofs: those with the bug of a twin first, and then those that lack least.
func byUse(a, b explorer.SmallerSetting) int {
	misses := func(s explorer.SmallerSetting) int {
		if s.HasBug != nil && *s.HasBug {
			return -1
		}
		return len(s.LacksFaults) + len(s.IdleTimers) + len(s.Unreached)
	}
	return cmp.Compare(misses(a), misses(b))
}
