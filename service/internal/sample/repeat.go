package sample

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// Patiently repeats an execution with more patience from one of its moves on, and completes it. The moves after that one keep their
// order and their times as far as they are possible, and the new turns of loops come between them.
func Patiently(e *judge.Execution, from int, p rules.Patience) *judge.Execution {
	return repeat(e, from, p, func(other *judge.Execution, m rules.Move) { other.Make(m) })
}

// WithoutOverlaps is like Patiently, but adds no turns. Instead, whoever makes a step goes on until it has to wait.
func WithoutOverlaps(e *judge.Execution, from int) *judge.Execution {
	return repeat(e, from, 0, makeTurn)
}

func repeat(e *judge.Execution, from int, p rules.Patience, makeMove func(*judge.Execution, rules.Move)) *judge.Execution {
	r := *e.Rules
	other := e.Under(&r).Follow(e.Moves[:from])
	r.Patience = p
	for i, c := range scriptOf(e)[from:] {
		if !other.CanGoOn() {
			break
		}
		if c.Kind == rules.Wait {
			after := e.States[from+i+1]
			r.Patience = max(p, c.Patience())
			span := rules.Span{Length: after.Pause.Length, Exact: c.Span.Exact || c.Span.Length != after.Pause.Length}
			catchUp(other, span, after.Now, makeMove)
		} else if move, found := c.find(&r, other.Last()); found {
			makeMove(other, move)
		}
	}
	other.Complete()
	return other
}

// catchUp makes steps and waits until a span has ended, or a time has come.
func catchUp(e *judge.Execution, span rules.Span, until time.Duration, makeMove func(*judge.Execution, rules.Move)) {
	for made := -1; made < len(e.Moves) && e.CanGoOn(); {
		made = len(e.Moves)
		s := e.Last()
		if s.Now >= until || s.Pause.Length >= span.Length || s.Pause.Over {
			return
		}
		m := e.Rules.Next(s)
		if moves := e.Rules.Moves(nil, s); slices.ContainsFunc(moves, isWait) { // what can wait has its own place in the script
			m = moves[slices.IndexFunc(moves, isWait)]
			m.Span = span
		}
		makeMove(e, m)
	}
}

func isWait(m rules.Move) bool { return m.Kind == rules.Wait }

// subject is what a step is about, in any state.
type subject struct {
	actor
	call *process.Call // or nil
}

// steps returns the steps of a process that need no preemption, with their subjects.
func steps(e *judge.Execution, i int) (moves []rules.Move, subjects []subject) {
	s := e.Last()
	for _, m := range e.Rules.Moves(nil, s) {
		if m.Process == i && s.IsStep(m) && !s.Costs(m) && !s.IsHeld(m) {
			moves = append(moves, m)
			subjects = append(subjects, subjectOf(e, m))
		}
	}
	return moves, subjects
}

func subjectOf(e *judge.Execution, m rules.Move) subject {
	about := subject{actor: actorOf(&e.Rules.Test, e.Last(), m)}
	if m.Kind == rules.Effect || m.Kind == rules.Answer || m.Kind == rules.GiveUp {
		about.call = e.Last().Call(m).Call
	}
	return about
}

// makeTurn makes a move. After a step, it goes on with those of its process that continue it, or have just become possible.
func makeTurn(e *judge.Execution, m rules.Move) {
	if !e.Last().IsStep(m) {
		e.Make(m)
		return
	}
	own := subjectOf(e, m)
	_, others := steps(e, m.Process)
	others = slices.DeleteFunc(others, func(s subject) bool { return s == own })
	for goesOn := e.Make(m); goesOn && e.CanGoOn(); {
		moves, subjects := steps(e, m.Process)
		next := slices.IndexFunc(subjects, func(s subject) bool { return !slices.Contains(others, s) })
		if next < 0 {
			return
		}
		goesOn = e.Make(moves[next])
	}
}
