package conform

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// comparer gives sequences to new nodes.
type comparer struct {
	*table
	*reader
	replayer replayer
	subject  subject
	bubbles  bubbles
	command  func(sequence) string
	announce func(i int, s step) // before an event; it can be nil

	canReadTimers bool
	canInterrupt  bool                  // the last node was an Interrupter
	clock         atomic.Pointer[clock] // of the last node, which can still run if it hangs
	isLate        atomic.Bool           // the test's timeout is near
	coverage      coverage
}

// canRun reports whether there can be another node.
func (c *comparer) canRun() bool { return !c.bubbles.isSpent && !c.isLate.Load() }

// difference is a sequence whose last step has no right result on a node.
type difference struct {
	sequence
	err      error  // of a node without a result
	diff     string // otherwise, how that differs
	evidence string // see bubbles.evidence

	clock     clock
	hasFailed bool // see bubbles.hasFailed
}

// isLike reports whether another difference, which can be nil, is the same kind of failure.
func (d *difference) isLike(other *difference) bool {
	if other == nil || other.hasFailed != d.hasFailed {
		return false
	}
	own, isPanic := d.err.(panicError)
	others, isOtherPanic := other.err.(panicError)
	if isPanic && isOtherPanic {
		return printable.FirstLine(own.stack) == printable.FirstLine(others.stack)
	}
	return d.err == other.err
}

// compare gives a sequence to a new node. It returns the number of steps in which the node has
// followed the run. After these, it can have taken another right alternative.
func (c *comparer) compare(s sequence) (followed int, d *difference) {
	all := candidates{present: []candidate{{state: s.steps[0].from}}}
	earlierErr := c.err
	followed, d = c.runNode(s, &all)
	last := int(c.bubbles.event.Load())
	isCertain := d != nil && (isFinal(d.err) || d.hasFailed)
	isWrong := d != nil || c.err != earlierErr
	if isWrong && !isCertain && c.replayer.mayHaveLeftBoundary(s.upTo(last), all) {
		c.coverage.unjudged++
		c.err = earlierErr
		return last, nil
	}
	if d != nil {
		c.bubbles.stopAfter(d.err)
	}
	return followed, d
}

// runNode calls follow with a new node, in a bubble.
func (c *comparer) runNode(s sequence, all *candidates) (followed int, d *difference) {
	var count int // a node that hangs can still write these two
	var diff string
	c.clock.Store(&clock{})
	err := c.bubbles.run(c.command(s), func(t *testing.T) {
		if s.lingers {
			t.Cleanup(func() { time.Sleep(time.Hour) })
		}
		node := c.subject.create(t, s.agent)
		c.canInterrupt = node.interrupt != nil
		count, diff = c.follow(t, node, s, all)
	})
	isOfCleanup := err == errNoCleanup || err == errSkips
	if isOfCleanup && diff != "" { // the same mistake can have blocked a goroutine
		err = nil
	}
	switch {
	case err != nil:
		d = &difference{sequence: s.upTo(int(c.bubbles.event.Load())), err: err}
	case diff != "":
		followed = count
		d = &difference{sequence: s.upTo(count), diff: diff}
	default:
		return count, nil
	}
	d.clock, d.hasFailed = *c.clock.Load(), c.bubbles.hasFailed
	d.evidence = c.bubbles.evidence(err)
	return followed, d
}

// follow gives the events to a node, and updates the candidates after each that it has followed.
func (c *comparer) follow(t *testing.T, node adapter, s sequence, all *candidates) (followed int, diff string) {
	c.coverage.nodes++
	for i, next := range s.steps {
		if s.endsAtStrayTimer && c.isMistimed(next) {
			return i, ""
		}
		c.bubbles.event.Store(int64(i))
		right, isPossible := c.resultsFrom(all.present, next)
		if !isPossible {
			return i, ""
		}
		if c.announce != nil {
			c.announce(i, next)
		}
		sent, isMade := c.give(node, next)
		if !isMade {
			return i, ""
		}
		matching, diff := c.match(node, sent, right, next.isTorn)
		if diff != "" || t.Failed() {
			return i, diff
		}
		if next.hasTimers { // an experiment, whose results are not those of the run
			c.advance(all, next, matching)
			continue
		}
		c.coverage.add(next, matching, len(sent))
		if next.taken != nil && !slices.Contains(matching, next.taken) {
			return i, ""
		}
		for _, r := range matching {
			if next.taken == nil { // the node can make more writes than its agent
				r.writes, r.isAvoided = next.writes, false
			}
		}
		c.advance(all, next, matching)
	}
	return len(s.steps), ""
}

// give returns false if the adapter declines the event, if the node cannot crash where the step
// demands it, or if there is no time left.
func (c *comparer) give(node adapter, s step) (sent []message, isMade bool) {
	if c.isLate.Load() {
		return nil, false
	}
	before := *c.clock.Load()
	before.couldRefire = false // it says nothing about this event, which may never end
	c.clock.Store(&before)
	defer func() { // the adapter can also panic because a timer has fired
		c.clock.Store(before.after(int(c.bubbles.event.Load()), c.isTimer(s.event), c.canReadTimers))
	}()
	defer c.noteDecline(s)
	c.coverage.events++
	m := s.Move
	m.Body = c.cloner.Exact(m.Body)
	if s.taken != nil {
		m.Choice = s.taken.move.Choice
	}
	switch m.Kind {
	case model.Notice:
		m.Body = model.Break{Peer: m.From}
	case model.PowerFailure:
		m.Action = s.taken.move.Action
	}
	switch {
	case !s.isTorn:
		return node.do(m), true
	case node.interrupt != nil:
		return node.interrupt(m, s.writes)
	}
	return nil, false
}

// noteDecline recovers from the panic of Decline. It must be deferred.
func (c *comparer) noteDecline(s step) {
	switch p := recover().(type) {
	case nil:
	case declineError:
		c.coverage.addDeclined(s, p.reason)
	default:
		panic(p)
	}
}

// match returns the results that agree with a node, or else how it differs from the nearest.
func (c *comparer) match(node adapter, sent []message, right []*result, isTorn bool) (matching []*result, diff string) {
	sent, envelopes, err := c.inOrder(sent)
	if err != nil {
		return nil, err.Error() + "\n"
	}
	got := c.read(node, right)
	for _, r := range right {
		hasMessages := slices.Equal(envelopes, r.envelopes) || isTorn && c.endsBetweenSends(sent, r, right)
		if hasMessages && c.isState(c.completed(got, r.to.value), r.to) {
			matching = append(matching, r)
		}
	}
	if matching != nil {
		return matching, ""
	}
	var diffs []string
	for _, r := range right {
		diffs = append(diffs, c.diffTo(r, sent, envelopes, c.completed(got, r.to.value)))
	}
	diff = slices.MinFunc(diffs, func(a, b string) int { return changedLines(a) - changedLines(b) })
	if len(right) > 1 {
		diff = "none of the model's alternatives fits; the nearest is shown\n" + diff
	}
	return nil, diff
}

// endsBetweenSends reports whether a node that has crashed has sent a part of a result's messages.
// Those of its restart, which another result with that state has alone, must all be there.
func (t *table) endsBetweenSends(sent []message, whole *result, all []*result) bool {
	return slices.ContainsFunc(all, func(silent *result) bool {
		if silent == whole || silent.to != whole.to || !t.isPart(silent.sent, sent) || !t.isPart(sent, whole.sent) {
			return false
		}
		if !t.sys.Network.Ordered() {
			return true
		}
		var expected []message // a crash cuts off the end of what each receiver gets from the step
		for _, id := range t.sys.Population() {
			ofRestart := sentTo(id, silent.sent)
			expected = slices.Concat(expected, sentTo(id, whole.sent)[:len(sentTo(id, sent))-len(ofRestart)], ofRestart)
		}
		return slices.Equal(t.envelopesOf(sent), t.envelopesOf(expected))
	})
}

func sentTo(id model.ID, sent []message) []message {
	return slices.DeleteFunc(slices.Clone(sent), func(m message) bool { return m.To != id })
}

// isState compares by the encoding, as a search does, so no method Equal can hide a difference.
func (c *comparer) isState(value any, s *state) bool {
	return c.codecs.States[s.agent-1].IsEncoding(s.encoding, value)
}

var asPlainValues = cmp.Options{
	cmp.Exporter(func(reflect.Type) bool { return true }),
	cmpopts.EquateEmpty(),
	cmpopts.EquateNaNs(),
}

func (c *comparer) diffTo(r *result, sent []message, envelopes []call.Envelope, state any) (text string) {
	if !slices.Equal(envelopes, r.envelopes) {
		text += "the messages (-model +node):\n" + diffOf(r.sent, sent)
		text += c.linesOf("missing", c.without(r.sent, sent)) + c.linesOf("extra", c.without(sent, r.sent))
	}
	if !c.isState(state, r.to) {
		text += "the state (-model +node):\n" + diffOf(r.to.value, state)
	}
	return text
}

// linesOf shows messages with all their values, which go-cmp cuts short.
func (c *comparer) linesOf(title string, sent []message) (text string) {
	for _, m := range sent {
		text += printable.Line(fmt.Sprintf("%s: %s to %s", title, canonical.Format(m.Body), c.sys.NameOf(m.To))) + "\n"
	}
	return text
}

func diffOf(expected, actual any) string {
	diff := cmp.Diff(expected, actual, asPlainValues)
	if diff == "" { // a method Equal overlooks it
		diff = cmp.Diff(canonical.Format(expected), canonical.Format(actual))
	}
	return strings.NewReplacer("\u00a0", " ", "\t", "  ").Replace(diff) // go-cmp varies its spaces
}

func changedLines(diff string) int { return strings.Count(diff, "\n-") + strings.Count(diff, "\n+") }

// tear lets nodes crash at each write of the last step of a sequence. It returns the first
// difference, or nil.
func (c *comparer) tear(s sequence) *difference {
	const mostWrites = 1000
	for writes := range mostWrites {
		followed, d := c.compare(c.torn(s, writes))
		if followed < len(s.steps) {
			return d
		}
	}
	return &difference{sequence: c.torn(s, mostWrites), err: errEndlessWrites}
}

var errEndlessWrites = errors.New("the method Interrupt must return false if the event has no further write")
