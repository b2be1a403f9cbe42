package schedule

import (
	"slices"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// Stop is a goroutine that has stopped before an operation.
type Stop struct {
	*Site
	Label  bubble.Label
	ID     uint64
	Number int  // of the goroutine in its process
	Yields bool // it seems to wait for others in a loop
}

func (t *thread) stop() Stop {
	return Stop{Site: t.at, Label: t.label, ID: t.ID, Number: t.number, Yields: t.passed >= yieldAfter}
}

// Status is what the goroutines of a process wait for, when all have blocked.
type Status struct {
	Ready   []Stop
	Chooser Stop   // zero if there is none
	Choice  Choice // of the Chooser
	More    bool   // other goroutines wait for choices after it

	Spins bool // a goroutine becomes ready with the next input

	Waiting []Stop // for other goroutines, in the checked packages; the oldest first

	Locked, Deadlocked bool // some goroutines wait for a mutex; and all others wait for them
}

// Status returns the status. All goroutines must have blocked. Without a choice, the turn ends.
func (s *Scheduler) Status() (status Status) {
	s.do(func() {
		for _, t := range s.ready {
			status.Spins = status.Spins || t.spins
			if !t.spins {
				status.Ready = append(status.Ready, t.stop())
			}
		}
		if len(s.choosers) > 0 {
			status.Chooser = s.choosers[0].stop()
			status.Choice = s.choosers[0].choice
			status.Choice.isFree = s.heldBack && s.choosers[0].ID != s.turn
			status.More = len(s.choosers) > 1
		} else {
			s.turn = 0
			s.heldBack = false
		}
		s.addWaits(&status)
	})
	return status
}

// HasStopped reports whether a goroutine with a label is ready, or waits for a choice.
func (s *Scheduler) HasStopped(label bubble.Label) (found bool) {
	s.do(func() {
		found = slices.ContainsFunc(slices.Concat(s.ready, s.choosers), func(t *thread) bool { return t.label == label })
	})
	return found
}

// Leave tells the scheduler that the caller is about to wait for an input, and not for other goroutines.
func (s *Scheduler) Leave() {
	id, _ := bubble.Self()
	s.do(func() {
		if t := s.threads[id]; t != nil {
			t.at = nil
		}
	})
}

// TakeTurn gives the turn to the caller, which has received an input. starts says that it is about to run New or a job.
func (s *Scheduler) TakeTurn(starts bool) {
	id, _ := bubble.Self()
	s.do(func() {
		if starts {
			s.leader = id
		}
		if len(s.choosers) == 0 {
			s.turn = id
		}
	})
}

// Run gives the turn to one of Status.Ready.
func (s *Scheduler) Run(index int) {
	s.do(func() {
		t := slices.DeleteFunc(slices.Clone(s.ready), func(t *thread) bool { return t.spins })[index]
		s.ready = slices.DeleteFunc(s.ready, func(other *thread) bool { return other == t })
		if !t.stop().Yields {
			s.wakeSpinners()
		}
		s.turn = t.ID
		t.resume <- 0
	})
}

// Choose makes the choice of the status.
func (s *Scheduler) Choose(option int) {
	s.do(func() {
		t := s.choosers[0]
		s.choosers = slices.Delete(s.choosers, 0, 1)
		s.heldBack = t.ID != s.turn && (s.heldBack || t.choice.Preempts(option))
		if t.choice.Preempts(option) {
			s.makeReady(t)
		} else {
			t.resume <- uint64(option)
		}
	})
}

// Input tells the scheduler of any other input. It can end what goroutines wait for in their loops.
func (s *Scheduler) Input() { s.do(s.wakeSpinners) }

func (s *Scheduler) wakeSpinners() {
	for _, t := range s.ready {
		t.spins = false
	}
}

// Release lets all goroutines run freely from now on. If the process is ending, those that do not end soon are ended.
func (s *Scheduler) Release(isEnding bool) {
	s.do(func() {
		s.isEnding = isEnding
		s.released = true
		s.openGate()
		for _, t := range slices.Concat(s.choosers, s.ready) {
			t.resume <- 0
		}
		s.ready = nil
		s.choosers = nil
	})
}
