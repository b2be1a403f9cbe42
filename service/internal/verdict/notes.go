package verdict

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/strategy"
	"github.com/caulk-go/caulk/service/internal/value"
)

// The labels with which lines begin. Scripts read them, and the verdicts of agents have the same
// label for the same kind of fact.
const (
	searched      = "searched: "
	faultsAllowed = "faults allowed: "
	onlySampled   = "only sampled: "
	assuming      = "assuming: "
	notChecked    = "not checked: "
	largeBecause  = "large because: "
	warning       = "warning: "
	next          = "next: "
)

// remark is one fact of a verdict, which not every test needs. Its text ends with the one field or
// cure that changes the fact, in parentheses, if there is one.
type remark struct {
	applies bool
	text    string
}

type remarks []remark

// lines returns a line with a label for each remark that applies.
func (all remarks) lines(label string) (list []string) {
	for _, r := range all {
		if r.applies {
			list = append(list, label+printable.Line(r.text))
		}
	}
	return list
}

// Notes returns what a verdict rests on, and what else its reader must know, with one fact in each
// line. It has only what this test has met.
func (r *Verdict) Notes() []string {
	t, report := r.Env.Test, r.Report
	hasMissedGoal := isSampled(report) && !Passes(report)
	switch {
	case report.Violation != nil:
		return append(violationNotes(t, r), fakeWarnings(t)...)
	case report.Verdict == explorer.Violated, hasMissedGoal:
		return append(unreachedNotes(r), fakeWarnings(t)...)
	case !report.Complete && !isSampled(report):
		return slices.Concat(whyStopped(report), extent(t, r), restartWarnings(r), fakeWarnings(t), sizeNotes(t, r), nextStep(t, r))
	}
	return slices.Concat(extent(t, r), extentDetails(t, r), limits(t, r), fakeCaveats(t), warnings(t, r), nextStep(t, r))
}

// whyStopped names the limit that has ended a search early.
func whyStopped(r *explorer.Report) []string {
	limit := r.EndedBy().Name
	return remarks{
		{limit == explorer.BoundStates, "until the limit on states was reached (Options.MaxStates)"},
		{limit == explorer.BoundTime, "until the time was up (Options.MaxTime, or go test -timeout)"},
		{limit == explorer.BoundMemory, "until the memory was full (Options.MaxMemory, or that of the machine)"},
	}.lines(searched)
}

// Brief returns the lines that a passing test prints by default: the headline and the notes, except
// for details of the search, and the texts of the fakes' caveats. uncalled lists the fakes that no
// execution has called, if that is known.
func (r *Verdict) Brief(uncalled []string) []string {
	t := r.Env.Test
	var inexact []string
	for _, f := range t.Host.Fakes {
		if f.Caveat != "" {
			inexact = append(inexact, f.Name)
		}
	}
	caveats := remarks{{len(inexact) > 0, fmt.Sprintf("behaviour of the real %s that is not faked (-%s lists it)",
		printable.Enumerate(inexact, "and"), testflag.DetailsFlag)}}
	return slices.Concat([]string{r.Headline()}, extent(t, r), limits(t, r), caveats.lines(notChecked),
		warnings(t, r), UncalledWarnings(uncalled), nextStep(t, r))
}

// Headline is Summary, with a warning if the test passes on few executions.
func (r *Verdict) Headline() string {
	text := Summary(r.Report, r.Env.Faults)
	if Passes(r.Report) && r.hasFewSamples() {
		text += ": it was enough for only " + printable.Plural(int64(r.Samples.Executions), "random execution")
	}
	return text
}

// warnings says why a test without a violation may check less than its author intends.
func warnings(t *setup.Test, r *Verdict) []string {
	lines := slices.Concat(sampleWarnings(r), restartWarnings(r), controlWarnings(t, r), r.unread().lines(warning), fakeWarnings(t))
	if failures := errorNotes(r, false); len(failures) > 0 {
		lines = append(lines, warning+"these errors count as correct results; to forbid one, return service.Reject from Do:")
		lines = append(lines, failures...)
	}
	return lines
}

// UncalledWarnings returns a line for each of some fakes that no execution has called.
func UncalledWarnings(fakes []string) (lines []string) {
	for _, name := range fakes {
		lines = append(lines, warning+"the fake "+name+" was never called")
	}
	return lines
}

func fakeWarnings(t *setup.Test) []string {
	var list remarks
	for _, f := range t.Host.Fakes {
		for line := range strings.Lines(f.Warning) {
			list = append(list, remark{true, f.Name + ": " + strings.TrimSpace(line)})
		}
	}
	return list.lines(warning)
}

// restartWarnings names a violation or a refusal that has not counted.
func restartWarnings(r *Verdict) []string {
	refusal := r.Env.RefusedWithSeveral
	return remarks{
		{r.Refuted != "", fmt.Sprintf("%q was violated while a loop was held in its call, but not when the loop got more turns "+
			"(if the loop can really be slow, set Faults.Timeouts)", r.Refuted)},
		{refusal != nil, fmt.Sprint("the search began again with one processor, because with two, ", refusal)},
	}.lines(warning)
}

// controlWarnings says what caulk check has noticed.
func controlWarnings(t *setup.Test, r *Verdict) []string {
	if t.Host.Control == nil {
		return nil
	}
	_, unused := t.Host.Control.Others()
	list := remarks{{len(unused) > 0, "Test.Packages names " + strings.Join(unused, ", ") +
		", where nothing has happened at a lock, a channel or a choice (check the import path)"}}
	if o := r.Complete.Orphan; o != nil {
		list = append(list, remark{true, "a goroutine can leak: at the end, it can still wait in " + o.Text + o.Where()})
	}
	return list.lines(warning)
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
			list = append(list, remark{true, fmt.Sprintf("the property %q reads no fake, so it has checked nothing", p.Name)})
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
