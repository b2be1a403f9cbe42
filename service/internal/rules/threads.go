package rules

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/process"
)

// Under caulk check, goroutines stop at switch points and for choices: see package schedule.

// Chooser returns the first process that waits for a choice, or -1. Nothing else happens before that is made.
func (s *State) Chooser() int {
	return slices.IndexFunc(s.Processes, func(p Process) bool { return p.Choice != nil })
}

// Thread returns the goroutine that makes a Run or a Choose.
func (s *State) Thread(m Move) process.Thread {
	if m.Kind == Choose {
		return s.Processes[m.Process].Choice.Thread
	}
	return s.Processes[m.Process].Ready[m.Choice]
}

// Preempts reports whether a move is a preemption.
func (s *State) Preempts(m Move) bool {
	return m.Kind == Choose && s.Processes[m.Process].Choice.Preempts(m.Choice)
}

// Costs reports whether a move counts against the limit of preemptions.
func (s *State) Costs(m Move) bool {
	return m.Kind == Choose && s.Processes[m.Process].Choice.Costs(m.Choice)
}

// options appends the options of the choice of a process.
func (x execution) options(moves []Move, i int) []Move {
	canPreempt := x.s.Preempted < x.Preemptions && x.s.Spent() < x.Budget.Together
	for option := range x.s.Processes[i].Choice.Options() {
		m := Move{Kind: Choose, Process: i, Choice: option}
		if canPreempt || !x.s.Costs(m) {
			moves = append(moves, m)
		}
	}
	return moves
}

// runs appends the steps of the ready goroutines that yield, or of the others.
func (x execution) runs(moves []Move, yields bool) []Move {
	for i, p := range x.s.Processes {
		for k, t := range p.Ready {
			if t.Yields == yields {
				moves = append(moves, Move{Kind: Run, Process: i, Choice: k})
			}
		}
	}
	return moves
}

func (x execution) choose(m Move) {
	if x.s.Costs(m) {
		x.s.Preempted++
	}
	x.input(m.Process, process.Input{Kind: process.Choose, Choice: m.Choice})
}

// checkDeadlocks fails, at the end, if goroutines wait for mutexes for good. job still runs, or is -1.
func (x execution) checkDeadlocks(job int) {
	for i, p := range x.s.Processes {
		if p.Deadlocked || p.Locked && len(p.Calls) == 0 && job >= 0 && x.Jobs[job].Process == i {
			x.s.violate(process.NoPanic, explained("deadlock", p))
		}
	}
}

// explained adds to the reason of a violation what the goroutines of a process wait for, if that is known.
func explained(reason string, p Process) string {
	if p.Blocked == "" {
		return reason
	}
	return reason + ": " + p.Blocked
}
