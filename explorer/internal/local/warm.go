package local

import (
	"runtime"
	"slices"
)

// These functions read parts of a table that will soon be needed. Their loops are short, and no branch depends on what they
// read, so the processor waits for many cache misses at once. That takes a tenth of the time of waiting for each.

// cachedResults is the number of results up to which warming gains nothing. With several times as many, it saves a fifth of a search
// on an AMD EPYC, but nothing on an older Xeon.
const cachedResults = 1 << 15

// IsLarge reports whether warming the table is worthwhile.
func (t *Table) IsLarge() bool { return t.Results >= cachedResults }

// Warm reads the results of Known for pairs of a state and a message.
func (t *Table) Warm(states, messages []uint32) {
	if t.received.used == 0 {
		return
	}
	var sum uint32
	for i, m := range messages {
		sum += t.received.home(states[i]+1, m).y
	}
	var firsts [64]*Transition
	for some := range slices.Chunk(messages, len(firsts)) {
		n := 0
		for i, m := range some {
			if moves := t.received.find(states[i]+1, m).value; len(moves) > 0 {
				firsts[n] = &moves[0]
				n++
			}
		}
		states = states[len(some):]
		for _, tr := range firsts[:n] {
			sum += tr.Next
		}
		for _, tr := range firsts[:n] {
			sum += uint32(tr.Spends)
		}
	}
	runtime.KeepAlive(sum) // or the compiler would remove the reads
}
