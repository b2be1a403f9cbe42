// Package setup describes a test that is ready to run, and builds its tables, rules and judges. It knows which shortcuts the test
// allows and which delays it can afford, but no strategy and no path.
package setup

import (
	"cmp"
	"errors"
	"time"

	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/schedule"
)

// Test is a service.Test without its type parameter, with all defaults filled in.
type Test struct {
	rules.Test
	Host       *process.Host
	Meter      *history.Meter
	Properties []model.Property
	Bounds     bounds.Bounds
	Timed      bool      // the user has chosen delays, so time matters
	Off        Shortcuts // those that are not taken

	Effort   int           // 0: the search must be complete
	Unit     history.Work  // of the effort; usually EffortUnit
	Complete *rules.Faults // with an effort: the faults with which it must be complete all the same; can be nil
	Seed     uint64        // of the random executions

	Extra schedule.Extra // the sites that this search checks beyond the usual ones

	// IsSecondSearch is set if a violation is known. The random executions then end as soon as the complete search has finished.
	IsSecondSearch bool

	// RefusedWithSeveral is why the test could not be checked with several processors, before it got one; or nil.
	RefusedWithSeveral error

	// Large is called once if a search without an effort has had as much work as an effort of 1. It can be nil.
	Large func()

	// Slow is called once if a process takes longer than SlowStart to start, which no work accounts for. It can be nil.
	Slow      func(took time.Duration)
	SlowStart time.Duration

	// SlowEffort is called at most once in a search, if the effort will take several times as long as usual. It can be nil.
	SlowEffort func(effort int, estimate, usual time.Duration)

	// SlowShrinking is called once if the path of a violation has been shrunk for longer than QuickShrinking, or if a limit of time
	// ends that. A direct execution can still refute the violation. It can be nil.
	SlowShrinking  func(property, reason string)
	QuickShrinking time.Duration
}

// EffortUnit is the work of an effort of 1.
const EffortUnit history.Work = 15_000_000

// UsualTime is how long an effort of 1 takes for a service that computes little between its calls.
const UsualTime = 15 * time.Second

// Budget returns how many faults and preemptions the complete search has together.
func (t *Test) Budget() int { return t.Bounds.Most(&t.Test) }

// Shortcuts is a set of shortcuts.
type Shortcuts uint16

// The shortcuts. TestEachShortcutPays shows what the first five save.
const (
	Merging       Shortcuts = 1 << iota // of histories with the same future
	Symmetry                            // of processes with the same code
	DeadStrays                          // are dropped
	LocalMoves                          // go first
	EagerCalls                          // count as local moves, if they commute with everything
	Probing                             // for a service that does not read the clock
	EngineGuesses                       // see fake.Guesser
	Sampling                            // random executions; only tests of the complete search turn them off
	Retaining                           // of processes, in single executions

	AllShortcuts = Sampling - 1
)

// Takes reports whether the test allows all of some shortcuts.
func (t *Test) Takes(s Shortcuts) bool { return t.Off&s == 0 }

// MaxStale limits how often all histories are forgotten after history.ErrStale. Each feature of a service costs one for each strategy.
const MaxStale = 24

// MaxDelay limits the durations that a test can state. The clock of a bubble ends in 2262.
const MaxDelay = 366 * 24 * time.Hour

// Endless is a limit of time that nobody reaches at a breakpoint.
const Endless = 365 * 24 * time.Hour

// NewTable returns an empty table for a strategy. guesses allows those of the engines.
func (t *Test) NewTable(guesses bool) *history.Table {
	table := history.New(t.Host, false)
	table.Meter, table.Catalog.Extra = t.Meter, t.Extra
	if guesses {
		table.Guesses = history.GuessesOf(t.Host.Fakes)
	}
	return table
}

// DirectRules returns the rules without any shortcut: new processes that see the whole clock, and in
// which the function of every call runs.
func (t *Test) DirectRules() *rules.Rules {
	table := history.New(t.Host, true)
	table.Meter, table.Catalog.Extra = t.Meter, t.Extra
	return rules.New(t.Test, table)
}

// NewJudge returns a judge of all properties. limit is the time for one evaluation; 0 selects the default.
func (t *Test) NewJudge(limit time.Duration) *judge.Judge {
	return judge.New(judge.Test{Host: t.Host, Meter: t.Meter, Jobs: t.Jobs, Properties: t.Properties, Limit: limit})
}

// PropertyNames returns the names of the properties of the rules, and then those of the test.
func (t *Test) PropertyNames() (names []string) {
	for _, p := range t.NewJudge(0).All {
		names = append(names, p.Name)
	}
	return names
}

// DirectMonitor returns a monitor that guesses nothing, of some properties, or without names of all.
func (t *Test) DirectMonitor(r *rules.Rules, properties []string, limit time.Duration) *judge.Monitor {
	j := t.NewJudge(limit)
	j.ReadsResults = true
	if len(properties) == 0 {
		properties = nil
	}
	return j.Monitor(r, properties)
}

// Directly calls a function with the rules without any shortcut, and again whenever the service shows a new
// feature. An error means that the test cannot be checked.
func (t *Test) Directly(f func(r *rules.Rules)) error {
	for restarts := 0; ; restarts++ {
		r := t.DirectRules()
		f(r)
		if err := r.Table.Err(); !errors.Is(err, history.ErrStale) || restarts == MaxStale {
			return err
		}
	}
}

// CheckFirstRun runs the jobs once without faults, and then again. State in package-level variables often
// changes only in the very first run, which a search would forget when it starts over. It also looks for tickers.
func (t *Test) CheckFirstRun() error {
	const longest = 100
	defer t.Host.ForgetFeatures()
	t.Host.AssumeFeatures()
	r := t.DirectRules()
	r.Budget = rules.Budget{}
	s := r.Start()
	for range longest {
		moves := r.Moves(nil, s)
		if len(moves) == 0 || moves[0].Kind == rules.Wait {
			break
		}
		s = r.Apply(s, moves[0])
	}
	for _, p := range s.Processes {
		if s.Failure == nil {
			r.Table.Replay(p.Node)
			r.Table.CountTicks(p.Node)
		}
	}
	if s.Failure == nil && r.Table.Err() == nil {
		t.timeStart(r.Table, s.Processes[0].Path()[0])
	}
	if errors.Is(r.Table.Err(), history.ErrStale) {
		return nil
	}
	return r.Table.Err()
}

// timeStart calls Slow if each of a few starts is slow. One alone can have waited for the processor.
func (t *Test) timeStart(table *history.Table, boot *history.Node) {
	const tries = 4
	if t.Slow == nil {
		return
	}
	least := Endless
	for i := 0; i < tries && least > t.SlowStart; i++ {
		began := time.Now()
		table.Replay(boot)
		least = min(least, time.Since(began))
	}
	if least > t.SlowStart {
		t.Slow(least)
	}
}

// NeverReadsClock reports whether it is known, and not only probed, that the service has not read the clock so far.
func (t *Test) NeverReadsClock() bool {
	seen := t.Host.Control.Seen()
	return t.Host.Control != nil && !seen.Clock && !seen.Logs
}

// Explain returns why a test cannot be checked, or nil, after executions that have ended with err.
func (t *Test) Explain(err error) error {
	if t.Host.Err() != nil {
		return cmp.Or(err, t.Host.Err())
	}
	// Memory that outlives its process is the cause of whatever else has happened.
	return cmp.Or(t.Host.CheckMemory(), err, t.Host.Err())
}

// Params returns faults as the parameters of a setting, as reports and path files have them.
func Params(f rules.Faults) map[string]int {
	return map[string]int{servicetest.Crashes: f.Crashes, servicetest.Timeouts: f.Timeouts, servicetest.Cancels: f.Cancels}
}
