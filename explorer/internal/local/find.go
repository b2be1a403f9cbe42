package local

import "github.com/caulk-go/caulk/model"

// These functions find the numbers of values, and assign none.

// Find returns the number of an encoded state, if it is known.
func (a *Agent) Find(bytes string) (state uint32, known bool) {
	return a.numbers.find(a.States, bytes, hashOf(bytes))
}

// Find returns the number of an encoded state, if it is known.
func (o *Observer) Find(bytes string) (state uint32, known bool) {
	state, known = o.numbers[bytes]
	return state, known
}

// FindContent returns the number of the content with these messages, which belong to one queue, if it is known.
func FindContent(t *Table, messages []uint32) (content uint32, known bool) {
	for _, m := range messages {
		content, known = t.Pushed(content, m)
		if !known {
			return 0, false
		}
	}
	return content, true
}

// FindQueue returns the index of the queue from one agent to another, if it is known.
func FindQueue(t *Table, from, to model.ID) (queue int, known bool) {
	queue, known = t.queues[ends{from, to}]
	return queue, known
}

// Seen returns the move with a Transition.Number, and the state of its agent before it.
func (o *Observer) Seen(number uint32) (m Move, before uint32) {
	return o.seen[number].Move, o.seen[number].before
}

// Countdowns returns the range of the slots that belong to an agent.
func (e *Environment) Countdowns(agent int) (from, to int) { return e.first[agent], e.first[agent+1] }
