package scenario

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/knob"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/internal/sys/warning"
)

// A long search writes a line after firstProgress. The pauses then double, up to longestPause, so that a log stays short.
const (
	firstProgress = 5 * time.Second
	longestPause  = time.Minute
)

// withWarnings returns a context whose early warnings name their test. They are about absent roles, so
// a test that accepts this caveat gets none.
func withWarnings(ctx context.Context, test string, want Want) context.Context {
	isAccepted := slices.ContainsFunc(want.Accept, func(c explorer.Caveat) bool { return c.Kind == explorer.CaveatAbsentRole })
	return warning.WithOutput(ctx, func(clause string) {
		if !isAccepted {
			fmt.Fprintf(os.Stderr, "%s: %s.\n", test, clause)
		}
	})
}

// withProgress returns the options with a Progress that writes what the user must know before a search ends. It does not use the
// test's log, which appears only at the end. A case with a Progress of its own gets only the warning about a slow effort.
func withProgress(o explorer.Options, w io.Writer, test string) explorer.Options {
	own, watchesGrowth := o.Progress, !hasLimit(o)
	say := func(text string) { fmt.Fprintf(w, "%s: %s.\n", test, printable.Line(knob.Test.Own(text))) }
	next := firstProgress
	hasNamedLiveness := false
	o.Progress = func(p explorer.Progress) {
		if p.Slow != "" {
			say(p.Slow)
		}
		if own != nil {
			own(p)
			return
		}
		if p.Broken != nil {
			say(wording.BrokenTwin(p.Broken.Violation))
			next = firstProgress // the fixed twin has its own clock
			return
		}
		if p.Proved != "" {
			say(p.Proved)
		}
		// Otherwise the last line would be out of date for up to a minute. An effort has many such
		// checks, so only the first ends a pause.
		beginsLiveness := p.IsCheckingLiveness && !hasNamedLiveness && p.Elapsed >= firstProgress
		if p.Elapsed >= next || beginsLiveness {
			hasNamedLiveness = hasNamedLiveness || beginsLiveness
			next = p.Elapsed + min(p.Elapsed, longestPause)
			say(progressText(p))
		}
		for i := 0; watchesGrowth && i < len(p.Growing); i++ {
			say(p.Growing[i])
		}
		if p.Violated != "" {
			say(fmt.Sprintf("%q is violated; the path follows when the search has ended, or after an interrupt", p.Violated))
		}
	}
	return o
}

func progressText(p explorer.Progress) string {
	text := fmt.Sprintf("still searching after %s: ", p.Elapsed.Round(time.Second))
	if p.Step != "" {
		return text + wording.EffortProgress(p)
	}
	if p.IsCheckingLiveness {
		return text + "checking liveness in " + printable.Plural(p.States, "state")
	}
	return text + fmt.Sprintf("%s, to a depth of %s", printable.Plural(p.States, "state"), printable.Plural(int64(p.Depth), "move"))
}
