package scenario

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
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
// The returned function ends the context as the deadline does.
func limited(interrupt context.Context, t *testing.T, o explorer.Options, left time.Duration) (_ context.Context, _ explorer.Options, limit time.Duration, _ context.CancelFunc) {
	o = withProgress(o, os.Stderr, t.Name())
	if o.MaxTime > 0 || left == 0 {
		return interrupt, o, 0, func() {}
	}
	o.MaxTime = searchTime(left)
	timed, release := context.WithTimeout(interrupt, (o.MaxTime+left)/2) // what follows a search may overrun MaxTime by a fifth
	ctx, cancel := context.WithCancelCause(timed)
	return ctx, o, o.MaxTime, func() {
		cancel(context.DeadlineExceeded)
		release()
	}
}

// leavingTimeToReport returns a Progress that ends the shortening of a violation when half of the time until a deadline has passed.
// The path is repeated several times for the failure, and with slow handlers that takes longer than reportTime.
func leavingTimeToReport(progress func(explorer.Progress), deadline time.Time, cancel func()) func(explorer.Progress) {
	var hurryAt time.Time
	return func(p explorer.Progress) {
		if p.Violated != "" {
			hurryAt = time.Now().Add(time.Until(deadline) / 2)
		}
		if !hurryAt.IsZero() && time.Now().After(hurryAt) {
			cancel()
		}
		progress(p)
	}
}

// whyStopped returns the failure of a case whose search was ended by anything but its own limits, or "". limit is the result
// of limited, and the report can be nil.
func whyStopped(interrupt context.Context, limit time.Duration, o explorer.Options, r *explorer.Report) string {
	switch {
	case interrupt.Err() != nil:
		return interruptedMessage
	case limit > 0 && cutByTime(r) && o.Effort > 0:
		return fmt.Sprintf(slowEffortMessage, limit.Round(time.Millisecond))
	case limit > 0 && cutByTime(r):
		return timeoutMessage(limit)
	case r != nil && r.Violation == nil && r.EndedBy().Name == explorer.BoundEndless:
		return endlessMessage
	}
	return ""
}

const interruptedMessage = "The search was interrupted."

const endlessMessage = `The search was stopped, because it can never be complete, and an effort of 1 has proved too little.
Make the system finite, as the note says. Or set Options.Effort: 1 and Want.NoViolation, to accept a sample.`

const slowEffortMessage = `The search was stopped after %s, before the deadline of go test (-timeout), and before the end of its effort.
Raise -timeout, or use fewer agents, requests or faults.`

func hasLimit(o explorer.Options) bool {
	return o.Effort > 0 || o.Depth != nil || o.MaxStates > 0 || o.MaxTime > 0 || o.MaxMemory > 0
}

// ifEndless returns what the search of a case does if it can never be complete. The deadline is no limit of the case. If the case can
// pass only by a complete search, it must end soon, because go test can hold back all output until then.
func ifEndless(c Case) explorer.IfEndless {
	switch wanted := c.Want.Verdict; {
	case c.Options.IfEndless != explorer.TrySetIfUnlimited || hasLimit(c.Options) || wanted == explorer.Incomplete:
		return c.Options.IfEndless
	case wanted == explorer.Holds || wanted == explorer.Untested || c.Want.acceptsSample():
		return explorer.TrySetAndStop
	}
	return explorer.TrySet
}

func cutByTime(r *explorer.Report) bool {
	if r == nil {
		return false
	}
	name := r.EndedBy().Name
	return name == explorer.BoundTime || name == explorer.BoundInterrupted
}

// timeoutMessage is the message for a search that reached its time limit, if the case has none.
func timeoutMessage(limit time.Duration) string {
	return fmt.Sprintf(`The search was stopped after %s, before the deadline of go test (-timeout).
Use fewer agents, requests or faults; for a library, also see live.Settled.
Is there a counter that grows for ever, or a message that is sent again and again? Make
the system finite, or bound the search with Depth, MaxStates, MaxTime or MaxMemory in Case.Options.
With Effort: 1 there, caulk gives the best answer that it can get for a fixed amount of work.`, limit.Round(time.Millisecond))
}
