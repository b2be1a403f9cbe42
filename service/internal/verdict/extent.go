package verdict

import (
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/setup"
)

// boundTable has a row for each field of service.Bounds: what it leaves out, for verdicts and for
// the manual.
var boundTable = []struct {
	bound              bounds.Bound
	name, usual, omits string
}{
	{bounds.Delays, "Delays", "1 s, 1 min, 1 h, 25 h", "other delays than a few fixed lengths"},
	{bounds.WakeUps, "WakeUps", "4", "calls that hang until a timer after the first few has fired"},
	{bounds.Holds, "Holds", "false", "one slow call or process, while the others go on"},
	{bounds.ExtraTries, "ExtraTries", "false", "most moments at which a failed job can try again"},
	{bounds.EarlyReturns, "EarlyReturns", "false", "most moments at which a queue can deliver a message again"},
	{bounds.IdleFaults, "IdleFaults", "false", "faults and late requests while the service only sleeps or polls"},
	{bounds.Together, "Together", "the larger limit", "all allowed faults and preemptions in one execution"},
	{bounds.RareFaults, "RareFaults", "false", "outages, EOF and errors of servers"},
	{bounds.DeadSessions, "DeadSessions", "false", "jobs that go on while a lost connection still has its locks"},
}

// extent says what was searched completely, and what was only sampled.
func extent(t *setup.Test, r *Verdict) []string {
	if r.Report.Complete {
		return beyondBounds(r)
	}
	var list remarks
	for _, b := range r.Complete.Stages {
		list = append(list, remark{true, "every execution with " + stageText(t, b) + ", except what Test.Bounds leaves out"})
	}
	samples := r.samplesText() + " with " + faultsText(t.Faults)
	hasNoStage := len(list) == 0
	list = append(list, remark{!hasNoStage, samples}, remark{hasNoStage, "nothing completely, only " + samples})
	isPollingToBlame := isSampled(r.Report) && hasNoStage && r.met()&rules.LoopParked != 0
	causes := remarks{
		{isPollingToBlame, loopPolls},
		{r.hasFewSamples() && r.Samples.Loop != "", "the costliest loop " + r.Samples.Loop + " (let it poll less often)"},
	}
	return append(list.lines(searched), causes.lines(largeBecause)...)
}

const loopPolls = "a loop polls (for a complete search, make one turn of it a job)"

// beyondBounds says what the bounds have kept from a complete search.
func beyondBounds(r *Verdict) []string {
	var list remarks
	for _, b := range boundTable {
		if r.Complete.Reached&b.bound != 0 {
			list = append(list, remark{true, fmt.Sprintf("%s (Bounds.%s)", b.omits, b.name)})
		}
	}
	if len(list) == 0 || r.Samples.Executions == 0 {
		return list.lines(notChecked)
	}
	both := searched + "every execution within Test.Bounds, and " + r.samplesText() + " without these bounds"
	return append([]string{both}, list.lines(onlySampled)...)
}

func (r *Verdict) samplesText() string {
	text := printable.Plural(int64(r.Samples.Executions), "random execution")
	if r.Env.Seed != 0 {
		text += fmt.Sprintf(" (-%s=%d)", testflag.SeedFlag, r.Env.Seed)
	}
	return text
}

// stageText returns the faults and preemptions of a stage of the complete search.
func stageText(t *setup.Test, b rules.Budget) string {
	f := rules.Faults{
		Crashes:  min(b.Crashes, b.Together),
		Timeouts: min(b.Timeouts, b.Together),
		Cancels:  min(b.Cancels, b.Together),
	}
	text := faultsText(f)
	total := f.Total()
	if t.Host.Control.Seen().Switches {
		preemptions := min(t.Preemptions, b.Together)
		total += preemptions
		if preemptions == 0 {
			text += " and no preemptions"
		} else {
			text += " and up to " + printable.Plural(int64(preemptions), "preemption")
		}
	}
	if total > b.Together {
		text += fmt.Sprintf(" (at most %d in total)", b.Together)
	}
	return text
}

// extentDetails says how random executions have ended, and what caulk check has explored.
func extentDetails(t *setup.Test, r *Verdict) []string {
	list := sampleEnds(r)
	if control := t.Host.Control; control != nil {
		list = append(list, remarks{
			{true, "orders of goroutines, and the choices of select, maps and math/rand, in " + strings.Join(control.Packages(), ", ")},
			{r.Complete.Clock == bounds.NoClock && t.NeverReadsClock(), "without delays, because the service never reads the clock"},
		}...)
	}
	return list.lines(searched)
}

// sampleEnds counts the random executions that have reached the end, if some have stopped early.
func sampleEnds(r *Verdict) remarks {
	s := r.Samples
	if !isSampled(r.Report) || s.Cut == 0 {
		return nil
	}
	cut := printable.Grouped(int64(s.Cut)) + " of the random executions until only loops were left"
	if r.hasAtEnd() {
		cut += ", and the AtEnd properties were true"
	}
	return remarks{
		{true, printable.Grouped(int64(s.Executions-s.Cut-s.GivenUp)) + " of the random executions to the end"},
		{true, cut},
	}
}

// hasAtEnd reports whether the search has checked an AtEnd property.
func (r *Verdict) hasAtEnd() bool {
	return slices.ContainsFunc(r.Report.Properties, func(p explorer.PropertyReport) bool { return p.Kind == model.KindAtEnd.String() })
}

// fewSamples is the number of random executions below which a verdict warns. A bug that one in a hundred shows is then
// missed more often than one time in three.
const fewSamples = 100

func (r *Verdict) hasFewSamples() bool {
	return isSampled(r.Report) && r.Samples.Executions < fewSamples
}

// sampleWarnings says what makes the random executions of a sampled verdict weaker than their
// number suggests.
func sampleWarnings(r *Verdict) []string {
	if !isSampled(r.Report) {
		return nil
	}
	givenUp := printable.Plural(int64(r.Samples.GivenUp), "random execution") + " did not reach the end"
	if r.hasAtEnd() {
		givenUp += ", where AtEnd is checked"
	}
	if r.Samples.Unmet != "" {
		givenUp += fmt.Sprintf(", one with %q", printable.Line(r.Samples.Unmet))
	}
	return remarks{
		{r.Samples.GivenUp > 0, givenUp + " (let loops poll less often)"},
		{r.hasFewSamples(), "so few executions miss most bugs that need a fault at a certain step"},
	}.lines(warning)
}

// sizeNotes says why a search that a limit has ended is large.
func sizeNotes(t *setup.Test, r *Verdict) []string {
	var list remarks
	for _, cause := range r.Complete.Largest {
		list = append(list, remark{true, cause})
	}
	polls := r.met()&rules.LoopParked != 0
	hasBothFaults := t.Faults.Crashes > 0 && t.Faults.Timeouts > 0
	return append(list, remarks{
		{polls, loopPolls},
		{!polls && hasBothFaults && r.Complete.Clock != bounds.NoClock,
			"time matters to the service (try crashes and timeouts in separate tests)"},
		{len(t.Host.Jobs[0]) > 1 && len(t.Host.Fakes) > 0,
			"the jobs run in one process (if they share no memory, remove Test.OneProcess)"},
	}...).lines(largeBecause)
}

// EffortAdvice is for a search without an effort that is too large.
const EffortAdvice = "for an answer after a fixed amount of work, add the line \"Effort: 1,\" to the service.Test"

// nextStep returns the line with the one step that helps most after an incomplete search.
func nextStep(t *setup.Test, r *Verdict) []string {
	report := r.Report
	var step string
	switch {
	case report.Complete:
		return nil
	case isSampled(report) && t.Effort >= testflag.MaxEffort:
		step = fmt.Sprintf("to try other executions, run the test with -%s=%d", testflag.SeedFlag, r.Env.Seed+1)
	case isSampled(report):
		step = fmt.Sprintf("to try more executions, run the test with -%s=%d", testflag.EffortFlag, min(10*t.Effort, testflag.MaxEffort))
	case t.Effort == 0:
		step = EffortAdvice
	case len(report.Bounds) > 0 && report.Bounds[0].Name == explorer.BoundTime:
		step = "allow more time, for example with go test -timeout"
	case t.Faults.Total() > 1:
		step = "allow fewer faults in Test.Faults"
	default:
		step = "try a smaller test"
	}
	return []string{next + step}
}
