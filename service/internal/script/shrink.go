package script

import (
	"iter"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// A random execution has faults, switches and delays that its violation does not need. Shrinking changes the cues of
// the execution, plays them as far as they are possible, and keeps the result if that has the same violation and is simpler.

// pass yields variants of some cues.
type pass func(cues) iter.Seq[cues]

// Shrink returns the simplest execution with the same violation that it finds before it has to stop.
func Shrink(e *judge.Execution, delays []time.Duration, mustStop func() bool) *judge.Execution {
	withPlainSpans := func(s cues) iter.Seq[cues] { return s.withPlainSpans(delays) }
	withoutPatience := func(s cues) iter.Seq[cues] { return s.withPatience(e.MinPatience) }
	return improve(e, mustStop, withoutPatience, cues.withoutFaults, cues.withoutActors, withPlainSpans, cues.withoutStrays, cues.withFewerSwitches, cues.withoutDelays, cues.withoutParts)
}

// Tidy is Shrink for an execution that is as short as can be: calls arrive, and answers come back, without delay unless the
// violation needs it.
func Tidy(e *judge.Execution, mustStop func() bool) *judge.Execution {
	return improve(e, mustStop, cues.withoutStrays, cues.withoutDelays)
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
	for s := range variants(cuesOf(e)) {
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
	s := cuesOf(e)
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

func (s cues) withoutFaults() iter.Seq[cues] {
	return func(yield func(cues) bool) {
		for i, c := range s {
			isCause := c.Kind.IsFault() || c.Kind == rules.Choose && c.Choice > 0
			if isCause && !yield(slices.Concat(s[:i], s[i+1:])) {
				return
			}
		}
	}
}

// withoutActors leaves out the moves of one actor, which then moves last if it has to.
func (s cues) withoutActors() iter.Seq[cues] {
	return func(yield func(cues) bool) {
		for i, c := range s {
			isSame := func(other cue) bool { return other.actor == c.actor }
			if slices.IndexFunc(s, isSame) == i && !yield(slices.DeleteFunc(slices.Clone(s), isSame)) {
				return
			}
		}
	}
}

// withoutStrays lets a request in flight take effect just before it loses its caller.
func (s cues) withoutStrays() iter.Seq[cues] {
	return func(yield func(cues) bool) {
		for i, c := range s {
			if c.effect != nil && !yield(slices.Concat(s[:c.sent], cues{*c.effect}, s[c.sent:i], s[i+1:])) {
				return
			}
		}
	}
}

// isDelayed reports whether move i is an answer or an end, and others have moved since it has become possible.
func (s cues) isDelayed(i int) bool {
	return (s[i].Kind == rules.Answer || s[i].Kind == rules.End) && s[i-1].actor != s[i].actor
}

// withoutDelays makes a delayed move directly after the one before it of the same actor.
func (s cues) withoutDelays() iter.Seq[cues] {
	return func(yield func(cues) bool) {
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
func (s cues) withPlainSpans(delays []time.Duration) iter.Seq[cues] {
	return func(yield func(cues) bool) {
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
func (s cues) withFewerSwitches() iter.Seq[cues] {
	return func(yield func(cues) bool) {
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
func (s cues) withoutParts() iter.Seq[cues] {
	return func(yield func(cues) bool) {
		for size := len(s) / 2; size > 0; size /= 2 {
			for end := len(s); end >= size; end -= size {
				if !yield(slices.Concat(s[:end-size], s[end:])) {
					return
				}
			}
		}
	}
}

// withPatience gives all waits one patience.
func (s cues) withPatience(p rules.Patience) iter.Seq[cues] {
	return func(yield func(cues) bool) {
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
