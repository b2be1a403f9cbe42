package conformance

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// This file prunes the search on tcp. It compares a moment with the steps that remain, so that a
// wrong guess or order ends at once, and not after all orders of the steps in between.

// receipt is a step that takes a message from the network.
type receipt struct {
	*tracelog.Received
	body  any
	index int // among the steps of the receiver

	// sends has the indexes of the steps that can have sent the message, in ascending order, with -1 for
	// the start. Calls and their answers have no Ref, so there can be several.
	sends []int
}

// link is one direction between two agents.
type link struct{ from, to model.ID }

// findReceipts returns the receipts of each link, in order.
func (r *replayer) findReceipts() map[link][]receipt {
	all := map[link][]receipt{}
	for i, steps := range r.steps {
		for index, step := range steps {
			m := step.Message
			if m == nil || step.Move == machine.NoticeMove {
				continue
			}
			l := link{m.From, model.ID(i + 1)}
			all[l] = append(all[l], receipt{m, r.noteOf(m), index, r.sendsOf(m, l.to)})
		}
	}
	return all
}

func (r *replayer) sendsOf(m *tracelog.Received, to model.ID) []int {
	steps := r.steps[m.From-1]
	if m.Ref != nil {
		return []int{slices.IndexFunc(steps, func(s tracelog.Step) bool { return s.Point == m.Ref.Point })}
	}
	var sends []int
	for i, step := range steps {
		isSame := func(s tracelog.Sent) bool { return s.To == to && string(s.Body) == string(m.Body) }
		if slices.ContainsFunc(step.Sent, isSame) {
			sends = append(sends, i)
		}
	}
	isFresh := func(i int) bool { return steps[i].Move == tracelog.Wipe } // it sends the same as the start
	if len(sends) == 0 || slices.ContainsFunc(sends, isFresh) {
		return slices.Insert(sends, 0, -1)
	}
	return sends
}

// reaches reports whether a peer can receive a message of an agent's step.
func (r *replayer) reaches(agent model.ID, index int, peer model.ID) bool {
	return slices.ContainsFunc(r.receipts[link{agent, peer}], func(c receipt) bool { return slices.Contains(c.sends, index) })
}

// noticesBefore counts the notices of a peer that an agent's process has yet to get before a step. It
// also reports whether the process ends before that step.
func (r *replayer) noticesBefore(m moment, agent, peer model.ID, index int) (notices int, ends bool) {
	for _, step := range r.steps[agent-1][m.made[agent-1]:index] {
		if tracelog.First(step.Move) {
			return notices, true
		}
		if step.Move == machine.NoticeMove && step.Message.From == peer {
			notices++
		}
	}
	return notices, false
}

// staysUntil reports whether an agent must use its present connection to a peer until it has made a step.
func (r *replayer) staysUntil(m moment, agent, peer model.ID, index int) bool {
	notices, ends := r.noticesBefore(m, agent, peer, min(index+1, len(r.steps[agent-1])))
	return r.listens(agent) && agent != peer && notices == 0 && !ends
}

// checkFuture returns an error if the remaining steps cannot follow a moment.
func (r *replayer) checkFuture(m moment) error {
	inFlight := map[link][]any{}
	for _, e := range m.Envelopes() {
		l := link{e.From, e.To}
		inFlight[l] = append(inFlight[l], r.bodyOf(e))
	}
	for _, from := range r.System().Population() {
		for _, to := range r.System().Population() {
			l := link{from, to}
			if err := r.checkLink(m, l, inFlight[l]); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *replayer) checkLink(m moment, l link, inFlight []any) error {
	var marks []int // of each message, the breaks that its receiver must notice first
	for breaks, count := range m.Connections(l.to, l.from) {
		marks = append(marks, slices.Repeat([]int{breaks}, count)...)
	}
	canSend, latest := behind(m.State, l.from, l.to) == 0, behind(m.State, l.to, l.from)
	for _, c := range r.receipts[l] {
		if c.index < m.made[l.to-1] {
			continue
		}
		first, last := c.sends[0], c.sends[len(c.sends)-1]
		isPossible := true
		switch {
		case last < m.made[l.from-1]:
			isPossible = false
			for i, body := range inFlight {
				isPossible = isPossible || body == c.body && r.canArrive(m, l, marks[i], c.index)
			}
		case first >= m.made[l.from-1] && r.staysUntil(m, l.from, l.to, last):
			isPossible = canSend && r.canArrive(m, l, latest, c.index)
		}
		if !isPossible {
			return fmt.Errorf("it loses %s", r.describe(c.Received))
		}
	}
	// In the end, both use the latest connection.
	endsInStep := canSend && r.canArrive(m, l, latest, len(r.steps[l.to-1]))
	if r.staysUntil(m, l.from, l.to, len(r.steps[l.from-1])) && !endsInStep {
		return fmt.Errorf("the agents %d and %d cannot end on the same connection", l.from, l.to)
	}
	return nil
}

// canArrive reports whether the receiver of a link can be so many connections further at one of its steps.
func (r *replayer) canArrive(m moment, l link, breaks, index int) bool {
	notices, ends := r.noticesBefore(m, l.to, l.from, index)
	if ends || !r.listens(l.to) {
		return !ends
	}
	// A notice can tell of several breaks.
	return notices <= breaks && (notices > 0) == (breaks > 0)
}
