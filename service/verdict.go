package service

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/testcall"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/search"
)

// isSampled reports whether a search has used up its effort, and no other limit has ended it.
func isSampled(r *explorer.Report) bool {
	return len(r.Bounds) == 1 && r.Bounds[0].Name == search.EffortBound
}

// passes reports whether Check passes with a report that has no violation.
func passes(r *explorer.Report) bool {
	return r.Verdict == explorer.Holds || isSampled(r) && len(unchecked(r)) == 0
}

// unchecked lists the properties of which an incomplete search has seen nothing.
func unchecked(r *explorer.Report) (lines []string) {
	for _, p := range r.Properties {
		switch {
		case p.Kind == model.KindSometimes.String() && p.Witness == nil:
			lines = append(lines, fmt.Sprintf("%s: %s", p.Name, explorer.NotReached))
		case p.Kind != model.KindSometimes.String() && p.Tested == 0:
			lines = append(lines, fmt.Sprintf("%s: %s", p.Name, explorer.Untested))
		}
	}
	return lines
}

// summary returns the first line of the result of a search without a path to a violation.
func summary(r *explorer.Report, f Faults) string {
	states := printable.Plural(r.States, "state")
	switch {
	case r.Verdict == explorer.Holds:
		return fmt.Sprintf("holds in all %s, with %s", states, faultsText(rules.Faults(f)))
	case isSampled(r) && passes(r):
		return fmt.Sprintf("no violation with an effort of %v, which is no proof", r.Bounds[0].Limit)
	case isSampled(r):
		return fmt.Sprintf("%s, with an effort of %v", strings.Join(unchecked(r), "\n"), r.Bounds[0].Limit)
	case !r.Complete:
		cure := "allow fewer faults"
		if rules.Faults(f).Total() <= 1 {
			cure = "try a smaller test"
		}
		text := fmt.Sprintf("stopped after %.0f s: no violation in %s so far; %s", r.Seconds, states, cure)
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

func faultsText(f rules.Faults) string { return servicetest.FaultsText(paramsOf(f)) }

// notes returns what a verdict rests on, and what else its reader must know. It has only what this test has met.
func notes(t *search.Test, r *search.Result) []string {
	lines := searchNotes(t, r)
	for _, f := range t.Host.Fakes {
		if f.Warning != "" {
			lines = append(lines, fmt.Sprintf("warning: %s: %s", f.Name, f.Warning))
		}
	}
	return lines
}

func searchNotes(t *search.Test, r *search.Result) []string {
	report := r.Report
	switch {
	case report.Violation != nil:
		return violationNotes(t, r)
	case report.Verdict == explorer.Violated, isSampled(report) && !passes(report): // something was never reached
		return append(jobErrors(r, true), "If this error is a correct result, return nil from Do.")
	case !report.Complete && !isSampled(report):
		return slices.Concat(extent(t, r), refutedNotes(r), []string{sizeNote(t, r)})
	}
	lines := slices.Concat(extent(t, r), refutedNotes(r), controlNotes(t, r))
	if list := assumed(t, r); len(list) > 0 {
		lines = append(lines, "assumed: "+strings.Join(list, "; "))
	}
	if list := unexplored(t, r); len(list) > 0 {
		lines = append(lines, "not explored, though it can matter here: "+strings.Join(list, "; "))
	}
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

// extent says what was searched completely, and what was only sampled.
func extent(t *search.Test, r *search.Result) []string {
	samples := printable.Plural(int64(r.Samples), "random execution")
	if t.Seed != 0 {
		samples += fmt.Sprintf(" (-%s=%d)", testcall.SeedFlag, t.Seed)
	}
	if r.Report.Complete {
		var beyond []string
		for _, b := range boundTable {
			if r.Reached&b.bound != 0 {
				beyond = append(beyond, fmt.Sprintf("%s (Bounds.%s)", b.omits, b.name))
			}
		}
		if len(beyond) == 0 {
			return nil
		}
		if r.Samples == 0 {
			return []string{"left out: " + strings.Join(beyond, "; ")}
		}
		return []string{fmt.Sprintf("only sampled, in %s: %s", samples, strings.Join(beyond, "; "))}
	}
	var stages []string
	for _, b := range r.Complete {
		stages = append(stages, stageText(t, b))
	}
	complete := "complete: nothing"
	if len(stages) > 0 {
		complete = "complete: " + strings.Join(stages, "; ") + " (except what Test.Bounds leaves out)"
	} else if r.Met&rules.LoopParked != 0 {
		complete += "; loops that poll multiply the states, so for a complete search make one turn of each a job"
	}
	return append([]string{complete, fmt.Sprintf("sampled: %s, in %s", faultsText(t.Faults), samples)}, sampleNotes(t, r)...)
}

func stageText(t *search.Test, b rules.Budget) string {
	var kinds []string
	for _, k := range []struct {
		n         int
		one, many string
	}{{b.Crashes, "crash", "crashes"}, {b.Timeouts, "timeout", "timeouts"}, {b.Cancels, "cancel", "cancels"}} {
		switch {
		case k.n > 0 && b.Together == 1:
			kinds = append(kinds, k.one)
		case k.n > 0:
			kinds = append(kinds, k.many)
		}
	}
	if t.Host.Control.Seen().Switches {
		kinds = append(kinds, "preemption"+strings.Repeat("s", min(max(b.Together-1, 0), 1)))
	}
	if b.Together == 0 || len(kinds) == 0 {
		return "no fault"
	}
	return fmt.Sprint(b.Together, " ", printable.Enumerate(kinds, "or"))
}

// sizeNote says what to do about a search that a limit has ended.
func sizeNote(t *search.Test, r *search.Result) string {
	text := "what makes it large: " + r.Largest
	switch {
	case r.Met&rules.LoopParked != 0:
		text += "; a loop polls, so let it give up after a few turns, or try one turn as a job"
	case r.Clock != bounds.NoClock && t.Faults.Crashes > 0 && t.Faults.Timeouts > 0:
		text += "; time matters to the service, so try crashes and timeouts in separate tests"
	}
	if len(t.Host.Jobs[0]) > 1 && len(t.Host.Fakes) > 0 {
		text += "; if the jobs share no memory, remove OneProcess"
	}
	if t.Effort == 0 {
		text += "\n" + effortAdvice
	}
	return text
}

// remark is a part of a verdict, which not every test needs.
type remark struct {
	applies bool
	text    string
}

func applying(remarks []remark) (list []string) {
	for _, r := range remarks {
		if r.applies {
			list = append(list, r.text)
		}
	}
	return list
}

func durationText(d time.Duration) string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(d.String())
}

// assumed lists the guesses that were only probed, and the assumptions that have made a difference.
func assumed(t *search.Test, r *search.Result) []string {
	probes := t.Off&search.Probing == 0
	return applying([]remark{
		{r.Clock == bounds.NoClock && !t.NeverReadsClock(), "the service does not read the clock, because delays changed nothing (Test.ReadsClock drops this)"},
		{r.Clock == bounds.CoarseClock && probes, "microseconds make no difference, as in the probes (Test.ReadsClock drops this)"},
		{r.Walked, "a process remembers no more than its calls show, as on random paths (Test.ReadsClock tries all)"},
		{t.Host.LibraryMemory != "", fmt.Sprintf("what a library keeps from earlier replays in %s changes no call, as in the replays", printable.Line(t.Host.LibraryMemory))},
		{t.Host.HasUncheckedMemory, "New returns nothing that earlier replays have changed"},
		{r.Met&rules.StrayExpired != 0, fmt.Sprintf("a request on a connection that is gone arrives within %s (Assume.RequestLifetime)", durationText(t.Assume.RequestLifetime))},
		{r.Met&rules.LoopParked != 0, fmt.Sprintf("a loop does nothing new after %s; more turns were only sampled (%s)", turnsText(t, r.Patience), turnFields)},
		{r.Met&rules.TriesUsedUp != 0, fmt.Sprintf("a failed job or a message is tried early at most %s (Assume.ExtraTries)", printable.Plural(int64(t.Assume.ExtraTries), "time"))},
		{r.Met&rules.BackedOff != 0, fmt.Sprintf("a job pauses after %d conflicts (Assume.Conflicts)", t.Assume.Conflicts)},
	})
}

// unexplored lists what neither the search nor the samples have tried, although this test has come near it.
func unexplored(t *search.Test, r *search.Result) []string {
	keepsSessions := slices.ContainsFunc(t.Host.Fakes, func(f *fake.Fake) bool { return f.KeepsSessions })
	awaitsRepeats := slices.ContainsFunc(t.Jobs, func(j rules.JobSpec) bool {
		return slices.ContainsFunc(j.After, func(k int) bool { return !t.Jobs[k].NoRetry })
	})
	return append(uncontrolled(t, r), applying([]remark{
		{len(t.Host.Jobs) > 1, "jobs that share the memory of one process (Test.OneProcess)"},
		{r.Clock != bounds.NoClock && t.Faults.Timeouts == 0 && (len(t.Jobs) > 1 || r.Concurrent), "slow calls and late starts (Faults.Timeouts)"},
		{len(r.Delays) < len(t.Bounds.Delays), fmt.Sprintf("delays above %s, also before the end, because a ticker fires too often (let it tick every 10 s or less often)", durationText(slices.Max(r.Delays)))},
		{r.Clock == bounds.NoClock && t.Host.TicksPerHour > 0, "most probes with delays above a minute, because a ticker makes them slow"},
		{r.Met&rules.MutexStoppedClock != 0 || r.StallFailed, "a timer or context that expires while a goroutine waits for a mutex, or while a process has many open calls"},
		{r.Met&rules.PauseCut != 0, "timers and repeats that come later than a few dozen turns of a loop that starts a goroutine for each call"},
		{t.Faults.Total() > 0 && awaitsRepeats, "a repeat of a job that comes after the jobs which name it in After"},
		{r.Met&rules.WaiterDropped != 0, "a call that has waited at its fake, and takes effect after its caller has given up"},
		{t.Host.HasQueue && t.Faults.Total() > 0, "a request that waits behind another on its connection, and arrives after a reset, a crash, or long after a close"},
		{keepsSessions, "a server that ends a session, and releases its locks, before the client notices"},
		{r.Met&rules.StrayDropped != 0, "a command that arrives long after its connection was closed, except in a stall"},
		{r.Refusal != "", "some random executions, because " + printable.Line(r.Refusal)},
	})...)
}

// generalNote returns what no test explores, whether or not it matters here.
func generalNote(t *search.Test) string {
	list := append(neverControlled(t), applying([]remark{
		{true, "package-level variables that differ between processes or after a crash"},
		{true, fmt.Sprintf("what happens only after a pause of more than %s (Assume.Settle)", durationText(t.Assume.Settle))},
		{len(t.Host.Jobs) > 1, "clock skew"},
		{t.Faults.Cancels == 0, "callers that cancel (Faults.Cancels)"},
	})...)
	return "never explored: " + strings.Join(list, "; ")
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
