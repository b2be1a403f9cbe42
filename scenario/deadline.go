package scenario

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
)

// reportTime is what a search needs, after its limit, to stop and to find out what keeps growing.
const reportTime = 3 * time.Second

// timeLeft returns the time until the deadline of go test; 0: there is none.
func timeLeft(t *testing.T) time.Duration {
	deadline, ok := t.Deadline()
	if !ok {
		return 0
	}
	return max(time.Until(deadline), time.Millisecond)
}

// searchTime returns the share of the time left that a search gets. A short search has a quick report.
func searchTime(left time.Duration) time.Duration {
	return left - max(left/10, min(left/2, reportTime))
}

// limited returns the context and the options for a search. left is the time until the deadline of go test; 0: there is none. It applies
// if the options have no MaxTime, and limit is then their new MaxTime.
func limited(t *testing.T, o explorer.Options, left time.Duration) (_ context.Context, _ explorer.Options, limit time.Duration, _ context.CancelFunc) {
	o = withWarnings(o, os.Stderr, t.Name())
	if o.MaxTime > 0 || left == 0 {
		return t.Context(), o, 0, func() {}
	}
	o.MaxTime = searchTime(left)
	ctx, cancel := context.WithTimeout(t.Context(), (o.MaxTime+left)/2) // what follows a search may overrun MaxTime by a fifth
	return ctx, o, o.MaxTime, cancel
}

func hasLimit(o explorer.Options) bool {
	return o.Effort > 0 || o.Depth != nil || o.MaxStates > 0 || o.MaxTime > 0 || o.MaxMemory > 0
}

// withWarnings returns the options with a Progress that writes what the user must know before a search ends. It does not use the
// test's log, which appears only at the end.
func withWarnings(o explorer.Options, w io.Writer, test string) explorer.Options {
	own := o.Progress
	watchesGrowth := own == nil && !hasLimit(o)
	if !watchesGrowth && o.Effort == 0 {
		return o
	}
	o.Progress = func(p explorer.Progress) {
		if own != nil {
			own(p)
		}
		for _, note := range p.Growing {
			fmt.Fprintf(w, "%s: %s.\n", test, printable.Line(note))
		}
		if p.Slow != "" {
			fmt.Fprintf(w, "%s: %s.\n", test, p.Slow)
		}
	}
	return o
}

func cutByTime(r *explorer.Report) bool {
	isOfTime := func(b explorer.Bound) bool { return b.Name == "time" || b.Name == "interrupted" }
	return r != nil && slices.ContainsFunc(r.Bounds, isOfTime)
}

// timeoutMessage is the message for a search that reached its time limit, if the case has none.
func timeoutMessage(limit time.Duration) string {
	return fmt.Sprintf(`The search was stopped after %s, before the deadline of go test (-timeout).
Use fewer agents, requests or faults; for a library, also see live.Settled.
Is there a counter that grows for ever, or a message that is sent again and again? Make
the system finite, or bound the search with Depth, MaxStates, MaxTime or MaxMemory in Case.Options.
With Effort: 1 there, caulk gives the best answer that it can get in about 15 s.`, limit.Round(time.Millisecond))
}
