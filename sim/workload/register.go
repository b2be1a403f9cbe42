package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"
)

// register is the history of one key. A delete is a write of "".
type register struct {
	key    string
	writes []*call // in the order of their beginnings
	reads  []*call // that have succeeded, in the order of their ends

	rightReads streak // on all nodes, after the faults and after the last write
}

// newRegister returns a register whose first write stands for the empty store.
func newRegister(key string) *register { return &register{key: key, writes: []*call{{}}} }

// checkWritten returns an error unless some write has the value of a read, and marks that write as seen.
func (r *register) checkWritten(read *call) error {
	i := slices.IndexFunc(r.writes, func(write *call) bool { return write.value == read.value })
	switch {
	case i < 0:
		return fmt.Errorf("get(%s) returns %.40q (%d bytes), which was never put for that key", r.key, read.value, len(read.value))
	case r.writes[i].isRejected:
		return fmt.Errorf("%s, although that put was rejected", r.readText(read))
	}
	r.writes[i].isSeen = true
	return nil
}

// checkFresh returns an error if each write with the value of a read was replaced before the read began.
func (r *register) checkFresh(read *call) error {
	var latest *call
	for _, write := range r.writes {
		if write.precedes(read) {
			latest = write
		}
	}
	for _, write := range r.writes {
		if write.value == read.value && !write.isRejected && !write.precedes(latest) {
			return nil
		}
	}
	if read.value == "" {
		return fmt.Errorf("%s, although %s was acknowledged", r.readText(read), r.writeText(latest))
	}
	return fmt.Errorf("%s, although the later %s was acknowledged", r.readText(read), r.writeText(latest))
}

// checkOrder returns an error unless the history is linearizable. The error names the first read that cannot be explained.
func (r *register) checkOrder() error {
	isExplained, isDecided := r.explains(r.reads)
	if isExplained {
		return nil
	}
	if !isDecided {
		return fmt.Errorf("undecided: too many calls of the key %s overlap; lower KV.Times", r.key)
	}
	last := 0
	for last = range r.reads {
		isExplained, isDecided = r.explains(r.reads[:last+1])
		if isDecided && !isExplained {
			break
		}
	}
	read := r.reads[last]
	text := r.readText(read)
	for _, earlier := range slices.Backward(r.reads[:last]) {
		if earlier.precedes(read) && earlier.value != read.value {
			text += " after another get has returned " + valueText(earlier.value)
			break
		}
	}
	return fmt.Errorf("%s, and no order of the calls explains that", text)
}

// content is the state of a register.
type content struct {
	value   string
	deletes int // whose outcome is unknown, and that have begun but not taken effect
}

// step is what a call does to a register, and whether it can happen there.
type step func(content) (next content, fits bool)

// explains reports whether the writes and some reads are linearizable.
//
// Each write with an unknown outcome could double the search, but it matters only if it takes effect just before a read that sees
// it. So such a put ends with the first read of its value, and is left out if there is none. Such a delete only increments a counter when
// it begins, and a read that needs a delete decrements it.
func (r *register) explains(reads []*call) (isExplained, isDecided bool) {
	var operations []porcupine.Operation
	add := func(begin, end int, s step) {
		operations = append(operations, porcupine.Operation{Call: int64(begin), Return: int64(end), Input: s})
	}
	for _, write := range r.writes {
		set := func(c content) (content, bool) { return content{write.value, c.deletes}, true }
		seen := slices.IndexFunc(reads, func(read *call) bool { return read.value == write.value && !read.precedes(write) })
		switch {
		case write.isRejected:
		case write.end != never:
			add(write.begin, write.end, set)
		case write.value == "":
			add(write.begin, write.begin, func(c content) (content, bool) { return content{c.value, c.deletes + 1}, true })
		case seen >= 0:
			add(write.begin, reads[seen].end, set)
		}
	}
	for _, read := range reads {
		add(read.begin, read.end, func(c content) (content, bool) {
			if read.value == "" && c.value != "" {
				return content{"", c.deletes - 1}, c.deletes > 0
			}
			return c, read.value == c.value
		})
	}
	stepsLeft := 10_000_000
	isExplained = porcupine.CheckOperations(porcupine.Model{
		Init: func() any { return content{} },
		Step: func(state, input, _ any) (bool, any) {
			stepsLeft--
			next, fits := input.(step)(state.(content))
			return fits && stepsLeft >= 0, next
		},
	}, operations)
	return isExplained, stepsLeft >= 0
}

func (r *register) readText(read *call) string {
	return fmt.Sprintf("get(%s) returns %s", r.key, valueText(read.value))
}

func (r *register) writeText(write *call) string {
	if write.value == "" {
		return fmt.Sprintf("delete(%s)", r.key)
	}
	return fmt.Sprintf("put(%s, %s)", r.key, valueText(write.value))
}

// valueText leaves out the padding.
func valueText(value string) string {
	name, _, _ := strings.Cut(value, "-")
	return cmp.Or(name, "nothing")
}
