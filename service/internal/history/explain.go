package history

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/values/diff"
	"github.com/caulk-go/caulk/service/internal/process"
)

// nondeterminism returns the refusal of a service whose replay has deviated.
func (t *Table) nondeterminism(d deviation) error {
	who := "the service"
	first, then := describe(d.at.Status, d.got), describe(d.got, d.at.Status)
	if d.got != nil && d.got.Effect.Data != nil && d.at.Effect.Data != nil && d.got.Effect.Data != d.at.Effect.Data {
		f := t.Host.Fakes[d.at.Input.Call.Fake]
		for _, c := range slices.Backward(diff.Fields(f.Present(d.at.Effect.Data.Value), f.Present(d.got.Effect.Data.Value))) {
			first, then = fmt.Sprintf("makes %s%s %s", f.Name, c.Field, c.Old), c.New
		}
	} else if jobs := t.Host.Jobs[d.at.Path()[0].Input.Job]; len(jobs) == 1 && d.at.Parent != nil {
		who = jobs[0].Name
		if !d.at.Parent.Jobs[0].Running && d.at.Input.Kind != process.Begin {
			who = "the process of " + who
		}
	}
	then += t.waitsBefore(d.at)
	cure := "It must not depend on the order of a map, on a select with several ready cases, on math/rand/v2 or on package-level variables; " +
		"caulk check explores the first three"
	if t.Host.Control != nil {
		cure = "It must not depend on package-level variables, such as a mutex or a sync.Once: create them in New. " +
			"If a library keeps a random generator there, as for the jitter of a backoff, configure a backoff without jitter"
	}
	cure += ". Go's scheduler also causes this if it interrupts a goroutine that computes for 10 ms: " +
		"make such a computation smaller in the test"
	return fmt.Errorf("%s is not deterministic: with the same answers it first %s, and then %s. %s", who, first, then, cure)
}

// waitsBefore names the waits that time ends after the parent of a history. They can be long or short by chance.
func (t *Table) waitsBefore(n *Node) string {
	if n.Input.Kind != process.Pass {
		return ""
	}
	earlier := t.replay(n.Parent.Path(), nil, false).at
	if earlier != nil { // this time, the wait has ended even sooner
		return t.waitsBefore(earlier)
	}
	var lines []string
	p := t.live.process
	t.run(func() { lines = p.NextWakeUp(n.Input.Time - n.Parent.Now + time.Hour) })
	if len(lines) == 0 {
		return ""
	}
	return ", after its wait at " + strings.Join(lines, " or ")
}

// describe returns what a status has that another one lacks. Both can be nil.
func describe(s, other *process.Status) string {
	switch {
	case s == nil:
		return "blocks"
	case cmp.Or(s.Failure, s.NewFailure) != nil:
		return "fails (" + cmp.Or(s.Failure, s.NewFailure).Reason + ")"
	case other != nil && other.Failure == nil && s.Now != other.Now:
		return fmt.Sprint("wakes up at ", s.Now)
	case s.Effect.Answer != nil:
		return "gets " + s.Effect.Answer.String()
	}
	var texts []string
	for _, o := range s.Calls {
		if other == nil || !slices.Contains(other.Calls, o) {
			texts = append(texts, "calls "+o.Text+o.Line)
		}
	}
	for _, a := range s.Jobs {
		if a.Result != nil && (other == nil || !slices.Contains(other.Jobs, a)) {
			texts = append(texts, "returns "+a.Result.Text)
		}
	}
	if s.Choice != nil {
		texts = append(texts, "gets to "+s.Choice.Site.Text+s.Choice.Where())
	}
	for _, t := range s.Ready {
		if other == nil || !slices.Contains(other.Ready, t) {
			texts = append(texts, "gets to "+t.Text+t.Where())
		}
	}
	if len(texts) == 0 {
		return describeWait(s, other)
	}
	return strings.Join(texts, " and ")
}

// describeWait is describe for a status without a new call, result or stop.
func describeWait(s, other *process.Status) string {
	waitsForMutex := func(s *process.Status) bool { return s.Locked || s.Mutex != process.NoMutex }
	switch {
	case other == nil:
	case s.Built && !other.Built:
		return "returns from New"
	case waitsForMutex(s) && !waitsForMutex(other):
		return "has a goroutine that waits for a mutex"
	case s.Orphan != nil && s.Orphan != other.Orphan:
		return "has a goroutine that waits in " + s.Orphan.Text + s.Orphan.Where()
	case len(s.Sessions) > len(other.Sessions):
		return "keeps a connection open"
	}
	return "waits"
}

var inputTexts = [...]string{
	process.Boot:    "New runs",
	process.Begin:   " begins",
	process.Cancel:  ": its context is cancelled",
	process.Answer:  " returns",
	process.GiveUp:  ": its caller gives up",
	process.TimeOut: ": no answer comes in time",
	process.Reset:   " fails",
	process.Pass:    "time passes",
	process.Run:     "",
	process.Choose:  "",
}

// recordLastInputs records the end of a history before it first runs. If it makes a goroutine of the service panic, or
// calls os.Exit, nothing else can tell the path.
func (t *Table) recordLastInputs(last *Node) {
	const most = 20
	recent := make([]*Node, 0, most) // the whole Path is slow after many turns of a loop
	for n := last; n != nil && len(recent) < most; n = n.Parent {
		recent = append(recent, n)
	}
	jobs := t.Host.Jobs[last.boot.Input.Job]
	lines := t.lines[:0]
	for _, n := range slices.Backward(recent) {
		in := n.Input
		if inputTexts[in.Kind] == "" || n.Quiet {
			continue
		}
		lines = append(lines, "  "...)
		if in.Call != nil {
			lines = append(lines, in.Call.Text...)
		} else if in.Kind == process.Begin || in.Kind == process.Cancel {
			lines = append(lines, jobs[in.Job].Name...)
		}
		lines = append(lines, inputTexts[in.Kind]...)
		if in.Answer != nil && in.Answer.Err != nil {
			lines = append(lines, " an error"...)
		}
		lines = append(lines, '\n')
	}
	t.lines = lines
	t.Host.Runtime.Output.SetLastSteps(lines)
}
