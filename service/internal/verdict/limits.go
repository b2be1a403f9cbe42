package verdict

import (
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/schedule"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/story"
)

// limits returns what the faults of a test cover, and the assumptions and gaps that can matter to it.
func limits(t *setup.Test, r *Verdict) []string {
	timeouts := remarks{{t.Faults.Timeouts > 0, "a timeout stands for any call that fails or is slow, whether or not it takes effect"}}
	return slices.Concat(timeouts.lines(faultsAllowed), assumed(t, r).lines(assuming), unexplored(t, r).lines(notChecked))
}

// assumed lists the guesses that were only probed, and the assumptions that have made a difference.
func assumed(t *setup.Test, r *Verdict) remarks {
	probes := t.Off&setup.Probing == 0
	processors := "the service has one processor, so GOMAXPROCS is 1"
	if r.Env.RefusedWithSeveral == nil {
		processors += " (for 2, run caulk check with Test.Effort)"
	}
	return remarks{
		{r.Complete.Clock == bounds.NoClock && !t.NeverReadsClock(),
			"the service does not read the clock (otherwise set Test.ReadsClock)"},
		{r.Complete.Clock == bounds.CoarseClock && probes,
			"microseconds make no difference to the service (otherwise set Test.ReadsClock)"},
		{r.Complete.Walked,
			"if two answers lead a process to the same next call, it also acts the same later, " +
				"as on random paths that caulk has tried (to try all paths, set Test.ReadsClock)"},
		{t.Host.LibraryMemory != "",
			"what a library keeps from earlier replays in " + t.Host.LibraryMemory + " changes no call"},
		{t.Host.HasUncheckedMemory,
			"Test.New returns nothing that earlier replays have changed"},
		{r.met()&rules.StrayExpired != 0,
			fmt.Sprintf("a request on a broken connection is lost, or arrives within %s (Assume.RequestLifetime)", story.Duration(t.Assume.RequestLifetime))},
		{r.met()&rules.LoopParked != 0,
			fmt.Sprintf("a loop does nothing new after %s (%s)", turnsText(t, r.patience()), turnFields)},
		{r.met()&rules.TriesUsedUp != 0,
			fmt.Sprintf("a failed job or a message is retried at most %s before all leases have expired (Assume.ExtraTries)", printable.Plural(int64(t.Assume.ExtraTries), "extra time"))},
		{r.met()&rules.BackedOff != 0,
			fmt.Sprintf("a job pauses after %s in a row (Assume.Conflicts)", printable.Plural(int64(t.Assume.Conflicts), "conflict"))},
		{!t.Host.ShowsProcessors, processors},
	}
}

// turnFields are the assumptions that decide when a loop is parked.
const turnFields = "Assume.IdleTurns, LoopTurns and JobTurns"

func turnsText(t *setup.Test, p rules.Patience) string {
	a, factor := t.Assume, int(max(p, 1))
	return fmt.Sprintf("%d idle or %d busy turns, or %d while a job runs", a.IdleTurns*factor, a.LoopTurns*factor, a.JobTurns*factor)
}

// unexplored lists what neither the search nor the samples have tried, although this test has come near it.
func unexplored(t *setup.Test, r *Verdict) remarks {
	keepsSessions := slices.ContainsFunc(t.Host.Fakes, func(f *fake.Fake) bool { return f.KeepsSessions })
	awaitsRepeats := slices.ContainsFunc(t.Jobs, func(j rules.JobSpec) bool {
		return slices.ContainsFunc(j.After, func(k int) bool { return !t.Jobs[k].NoRetry })
	})
	isConcurrent := len(t.Jobs) > 1 || r.Complete.Concurrent
	sockets := t.Host.RealSockets()
	longDelays := "delays above " + story.Duration(r.Complete.LongestDelay)
	if r.hasAtEnd() {
		longDelays += ", also before AtEnd"
	}
	return append(uncontrolled(t, r), remarks{
		{t.Faults.Cancels == 0,
			"callers that cancel (set Faults.Cancels)"},
		{len(t.Host.Jobs) > 1,
			"jobs that share the memory of one process (set Test.OneProcess)"},
		{r.Complete.Clock != bounds.NoClock && t.Faults.Timeouts == 0 && isConcurrent,
			"slow calls and late starts of jobs (set Faults.Timeouts)"},
		{r.Complete.LongestDelay < t.Assume.Settle,
			longDelays + ", because a ticker fires too often (let it tick every 10 s, or less often)"},
		{r.Complete.Clock == bounds.NoClock && t.Host.TicksPerHour > 0,
			"most delays above a minute, because a ticker makes them slow to simulate (set Test.ReadsClock)"},
		{r.met()&rules.MutexStoppedClock != 0 || r.Complete.StallFailed,
			"a timer or context that expires while a goroutine waits for a mutex, or while a process has many open calls"},
		{r.met()&rules.PauseCut != 0,
			"timers and retries after a few dozen turns of a loop that starts a goroutine for each call (make the call in the loop itself)"},
		{t.Faults.Total() > 0 && awaitsRepeats,
			"a job that runs again after the jobs which name it in After (add that repeat as another job)"},
		{r.met()&rules.WaiterDropped != 0,
			"a call that has waited at its fake, as for a lock, and takes effect after its caller has given up"},
		{t.Host.HasQueue && t.Faults.Total() > 0,
			"a request that waits behind another on its connection, and arrives after its caller has gone"},
		{r.met()&rules.StrayDropped != 0,
			"a request that arrives long after its connection was closed, while other calls go on"},
		{keepsSessions,
			"a server that ends a session, and releases its locks, before the client notices (that needs a fake without KeepSessions)"},
		{r.Env.LeftOut.HasBacklog,
			"what happens after goroutines have piled up behind a slow call, and then make hundreds of calls"},
		{r.Env.LeftOut.HasCutSleep,
			"most long waits during which a loop of the service ticks without making a call (let it tick less often)"},
		{r.Env.LeftOut.Refusal != "",
			"the rest of some random executions, because " + r.Env.LeftOut.Refusal},
		{len(sockets) > 0,
			"real sockets, whose traffic and failures are outside of the search: " + strings.Join(sockets, ", ")},
	}...)
}

// These gaps matter to some tests, and are general gaps of the others.
const (
	switchesGap = "goroutine switches between two calls, as at mutexes and atomics (run caulk check)"
	numbersGap  = "other random numbers, if the service draws any (run caulk check)"
	packagesGap = "goroutine switches and random choices in other packages"
)

// uncontrolled lists the choices of the runtime that a search has come near, but has not explored.
func uncontrolled(t *setup.Test, r *Verdict) remarks {
	if t.Host.Control == nil {
		return remarks{{r.Complete.Concurrent, switchesGap}, {t.Host.Features().Identity, numbersGap}}
	}
	const most = 4
	others, _ := t.Host.Control.Others()
	seen := t.Host.Control.Seen()
	return remarks{
		{seen.Switches, fmt.Sprintf("more than %s of goroutines in one execution (raise Test.Preemptions)", printable.Plural(int64(t.Preemptions), "preemption"))},
		{len(others) > 0, packagesGap + ", such as " + strings.Join(others[:min(len(others), most)], ", ") + " (add them to Test.Packages)"},
		{seen.LongLoop, fmt.Sprintf("goroutine switches and random choices in a loop after its first %d turns, or %d if it sleeps", schedule.MaxVisits, schedule.MaxTimes)},
		{seen.LargeMap, fmt.Sprintf("most orders of a range over a map with more than %d keys", schedule.AllOrders)},
		{seen.IndirectRanges, "some orders in which reflect, encoding/gob or encoding/json/v2 visits a map (sort its keys, encode a sorted slice, or use json.Deterministic)"},
		{seen.LargeRange, fmt.Sprintf("random numbers between the ends of a range of more than %d numbers", schedule.AllNumbers)},
		{seen.Timers, "other orders of timers that fire at the same instant"},
	}
}

// GeneralNotes returns the gaps that Notes omits, because nothing shows that they matter here.
func (r *Verdict) GeneralNotes() []string {
	t := r.Env.Test
	list := remarks{
		{!r.Complete.Concurrent, switchesGap},
		{!t.Host.Features().Identity, numbersGap},
		{true, "other orders of maps and select (run caulk check)"},
	}
	if t.Host.Control != nil {
		others, _ := t.Host.Control.Others()
		list = remarks{
			{len(others) == 0, packagesGap + " (add them to Test.Packages)"},
			{true, "goroutine switches at operations such as atomic.AddInt32 and Ticker.Stop"},
			{true, "data races (run go test -race)"},
			{true, "other orders of sync.Map.Range"},
			{true, "whether a range over a map visits the keys that are added meanwhile"},
			{true, "other random bits, as from rand.Uint64 and crypto/rand"},
		}
	}
	return append(list, remarks{
		{true, "package-level variables that differ between processes or after a crash (create such state in Test.New)"},
		{true, fmt.Sprintf("what happens only after a pause of more than %s (raise Assume.Settle)", story.Duration(t.Assume.Settle))},
		{len(t.Host.Jobs) > 1, "clock skew between processes"},
	}...).lines(notChecked)
}

// fakeCaveats returns each line of each fake's caveat, after the name of the fake.
func fakeCaveats(t *setup.Test) (lines []string) {
	for _, f := range t.Host.Fakes {
		for line := range strings.Lines(f.Caveat) {
			lines = append(lines, f.Name+": "+strings.TrimSpace(line))
		}
	}
	return lines
}
