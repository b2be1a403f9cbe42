// Package wording puts the report of a search into words, once for all outputs: the command, go test, the summary, JUnit, Markdown
// and the index. They differ only in their layout. All results are printable lines.
package wording

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/internal/show/knob"
	"github.com/caulk-go/caulk/internal/show/timeouts"
)

// Reader is what the wording knows of its output. The zero value is a command that suggests no other.
type Reader struct {
	knob.Reader
	IsVerbose bool // it also wants to know how a proof was made, and each usual assumption

	// IsShort leaves out what only explains a verdict, and all next steps but one. It is for readers
	// who can ask for the rest. Every caveat, assumption and limit stays.
	IsShort bool

	Further string                       // the command line that searches further, or ""
	Explore func(flags ...string) string // returns the command line that searches another setting, or ""; it can be nil

	Twin Twin // zero unless the report is that of a twin
}

// explore calls Explore, unless that is nil.
func (r Reader) explore(flags ...string) string {
	if r.Explore == nil {
		return ""
	}
	return r.Explore(flags...)
}

// Result is a report in words.
type Result struct {
	Headline string // it begins with the verdict
	Brief    string // the headline without the reason of a violation

	Properties []Property
	Notes      []string

	Limits   []string // what has ended the search, and how far it got
	Premises []string // what was proved, and what that rests on
	Open     []string // why a property has no proof, and where it has one
	Caveats  []string
	Next     []string // at most one step
}

// Of words a report.
func Of(r *explorer.Report, reader Reader) Result {
	result := Result{
		Notes: notes(r, reader.Reader), Limits: limits(r, reader.Reader), Premises: premises(r, reader),
		Open: open(r, reader), Caveats: caveats.Lines(r.Caveats),
	}
	result.Brief, result.Headline = headline(r)
	for _, p := range r.Properties {
		result.Properties = append(result.Properties, property(r, p))
	}
	if step := nextStep(r, reader); step != "" {
		result.Next = []string{"next: " + withLimit0(r, reader, step)}
	}
	return result
}

// Grounds returns the lines that belong beside the headline in every output.
func (r Result) Grounds() []string {
	return slices.Concat(r.Limits, r.Premises, r.Open, r.Caveats, r.Next)
}

// Summary returns the headline, its grounds and the notes.
func (r Result) Summary() []string { return slices.Concat([]string{r.Headline}, r.Grounds(), r.Notes) }

// label matches the beginning of a line beside a verdict, such as "not checked: ".
var label = regexp.MustCompile(`^[a-z]+( [a-z]+)?: `)

func notes(r *explorer.Report, reader knob.Reader) (lines []string) {
	for _, note := range caveats.Others(r, r.Notes) {
		line := printable.Line(reader.Own(strings.TrimPrefix(note, "note: "))) // as a service begins some
		hasOwnLabel := isService(r) && label.MatchString(line)
		if !hasOwnLabel {
			line = "Note: " + line
		}
		if !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	if mayHaveShorterPath(r) {
		lines = append(lines, "Note: a shorter path may exist")
	}
	return lines
}

// mayHaveShorterPath reports whether a reader should be told that the path of a report need not be a
// shortest one. A single search breadth first needs no such note: its path is a shortest one even where
// IsShortest is not set, or else a detour to a loop has a note of its own.
func mayHaveShorterPath(r *explorer.Report) bool {
	v := r.Violation
	if v == nil || v.IsShortest || v.Moves == 0 || isService(r) {
		return false
	}
	isOtherOrder := r.Search == explorer.DFS.String() || r.Search == explorer.Random.String()
	return isOtherOrder || r.Effort != nil || v.IsOnlyAsPlainGo
}

// explainsOpen reports whether Result.Open says why properties have no proof.
func explainsOpen(r *explorer.Report) bool {
	return r.Effort != nil && r.Violation == nil && caveats.Unrepeated(r) == nil
}

// open returns Result.Open.
func open(r *explorer.Report, reader Reader) (lines []string) {
	if !explainsOpen(r) {
		return nil
	}
	var reasons []string
	names := map[string][]string{}
	for _, p := range r.Properties {
		if p.WhyOpen != "" && names[p.WhyOpen] == nil {
			reasons = append(reasons, p.WhyOpen)
		}
		names[p.WhyOpen] = append(names[p.WhyOpen], p.Name)
	}
	for _, why := range reasons {
		lines = append(lines, printable.Line("no proof of "+quoted(names[why], "or")+": "+why))
	}
	for _, v := range smallerViolations(r.Effort) {
		text := fmt.Sprintf("%q is violated with %s, but no such path was found here", v.property, v.setting)
		if command := reader.explore(v.flags...); command != "" {
			text += "; to see it, run " + command
		}
		lines = append(lines, printable.Line(text))
	}
	return append(lines, size(r, reader)...)
}

// FurtherEffort returns the effort to try after one that has not decided.
func FurtherEffort(e *explorer.Effort) int { return 4 * e.Amount }

// nextStep returns the one step that is most likely to tell more, or "".
func nextStep(r *explorer.Report, reader Reader) string {
	isIncomplete := r.Verdict == explorer.Incomplete
	switch {
	case caveats.Unrepeated(r) != nil:
		return stepToPath(r, reader)
	case isIncomplete && r.Effort != nil && r.Effort.Stalls != nil:
		return "follow the path of the stall"
	case stepOfTwin(r, reader) != "":
		return stepOfTwin(r, reader)
	case r.EndedBy().Name == explorer.BoundShards, isIncomplete && r.Effort != nil && r.Shard.Of > 0 && !r.EndedBy().IsEarly():
		return "merge the reports of all shards"
	case isIncomplete && r.Effort != nil && r.Effort.Rounds != nil && r.EndedBy().IsEarly() && !r.Effort.LacksMemory:
		return "let the effort run to its end, or choose a lower one"
	case isIncomplete && r.Effort != nil && r.Effort.LacksMemory:
		return "give the search more memory, or lower the number of agents, requests or faults"
	case isIncomplete && hasBound(r, explorer.BoundBehind) && !r.EndedBy().IsEarly():
		return stepToLimitBreaks(reader)
	case stepToDeepBugs(r, reader) != "":
		return stepToDeepBugs(r, reader)
	case remedy(r, reader) != "":
		return remedy(r, reader)
	case isIncomplete && r.Endless:
		return "for a proof, make the system finite, as the note says"
	case isIncomplete && r.Effort != nil && r.EndedBy().IsEarly():
		return "let the effort run to its end"
	case isIncomplete && reader.Further != "" && r.Effort == nil:
		return "to hunt for deep violations, and to try a proof, run " + reader.Further
	case isIncomplete && reader.Further != "":
		return "to search further, run " + reader.Further
	case isIncomplete && reader.Reader == knob.Test && r.Effort != nil:
		return fmt.Sprintf("to search further, raise Options.Effort to %d", FurtherEffort(r.Effort))
	case r.TimeoutLimit != nil:
		return timeouts.Cure(r.Violation != nil, reader.Reader)
	case isService(r), r.Violation != nil: // the notes of a service say how to go on
	case r.EndedBy().Name == explorer.BoundDepth:
		return "to search further, raise " + reader.Name(knob.Depth)
	case isIncomplete && r.EndedBy().IsEarly():
		return "to search further, let caulk choose its searches with " + reader.Name(knob.Effort)
	case r.Verdict == explorer.Violated:
		return "check that the setting allows the faults and inputs that lead there"
	case slices.ContainsFunc(r.Properties, func(p explorer.PropertyReport) bool { return p.Verdict == explorer.Untested }):
		return "check that the states to which that property applies can occur in this setting"
	case r.Verdict == explorer.Untested && len(r.Properties) > 0 && len(r.Unexercised) > 0: // a bug that needs no fault still fails it
		return "correct the test, because it does not check its setting"
	case r.Verdict == explorer.Untested:
		return "correct the test, because it cannot fail as it is"
	case r.Verdict == explorer.Holds && r.Caveats == nil && !hasFaults(r.Setting): // a caveat has its own cure
		return faultsToCheck(r.Effort) + ", try " + reader.Name(knob.Faults)
	}
	return ""
}

func hasBound(r *explorer.Report, name string) bool {
	return slices.ContainsFunc(r.Bounds, func(b explorer.Bound) bool { return b.Name == name })
}

// stepToLimitBreaks returns the next step after a search in which an end has given up a connection.
func stepToLimitBreaks(reader Reader) string {
	return "for a proof, give a budget to each fault that breaks a connection, or assume a limit with " + reader.Name(knob.MaxBehind)
}

// withLimit0 adds another way to look deeper to the next step of a search. The step comes last, because it can end in a command.
func withLimit0(r *explorer.Report, reader Reader, step string) string {
	if r.Verdict != explorer.Incomplete || !r.EndedBy().HasLateEnds || !r.EndedBy().IsEarly() {
		return step
	}
	return "to look deeper, but without half-open connections, try " + reader.Name(knob.NoLateEnds) + "; or, " + step
}

// stepToPath returns the next step after a violation without a path.
func stepToPath(r *explorer.Report, reader Reader) string {
	const smaller = "to get its path, lower the number of agents, requests or faults, or "
	switch {
	case r.EndedBy().IsEarly() && !r.Endless:
		return smaller + "let the effort run to its end"
	case reader.Further != "":
		return smaller + "run " + reader.Further
	}
	return smaller + "search with a higher effort"
}

func plural[N int | int64](n N, noun string) string { return printable.Plural(int64(n), noun) }

// faultsToCheck begins the advice to allow faults. The effort can be nil.
func faultsToCheck(e *explorer.Effort) string {
	if e != nil && e.AnyNumberOf != nil {
		return "to check it with all usual faults, including restarts if an agent has a disk"
	}
	return "to check it with faults"
}
