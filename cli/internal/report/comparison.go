package report

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/reported"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/model"
)

// Variant is one of two compared algorithms.
type Variant struct {
	System *model.System
	Report *explorer.Report
}

// WriteComparison writes the differences between two variants. The errors that only the newer
// one has come last, with their paths, and then the verdict.
func WriteComparison(p *terminal.Page, c *explorer.Comparison, older, newer Variant) {
	p.Line("%s", p.Paint(terminal.Bold, "older  "+describe(older.System)))
	p.Line("%s", p.Paint(terminal.Bold, "newer  "+describe(newer.System)))
	p.Line("")
	a, b := c.Older, c.Newer
	p.Table("lrr", [][]string{
		{terminal.Pad("", 12), printable.Line(a.Algo), printable.Line(b.Algo)},
		{"states", grouped(a.States), grouped(b.States)},
		{"transitions", grouped(a.Transitions), grouped(b.Transitions)},
		{"unhandled", fmt.Sprint(a.UnhandledPairs), fmt.Sprint(b.UnhandledPairs)},
		{"verdict", string(a.Verdict), string(b.Verdict)},
	})
	writeChanges(p, c)
	writePairsByState(p, "fixed", pairsOf(c.Fixed))
	writePairsByState(p, "still unhandled", pairsOf(c.StillUnhandled))
	writePairsByState(p, "newly reachable", c.NewlyReachable)
	writePairsByState(p, "no longer reachable", c.NoLongerReachable)
	for _, q := range c.NewlyUnhandled {
		p.Line("\n%s %s", p.Paint(terminal.Red, "newly unhandled:"), p.Paint(terminal.Bold, pairTitle(explorer.Unhandled{
			AgentState: q.AgentState, Message: q.Message, Moves: *q.NewerMoves, Path: q.Path}, newer.System)))
		writeMoves(p, storyOf(newer.System, q.Path))
	}
	if v := newer.Report.Violation; v != nil && breaks(c, v.Property) {
		p.Line("\n%s %s", p.Paint(terminal.Red, "newly violated:"), p.Paint(terminal.Bold, fmt.Sprintf("%s, %s:", printable.Line(v.Property), wording.Length(v))))
		writeMoves(p, reported.Story(newer.System, new(*v)))
	}
	p.Line("")
	for _, v := range []Variant{older, newer} {
		if len(v.Report.Bounds) > 0 {
			p.Line("Of %s:", v.System.Name)
			writeLines(p, "", words(v.Report).Limits)
		}
		if note := v.Report.NeverHappened; note != "" {
			p.Line("%s", printable.Line(fmt.Sprintf("Note on %s: %s", v.System.Name, note)))
		}
	}
	p.Line("%s%s", outcomeText(p, c), cmp.Or(timeoutText(newer.Report), timeoutText(older.Report)))
}

// writeChanges writes the verdicts of both variants on each property.
func writeChanges(p *terminal.Page, c *explorer.Comparison) {
	if len(c.Properties) == 0 {
		return
	}
	p.Line("")
	var rows [][]string
	for _, q := range c.Properties {
		text := fmt.Sprintf("%s → %s", cmp.Or(q.Older, "missing"), cmp.Or(q.Newer, "missing"))
		if q.Change == explorer.Same {
			text = string(q.Newer)
		}
		colour := map[explorer.Change]string{explorer.Broken: terminal.Red, explorer.Mended: terminal.Green}[q.Change]
		rows = append(rows, []string{printable.Line(q.Name), p.Paint(colour, text)})
	}
	p.Table("ll", rows)
}

func pairsOf(changes []explorer.PairChange) (pairs []explorer.Pair) {
	for _, c := range changes {
		pairs = append(pairs, c.Pair)
	}
	return pairs
}

// writePairsByState writes the messages that agents can receive in each state.
func writePairsByState(p *terminal.Page, title string, pairs []explorer.Pair) {
	if len(pairs) == 0 {
		return
	}
	p.Line("\n%s", p.Paint(terminal.Bold, title+": "+plural(len(pairs), "pair")))
	var states []string
	messages := map[string][]string{}
	for _, q := range pairs {
		state := printable.Line(q.AgentState)
		if len(messages[state]) == 0 {
			states = append(states, state)
		}
		messages[state] = append(messages[state], q.Message)
	}
	var rows [][]string
	for _, state := range states {
		for _, line := range p.List(messages[state], terminal.Widest(states...)+4) {
			rows = append(rows, []string{state, line})
			state = ""
		}
	}
	p.Table("ll", rows)
}

// Panics reports whether a violation, which can be nil, is the panic of a handler.
func Panics(v *explorer.Violation) bool { return v != nil && v.Property == NoPanic }

// breaks reports whether only the newer variant violates a property.
func breaks(c *explorer.Comparison, property string) bool {
	if property == NoPanic {
		return !Panics(c.Older.Violation)
	}
	return slices.ContainsFunc(c.Properties, func(q explorer.PropertyChange) bool { return q.Name == property && q.Change == explorer.Broken })
}

// outcomeText returns the last line: whether anything broke, and what changed.
func outcomeText(p *terminal.Page, c *explorer.Comparison) string {
	var changes []string
	if n := len(c.NewlyUnhandled); n > 0 {
		changes = append(changes, plural(n, "pair")+" newly unhandled")
	}
	if n := len(c.Fixed); n > 0 {
		changes = append(changes, plural(n, "pair")+" fixed")
	}
	for _, q := range c.Properties {
		switch {
		case q.Change == explorer.Same && q.Newer == explorer.Violated:
			changes = append(changes, printable.Line(q.Name)+" still violated")
		case q.Change != explorer.Same && q.Newer == explorer.Untested:
			changes = append(changes, printable.Line(q.Name)+" untested")
		case q.Change == explorer.Broken:
			changes = append(changes, printable.Line(q.Name)+" "+string(q.Newer))
		case q.Change == explorer.Mended:
			changes = append(changes, printable.Line(q.Name)+" no longer "+string(q.Older))
		}
	}
	if Panics(c.Older.Violation) && Panics(c.Newer.Violation) {
		changes = append(changes, "a handler still panics")
	}
	verdict, otherwise := p.Paint(terminal.Green, "nothing broken"), "no change"
	if c.Broke {
		verdict, otherwise = p.Paint(terminal.Red, "broken"), "a handler panics"
	}
	return verdict + ": " + cmp.Or(printable.Enumerate(changes, "and"), otherwise)
}
