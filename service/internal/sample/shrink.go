package sample

import (
	"iter"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// A random execution has faults, switches and delays that its violation does not need. Shrinking changes the script of
// the execution, plays it as far as it is possible, and keeps the result if that has the same violation and is simpler.

// cue is a move of a script.
type cue struct {
	rules.Move
	actor actor

	// Of a request in flight that lands: the move in which it has lost its caller, and its effect before that.
	sent   int
	effect *cue
}

type script []cue

func scriptOf(e *judge.Execution) (s script) {
	for i, m := range e.Moves {
		c := cue{Move: m, actor: actorOf(&e.Rules.Test, e.States[i], m)}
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
	return &cue{Move: m, actor: actorOf(&e.Rules.Test, s, m)}
}

// play makes the moves of a script that are possible, and then completes the execution.
func (s script) play(m *judge.Monitor) *judge.Execution {
	e := m.Start()
	calm := *m.Rules
	calm.Budget.Faults = rules.Faults{}
	for _, c := range s {
		r := &calm
		if c.Kind.IsFault() {
			r = m.Rules
		}
		if !e.CanGoOn() {
			break
		}
		if move, found := c.find(r, e.Last()); found {
			e.Make(move)
		}
	}
	e.Complete()
	return e
}

// find returns the move of a cue in a state, or the most similar one.
func (c cue) find(r *rules.Rules, s *rules.State) (move rules.Move, found bool) {
	for _, m := range r.Moves(nil, s) {
		m.Span = c.Span
		if m.Kind == rules.Wait {
			m = m.WithPatience(c.Patience())
		}
		isSimilar := m.Kind == c.Kind && m.Choice == c.Choice && (m.Process < 0 || actorOf(&r.Test, s, m) == c.actor)
		if isSimilar && (!found || m == c.Move) {
			move = m
			found = true
		}
	}
	return move, found
}

// pass yields variants of a script.
type pass func(script) iter.Seq[script]

// Shrink returns the simplest execution with the same violation that it finds before it has to stop.
func Shrink(e *judge.Execution, delays []time.Duration, mustStop func() bool) *judge.Execution {
	withPlainSpans := func(s script) iter.Seq[script] { return s.withPlainSpans(delays) }
	withoutPatience := func(s script) iter.Seq[script] { return s.withPatience(e.Rules.Patience) }
	return improve(e, mustStop, withoutPatience, script.withoutFaults, script.withoutActors, withPlainSpans, script.withoutStrays, script.withFewerSwitches, script.withoutDelays, script.withoutParts)
}

// Tidy is Shrink for an execution that is as short as can be: calls arrive, and answers come back, without delay unless the
// violation needs it.
func Tidy(e *judge.Execution, mustStop func() bool) *judge.Execution {
	return improve(e, mustStop, script.withoutStrays, script.withoutDelays)
}

func improve(e *judge.Execution, mustStop func() bool, passes ...pass) *judge.Execution {
	for improved := true; improved; {
		improved = false
		for _, pass := range passes {
			for simpler := firstSimpler(e, pass, mustStop); simpler != nil; simpler = firstSimpler(e, pass, mustStop) {
				e = simpler
				improved = true
			}
		}
	}
	return e
}

// firstSimpler returns the first variant of an execution that is simpler, and has the same violation; or nil.
func firstSimpler(e *judge.Execution, variants pass, mustStop func() bool) *judge.Execution {
	for s := range variants(scriptOf(e)) {
		if mustStop() {
			break
		}
		other := s.play(e.Monitor)
		if other.Violated() == e.Violated() && slices.Compare(complexity(other), complexity(e)) < 0 {
			return other
		}
	}
	return nil
}

// complexity returns the faults, the steps and events, the requests in flight, the delayed moves, the switches between actors,
// the waits, the exact spans and patient waits, and the time.
func complexity(e *judge.Execution) []int64 {
	var strays, delayed, switches, waits, exact int64
	s := scriptOf(e)
	for i, c := range s {
		switch {
		case c.Kind == rules.Wait:
			waits++
		case i > 0 && c.actor != s[i-1].actor:
			switches++
		}
		if s.isDelayed(i) {
			delayed++
		}
		if c.effect != nil {
			strays++
		}
		if c.Span.Exact || c.Span == rules.Moment || c.Kind == rules.Wait && c.Patience() > 0 {
			exact++
		}
	}
	var passed time.Duration
	for i, m := range e.Moves {
		if m.Kind == rules.Stall || m.Kind == rules.Wait && i+1 < len(e.Moves) {
			passed += e.States[i+1].Now - e.States[i].Now
		}
	}
	return []int64{int64(e.Last().Spent()), int64(len(s)) - waits, strays, delayed, switches, waits, exact, int64(passed)}
}

func (s script) withoutFaults() iter.Seq[script] {
	return func(yield func(script) bool) {
		for i, c := range s {
			isCause := c.Kind.IsFault() || c.Kind == rules.Choose && c.Choice > 0
			if isCause && !yield(slices.Concat(s[:i], s[i+1:])) {
				return
			}
		}
	}
}

// withoutActors leaves out the moves of one actor, which then moves last if it has to.
func (s script) withoutActors() iter.Seq[script] {
	return func(yield func(script) bool) {
		for i, c := range s {
			isSame := func(other cue) bool { return other.actor == c.actor }
			if slices.IndexFunc(s, isSame) == i && !yield(slices.DeleteFunc(slices.Clone(s), isSame)) {
				return
			}
		}
	}
}

// withoutStrays lets a request in flight take effect just before it loses its caller.
func (s script) withoutStrays() iter.Seq[script] {
	return func(yield func(script) bool) {
		for i, c := range s {
			if c.effect != nil && !yield(slices.Concat(s[:c.sent], script{*c.effect}, s[c.sent:i], s[i+1:])) {
				return
			}
		}
	}
}

// isDelayed reports whether move i is an answer or an end, and others have moved since it has become possible.
func (s script) isDelayed(i int) bool {
	return (s[i].Kind == rules.Answer || s[i].Kind == rules.End) && s[i-1].actor != s[i].actor
}

// withoutDelays makes a delayed move directly after the one before it of the same actor.
func (s script) withoutDelays() iter.Seq[script] {
	return func(yield func(script) bool) {
		for i, c := range s {
			k := i
			for k > 0 && s[k-1].actor != c.actor {
				k--
			}
			if s.isDelayed(i) && !yield(slices.Concat(s[:k], s[i:i+1], s[k:i], s[i+1:])) {
				return
			}
		}
	}
}

// withPlainSpans takes the time from answers, or replaces a span by one of the delays.
func (s script) withPlainSpans(delays []time.Duration) iter.Seq[script] {
	return func(yield func(script) bool) {
		instant := slices.Clone(s)
		for i, c := range s {
			if c.Span == rules.Moment {
				instant[i].Span = rules.Span{}
			}
		}
		if !slices.Equal(instant, s) && !yield(instant) {
			return
		}
		for i, c := range s {
			if c.Span == rules.Moment && !yield(slices.Concat(s[:i], instant[i:i+1], s[i+1:])) {
				return
			}
			if c.Kind != rules.Stall && (c.Kind != rules.Wait || c.Span == rules.Span{}) {
				continue
			}
			for _, d := range delays {
				other := slices.Clone(s)
				other[i].Span = rules.Span{Length: d}
				if other[i] != c && !yield(other) {
					return
				}
			}
		}
	}
}

// withFewerSwitches joins a run of moves of one actor with the one before, in the place of either.
func (s script) withFewerSwitches() iter.Seq[script] {
	return func(yield func(script) bool) {
		for from := 1; from < len(s); from++ {
			isOwn := func(c cue) bool { return c.actor == s[from].actor }
			gap := from // where the moves of others begin
			for gap > 0 && !isOwn(s[gap-1]) {
				gap--
			}
			if gap == 0 || gap == from || s[from].Kind == rules.Wait {
				continue
			}
			start, end := gap, from
			for start > 0 && isOwn(s[start-1]) {
				start--
			}
			for end < len(s) && isOwn(s[end]) {
				end++
			}
			if !yield(slices.Concat(s[:gap], s[from:end], s[gap:from], s[end:])) || !yield(slices.Concat(s[:start], s[gap:from], s[start:gap], s[from:])) {
				return
			}
		}
	}
}

// withoutParts leaves out halves, quarters and so on, the last first.
func (s script) withoutParts() iter.Seq[script] {
	return func(yield func(script) bool) {
		for size := len(s) / 2; size > 0; size /= 2 {
			for end := len(s); end >= size; end -= size {
				if !yield(slices.Concat(s[:end-size], s[end:])) {
					return
				}
			}
		}
	}
}
