package service

import (
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/search"
)

// summary returns the first line of the result of a search without a path to a violation.
func summary(r *explorer.Report, f Faults) string {
	states := printable.Plural(r.States, "state")
	switch {
	case r.Verdict == explorer.Holds:
		cancels := ""
		if f.Cancels > 0 {
			cancels = fmt.Sprint(", Cancels: ", f.Cancels)
		}
		return fmt.Sprintf("holds in all %s, with Faults{Crashes: %d, Timeouts: %d%s}", states, f.Crashes, f.Timeouts, cancels)
	case !r.Complete:
		text := fmt.Sprintf("stopped after %.0f s: no violation in %s so far; allow fewer faults", r.Seconds, states)
		if len(r.Bounds) > 0 && r.Bounds[0].Name == search.TimeBound {
			text += ", or more time with -timeout"
		}
		return text
	}
	var lines []string
	for _, p := range r.Properties {
		if p.Verdict != explorer.Holds {
			lines = append(lines, fmt.Sprintf("%s: %s, in all %s", p.Name, p.Verdict, states))
		}
	}
	return strings.Join(lines, "\n")
}

// notes returns what a verdict rests on, and what else its reader must know.
func notes(t *search.Test, r *search.Result) []string {
	switch {
	case r.Report.Violation != nil:
		return violationNotes(r)
	case r.Report.Verdict == explorer.Violated: // something was never reached
		return append(jobErrors(r, true), "If this error is a correct result, return nil from Do.")
	case !r.Report.Complete:
		return []string{progressNote(t, r)}
	}
	lines := []string{timeNote(t, r), "not explored: " + strings.Join(unexplored(t, r), "; ")}
	lines = append(controlNotes(t, r), lines...)
	for _, f := range t.Host.Fakes {
		if f.Caveat != "" {
			lines = append(lines, f.Name+": "+f.Caveat)
		}
	}
	for _, name := range r.Unread {
		lines = append(lines, fmt.Sprintf("the property %q reads no fake, so it has checked nothing", name))
	}
	if failures := jobErrors(r, false); len(failures) > 0 {
		lines = append(lines, "these errors count as correct results; to forbid one, return service.Reject from Do:")
		lines = append(lines, failures...)
	}
	return lines
}

// violationNotes names the rules by which a path can differ from what a real clock allows.
func violationNotes(r *search.Result) []string {
	lines := []string{}
	if r.Met&rules.LoopParked != 0 {
		lines = append(lines, fmt.Sprintf("note: after at most %d turns, a loop was held in its call while time passed, and had only one turn for each delay", rules.PatientTurns))
	}
	if r.Met&rules.RungCut != 0 {
		lines = append(lines, "note: a loop starts a goroutine for each call, so only the time of a few dozen of its turns has passed")
	}
	if r.Report.Violation.Property == process.Handled {
		lines = append(lines, "note: a worker has a turn only while a message is visible; one that acts on an empty queue must loop in Do")
	}
	if r.InstantCalls {
		lines = append(lines, "note: calls take no time, so the clock can read the same before and after one")
	}
	return lines
}

func progressNote(t *search.Test, r *search.Result) string {
	text := "no number of faults was searched completely"
	switch {
	case r.Checked == 0:
		text = "holds without faults; the search with one was not finished"
	case r.Checked > 0:
		text = fmt.Sprintf("holds with %s; the search with %d was not finished", printable.Plural(int64(r.Checked), "fault"), r.Checked+1)
	}
	if t.Host.Control.Seen().Switches {
		text += " (a preemption counts as a fault here; Test.Preemptions limits them)"
	}
	text += "\nwhat makes it large: " + r.Largest
	if r.Met&rules.LoopParked != 0 {
		text += "; a loop polls, so let it give up after a few turns, or try one turn as a job"
	} else if r.Clock != rules.NoClock {
		text += "; time matters to the service, so try crashes and timeouts in separate tests"
	}
	if len(t.Host.Jobs[0]) > 1 && len(t.Host.Fakes) > 0 {
		text += "; if the jobs share no memory, remove OneProcess"
	}
	return text
}

func timeNote(t *search.Test, r *search.Result) string {
	var rungs []string
	for _, d := range r.Ladder {
		rungs = append(rungs, strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(d.String()))
	}
	ladder := strings.Join(rungs, ", ")
	if r.Clock == rules.NoClock && t.NeverReadsClock() {
		return "time: the service never reads the clock"
	}
	if r.Clock == rules.NoClock {
		return fmt.Sprintf("assumed: the service does not read the clock, because delays of %s changed nothing (Test.ReadsClock drops this)", ladder)
	}
	text := fmt.Sprintf("time: timers, and the ladder of delays %s, but none between or beyond (Test.Delays adds some)", ladder)
	if t.Faults.Timeouts == 0 {
		text += "; no stalls without Faults.Timeouts"
	}
	if t.Off&search.Probing == 0 {
		text += "; assumed: time matters only where probes showed it (Test.ReadsClock drops this)"
	}
	return text
}

func unexplored(t *search.Test, r *search.Result) []string {
	keepsSessions := slices.ContainsFunc(t.Host.Fakes, func(f *fake.Fake) bool { return f.KeepsSessions })
	redelivers := r.Met&rules.Redelivered != 0
	list := append(uncontrolled(t, r), "package-level variables that differ between processes or after a crash")
	for _, c := range []struct {
		applies bool
		text    string
	}{
		{t.Faults.Cancels == 0, "callers that cancel"},
		{r.Clock != rules.NoClock && len(t.Host.Jobs) > 1, "clock skew"},
		{len(r.Ladder) < len(t.Ladder), "longer delays, also before the end, because a ticker fires too often (let it tick every 10 s or less often)"},
		{r.Clock == rules.NoClock && t.Host.TicksPerHour > 0, "most probes with delays above a minute, because a ticker makes them slow"},
		{r.Sampled.Turns, "some combinations of the answers that a loop gets in its turns (Test.ReadsClock tries all)"},
		{r.Sampled.Delays, "some combinations of answers with delays (Test.ReadsClock tries all)"},
		{r.Sampled.Functions, "some combinations of what the functions of calls assign to their callers' variables (Test.ReadsClock tries all)"},
		{r.Met&rules.MutexStoppedClock != 0, "a timer or context that expires while a goroutine waits for a mutex"},
		{r.Met&rules.DelayCut != 0, fmt.Sprintf("stalls and timeouts in which the service wakes up more than %d times", rules.MaxWakeUps)},
		{r.Met&rules.RungCut != 0, "timers and repeats that come later than a few dozen turns of a loop that starts a goroutine for each call"},
		{r.Met&rules.LoopParked != 0, fmt.Sprintf("most turns of a loop after its first %d idle or %d busy ones (%d while a job runs)", rules.IdleTurns, rules.BusyTurns, rules.PatientTurns)},
		{r.Met&rules.LoopWithoutFaults != 0, "faults and late calls after the first turns of a loop, until data changes or a job begins or ends"},
		{r.Met&rules.Slept != 0 && t.Faults.Timeouts > 0 && (len(t.Jobs) > 1 || r.Concurrent), "one slow call that outlasts several sleeps of others, which each need a timeout"},
		{r.Met&rules.HadLastTry != 0, "repeats of a job that has failed without a fault of its own, other than one last try when all else is over and, after a single fault, one race of such jobs"},
		{redelivers && len(t.Jobs) > 1, "races with a message that is delivered again, unless a fault has just taken it from a job, and no other job holds one"},
		{redelivers && len(t.Jobs) == 1 && (r.Concurrent || r.Met&rules.BackgroundReceived != 0), "races with a message that is delivered again without a timeout"},
		{t.Faults.Total() > 0 && t.AwaitsRepeats(), "a repeat of a job that comes after the jobs which name it in After"},
		{r.Met&rules.WaiterDropped != 0, "a call that has waited at its fake, and takes effect after its caller has given up"},
		{r.Met&rules.BackgroundReceived != 0, "whether the goroutines of New handle every message (check that with an AtEnd property)"},
		{t.Host.HasQueue && t.Faults.Total() > 0, "a request that waits behind another on its connection, and arrives after a reset, a crash, or long after a close"},
		{keepsSessions, "a server that ends a session, and releases its locks, before the client notices"},
		{r.Met&rules.StrayDropped != 0, "a command that arrives long after its connection was closed, except in a stall"},
		{r.Met&rules.BackedOff != 0, fmt.Sprintf("immediate retries after more than %d conflicts", rules.QuickConflicts)},
	} {
		if c.applies {
			list = append(list, c.text)
		}
	}
	return list
}

// jobErrors lists some errors with which jobs have ended.
func jobErrors(r *search.Result, withExpected bool) (lines []string) {
	const most = 5
	for _, e := range r.Errors {
		if withExpected || !e.Expected {
			lines = append(lines, printable.Line(e.Text))
		}
	}
	if len(lines) > most {
		return slices.Concat(lines[:most], []string{"…"})
	}
	return lines
}
