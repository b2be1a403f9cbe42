package conform

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/caulk-go/caulk/internal/call"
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

	canInterrupt bool // the last node was an Interrupter
	coverage     coverage
}

// difference is a sequence whose last step has no right result on a node.
type difference struct {
	sequence
	err  error  // of a node without a result
	diff string // otherwise, how that differs
}

// isFinal reports whether no other node can run.
func (d *difference) isFinal() bool {
	return errors.Is(d.err, errHangs) || errors.Is(d.err, errEndsTest) || errors.Is(d.err, errNoCleanup)
}

// compare gives a sequence to a new node. It returns the number of steps in which the node has
// followed the run. After these, it can have taken another right alternative.
func (c *comparer) compare(s sequence) (followed int, d *difference) {
	all := candidates{present: []candidate{{state: s.steps[0].from}}}
	earlierErr := c.err
	followed, d = c.runNode(s, &all)
	if d != nil && d.isFinal() {
		return followed, d
	}
	last := int(c.bubbles.event.Load())
	hasFailed := d != nil || c.err != earlierErr
	if hasFailed && c.replayer.mayHaveLeftBoundary(s.upTo(last), all) {
		c.coverage.unjudged++
		c.err = earlierErr
		return last, nil
	}
	return followed, d
}

// runNode calls follow with a new node, in a bubble.
func (c *comparer) runNode(s sequence, all *candidates) (followed int, d *difference) {
	var count int // a node that hangs can still write these two
	var diff string
	err := c.bubbles.run(c.command(s), func(t *testing.T) {
		node := c.subject.create(t, s.agent)
		c.canInterrupt = node.interrupt != nil
		count, diff = c.follow(t, node, s, all)
	})
	if err == errNoCleanup && diff != "" { // the same mistake can have blocked a goroutine
		err = nil
	}
	switch {
	case err != nil:
		return 0, &difference{sequence: s.upTo(int(c.bubbles.event.Load())), err: err}
	case diff != "":
		return count, &difference{sequence: s.upTo(count), diff: diff}
	}
	return count, nil
}

// follow gives the events to a node, and updates the candidates after each that it has followed.
func (c *comparer) follow(t *testing.T, node adapter, s sequence, all *candidates) (followed int, diff string) {
	c.coverage.nodes++
	for i, next := range s.steps {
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
		matching, diff := c.match(node, sent, right)
		if diff != "" || t.Failed() {
			return i, diff
		}
		c.coverage.add(next, matching, len(sent))
		if next.taken != nil && !slices.Contains(matching, next.taken) {
			return i, ""
		}
		for _, r := range matching {
			if next.taken == nil { // the node can make more writes than its agent
				r.writes, r.isDeclined = next.writes, false
			}
		}
		c.advance(all, next, matching)
	}
	return len(s.steps), ""
}

// give returns false if the node cannot crash where the step demands it.
func (c *comparer) give(node adapter, s step) (sent []message, isMade bool) {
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

// match returns the results that agree with a node, or else how it differs from the nearest.
func (c *comparer) match(node adapter, sent []message, right []*result) (matching []*result, diff string) {
	sent, envelopes, err := c.inOrder(sent)
	if err != nil {
		return nil, err.Error() + "\n"
	}
	got := c.read(node, right)
	for _, r := range right {
		if slices.Equal(envelopes, r.envelopes) && c.isState(c.completed(got, r.to.value), r.to) {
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
	}
	if !c.isState(state, r.to) {
		text += "the state (-model +node):\n" + diffOf(r.to.value, state)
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
