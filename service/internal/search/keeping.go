package search

import (
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
)

// Where replays are costly, single executions retain their processes (history/retain.go). These then share the package-level
// variables, and most inputs run only once. So an execution that shows something is audited: each of its processes is
// replayed alone. So are some of the others. A process that is ended inside a library's shared lock can still spoil a test, so
// only those with an effort retain processes, and Options.NoReduction turns it off.

// costlyReplay is the work of a replay above which processes are retained.
const costlyReplay history.Work = 2_000

// auditEvery is how many random executions there are for each that is audited without a reason.
const auditEvery = 8

// keeping has the methods of a test that concern retained processes.
type keeping struct{ *Test }

func (t keeping) isWorthwhile() bool {
	return t.Effort > 0 && t.takes(Retaining) && t.Host.Processes.CanRetain() && t.Meter.Longest > costlyReplay
}

// newTable returns a table for single executions.
func (t keeping) newTable(direct bool) *history.Table {
	table := t.Test.newTable(direct)
	if t.isWorthwhile() {
		table.RetainProcesses()
	}
	return table
}

// audit makes the table of an execution fail if a process that it has retained behaves differently alone.
func audit(e *judge.Execution) {
	table := e.Rules.Table
	for k, s := range e.States {
		for i, p := range s.Processes {
			isLast := k == len(e.Moves) || e.States[k+1].Processes[i].Life != p.Life
			if isLast && p.Node != nil && table.Retains() && table.Err() == nil {
				table.Replay(p.Node)
			}
		}
	}
}

// needsAudit reports whether a new random execution does.
func (p *sampler) needsAudit(e *judge.Execution) bool {
	for i, states := range e.Reached {
		known, isReached := p.reached[i]
		if states > 0 && (!isReached || states < len(known)) {
			return true
		}
	}
	return e.Violated() != "" || p.count%auditEvery == 0
}
