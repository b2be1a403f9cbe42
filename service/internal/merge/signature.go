package merge

import (
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
)

// signature is what histories must share to be merged. Only the status is essential. The rest avoids guesses
// that are often wrong, and cycles.
type signature struct {
	status    *process.Status
	origin    int           // a hash of the process, of the messages that it has received, and of the sessions that it has opened
	memory    int           // see strictness
	start     time.Duration // of the process, which sets the phase of its tickers; usually 0
	since     time.Duration // the time of the last input that did anything, such as start a sleep; usually 0
	callTimes int64         // with the fine clock, history.Node.CallTimes
	attempts  int32         // without retries, which the budget of faults limits
	switches  int           // a hash of the order in which goroutines have run; in a process with one job, since its last Begin
	repeats   int32         // earlier occurrences of the status since the last Begin
}

// strictness is by what histories are told apart at a place.
type strictness uint8

const (
	bySignature strictness = iota
	byInputs               // also by which inputs they have had since they have entered such places
	byEntry                // also by when they have entered them
	byHistory              // they are never merged, unless they differ only in where the clock has stopped
)

func (c *Classes) signatureOf(n *history.Node) signature {
	in := n.Input
	if n.Parent == nil {
		sig := signature{status: n.Status, origin: in.Job<<16 | in.Life}
		if c.byStart {
			sig.start = in.Time
		}
		return c.refine(n, sig)
	}
	sig := c.edges[n.Parent.ID].signature
	sig.status = n.Status
	if c.rules.Clock == bounds.FineClock {
		sig.callTimes = n.CallTimes
	}
	isSameTurn := in.Kind == process.Effect || n.Quiet && sig.callTimes != 0 // for the latter, see MergeStrays
	if !isSameTurn {
		sig.repeats = 0
	}
	if in.Kind == process.Begin && !in.Retry {
		sig.attempts++
	}
	if in.Answer != nil && in.Call.Traits.Has(fake.Receives) {
		sig.origin = sig.origin*1_000_003 + in.Answer.ID
	}
	for _, end := range n.Sessions {
		if !slices.Contains(n.Parent.Sessions, end) { // it decides the name of the next one
			sig.origin = sig.origin*1_000_003 + end.ID + 1
		}
	}
	if in.Kind == process.Begin && len(n.Jobs) == 1 {
		sig.switches = 0
	}
	if in.Kind == process.Run || in.Kind == process.Choose { // their order shows in memory too often
		if t, isSwitch := n.Parent.Switch(in); isSwitch {
			sig.switches = (sig.switches*1_000_003+t.ID)*1_009 + t.Job*64 + t.Number + in.Choice<<16 + 1
		}
	}
	for a := n; a.Parent != nil && a.Now == n.Now && a.Input.Kind != process.Begin; a = a.Parent {
		if a.Parent.Status == n.Status {
			sig.repeats++
		}
	}
	return c.refine(n, sig)
}

// refine adds to a signature what has turned out to matter at its place.
func (c *Classes) refine(n *history.Node, sig signature) signature {
	isAged := sleeps(n.Status) || c.rules.Clock == bounds.FineClock && slices.ContainsFunc(n.Calls, canHideTime)
	if len(c.apart)+len(c.aged) > 0 {
		place := c.place(sig)
		sig.memory = c.memory(n, sig, c.apart[place])
		isAged = isAged || c.aged[place]
	}
	sig.since = 0
	if isAged {
		sig.since = LastActive(n).Now
	}
	return sig
}

// sleeps reports whether a job runs without a call. It almost always waits for a timer, whose time no status shows.
func sleeps(s *process.Status) bool {
	return len(s.Calls) == 0 && slices.ContainsFunc(s.Jobs, func(a process.Attempt) bool { return a.Running })
}

// canHideTime reports whether the function of a call can contain a time that its arguments do not show.
func canHideTime(o process.Open) bool { return !o.Traits.Has(fake.Exact) }

// LastActive returns a history without the quiet inputs at its end.
func LastActive(n *history.Node) *history.Node {
	for n.Quiet {
		n = n.Parent
	}
	return n
}

// memory returns the memory of a history's signature, given the rest of it and the memory of its parent.
func (c *Classes) memory(n *history.Node, sig signature, level strictness) int {
	step := memoryStep{sig.memory, n.Input}
	step.input.Retry = false
	step.input.Time = 0
	switch {
	case level == bySignature:
		return 0
	case level == byHistory:
		return -LastActive(n).ID
	case level == byEntry && (sig.memory == 0 || n.Input.Kind == process.Begin):
		step.input.Time = n.Now
	case sig.memory != 0 && (n.Input.Kind == process.Pass || c.remembers(sig.memory, step.input)):
		return sig.memory
	}
	if c.memories[step] == 0 {
		c.memorySteps = append(c.memorySteps, step)
		c.memories[step] = len(c.memorySteps)
	}
	return c.memories[step]
}

// remembers reports whether a memory contains an input.
func (c *Classes) remembers(memory int, in process.Input) bool {
	for ; memory > 0; memory = c.memorySteps[memory-1].memory {
		if c.memorySteps[memory-1].input == in {
			return true
		}
	}
	return false
}

type memoryStep struct {
	memory int
	input  process.Input
}

// place describes where in its code a process is, without times.
func (c *Classes) place(sig signature) string {
	var text []byte
	for _, o := range sig.status.Calls {
		what := o.Method // arguments can contain the time
		if c.rules.Clock != bounds.FineClock {
			what = o.Key
		}
		text = fmt.Append(text, o.Job, o.Fake, what)
	}
	for _, a := range sig.status.Jobs {
		text = fmt.Append(text, a.Running, a.Result != nil)
	}
	for _, t := range sig.status.Ready {
		text = fmt.Append(text, "ready", t.ID)
	}
	if sig.status.Choice != nil {
		text = fmt.Append(text, "chooses", sig.status.Choice.ID)
	}
	return string(text)
}
