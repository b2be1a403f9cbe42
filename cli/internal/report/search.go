// Package report describes the results of commands: in text for people, and as JUnit, SARIF and
// Markdown for continuous integration.
package report

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/caulk-go/caulk/cli/internal/flags"
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/model"
)

// NoPanic is the name of a property of every handler.
const NoPanic = audit.NoPanic

// WriteSearch writes the readable report of a search. The verdict is its last line, where a terminal or tail shows it. A violation
// also comes first, with its reason.
func WriteSearch(p *terminal.Page, r *explorer.Report, sys *model.System, commands Commands) {
	isShort := !p.Verbose && !servicetest.IsSetting(r.Setting)
	result := wording.Of(r, wording.Reader{IsVerbose: p.Verbose, IsShort: isShort, Further: commands.Next, Explore: commands.Explore, Twin: commands.Twin})
	violated := r.Violation != nil
	if violated {
		writeHeadline(p, r.Verdict, result.Headline)
		writeViolation(p, r.Violation, sys)
	}
	p.Line("%s", p.Paint(terminal.Bold, describe(sys)))
	switch {
	case violated && !p.Verbose:
		p.Line("%s; more with --verbose", extentText(r))
		for _, q := range r.Properties {
			if q.Name != r.Violation.Property && fails(q) {
				p.Line("%s: %s", printable.Line(q.Name), p.Paint(terminal.Red, string(q.Verdict)))
			}
		}
	case isShort:
		p.Line("%s; more with --verbose", extentText(r))
		writeResults(p, r, sys.Properties)
	default:
		p.Line("")
		writeCounts(p, r)
		writeProperties(p, r, result, sys.Properties)
	}
	if r.Coverage != nil {
		writeCoverage(p, r.Coverage)
	}
	writeSize(p, r)
	writeNotes(p, r, result, commands.List)
	if r.Effort != nil {
		for _, s := range r.Effort.Stalls {
			writeStall(p, s, sys)
		}
	}
	p.Line("")
	writeGrounds(p, result)
	if commands.Objection != "" {
		p.Line("%s", p.Paint(terminal.Red, commands.Objection))
	}
	writeHeadline(p, r.Verdict, result.Brief)
}

// extentText says in one clause how much was searched.
func extentText(r *explorer.Report) string {
	switch {
	case r.Effort == nil:
		return plural(r.States, "state") + ", " + exploredText(r)
	case r.Violation != nil:
		return fmt.Sprintf("found with %s of an effort of %d", percent(r.Effort.Spent), r.Effort.Amount)
	case r.Effort.Proved != nil && r.Complete:
		return "proved in " + sizeOfProof(r)
	case r.Complete:
		return plural(r.States, "state") + ", " + exploredText(r)
	}
	return fmt.Sprintf("searched with the seed %d", *cmp.Or(r.Seed, new(uint64)))
}

// writeResults writes the names of the properties by their results, and the doc of each that fails.
func writeResults(p *terminal.Page, r *explorer.Report, properties []model.Property) {
	lines := wording.ByResult(r)
	if len(lines) > 0 {
		p.Line("")
	}
	writeLines(p, "", lines)
	for _, q := range r.Properties {
		doc := docOf(q.Name, properties)
		if doc != "" && fails(q) {
			p.Wrap(printable.Line(fmt.Sprintf("Expected of %q: %s", q.Name, doc)), 0)
		}
	}
}

// writeViolation writes what was expected, and the path to a violation.
func writeViolation(p *terminal.Page, v *explorer.Violation, sys *model.System) {
	if doc := docOf(v.Property, sys.Properties); doc != "" {
		p.Wrap("Expected: "+printable.Line(doc), 0)
	}
	p.Line("")
	writePath(p, v, sys)
}

// writePath writes the path to a violation, and the details of its reason.
func writePath(p *terminal.Page, v *explorer.Violation, sys *model.System) {
	if v.Start != nil {
		p.Line("Where %s:", cmp.Or(printable.Line(startText(sys, v.Start)), "no agent is started"))
	}
	subjectOf(sys).writePath(p, v, sys)
	p.Line("")
	writeDetails(p, v.Reason)
}

// writeDetails writes what follows the first line of a reason as a paragraph: a stack, or the steps of a specification.
func writeDetails(p *terminal.Page, reason string) {
	if _, details, more := strings.Cut(strings.TrimSpace(reason), "\n"); more {
		for line := range strings.SplitSeq(details, "\n") {
			p.Line("%s", printable.Line(line))
		}
		p.Line("")
	}
}

// writeNotes writes the notes of a report, and the number of unhandled messages.
func writeNotes(p *terminal.Page, r *explorer.Report, result wording.Result, listing string) {
	if p.Verbose && r.WhyKept != "" {
		p.Line("")
		p.Wrap("Messages that are ignored for ever were not left out: "+printable.Line(r.WhyKept)+".", 0)
	}
	for i, note := range result.Notes {
		if i == 0 || strings.HasPrefix(note, "Note: ") { // the labelled lines of a service form one block
			p.Line("")
		}
		p.Wrap(note, 0)
	}
	if r.Halted > 0 && (r.Unhandled == nil || len(*r.Unhandled) > 0) {
		p.Line("\n%s", strings.TrimSuffix(wording.Unhandled(r)+": "+listing, ": "))
	}
}

// writeCounts writes the size and the speed of the search.
func writeCounts(p *terminal.Page, r *explorer.Report) {
	speed := []string{"on " + plural(r.Workers, "worker"), wording.Bytes(r.PeakMemoryBytes)}
	isOneSearch := r.Effort == nil
	if isOneSearch && r.Seconds >= 0.1 { // otherwise it would measure the start of the program
		speed[0] = grouped(int64(r.StatesPerSecond)) + " states/s " + speed[0]
	}
	if isOneSearch && r.States >= 100_000 { // otherwise the program itself needs more than the states
		speed = append(speed, fmt.Sprintf("%.1f bytes/state", r.BytesPerState))
	}
	halted := ""
	if r.ShortestHalt != nil {
		halted = "with a halted agent, the nearest after " + plural(*r.ShortestHalt, "move")
	}
	deliveries := subjectIn(r).deliveries(r)
	var rows [][]string
	add := func(name, count, note string) {
		isAlwaysShown := name == "transitions" && !isSymbolic(r)
		if count != "0" || isAlwaysShown {
			rows = append(rows, []string{terminal.Pad(name, len("inconsistent")), count, p.Paint(terminal.Faint, note)})
		}
	}
	add("states", grouped(r.States), exploredText(r))
	add("transitions", grouped(r.Transitions), deliveries)
	add("halted", grouped(r.Halted), halted)
	add("inconsistent", grouped(r.Inconsistent), "in which a property fails")
	add("terminal", grouped(r.Terminal), "in which no move is possible")
	add("time", secondsText(r.Seconds), strings.Join(speed, ", "))
	p.Table("lrl", rows)
}

// isSymbolic reports whether the counts of a report are those of a symbolic search, which has only that of the states.
func isSymbolic(r *explorer.Report) bool {
	return r.Effort != nil && r.Effort.IsSymbolic && r.Complete
}

// hasUncountedStates reports whether a symbolic search has reached the number at which its count ends.
func hasUncountedStates(r *explorer.Report) bool { return isSymbolic(r) && r.States >= 1<<62 }

// exploredText describes the order and the extent of the search.
func exploredText(r *explorer.Report) string {
	switch {
	case hasUncountedStates(r):
		return "or more, in the proof"
	case isSymbolic(r):
		return "explored as a decision diagram, without those that others cover"
	}
	text := "explored " + flags.OrderText(r.Search)
	if r.Walks != nil {
		text = "seen on " + plural(*r.Walks, "random walk")
	}
	if r.Seed != nil && r.Search == explorer.Random.String() {
		text += fmt.Sprintf(", seed %d", *r.Seed)
	}
	if r.Shard.Of > 0 {
		text += ", shard " + r.Shard.String()
	}
	if r.Effort != nil && r.Verdict == explorer.Holds && len(r.Effort.OnSet) > 0 {
		text += ", on a set"
	}
	if r.Effort != nil && r.Effort.FoundBy != "" {
		text += ", by the strategy " + strconv.Quote(r.Effort.FoundBy)
	}
	text += symmetryText(r.Symmetry)
	switch {
	case r.Reduced && r.Network == model.TCP.String():
		text += ", without states that lead to nothing new"
	case r.Reduced:
		text += ", without messages that can no longer change anything"
	}
	return text + ", to a depth of " + plural(r.Depth, "move")
}

// writeProperties writes the verdict on each property, and how often it was tested. Below a
// property that fails, it writes the property's doc.
func writeProperties(p *terminal.Page, r *explorer.Report, result wording.Result, properties []model.Property) {
	if len(r.Properties) == 0 {
		return
	}
	p.Line("")
	var names []string
	var rows [][]string
	for _, q := range result.Properties {
		if q.Remark == wording.NeverTested {
			q.Remark = p.Paint(terminal.Yellow, q.Remark)
		}
		names = append(names, q.Name)
		rows = append(rows, []string{q.Name, q.Kind, p.Paint(verdictColour(q.Verdict), string(q.Verdict)), q.Remark})
	}
	for i, row := range terminal.Table("llll", rows) {
		p.Line("  %s", row)
		if doc := docOf(r.Properties[i].Name, properties); doc != "" && fails(r.Properties[i]) {
			p.Wrap(printable.Line(doc), 4+terminal.Widest(names...))
		}
	}
}

func fails(q explorer.PropertyReport) bool {
	return q.Verdict == explorer.Violated || q.Verdict == explorer.NotReached
}

func docOf(name string, properties []model.Property) string {
	for _, p := range properties {
		if p.Name == name {
			return p.Doc
		}
	}
	return ""
}

func verdictColour(v explorer.Verdict) string {
	switch v {
	case explorer.Holds:
		return terminal.Green
	case explorer.Incomplete, explorer.Untested:
		return terminal.Yellow
	}
	return terminal.Red
}

func secondsText(s float64) string {
	if s < 10 {
		return fmt.Sprintf("%.2f s", s)
	}
	return fmt.Sprintf("%.0f s", s)
}

// writeCoverage writes the --cover report. It names the types of agents if there are several.
func writeCoverage(p *terminal.Page, c *explorer.Coverage) {
	agents := map[string]bool{}
	for _, pair := range c.NeverMet {
		agents[pair.Agent] = true
	}
	var never []string
	for _, pair := range c.NeverMet {
		text := pair.State + " " + pair.Message
		if len(agents) > 1 {
			text = pair.Agent + " " + text
		}
		never = append(never, text)
	}
	p.Line("\n%s", p.Paint(terminal.Bold, "Coverage:"))
	p.Line("  %s of %s of state and message occurred", grouped(c.Pairs-len(c.NeverMet)), plural(c.Pairs, "pair"))
	writeMissing(p, "pairs that never occurred", never)
	switch {
	case c.NeverSent == nil:
		p.Wrap("messages never sent: unknown, because System.Bodies does not list the kinds of messages", 2)
	case len(*c.NeverSent) == 0:
		p.Line("  every kind of message is sent")
	default:
		writeMissing(p, "messages never sent", *c.NeverSent)
	}
	writeMissing(p, "actions never possible", c.NeverTaken)
	writeMissing(p, "properties never tested", c.NeverTested)
}

func writeMissing(p *terminal.Page, title string, items []string) {
	if len(items) == 0 {
		return
	}
	p.Line("  %s", p.Paint(terminal.Yellow, title))
	for _, text := range p.List(items, 4) {
		p.Line("    %s", text)
	}
}

// Progress describes a running search in one line.
func Progress(p explorer.Progress) string {
	if p.Left > 0 { // the rounds have no common count of memory
		return fmt.Sprintf("%s: %s", p.Elapsed.Round(time.Second), wording.EffortProgress(p))
	}
	if p.Step != "" {
		return fmt.Sprintf("%s: %s, %s", p.Elapsed.Round(time.Second), wording.EffortProgress(p), wording.Bytes(p.Memory))
	}
	if p.IsCheckingLiveness {
		return fmt.Sprintf("%s: checking liveness in %s, %s", p.Elapsed.Round(time.Second), plural(p.States, "state"), wording.Bytes(p.Memory))
	}
	speed := int64(float64(p.States) / p.Elapsed.Seconds())
	return fmt.Sprintf("%s: %s states, %s/s, depth %d, frontier %s, %s",
		p.Elapsed.Round(time.Second), grouped(p.States), grouped(speed), p.Depth, grouped(p.Frontier), wording.Bytes(p.Memory))
}
