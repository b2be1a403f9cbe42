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
	e = withEarlyStall(e, delays, mustStop)
	return improve(e, mustStop, withoutPatience, cues.withoutFaults, cues.withoutActors,
		cues.withoutStrays, cues.withoutDelays, withPlainSpans, cues.withFewerSwitches, cues.withoutParts)
}

// Tidy is Shrink for an execution that is as short as can be: calls arrive, and answers come back, without delay unless the
// violation needs it.
func Tidy(e *judge.Execution, mustStop func() bool) *judge.Execution {
	return improve(e, mustStop, cues.withoutStrays, cues.withoutDelays)
}

func improve(e *judge.Execution, mustStop func() bool, passes ...pass) *judge.Execution {
	for {
		before := e
		for _, variants := range passes {
			e = variants.apply(e, mustStop)
		}
		if e == before {
			return e
		}
	}
}

// apply tries each variant once. After a success, it goes on at the same place among the variants of the result: those before have
// just failed, and trying them again would use up the work on a long execution.
func (variants pass) apply(e *judge.Execution, mustStop func() bool) *judge.Execution {
	for failed := 0; ; {
		var simpler *judge.Execution
		simpler, failed = variants.firstSimpler(e, failed, mustStop)
		if simpler == nil {
			return e
		}
		e = simpler
	}
}

// firstSimpler returns the first variant from an index on that is simpler and has the same violation, and its index; or nil.
func (variants pass) firstSimpler(e *judge.Execution, from int, mustStop func() bool) (simpler *judge.Execution, index int) {
	for s := range variants(cuesOf(e)) {
		if mustStop() {
			break
		}
		if index >= from {
			other := s.inPlaceOf(e, countSteps(e), e.MinPatience)
			if isSimpler(other, e) {
				return other, index
			}
		}
		index++
	}
	return nil, index
}

// inPlaceOf plays a variant of an execution, and completes it with a patience.
//
// Most variants lose the violation, and their loops would then run to the end of the test. So it stops after the most steps
// that are of use. With fewer faults than the original, it may have twice as many.
func (s cues) inPlaceOf(original *judge.Execution, most int, p rules.Patience) *judge.Execution {
	limited := original.Under(original.Rules)
	limited.MinPatience = p
	limited.MustStop = func(e *judge.Execution) bool {
		n := countSteps(e)
		isTooLong := n > 2*most || n > most && e.Last().Spent() >= original.Last().Spent()
		return isTooLong || original.MustStop != nil && original.MustStop(e)
	}
	e := limited.Start()
	s.play(e, func(_ int, c cue) {
		if m, found := c.find(e); found {
			e.Make(m)
		}
	})
	e.Monitor = original.Monitor
	return e
}

// countSteps returns the number of the moves other than waits.
func countSteps(e *judge.Execution) int {
	return count(e.Moves, func(k rules.Kind) bool { return k != rules.Wait })
}

// hasSlowLoops reports whether loops were parked on the way to a violation that comes before the end. Every execution parks them to get to the end.
func hasSlowLoops(e *judge.Execution) bool {
	return e.Last().Met&rules.LoopParked != 0 && e.Last().Pause.Length < e.Rules.Assume.Settle*2
}

// faultsOf returns the faults and preemptions of an execution. Slow loops are as good as one.
func faultsOf(e *judge.Execution) int {
	if hasSlowLoops(e) {
		return max(e.Last().Spent(), 1)
	}
	return e.Last().Spent()
}

// withEarlyStall replaces the parking of loops by a stall. Both let a lease end, but loops are parked only after many turns, which no
// pass can leave out. It tries the stall in an execution without faults, at the wake-up after each of its first writes.
// Without it, TestStoryOfLeader fails.
func withEarlyStall(e *judge.Execution, delays []time.Duration, mustStop func() bool) *judge.Execution {
	if !hasSlowLoops(e) || e.Rules.Budget.Timeouts == 0 {
		return e
	}
	const stallPatience = 16        // so that the loops are not parked again
	most := min(countSteps(e), 150) // longer tries would leave no work for the passes
	stall := cue{Move: rules.Move{Kind: rules.Stall, Process: -1, Span: rules.Span{Length: delays[len(delays)/2]}}}
	plain := e.Start()
	data := plain.Last().Data
	for tries := 3; tries > 0 && countSteps(plain) < most && plain.CanGoOn() && !plain.Last().Pause.Over && !mustStop(); {
		m := plain.Next()
		plain.Make(m)
		if m.Kind != rules.Wait || slices.Equal(plain.Last().Data, data) {
			continue
		}
		data = plain.Last().Data
		tries--
		other := append(cuesOf(plain), stall).inPlaceOf(e, most, max(e.MinPatience, stallPatience))
		if isSimpler(other, e) {
			return other
		}
	}
	return e
}

func isSimpler(other, e *judge.Execution) bool {
	return other.Violated() == e.Violated() && slices.Compare(complexity(other), complexity(e)) < 0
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
	return []int64{int64(faultsOf(e)), int64(len(s)) - waits, strays, delayed, switches, waits, exact, int64(passed)}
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
	return (s[i].Kind == rules.Answer || s[i].Kind == rules.End) && !s[i].continues(s[i-1])
}

// continues reports whether an earlier move is of the same actor, and for an answer, of the same call.
func (c cue) continues(earlier cue) bool {
	return c.actor == earlier.actor && (c.Kind != rules.Answer || c.call == earlier.call)
}

// withoutDelays makes a delayed move directly after the one that it continues.
func (s cues) withoutDelays() iter.Seq[cues] {
	return func(yield func(cues) bool) {
		for i, c := range s {
			k := i
			for k > 0 && !c.continues(s[k-1]) {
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
