package sim

import (
	"fmt"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/search"
)

// verdict describes a search without a violation. If that does not pass, the first line says why.
func (s *session) verdict(r *search.Report) (lines []string, passes bool) {
	executions := printable.Plural(int64(r.Executions), "execution")
	if seed := testflag.Seed(); seed != 0 {
		executions += fmt.Sprintf(" (-%s=%d)", testflag.SeedFlag, seed)
	}
	missing := neverHappened(r)
	switch {
	case r.IsLate:
		lines = []string{fmt.Sprintf("stopped before the test's timeout: no violation in %s so far", executions)}
	case len(missing) > 0:
		lines = []string{fmt.Sprintf("in %s, %s", executions, strings.Join(missing, "; "))}
	default:
		lines = []string{fmt.Sprintf("no violation in %s, which is no proof", executions)}
	}
	lines = append(lines, silenceWarning(r)...)
	lines = append(lines, faultLines(r, s.options)...)
	lines = append(lines, searchLines(r)...)
	lines = append(lines, neverReturned(r)...)
	lines = append(lines, s.variableWarnings()...)
	for _, nested := range r.Nested {
		lines = append(lines, "warning: a goroutine read-locks a mutex at "+printable.Line(nested)+", which can be a deadlock if a writer comes in between")
	}
	if r.Varies != "" {
		lines = append(lines, "warning: "+r.Varies)
	}
	if r.Unused != "" {
		lines = append(lines, "warning: "+r.Unused)
	}
	if unused := s.test.Sites.Unused; len(unused) > 0 {
		lines = append(lines, "warning: Options.Packages names "+printable.Line(strings.Join(unused, ", "))+", where nothing has happened at a lock, a channel or a choice: if it has any, is the import path right?")
	}
	lines = append(lines, assumptions(r, s.options)...)
	lines = append(lines, faultGaps(s.options)...)
	lines = append(lines, bufferGaps(r, s.options)...)
	lines = append(lines, linuxGaps(r.Lacks)...)
	switch {
	case r.IsLate: // what is missing may only need more executions
		lines = append(lines, "next: allow more time with -timeout")
	case len(missing) > 0:
		lines = append(lines,
			fmt.Sprintf("assuming: the clocks start in the year %d (to change that, set Options.Date)", s.options.Date.Year()),
			"next: to see why, run an execution with few faults, with all logs and messages:",
			s.Command(r.Example.Word()))
	}
	return lines, !r.IsLate && len(missing) == 0
}

// searchLines says how much a search has done.
func searchLines(r *search.Report) (lines []string) {
	add := func(format string, args ...any) {
		lines = append(lines, "searched: "+fmt.Sprintf(format, args...))
	}
	for i, a := range r.Shape.Actions {
		add("the action %q ran %s", a.Name, printable.Plural(int64(r.Actions[i]), "time"))
	}
	for i, goal := range r.Shape.Goals {
		add("%q was reached in %s", goal, printable.Plural(int64(r.Goals[i]), "execution"))
	}
	add("the executions took %v of simulated time", r.Simulated.Round(time.Second))
	if r.Sweeps > 0 {
		add("caulk varied %s by adding a fault at one place after another", printable.Plural(int64(r.Sweeps), "execution"))
	}
	if r.States > 0 {
		add("%s of World.Cover guided the search", printable.Plural(int64(r.States), "state"))
	}
	add("caulk repeated %s to check that the test is deterministic", printable.Plural(int64(r.Repeated), "execution"))
	add("the hash of all traces is %08x, which stays the same while the executions do", uint32(r.Hash))
	return lines
}

// nextAfterPass says how to take a larger sample.
func nextAfterPass(o Options) string {
	if o.Executions > 0 {
		return "next: to try more executions, raise Options.Executions"
	}
	return fmt.Sprintf("next: to try more executions, set -%s to more than %d", testflag.EffortFlag, o.Effort)
}

// silenceWarning returns a line if the faults of the network have had nothing to disturb.
func silenceWarning(r *search.Report) []string {
	ofNetwork := 0
	for i, kind := range plan.Faults() {
		if !kind.IsLocal() {
			ofNetwork += r.Faults[i]
		}
	}
	if r.HasTraffic || ofNetwork == 0 || r.Shape.Nodes < 2 {
		return nil
	}
	return []string{"warning: no node has sent a packet to another, so no fault of the network has come between them: " +
		"if they talk through channels or calls, let them use sockets"}
}

func neverHappened(r *search.Report) (list []string) {
	for i, a := range r.Shape.Actions {
		if r.Actions[i] == 0 && a.Times > 0 {
			list = append(list, fmt.Sprintf("the action %q never happens: does the function of each node return?", a.Name))
		}
	}
	for i, goal := range r.Shape.Goals {
		if r.Goals[i] == 0 {
			list = append(list, fmt.Sprintf("%q is never reached", goal))
		}
	}
	return list
}

// neverReturned warns of what can be a deadlock that no property notices.
func neverReturned(r *search.Report) (lines []string) {
	if !r.Shape.HasEventually {
		lines = append(lines, "warning: the test has no check of Eventually, so it would pass with a deadlock, unless an operation or another check fails")
	}
	if r.Unstarted > 0 {
		lines = append(lines, fmt.Sprintf("warning: in %s, the function of a node has never returned, so that node got no actions", printable.Plural(int64(r.Unstarted), "execution")))
	}
	for i, a := range r.Shape.Actions {
		if r.Actions[i] > 0 && r.Returns[i] == 0 {
			lines = append(lines, fmt.Sprintf("warning: no call of the action %q has returned", a.Name))
		}
	}
	for _, s := range r.Subtests.Unfinished() {
		lines = append(lines, fmt.Sprintf("warning: a crash or the end of an execution has cut off %d of %d subtests with the function of %q", s.CutOff, s.CutOff+s.Ended, s.Name))
	}
	return lines
}

// lacksNotes returns a line with the features of Linux that nodes have asked for in vain, if there are any.
func lacksNotes(features []string) []string {
	if len(features) == 0 {
		return nil
	}
	return []string{"nodes have asked for what the simulated Linux lacks: " + printable.Line(strings.Join(features, ", "))}
}

func foundNote(r *search.Report) string {
	text := fmt.Sprint("found in execution ", r.Executions)
	if left := len(r.Failure.Plan.Steps); left < r.Failure.Original {
		text += fmt.Sprintf("; its %d faults and actions were shrunk to %d", r.Failure.Original, left)
	}
	if r.Failure.IsLate {
		text += "; shrinking was stopped before the test's timeout, so a longer -timeout can give a simpler path"
	}
	return text
}

// noiseNote returns a line with the disorder that shrinking could not remove, or "".
func noiseNote(n plan.Noise) string {
	var list []string
	if n.Shuffle {
		list = append(list, "goroutines run in a random order")
	}
	if n.Preempt > 0 {
		list = append(list, "goroutines are preempted")
	}
	if n.Lag > 0 {
		list = append(list, fmt.Sprint("goroutines wake up to ", n.Lag, " late"))
	}
	if n.Jitter > 0 {
		list = append(list, fmt.Sprint("messages and syncs take up to ", n.Jitter, " longer"))
	}
	if n.Splits {
		list = append(list, "short writes to a busy connection arrive in two parts")
	}
	if len(list) == 0 {
		return ""
	}
	return "on this path, " + strings.Join(list, "; ") + "\n"
}

// raceNote returns a line that says where a race is, or "".
func raceNote(stack bubble.Stack) string {
	if len(stack) == 0 {
		return ""
	}
	frames, _ := stack.Frames()
	var lines []string
	for _, f := range frames[:min(len(frames), 4)] {
		lines = append(lines, f.String())
	}
	line := strings.Join(lines, ", from ")
	return "the violation also happens if goroutines are preempted only before " + printable.Line(line) + ": look for a race there\n"
}
