package rules

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/process"
)

// A final try of New that fails ends the test, with one exception. Suppose that a hold was still delaying a process when the 25 hours
// of waiting began. That process may still have its lease when they are over. So a failure of the final try does not fail the test,
// and New gets another final try.

// A program whose constructor fails exits, and its supervisor starts it again. So a New is repeated as a job is: at once if a
// fault has hit it, and in a final try if there has been one anywhere else. That comes late enough for every lease to be over.

// failedNew returns a process whose New has failed, or -1.
func (x execution) failedNew() int {
	return slices.IndexFunc(x.s.Processes, func(p Process) bool { return p.NewFailure != nil })
}

// owe records a fault for a New that has not succeeded.
func (p *Process) owe(owed Owed) {
	if !p.Built || p.NewFailure != nil {
		p.Owed = max(p.Owed, owed)
	}
}

// finishMove starts the processes again whose New has failed in a move, or reports the violation.
func (x execution) finishMove() {
	for i := x.failedNew(); i >= 0 && x.s.Failure == nil; i = x.failedNew() {
		x.restart(i)
	}
	for i := range x.s.Processes {
		if p := &x.s.Processes[i]; p.Built {
			p.Owed = Nothing
		}
	}
}

func (x execution) restart(i int) {
	p := x.s.Processes[i]
	if p.Owed == Nothing {
		x.s.fail(p.NewFailure)
		return
	}
	x.s.Restarted = append(slices.Clip(x.s.Restarted), p.Node)
	x.s.Met |= NewRestarted
	x.s.endPause()
	x.kill(i)
	if p.Owed == AnyRetry {
		x.bootAgain(i, 0, FinalTry)
		return
	}
	x.s.Met |= FailureWithoutFault
	owed := Nothing
	if x.s.HasHolds() { // the fault is not over, and can outlast the delay
		owed = FinalTry
	}
	x.bootAgain(i, x.Assume.Settle, owed)
}

func (x execution) bootAgain(i int, delay time.Duration, owed Owed) {
	x.boot(process.Input{Kind: process.Boot, Job: i, Life: x.s.Processes[i].Life + 1, Delay: delay})
	x.s.Processes[i].owe(owed)
}
