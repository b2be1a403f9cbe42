package validate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/unchecked"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// The notes are about steps that the agents' functions explain, but that no search of the system has. They never change the verdict.

// noteKind is the subject of a note. A report has one note of each kind, in this order.
type noteKind int

const (
	lossNote noteKind = iota
	connectionNote
	breakNote
	proposalNote
	driftNote
	clockNote
	leaseNote
	timeoutNote
	restartNote
)

// note records the first sentence of a kind, unless it is empty.
func (c *checker) note(kind noteKind, sentence string) {
	if sentence != "" && c.notes[kind] == "" {
		c.notes[kind] = sentence
	}
}

// noteProposal looks at a durable step. previous is the step before it in its incarnation, or nil.
func (c *checker) noteProposal(r, previous *record) {
	if r.Move == tracelog.Start {
		isFresh := previous != nil && previous.Move == tracelog.Begin && previous.Value == nil
		c.note(proposalNote, unchecked.Proposal(c.Sys, r.Agent, isFresh))
	}
}

// noteConnections looks for a message that has outlived its connection on tcp. It was sent no later than its sender has
// received a message from an earlier incarnation of its receiver. The restart comes after both, and loses it.
func (c *checker) noteConnections(messages []*message) {
	type contact struct {
		by, of      model.ID
		incarnation int
	}
	lastHeard := map[contact]int{} // by the network's clock
	for _, m := range messages {
		if m.receipt != nil {
			heard := contact{m.to, m.from, m.ref.Incarnation}
			lastHeard[heard] = max(lastHeard[heard], m.removedAt)
		}
	}
	for _, m := range messages {
		if m.receipt == nil {
			continue
		}
		for _, s := range c.cursors[m.to].segments {
			earlier := s.head.Incarnation
			if earlier < m.receipt.Incarnation && lastHeard[contact{m.from, m.to, earlier}] >= m.sentAt {
				c.note(connectionNote, fmt.Sprintf("%s: agent %d receives a message that agent %d has sent to its incarnation %d, but on tcp a restart loses it: "+
					"upgrade the nodes, or check it with --network fifo --lossy", m.receipt.place, m.to, m.from, earlier))
				return
			}
		}
	}
}

// allNotes adds the notes about whole traces, and returns all.
func (c *checker) allNotes() (sentences []string) {
	inOrder := func(a, b *message) int { return cmp.Or(a.sentAt-b.sentAt, a.ref.Index-b.ref.Index) }
	messages := slices.SortedFunc(maps.Values(c.network.messages), inOrder)
	if c.Sys.Network == model.TCP {
		c.noteConnections(messages)
	}
	if c.result.FirstInvalid == nil {
		c.noteLosses(messages)
		c.noteBreaks()
		c.noteBudget(timeoutNote, model.Timeouts)
		c.noteBudget(restartNote, model.Restarts)
	}
	c.noteDrift()
	c.noteClocks()
	c.note(leaseNote, c.properties.leaseDoubt)
	for _, kind := range slices.Sorted(maps.Keys(c.notes)) {
		sentences = append(sentences, c.notes[kind])
	}
	return sentences
}

// noteBudget is for those that only bound a search, and that any long run exceeds.
func (c *checker) noteBudget(kind noteKind, b model.Budget) {
	if limit, isLimited := c.Sys.Budgets[b]; isLimited && c.spent[b] > limit {
		c.note(kind, fmt.Sprintf("the run has more %s than a search of the system tries: %d, and not %d (--max-%[1]s)", b, c.spent[b], limit))
	}
}

// noteLosses counts the messages that a fair run delivers, and that the nodes will not.
func (c *checker) noteLosses(messages []*message) {
	// Traces do not show disconnects and partitions, so either can explain a loss.
	hasHiddenLosses := c.Sys.Budgets[model.Disconnects] > 0 || c.Sys.Budgets[model.Partitions] > 0 && !c.Sys.Network.Retransmits()
	if unchecked.AllowsLoss(c.Sys) || hasHiddenLosses {
		return
	}
	lost := slices.DeleteFunc(slices.Clone(messages), func(m *message) bool { return !c.isLost(m) })
	if len(lost) <= c.Sys.Budgets[model.Drops] {
		return
	}
	first := lost[0]
	c.note(lossNote, fmt.Sprintf("%s can have been lost, first that of step %d of agent %d, incarnation %d, to agent %d, which the checked system does not allow: check it with %s in a search",
		printable.Plural(int64(len(lost)), "message"), first.ref.Seq, first.from, first.ref.Incarnation, first.to, unchecked.LossFlags(c.Sys)))
}

// isLost reports whether a message has not arrived, and need not be on its way any more.
func (c *checker) isLost(m *message) bool {
	receiver := c.cursors[m.to]
	if m.deliveries > 0 || m.from == m.to || receiver == nil || receiver.gap {
		return false
	}
	if c.Sys.Network == model.TCP {
		return m.isSkipped
	}
	latest := c.network.latest[[2]model.ID{m.from, m.to}]
	isOvertaken := latest != nil && m.sentAt < latest.sentAt
	canWait := c.Sys.Node(m.to).CanRefuse() && !c.Sys.Network.Ordered()
	wasInLostQueue := max(c.cursors[m.from].emptiedAt, receiver.emptiedAt) > m.sentAt
	return wasInLostQueue || isOvertaken && !canWait
}

// noteDrift compares the ticks of all runs of different agents.
func (c *checker) noteDrift() {
	var clocks []unchecked.Clock
	for _, id := range c.ids {
		for _, s := range c.cursors[id].segments {
			clocks = append(clocks, unchecked.Clock{Agent: id, Tick: s.head.Tick})
		}
	}
	clocks = slices.Compact(clocks)
	for i, a := range clocks {
		for _, b := range clocks[:i] {
			if a.Agent != b.Agent {
				c.note(driftNote, unchecked.Drift(c.Sys, a, b))
			}
		}
	}
}
