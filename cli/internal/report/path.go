package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/recheck"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/show/knob"
	"github.com/caulk-go/caulk/internal/show/reported"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/sequence"
	"github.com/caulk-go/caulk/trace"
)

// writeRun writes the moves of a violation, and what to know about their faults.
func writeRun(p *terminal.Page, v *explorer.Violation, sys *model.System) {
	writeStory(p, reported.Story(sys, v))
}

func writeStory(p *terminal.Page, told *story.Story) {
	writeMoves(p, told)
	if told.End.Note != "" {
		p.Line("")
		p.Wrap(told.End.Note, 0)
	}
}

// writeMoves writes the steps of a story, one per line, or with --verbose all their effects.
func writeMoves(p *terminal.Page, s *story.Story) {
	if p.Verbose {
		writeEveryChange(p, s)
		return
	}
	for _, line := range rowsOf(p, s) {
		p.Line("%s", line)
	}
}

// rowsOf returns the text of a story, with its unusual steps in colour.
func rowsOf(p *terminal.Page, s *story.Story) []string {
	return s.StressedText(p.Width, func(row string) string { return p.Paint(terminal.Red, row) })
}

// storyOf returns the story of a path that violates no property.
func storyOf(sys *model.System, path []trace.Step) *story.Story {
	return walk.Along(sys, nil, trace.Path{Steps: path}, "")
}

// writeEveryChange writes the label of each move, the label of the next state and, below, the effects:
//
//	1  {Prepare;1->3;n=1}  R1I0P1
//	     N: 0 → 1
//	     State: Idle{} → Promised{}
//	     sends {Promise;3->1;n=1}
func writeEveryChange(p *terminal.Page, s *story.Story) {
	if s.Start != nil {
		p.Line("  0  %s", s.Start.State)
	}
	for i, step := range s.Steps {
		if s.LoopFrom != nil && *s.LoopFrom == i {
			p.Line("     %s", story.Loop)
		}
		p.Line("%3d  %s", i+1, strings.TrimSpace(p.Paint(terminal.Bold, step.Label)+"  "+step.State))
		if step.Repeats > 0 || step.Overtaken > 0 || step.Broken > 0 || step.Unaware != nil {
			p.Line("       %s", p.Paint(terminal.Red, s.Remark(i)))
		}
		for _, text := range step.Details {
			p.Line("       %s", text)
		}
		if step.Fix != "" {
			p.Line(" >>  %s", step.FixText())
		}
	}
	for _, row := range s.Ending(0) {
		p.Line("%s", row)
	}
}

// WriteReplay writes the outcome of a replay, with the verdict last. objection is as in Commands.
func WriteReplay(p *terminal.Page, sys *model.System, r recheck.Result, objection string) {
	o := r.Replay
	p.Line("%s\n", p.Paint(terminal.Bold, describe(sys)))
	if r.Story != "" {
		p.Line("%s", r.Story)
	}
	if len(o.Made) > 0 {
		writeMoves(p, walk.OfReplay(sys, o, nil))
		p.Line("")
	}
	r.Replay.Failures = slices.Clone(o.Failures)
	for i, f := range o.Failures {
		writeDetails(p, f.Reason)
		r.Replay.Failures[i].Reason = printable.FirstLine(f.Reason) // for the last line
	}
	if o.Panic != nil && o.Panic.Stack != "" {
		p.Line("The panic came from\n%s\n", strings.TrimRight(o.Panic.Stack, "\n"))
	}
	for _, label := range r.Skipped {
		p.Line("skipped, because no longer possible: %s", printable.Line(label))
	}
	if r.Search != nil && r.Search.Violation != nil {
		p.Line("The path that the search found:\n")
		writePath(p, r.Search.Violation, sys)
	} else if r.Search != nil {
		result := words(r.Search)
		writeLines(p, "", result.Limits)
		for _, note := range result.Notes {
			p.Wrap(note, 0)
		}
		writeLines(p, terminal.Yellow, result.Caveats)
	}
	if objection != "" {
		p.Line("%s", p.Paint(terminal.Red, objection))
	}
	verdict := r.Verdict.String()
	colour := map[trace.Verdict]string{trace.Fixed: terminal.Green, trace.StillFails: terminal.Red, trace.Diverged: terminal.Yellow}[r.Verdict]
	p.Line("%s%s%s", p.Paint(colour, verdict), strings.TrimPrefix(r.String(), verdict), timeouts.Clause(r.TimeoutLimit, r.Verdict == trace.StillFails, knob.Command))
}

// pairTitle describes an unhandled message. The last move of its path delivers it.
func pairTitle(pair explorer.Unhandled, sys *model.System) string {
	who := "an agent"
	if n := len(pair.Path); n > 0 {
		who = nameOf(sys, pair.Path[n-1].To)
	}
	return fmt.Sprintf("%s in %s receives %s and halts, after %s:", who, printable.Line(pair.AgentState), printable.Line(pair.Message), plural(pair.Moves, "move"))
}

// WriteUnhandled writes the unhandled messages, and their number in the last line. explore is the
// command that shows the path to a violation.
func WriteUnhandled(p *terminal.Page, r *explorer.Report, sys *model.System, explore string) {
	p.Line("%s", p.Paint(terminal.Bold, describe(sys)))
	var pairs []explorer.Unhandled
	if r.Unhandled != nil {
		pairs = slices.Clone(*r.Unhandled)
	}
	slices.SortStableFunc(pairs, func(a, b explorer.Unhandled) int { return cmp.Compare(a.Moves, b.Moves) })
	for _, pair := range pairs {
		p.Line("\n%s", p.Paint(terminal.Bold, pairTitle(pair, sys)))
		writeMoves(p, storyOf(sys, pair.Path))
	}
	p.Line("")
	writeLines(p, "", words(r).Limits)
	if r.Violation != nil {
		p.Line("%s is also violated: %s", printable.Line(r.Violation.Property), explore)
	}
	text := wording.Unhandled(r)
	if r.Halted == 0 {
		text = "no agent halts"
		if !slices.ContainsFunc(sys.Agents, model.Node.CanHalt) {
			text = "no agent halts, because none has a method Halted"
		}
	}
	if r.Complete {
		p.Line("%s, %s%s", text, wording.InAll(r.States), timeoutText(r))
	} else {
		p.Line("%s, in %s; the search is incomplete", text, plural(r.States, "state"))
	}
}

// Tell returns the story of the violation of agents in a report, and makes sure that the report contains it. It returns nil without a violation,
// and for a service.
func Tell(r *explorer.Report, sys *model.System) *story.Story {
	if r.Violation == nil || servicetest.Of(sys) != nil {
		return nil
	}
	return reported.Story(sys, r.Violation)
}

// Chart returns the sequence diagram of the path to the violation.
func Chart(r *explorer.Report, sys *model.System) *sequence.Chart {
	v := r.Violation
	chart := sequence.New(sys, v.Path, Tell(r, sys))
	chart.End = Verdict(r)
	return chart
}
