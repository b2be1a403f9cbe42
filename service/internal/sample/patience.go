package sample

import (
	"iter"
	"math/bits"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// Parking can hide a bug, such as a poll that sends a reminder again and again, but only from minute 10 to 15. So some random
// executions are patient. It can also make one up, such as a backlog that is never cleared. Patiently helps to tell.

// patientShare is the part of the work that patient executions get, as its inverse.
const patientShare = 8

// patients decides which executions are patient.
type patients struct {
	count  uint
	credit history.Work // the work of all executions, less patientShare times that of the patient ones
}

// next returns the patience of the next execution. Each higher one costs four times as much, and is half as frequent.
func (p *patients) next() rules.Patience {
	const least rules.Patience = 16
	if p.credit <= 0 {
		return 0
	}
	p.count++
	return min(least<<(2*bits.TrailingZeros(p.count)), rules.MaxPatience)
}

func (p *patients) charge(w history.Work, isPatient bool) {
	p.credit += w
	if isPatient {
		p.credit -= patientShare * w
	}
}

// withPatience gives all waits one patience.
func (s script) withPatience(p rules.Patience) iter.Seq[script] {
	return func(yield func(script) bool) {
		other := slices.Clone(s)
		for i, c := range s {
			if c.Kind == rules.Wait {
				other[i].Move = c.WithPatience(p)
			}
		}
		if !slices.Equal(other, s) {
			yield(other)
		}
	}
}

// Patiently repeats an execution with more patience from one of its moves on, and completes it. The moves after that one keep their
// order and their times as far as they are possible, and the new turns of loops come between them.
func Patiently(e *judge.Execution, from int, p rules.Patience) *judge.Execution {
	r := *e.Rules
	r.Patience = p
	other := e.Under(&r).Follow(e.Moves[:from])
	for i, c := range scriptOf(e)[from:] {
		if !other.CanGoOn() {
			break
		}
		if c.Kind == rules.Wait {
			after := e.States[from+i+1]
			catchUp(other, c.Span, after.Now, after.Pause.Length)
		} else if move, found := c.find(&r, other.Last()); found {
			other.Make(move)
		}
	}
	other.Complete()
	return other
}

// catchUp makes steps and waits until a time, or until the pause has a length.
func catchUp(e *judge.Execution, span rules.Span, until, pause time.Duration) {
	for goesOn := true; goesOn && e.CanGoOn(); {
		s := e.Last()
		if s.Now >= until || s.Pause.Length >= pause || s.Pause.Over {
			return
		}
		m := e.Rules.Next(s)
		if moves := e.Rules.Moves(nil, s); slices.ContainsFunc(moves, isWait) { // what can wait has its own place in the script
			m = moves[slices.IndexFunc(moves, isWait)]
			m.Span = rules.Span{Length: pause, Exact: span.Exact || span.Length != pause}
		}
		goesOn = e.Make(m)
	}
}

func isWait(m rules.Move) bool { return m.Kind == rules.Wait }
