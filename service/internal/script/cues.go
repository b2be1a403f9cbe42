package script

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// cue is a move, with what identifies it in other states.
type cue struct {
	rules.Move
	subject

	// Of a request in flight that lands: the move in which it has lost its caller, and its effect before that.
	sent   int
	effect *cue
}

// subject is what a move is about, in any state.
type subject struct {
	actor rules.Actor
	call  *process.Call // or nil
}

func subjectOf(r *rules.Rules, s *rules.State, m rules.Move) subject {
	about := subject{actor: r.ActorOf(s, m)}
	if m.Kind.IsOfCall() {
		about.call = s.Call(m).Call
	}
	return about
}

type cues []cue

func cuesOf(e *judge.Execution) (s cues) {
	for i, m := range e.Moves {
		c := cue{Move: m, subject: subjectOf(e.Rules, e.States[i], m)}
		if m.Kind == rules.Land && !e.States[i].IsStep(m) {
			c.sent = slices.IndexFunc(e.States, func(s *rules.State) bool { return s.Abandoned > m.Call }) - 1
			c.effect = effectOf(e, c.sent, e.States[i].Stray(m))
		}
		s = append(s, c)
	}
	return s
}

// effectOf returns the effect of a call before move i, in which it becomes a request in flight.
func effectOf(e *judge.Execution, i int, stray rules.Stray) *cue {
	s, m := e.States[i], rules.Move{Kind: rules.Effect, Process: e.Moves[i].Process}
	m.Call = slices.IndexFunc(s.Processes[m.Process].Calls, func(o process.Open) bool { return o.Call == stray.Call })
	return &cue{Move: m, subject: subjectOf(e.Rules, s, m)}
}

// play continues an execution with the cues, as far as it can go on, and then completes it. act makes the moves for one cue.
func (s cues) play(e *judge.Execution, act func(i int, c cue)) {
	for i, c := range s {
		if !e.CanGoOn() {
			break
		}
		act(i, c)
	}
	e.Complete()
}

// find returns the move of a cue after an execution, or the most similar one.
func (c cue) find(e *judge.Execution) (move rules.Move, found bool) {
	r, s := *e.Rules, e.Last()
	if !c.Kind.IsFault() {
		r.Budget.Faults = rules.Faults{} // listing them is work
	}
	best := -1
	for _, m := range r.Moves(nil, s) {
		m.Span = c.Span
		m = m.WithPatience(c.Patience())
		if m.Kind != c.Kind || m.Choice != c.Choice {
			continue
		}
		other := cue{Move: m, subject: subjectOf(&r, s, m)}
		if likeness := c.likeness(other); likeness > best && (m.Process < 0 || other.actor == c.actor) {
			move = m
			best = likeness
		}
	}
	return move, best >= 0
}

// likeness ranks the moves of one kind and actor. All loops of a process are one actor, so only their calls tell them apart.
// TestStoryOfCron has such loops.
func (c cue) likeness(other cue) (n int) {
	switch {
	case c.call == other.call:
		n = 4
	case c.call.Fake == other.call.Fake && c.call.Method == other.call.Method:
		n = 2
	}
	if c.Move == other.Move {
		n++
	}
	return n
}

// patiently repeats an execution with more patience from one of its moves on, and completes it. The moves after that one keep their
// order and their times as far as they are possible, and the new turns of loops come between them.
func patiently(e *judge.Execution, from int, p rules.Patience) *judge.Execution {
	return repeat(e, from, p, func(other *judge.Execution, m rules.Move) { other.Make(m) })
}

// withoutOverlaps is like patiently, but adds no turns. Instead, whoever makes a step goes on until it has to wait.
func withoutOverlaps(e *judge.Execution, from int) *judge.Execution {
	return repeat(e, from, 0, makeTurn)
}

func repeat(e *judge.Execution, from int, p rules.Patience, makeMove func(*judge.Execution, rules.Move)) *judge.Execution {
	other := e.Under(e.Rules).Follow(e.Moves[:from])
	other.MinPatience = p
	cuesOf(e)[from:].play(other, func(i int, c cue) {
		if c.Kind == rules.Wait {
			after := e.States[from+i+1]
			other.MinPatience = max(p, c.Patience())
			span := rules.Span{Length: after.Pause.Length, Exact: c.Span.Exact || c.Span.Length != after.Pause.Length}
			catchUp(other, span, after.Now, makeMove)
		} else if move, found := c.find(other); found {
			makeMove(other, move)
		}
	})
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
		m := e.Next()
		if moves := e.Rules.Moves(nil, s); slices.ContainsFunc(moves, isWait) { // what can wait has its own place among the cues
			m = moves[slices.IndexFunc(moves, isWait)].WithPatience(e.MinPatience)
			m.Span = span
		}
		makeMove(e, m)
	}
}

func isWait(m rules.Move) bool { return m.Kind == rules.Wait }

// stepsOf returns the steps of a process that need no preemption, with their subjects.
func stepsOf(e *judge.Execution, i int) (moves []rules.Move, subjects []subject) {
	s := e.Last()
	for _, m := range e.Rules.Moves(nil, s) {
		if m.Process == i && s.IsStep(m) && !s.Costs(m) && !s.IsHeld(m) {
			moves = append(moves, m)
			subjects = append(subjects, subjectOf(e.Rules, s, m))
		}
	}
	return moves, subjects
}

// makeTurn makes a move. After a step, it goes on with those of its process that continue it, or have just become possible.
func makeTurn(e *judge.Execution, m rules.Move) {
	if !e.Last().IsStep(m) {
		e.Make(m)
		return
	}
	own := subjectOf(e.Rules, e.Last(), m)
	_, others := stepsOf(e, m.Process)
	others = slices.DeleteFunc(others, func(s subject) bool { return s == own })
	for goesOn := e.Make(m); goesOn && e.CanGoOn(); {
		moves, subjects := stepsOf(e, m.Process)
		next := slices.IndexFunc(subjects, func(s subject) bool { return !slices.Contains(others, s) })
		if next < 0 {
			return
		}
		goesOn = e.Make(moves[next])
	}
}
