package report

import (
	"fmt"
	"math"

	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/efforttext"
	"github.com/caulk-go/caulk/model"
)

// Commands contains the command lines that a report can refer to.
type Commands struct {
	List    string                       // lists the unhandled messages
	Next    string                       // searches with an effort, or with more; empty if that makes no sense
	Explore func(flags ...string) string // searches another setting; needed only after an effort

	StrictFailure string // why --strict fails the command, with the flags that would let it pass; or ""
}

// writeEffort writes what an effort has shown besides the table of the properties, and what to try next.
func writeEffort(p *terminal.Page, r *explorer.Report, sys *model.System, commands Commands) {
	if e := r.Effort; e != nil && r.Verdict == explorer.Incomplete {
		p.Line("")
		p.Wrap("Searched in this setting: "+efforttext.Extent(e)+".", 0)
		for _, s := range e.Stalls {
			writeStall(p, s, sys)
		}
	}
	if r.Effort != nil && r.Violation == nil {
		for _, d := range efforttext.Doubts(r.Effort) {
			p.Line("")
			p.Wrap(printable.Line(d.Text)+". To see it:", 0)
			p.Line("  %s", commands.Explore(d.Flags...))
		}
	}
	switch {
	case commands.Next == "" || r.Verdict != explorer.Incomplete:
	case r.Effort == nil:
		p.Line("\nAn effort also hunts for deep violations, and tries symmetry, a set and smaller settings:\n  %s", commands.Next)
	default:
		p.Line("\nTo search further:\n  %s", commands.Next)
	}
}

func writeStall(p *terminal.Page, s explorer.Stall, sys *model.System) {
	before, after := efforttext.Stall(s)
	p.Line("")
	p.Wrap(printable.Line(before), 0)
	p.Line("")
	if len(s.Path) > 0 {
		writePath(p, &explorer.Violation{Moves: len(s.Path), Path: s.Path, Start: s.Start}, sys)
	}
	for _, text := range after {
		p.Wrap(printable.Line(text), 0)
	}
}

// foundText says what has found the violation of an effort.
func foundText(e *explorer.Effort) string {
	return fmt.Sprintf("found with %s of an effort of %d (%s)", percent(e.Spent), e.Amount, e.FoundBy)
}

func percent(share float64) string { return fmt.Sprintf("%.0f%%", math.Round(100*min(1, share))) }
