package strategy

import (
	"cmp"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/script"
)

// Generator is a strategy that makes one execution after another. It only chooses moves, and a Runner does all else.
type Generator interface {
	// Next makes an execution, which begins with Start of the monitor or with Fork of an earlier execution. It returns nil if there
	// is nothing more to try. When the monitor differs from that of the last call, earlier executions can no longer be forked.
	// If m.Rules.Table.Err is not nil after an execution, that does not count, and the next call should make it again.
	Next(m *judge.Monitor) *judge.Execution
}

// Runner makes a Strategy of a Generator. It provides the tables, collects the evidence, and confirms violations.
type Runner struct {
	env       *Env
	generator Generator
	precision Precision
	monitor   *judge.Monitor // nil after a restart
	evidence  Evidence
	count     int // of the executions
}

// NewRunner returns a runner that has made no execution.
func NewRunner(env *Env, g Generator) *Runner {
	return &Runner{env: env, generator: g, evidence: NewEvidence()}
}

// Restart implements Strategy.
func (r *Runner) Restart(p Precision) {
	r.precision = p
	r.monitor = nil
}

// Run implements Strategy. It makes whole executions, until the work of the turn is used or one has a violation.
func (r *Runner) Run(turn Turn) (Outcome, error) {
	for turn.Used() < turn.Limit {
		if r.env.IsLate() {
			return Outcome{Kind: Done}, nil
		}
		r.prepareMonitor()
		e := r.generator.Next(r.monitor)
		if e == nil {
			return Outcome{Kind: Done}, nil
		}
		err := r.record(e)
		switch {
		case err != nil:
			return Outcome{}, err
		case e.Last().Failure == &process.Backlog:
			r.env.LeftOut.HasBacklog = true
		case e.Violated() == process.Refused:
			r.env.LeftOut.Refusal = e.Failures[0].Reason
		case e.Violated() != "":
			return r.env.ConfirmExecution(e, r.precision)
		}
		r.env.ShowProgress(0, 0)
	}
	return Outcome{Kind: Paused}, nil
}

// LeftOut says why runners have not completed some executions.
type LeftOut struct {
	HasCutSleep bool   // a wait had too many ticks
	HasBacklog  bool   // see process.Backlog
	Refusal     string // any other reason; can be empty
}

// Evidence implements Strategy.
func (r *Runner) Evidence() Evidence {
	witnesses := r.evidence.Witnesses
	beforeTheEnd := &rules.State{}
	for _, i := range slices.Sorted(maps.Keys(witnesses)) {
		witnesses[i] = script.WithAllDelays(r.env.Test, r.precision.LongestDelay, witnesses[i], beforeTheEnd)
	}
	return r.evidence
}

// maxHistories limits the memory of a table. A new one then takes its place.
const maxHistories = 100_000

// prepareMonitor provides a monitor that suits what the search knows now.
func (r *Runner) prepareMonitor() {
	retains := r.env.ShouldRetain()
	if m := r.monitor; m != nil && m.Rules.Table.Size <= maxHistories && m.Rules.Table.Retains() == retains {
		return
	}
	r.monitor = r.env.NewMonitor(r.precision)
	if retains {
		r.monitor.Rules.Table.RetainProcesses()
	}
}

// record adds an execution to the evidence, unless there is an error.
func (r *Runner) record(e *judge.Execution) error {
	table := e.Rules.Table
	if r.needsAudit(e) {
		e.Audit()
	}
	if err := cmp.Or(table.Err(), r.env.Host.Err()); err != nil {
		return err
	}
	r.count++
	r.evidence.AddExecution(e)
	r.env.LeftOut.HasCutSleep = r.env.LeftOut.HasCutSleep || table.HasCutSleep
	return nil
}

// auditEvery is how many executions there are for each that is audited without a reason.
const auditEvery = 8

// needsAudit reports whether the retained processes of a new execution must be replayed alone.
func (r *Runner) needsAudit(e *judge.Execution) bool {
	for i, states := range e.Reached {
		known, isReached := r.evidence.Witnesses[i]
		if states > 0 && (!isReached || states < len(known)) {
			return true
		}
	}
	return e.Violated() != "" || r.count%auditEvery == 0
}
