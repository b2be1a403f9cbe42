package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
)

// Names in reports.
const (
	boundDepth    = "depth"
	boundBoundary = "boundary"
	boundWalks    = "walks"
	noPanic       = "no panic" // a property of every handler
)

// report writes the readable report of a search. The verdict is the last line, where a
// terminal or tail shows it; if there is a violation, it is the first. listing
// is the command that lists the unhandled messages.
func (p *page) report(r *explorer.Report, sys *model.System, listing string) {
	violated := r.Violation != nil
	if violated {
		p.violation(r, sys)
	}
	p.line("%s", p.paint(bold, describe(sys)))
	if violated && !p.verbose {
		p.line("%s, %s; more with --verbose", plural(r.States, "state"), exploredText(r))
		for _, q := range r.Properties {
			if q.Name != r.Violation.Property && (q.Verdict == explorer.Violated || q.Verdict == explorer.NotReached) {
				p.line("%s: %s", printable.Line(q.Name), p.paint(red, string(q.Verdict)))
			}
		}
	} else {
		p.line("")
		p.counts(r)
		p.properties(r, sys.Properties)
	}
	if r.Coverage != nil {
		p.coverage(r.Coverage)
	}
	p.notes(r, listing)
	if violated {
		p.bounds(r)
		return
	}
	p.line("")
	p.bounds(r)
	p.verdict(r)
}

// violation writes a violation with its path.
func (p *page) violation(r *explorer.Report, sys *model.System) {
	v := r.Violation
	p.verdict(r)
	for _, q := range sys.Properties {
		if q.Name == v.Property && q.Doc != "" {
			p.wrap("Expected: "+printable.Line(q.Doc), 0)
		}
	}
	p.line("")
	if v.Start != nil {
		p.line("Where %s:", cmp.Or(printable.Line(startText(sys, v.Start)), "no agent is started"))
	}
	p.moves(sys, v.Path, v.LoopFrom, walk.Along(sys, v.Start, v.Path))
	if _, stack, more := strings.Cut(strings.TrimSpace(v.Reason), "\n"); more {
		p.line("")
		for line := range strings.SplitSeq(stack, "\n") {
			p.line("%s", printable.Line(line))
		}
	}
	p.line("")
}

// notes writes the notes of a report, and the number of unhandled messages.
func (p *page) notes(r *explorer.Report, listing string) {
	for _, note := range r.Notes {
		p.line("")
		p.wrap("Note: "+printable.Line(note), 0)
	}
	if r.Halted > 0 && (r.Unhandled == nil || len(*r.Unhandled) > 0) {
		p.line("\n%s: %s", unhandledText(r), listing)
	}
}

// length returns the length of a path, and separately that of its loop.
func length(v *explorer.Violation) string {
	if v.LoopFrom == nil {
		return "after " + plural(int64(v.Moves), "move")
	}
	loop := len(v.Path) - *v.LoopFrom
	if *v.LoopFrom == 0 {
		return "in a loop of " + plural(int64(loop), "move")
	}
	return fmt.Sprintf("after %s and a loop of %d", plural(int64(*v.LoopFrom), "move"), loop)
}

// counts writes the size and the speed of the search.
func (p *page) counts(r *explorer.Report) {
	speed := []string{"on " + plural(int64(r.Workers), "worker"), bytesText(r.PeakMemoryBytes)}
	if r.Seconds >= 0.1 { // otherwise it would measure the start of the program
		speed[0] = grouped(int64(r.StatesPerSecond)) + " states/s " + speed[0]
	}
	if r.States >= 100_000 { // otherwise the program itself needs more than the states
		speed = append(speed, fmt.Sprintf("%.1f bytes/state", r.BytesPerState))
	}
	halted := ""
	if r.ShortestHalt != nil {
		halted = "with a halted agent, the nearest after " + plural(int64(*r.ShortestHalt), "move")
	}
	deliveries := grouped(r.HandlerCalls) + " distinct deliveries"
	if r.HandlerCalls == 1 {
		deliveries = "1 distinct delivery"
	}
	var rows [][]string
	add := func(name, count, note string) {
		if count != "0" || name == "transitions" {
			rows = append(rows, []string{pad(name, len("inconsistent")), count, p.paint(faint, note)})
		}
	}
	add("states", grouped(r.States), exploredText(r))
	add("transitions", grouped(r.Transitions), "from "+deliveries)
	add("halted", grouped(r.Halted), halted)
	add("inconsistent", grouped(r.Inconsistent), "in which a property fails")
	add("ends", grouped(r.Terminal), "in which nothing more can happen")
	add("time", secondsText(r.Seconds), strings.Join(speed, ", "))
	p.table("lrl", rows)
}

// exploredText describes the order and the extent of the search.
func exploredText(r *explorer.Report) string {
	text := "explored " + orderText(r.Search)
	if r.Walks != nil {
		text = "seen on " + plural(*r.Walks, "random walk")
	}
	if r.Seed != nil {
		text += fmt.Sprintf(", seed %d", *r.Seed)
	}
	if r.Shard.Of > 0 {
		text += ", shard " + r.Shard.String()
	}
	if r.Reduced {
		text += ", without messages that can no longer change anything"
	}
	return text + ", to a depth of " + plural(int64(r.Depth), "move")
}

// properties writes the verdict on each property, and how often it was tested. Below a
// property that fails, it writes the property's doc.
func (p *page) properties(r *explorer.Report, properties []model.Property) {
	if len(r.Properties) == 0 {
		return
	}
	p.line("")
	var names []string
	var rows [][]string
	for _, q := range r.Properties {
		note := testedText(q)
		switch {
		case q.Tested == 0:
			note = p.paint(yellow, "never tested")
		case q.Witness != nil:
			note = "reached after " + plural(int64(len(q.Witness)), "move")
		}
		names = append(names, printable.Line(q.Name))
		rows = append(rows, []string{printable.Line(q.Name), q.Kind, p.paint(verdictColour(q.Verdict), string(q.Verdict)), note})
	}
	for i, row := range table("llll", rows) {
		p.line("  %s", row)
		if doc := docOf(r.Properties[i], properties); doc != "" {
			p.wrap(printable.Line(doc), 4+widest(names...))
		}
	}
}

// testedText returns how often a property was tested.
func testedText(q explorer.PropertyReport) string {
	switch q.Kind {
	case model.KindStep.String():
		return "tested on " + plural(q.Tested, "move")
	case model.KindAtEnd.String():
		return "tested at " + plural(q.Tested, "end")
	case model.KindLeadsTo.String():
		return "tested from " + plural(q.Tested, "state")
	}
	return "tested in " + plural(q.Tested, "state")
}

// docOf returns the doc of a property that fails, or "".
func docOf(q explorer.PropertyReport, properties []model.Property) string {
	if q.Verdict != explorer.Violated && q.Verdict != explorer.NotReached {
		return ""
	}
	for _, p := range properties {
		if p.Name == q.Name {
			return p.Doc
		}
	}
	return ""
}

func verdictColour(v explorer.Verdict) string {
	switch v {
	case explorer.Holds:
		return green
	case explorer.Incomplete, explorer.Untested:
		return yellow
	}
	return red
}

// bytesText returns a rounded size in the units of --max-memory: MB are 10^6 bytes.
func bytesText(n int64) string {
	switch {
	case n >= 10_000_000_000:
		return fmt.Sprintf("%.1f GB", float64(n)/1e9)
	case n >= 1_000_000:
		return fmt.Sprintf("%d MB", n/1_000_000)
	}
	return fmt.Sprintf("%d kB", n/1000)
}

func secondsText(s float64) string {
	if s < 10 {
		return fmt.Sprintf("%.2f s", s)
	}
	return fmt.Sprintf("%.0f s", s)
}

// coverage writes the --cover report. It names the types of agents if there are several.
func (p *page) coverage(c *explorer.Coverage) {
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
	p.line("\n%s", p.paint(bold, "Coverage:"))
	p.line("  %s of %s of state and message occurred", grouped(int64(c.Pairs-len(c.NeverMet))), plural(int64(c.Pairs), "pair"))
	p.missing("pairs that never occurred", never)
	switch {
	case c.NeverSent == nil:
		p.wrap("messages never sent: unknown, because System.Bodies does not list the kinds of messages", 2)
	case len(*c.NeverSent) == 0:
		p.line("  every kind of message is sent")
	default:
		p.missing("messages never sent", *c.NeverSent)
	}
	p.missing("actions never possible", c.NeverTaken)
	p.missing("properties never tested", c.NeverTested)
}

func (p *page) missing(title string, items []string) {
	if len(items) == 0 {
		return
	}
	p.line("  %s", p.paint(yellow, title))
	for _, text := range p.list(items, 4) {
		p.line("    %s", text)
	}
}

// list returns items, separated by commas, in lines for the width after an indent.
func (p *page) list(items []string, indent int) []string {
	items = slices.Clone(items)
	for i := range items {
		items[i] = printable.Line(items[i])
		if i < len(items)-1 {
			items[i] += ","
		}
	}
	return printable.Fill(items, " ", cmp.Or(p.width, textWidth)-indent)
}
