package verdict

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/schedule"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/story"
	"github.com/caulk-go/caulk/service/internal/strategy"
	"github.com/caulk-go/caulk/service/internal/value"
)

// Notes returns what a verdict rests on, and what else its reader must know. It has only what this test has met.
func (r *Verdict) Notes() []string {
	t := r.Env.Test
	return append(searchNotes(t, r), fakeWarnings(t).texts()...)
}

func fakeWarnings(t *setup.Test) (list remarks) {
	for _, f := range t.Host.Fakes {
		text := f.Name + ": " + f.Warning
		list = append(list, remark{f.Warning != "", text, "warning: " + text})
	}
	return list
}

func searchNotes(t *setup.Test, r *Verdict) []string {
	report := r.Report
	switch {
	case report.Violation != nil:
		return violationNotes(t, r)
	case report.Verdict == explorer.Violated, isSampled(report) && !Passes(report): // something was never reached
		return unreachedNotes(r)
	case !report.Complete && !isSampled(report):
		return slices.Concat(extent(t, r), refutedNotes(r).texts(), []string{sizeNote(t, r)})
	}
	lines := slices.Concat(
		extent(t, r), refutedNotes(r).texts(), controlNotes(t, r).texts(),
		listLine("assumed: ", assumed(t, r).texts()),
		listLine("not explored, though it can matter here: ", unexplored(t, r).texts()),
	)
	for _, f := range t.Host.Fakes {
		if f.Caveat != "" {
			lines = append(lines, f.Name+": "+f.Caveat)
		}
	}
	lines = append(lines, r.unread().texts()...)
	if failures := errorNotes(r, false); len(failures) > 0 {
		lines = append(lines, "these errors count as correct results; to forbid one, return service.Reject from Do:")
		lines = append(lines, failures...)
	}
	return lines
}

// unreachedNotes returns the errors of the jobs, and what can have kept a search from a goal.
func unreachedNotes(r *Verdict) []string {
	lines := errorNotes(r, true)
	switch {
	case r.Env.LeftOut.HasCutSleep:
		return append(lines, "Some waits were left out, because a loop ticks too often without making a call: let it sleep longer.")
	case len(lines) > 0 && r.hasJobWithoutSuccess():
		return append(lines, "If this error is a correct result, return nil from Do.")
	}
	return lines
}

// hasJobWithoutSuccess reports whether some job has succeeded in no execution.
func (r *Verdict) hasJobWithoutSuccess() bool {
	return slices.ContainsFunc(r.Report.Properties, func(p explorer.PropertyReport) bool {
		isOfJob := slices.ContainsFunc(r.Env.Judge.All, func(q judge.Property) bool { return q.Name == p.Name && q.Job >= 0 })
		return isOfJob && p.Verdict != explorer.Holds
	})
}

// boundTable has a row for each field of service.Bounds: what it leaves out, for verdicts and for the manual.
var boundTable = []struct {
	bound                     bounds.Bound
	name, usual, brief, omits string
}{
	{bounds.Delays, "Delays", "1 s, 1 min, 1 h, 25 h", "other delays", "other delays"},
	{bounds.WakeUps, "WakeUps", "4", "longer stalls", "stalls that end at later wake-ups"},
	{bounds.Holds, "Holds", "false", "one slow call", "one slow call or process"},
	{bounds.ExtraTries, "ExtraTries", "false", "extra tries", "most extra tries of failed jobs"},
	{bounds.EarlyReturns, "EarlyReturns", "false", "early redeliveries", "most early returns of messages"},
	{bounds.IdleFaults, "IdleFaults", "false", "faults while idle", "faults while loops poll or time passes"},
	{bounds.Together, "Together", "the larger limit", "faults with preemptions", "more faults and preemptions together"},
	{bounds.RareFaults, "RareFaults", "false", "outages", "outages, EOF and errors of servers"},
	{bounds.DeadSessions, "DeadSessions", "false", "dead sessions", "steps while a dead session keeps its locks"},
}

// extent says what was searched completely, and what was only sampled.
func extent(t *setup.Test, r *Verdict) []string {
	if r.Report.Complete {
		return listLine(r.beyondPrefix(), r.reachedBounds().texts())
	}
	stages := r.completeStages()
	complete := "complete: nothing"
	if len(stages) > 0 {
		complete = "complete: " + strings.Join(stages, "; ") + " (except what Test.Bounds leaves out)"
	} else if r.met()&rules.LoopParked != 0 {
		complete += "; loops that poll multiply the states, so for a complete search make one turn of each a job"
	}
	return append([]string{complete, fmt.Sprintf("sampled: %s, in %s", faultsText(t.Faults), r.samplesText())}, sampleNotes(t, r).texts()...)
}

func (r *Verdict) samplesText() string {
	text := printable.Plural(int64(r.Samples.Executions), "random execution")
	if r.Env.Seed != 0 {
		text += fmt.Sprintf(" (-%s=%d)", testcall.SeedFlag, r.Env.Seed)
	}
	return text
}

// reachedBounds lists what the bounds have kept from the complete search.
func (r *Verdict) reachedBounds() (list remarks) {
	for _, b := range boundTable {
		list = append(list, remark{r.Complete.Reached&b.bound != 0, b.brief, fmt.Sprintf("%s (Bounds.%s)", b.omits, b.name)})
	}
	return list
}

// beyondPrefix introduces the reachedBounds.
func (r *Verdict) beyondPrefix() string {
	if r.Samples.Executions == 0 {
		return "left out: "
	}
	return "only sampled, in " + r.samplesText() + ": "
}

func (r *Verdict) completeStages() (texts []string) {
	for _, b := range r.Complete.Stages {
		texts = append(texts, stageText(r.Env.Test, b))
	}
	return texts
}

func stageText(t *setup.Test, b rules.Budget) string {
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

// EffortAdvice is for a search without an effort that is too large.
const EffortAdvice = "for an answer in 15 to 30 s, add the line \"Effort: 1,\" to the service.Test"

// sizeNote says what to do about a search that a limit has ended.
func sizeNote(t *setup.Test, r *Verdict) string {
	text := "what makes it large: " + r.Complete.Largest
	switch {
	case r.met()&rules.LoopParked != 0:
		text += "; a loop polls, so let it give up after a few turns, or try one turn as a job"
	case r.Complete.Clock != bounds.NoClock && t.Faults.Crashes > 0 && t.Faults.Timeouts > 0:
		text += "; time matters to the service, so try crashes and timeouts in separate tests"
	}
	if len(t.Host.Jobs[0]) > 1 && len(t.Host.Fakes) > 0 {
		text += "; if the jobs share no memory, remove OneProcess"
	}
	if t.Effort == 0 {
		text += "\n" + EffortAdvice
	}
	return text
}

// remark is a part of a verdict, which not every test needs.
type remark struct {
	applies bool
	brief   string // a few words for Brief; empty if that leaves it out
	text    string // for the notes
}

type remarks []remark

// texts returns those of the remarks that apply.
func (all remarks) texts() (list []string) {
	for _, r := range all {
		if r.applies {
			list = append(list, r.text)
		}
	}
	return list
}

// briefs returns those of the remarks that apply. Related remarks can share one.
func (all remarks) briefs() (list []string) {
	for _, r := range all {
		if r.applies && r.brief != "" && !slices.Contains(list, r.brief) {
			list = append(list, r.brief)
		}
	}
	return list
}

// assumed lists the guesses that were only probed, and the assumptions that have made a difference.
func assumed(t *setup.Test, r *Verdict) remarks {
	probes := t.Off&setup.Probing == 0
	return remarks{
		{r.Complete.Clock == bounds.NoClock && !t.NeverReadsClock(), "the service ignores the clock",
			"the service does not read the clock, because delays changed nothing (Test.ReadsClock drops this)"},
		{r.Complete.Clock == bounds.CoarseClock && probes, "microseconds do not matter",
			"microseconds make no difference, as in the probes (Test.ReadsClock drops this)"},
		{r.Complete.Walked, "a process has no hidden state",
			"a process remembers no more than its calls show, as on random paths (Test.ReadsClock tries all)"},
		{t.Host.LibraryMemory != "", "a library's cache changes no call",
			fmt.Sprintf("what a library keeps from earlier replays in %s changes no call, as in the replays", printable.Line(t.Host.LibraryMemory))},
		{t.Host.HasUncheckedMemory, "New returns fresh state",
			"New returns nothing that earlier replays have changed"},
		{r.met()&rules.StrayExpired != 0, "requests arrive within " + story.Duration(t.Assume.RequestLifetime),
			fmt.Sprintf("a request on a connection that is gone arrives within %s (Assume.RequestLifetime)", story.Duration(t.Assume.RequestLifetime))},
		{r.met()&rules.LoopParked != 0, "loops settle in a few turns",
			fmt.Sprintf("a loop does nothing new after %s; more turns were only sampled (%s)", turnsText(t, r.patience()), turnFields)},
		{r.met()&rules.TriesUsedUp != 0, fmt.Sprintf("early retries stop at %d", t.Assume.ExtraTries),
			fmt.Sprintf("a failed job or a message is tried early at most %s (Assume.ExtraTries)", printable.Plural(int64(t.Assume.ExtraTries), "time"))},
		{r.met()&rules.BackedOff != 0, fmt.Sprintf("jobs pause after %d conflicts", t.Assume.Conflicts),
			fmt.Sprintf("a job pauses after %d conflicts (Assume.Conflicts)", t.Assume.Conflicts)},
		{!t.Host.ShowsProcessors, "one processor",
			"one processor, so a pool with runtime.GOMAXPROCS workers has one (caulk check with Test.Effort shows two)"},
	}
}

// unexplored lists what neither the search nor the samples have tried, although this test has come near it.
func unexplored(t *setup.Test, r *Verdict) remarks {
	keepsSessions := slices.ContainsFunc(t.Host.Fakes, func(f *fake.Fake) bool { return f.KeepsSessions })
	awaitsRepeats := slices.ContainsFunc(t.Jobs, func(j rules.JobSpec) bool {
		return slices.ContainsFunc(j.After, func(k int) bool { return !t.Jobs[k].NoRetry })
	})
	return append(uncontrolled(t, r), remarks{
		{len(t.Host.Jobs) > 1, "shared memory",
			"jobs that share the memory of one process (Test.OneProcess)"},
		{r.Complete.Clock != bounds.NoClock && t.Faults.Timeouts == 0 && (len(t.Jobs) > 1 || r.Complete.Concurrent), "slow calls",
			"slow calls and late starts (Faults.Timeouts)"},
		{r.Complete.LongestDelay < t.Assume.Settle, "delays above " + story.Duration(r.Complete.LongestDelay),
			fmt.Sprintf("delays above %s, also before the end, because a ticker fires too often (let it tick every 10 s or less often)", story.Duration(r.Complete.LongestDelay))},
		{r.Complete.Clock == bounds.NoClock && t.Host.TicksPerHour > 0, "most long delays",
			"most probes with delays above a minute, because a ticker makes them slow"},
		{r.met()&rules.MutexStoppedClock != 0 || r.Complete.StallFailed, "some timers",
			"a timer or context that expires while a goroutine waits for a mutex, or while a process has many open calls"},
		{r.met()&rules.PauseCut != 0, "some timers",
			"timers and repeats that come later than a few dozen turns of a loop that starts a goroutine for each call"},
		{t.Faults.Total() > 0 && awaitsRepeats, "late repeats of jobs",
			"a repeat of a job that comes after the jobs which name it in After"},
		{r.met()&rules.WaiterDropped != 0, "some late requests",
			"a call that has waited at its fake, and takes effect after its caller has given up"},
		{t.Host.HasQueue && t.Faults.Total() > 0, "some late requests",
			"a request that waits behind another on its connection, and arrives after a reset, a crash, or long after a close"},
		{keepsSessions, "lost sessions",
			"a server that ends a session, and releases its locks, before the client notices"},
		{r.met()&rules.StrayDropped != 0, "some late requests",
			"a command that arrives long after its connection was closed, except in a stall"},
		{r.Env.LeftOut.HasBacklog, "long backlogs of goroutines",
			"the rest of random executions in which goroutines have piled up behind a slow call, and then make hundreds of calls"},
		{r.Env.LeftOut.HasCutSleep, "long waits beside a fast timer",
			"most long waits during which a loop of the service ticks without making a call (let it tick less often)"},
		{r.Env.LeftOut.Refusal != "", "some refused executions",
			"some random executions, because " + printable.Line(r.Env.LeftOut.Refusal)},
	}...)
}

// GeneralNote returns what no test explores, whether or not it matters here.
func GeneralNote(t *setup.Test) string {
	list := append(neverControlled(t), remarks{
		{true, "", "package-level variables that differ between processes or after a crash"},
		{true, "", fmt.Sprintf("what happens only after a pause of more than %s (Assume.Settle)", story.Duration(t.Assume.Settle))},
		{len(t.Host.Jobs) > 1, "", "clock skew"},
		{t.Faults.Cancels == 0, "", "callers that cancel (Faults.Cancels)"},
	}.texts()...)
	return "never explored: " + strings.Join(list, "; ")
}

// errorNotes lists some errors with which jobs have ended.
func errorNotes(r *Verdict, withExpected bool) (lines []string) {
	const most = 5
	for _, e := range r.jobErrors() {
		if withExpected || !e.Expected {
			lines = append(lines, printable.Line(e.Text))
		}
	}
	if len(lines) > most {
		return slices.Concat(lines[:most], []string{"…"})
	}
	return lines
}

// fewSamples is the number of random executions below which a verdict warns. A bug that one in a hundred shows is then
// missed more often than one time in three.
const fewSamples = 100

// sampleNotes says what makes the random executions of a sampled verdict weaker than their number suggests.
func sampleNotes(t *setup.Test, r *Verdict) remarks {
	if !isSampled(r.Report) {
		return nil
	}
	cut, givenUp := r.Samples.Cut, r.Samples.GivenUp
	unmet := ""
	if r.Samples.Unmet != "" {
		unmet = fmt.Sprintf(", one with %q", printable.Line(r.Samples.Unmet))
	}
	return remarks{
		{cut > 0, "", fmt.Sprintf("%d of them reached the end; %d stopped when only loops were left, and the AtEnd properties were true, then or a few turns later", r.Samples.Executions-cut-givenUp, cut)},
		{givenUp > 0, printable.Plural(int64(givenUp), "execution") + " did not reach the end",
			fmt.Sprintf("warning: %d of them were given up, since their end is too far%s: let loops poll less often and repair sooner, or use model.Always", givenUp, unmet)},
		{r.Samples.Executions < fewSamples, "", fmt.Sprintf("warning: so few executions miss most bugs that need a fault at a certain step: try -%s=%d", testcall.EffortFlag, min(10*t.Effort, testcall.MaxEffort))},
	}
}

// refutedNotes names a violation or a refusal that has not counted.
func refutedNotes(r *Verdict) remarks {
	text := fmt.Sprintf("%q was violated while a loop was held in its call, but not with more turns, so the search began again with more turns; "+
		"for loops that are really slow, allow a timeout", r.Refuted)
	refusal := r.Env.RefusedWithSeveral
	return remarks{
		{r.Refuted != "", fmt.Sprintf("%q is violated if a loop is slow", r.Refuted), text},
		{refusal != nil, "the test is refused with two processors",
			"warning: the search began again with one processor, because with two, " + printable.Line(fmt.Sprint(refusal))},
	}
}

// turnFields are the assumptions that decide when a loop is parked.
const turnFields = "Assume.IdleTurns, LoopTurns and JobTurns"

func turnsText(t *setup.Test, p rules.Patience) string {
	a, factor := t.Assume, int(max(p, 1))
	return fmt.Sprintf("%d idle or %d busy turns, or %d while a job runs", a.IdleTurns*factor, a.LoopTurns*factor, a.JobTurns*factor)
}

// controlNotes says what caulk check has explored, and what it has noticed.
func controlNotes(t *setup.Test, r *Verdict) remarks {
	control := t.Host.Control
	if control == nil {
		return nil
	}
	_, unused := control.Others()
	sockets := t.Host.RealSockets()
	list := remarks{
		{true, "", fmt.Sprintf("goroutines: every order with at most %s (Test.Preemptions), and the choices of select, maps and math/rand, in %s",
			printable.Plural(int64(t.Preemptions), "preemption"), strings.Join(control.Packages(), ", "))},
		{r.Complete.Clock == bounds.NoClock && t.NeverReadsClock(), "", "time: the service never reads the clock"},
		{len(unused) > 0, "Test.Packages has an unused entry",
			"warning: Test.Packages names " + strings.Join(unused, ", ") + ", where nothing has happened at a lock, a channel or a choice: if it has any, is the import path right?"},
		{len(sockets) > 0, "", "real sockets, whose traffic and failures are outside of the search: " + strings.Join(sockets, ", ")},
	}
	if o := r.Complete.Orphan; o != nil {
		list = append(list, remark{true, "a goroutine can leak" + o.Where(), "warning: at the end, a goroutine can still wait in " + o.Text + o.Where()})
	}
	return list
}

// neverControlled lists the choices of the runtime that no search explores.
func neverControlled(t *setup.Test) []string {
	if t.Host.Control == nil {
		return []string{"goroutine switches between two calls, other orders of maps and select, other random numbers (caulk check explores these)"}
	}
	return []string{
		"switches and choices in other packages",
		"switches at other operations, such as atomic.AddInt32 and Ticker.Stop, and at data races (go test -race finds those)",
		"other orders of sync.Map.Range, keys that are added during a range, and other random bits",
	}
}

// uncontrolled lists those that a search has come near.
func uncontrolled(t *setup.Test, r *Verdict) remarks {
	if t.Host.Control == nil {
		return remarks{
			{r.Complete.Concurrent, "goroutine switches", "goroutine switches between two calls, as at mutexes and atomics (caulk check explores them)"},
			{t.Host.Features().Identity, "other random numbers", "other random numbers, if the service draws any"},
		}
	}
	const most = 4
	unchecked, _ := t.Host.Control.Others()
	seen := t.Host.Control.Seen()
	return remarks{
		{len(unchecked) > 0, "switches in libraries", "switches and choices in other packages, such as " + strings.Join(unchecked[:min(len(unchecked), most)], ", ") + " (Test.Packages adds them)"},
		{seen.LongLoop, "switches in long loops", fmt.Sprintf("switches and choices in a loop after its first %d turns, or %d if it sleeps", schedule.MaxVisits, schedule.MaxTimes)},
		{seen.LargeMap, "orders of large maps", fmt.Sprintf("most orders of a map with more than %d keys", schedule.AllOrders)},
		{seen.LargeRange, "other random numbers", fmt.Sprintf("random numbers between the ends of a range of more than %d", schedule.AllNumbers)},
		{seen.Timers, "orders of equal timers", "other orders of timers that fire at the same instant"},
	}
}

// violationNotes names the rules by which a path can differ from what a real clock allows, and the jobs that it lacks.
func violationNotes(t *setup.Test, r *Verdict) []string {
	lines := []string{}
	if r.met()&rules.LoopParked != 0 {
		lines = append(lines, fmt.Sprintf("note: after %s, a loop was held in its call while time passed, as if that were slow; "+
			"to give it more turns, raise %s", turnsText(t, r.patience()), turnFields))
	}
	if r.met()&rules.PauseCut != 0 {
		lines = append(lines, "note: a loop starts a goroutine for each call, so only the time of a few dozen of its turns has passed")
	}
	if r.Report.Violation.Property == process.Handled && slices.ContainsFunc(r.Violation.Last().Jobs, func(j rules.Job) bool { return j.Queues != 0 }) {
		lines = append(lines, "note: a worker has a turn only while a message is visible; one that acts on an empty queue must loop in Do")
	}
	if r.hasInstantCalls {
		lines = append(lines, "note: on this path, calls take no time, so the clock reads the same before and after one")
	}
	return append(lines, blockedJobs(t.Jobs, r.Violation.Last().Jobs)...)
}

// blockedJobs returns a note for each job that waits for one which has failed for good.
func blockedJobs(specs []rules.JobSpec, jobs []rules.Job) (lines []string) {
	hasFailed := func(k int) bool { return jobs[k].Phase == rules.Done && !jobs[k].Succeeded() && jobs[k].Queues == 0 }
	for j, spec := range specs {
		i := slices.IndexFunc(spec.After, hasFailed)
		if i >= 0 && jobs[j].Phase == rules.Unstarted {
			lines = append(lines, fmt.Sprintf("note: %s never starts, because %s has not succeeded (Job.After)", spec.Name, specs[spec.After[i]].Name))
		}
	}
	return lines
}

// met returns the rare rules that the path of the violation has met, or else any execution.
func (r *Verdict) met() (met rules.Cases) {
	if r.Violation != nil {
		return r.Violation.Last().Met
	}
	for _, e := range r.Evidence {
		met |= e.Met
	}
	return met
}

// patience returns the highest patience on the path of the violation, or else that of the complete search.
func (r *Verdict) patience() (most rules.Patience) {
	if r.Violation == nil {
		return r.Complete.Patience
	}
	for _, m := range r.Violation.Moves {
		if m.Kind == rules.Wait {
			most = max(most, m.Patience())
		}
	}
	return most
}

// unread lists the properties that were evaluated, but have read nothing.
func (r *Verdict) unread() (list remarks) {
	for i, p := range r.Env.Judge.All {
		if p.IsOfTest && !p.HasRead && r.tested(i) > 0 {
			brief := fmt.Sprintf("the property %q reads no fake", p.Name)
			list = append(list, remark{true, brief, brief + ", so it has checked nothing"})
		}
	}
	return list
}

// jobErrors returns the errors with which jobs have ended, sorted.
func (r *Verdict) jobErrors() []strategy.JobError {
	seen := map[strategy.JobError]bool{}
	for _, e := range r.Evidence {
		maps.Copy(seen, e.Errors)
	}
	all := slices.SortedFunc(maps.Keys(seen), func(a, b strategy.JobError) int {
		return cmp.Or(cmp.Compare(a.Text, b.Text), value.Flags(a.Expected)-value.Flags(b.Expected))
	})
	return slices.CompactFunc(all, func(a, b strategy.JobError) bool { return a.Text == b.Text })
}
