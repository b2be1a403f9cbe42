package local

import (
	"errors"
	"unsafe"

	"github.com/caulk-go/caulk/model"
)

// One state of a large system can need a million new messages. So a search must be able to check its limits
// between any two calls of user code.

// Portion is the amount of Work between two checks of a search's limits.
const Portion = 512

// ErrPaused is returned instead of a call of user code if Table.Pause says so. The table keeps all
// earlier results, so the caller can try again.
var ErrPaused = errors.New("the table is paused")

// pauser lets a search interrupt a table.
type pauser struct {
	// Pause, if set, is called before the handlers of an agent; see ErrPaused.
	Pause func() bool
}

// IsPaused calls Pause, if it is set.
func (p *pauser) IsPaused() bool { return p.Pause != nil && p.Pause() }

// Work measures the size of the table, in units of a few hundred bytes. It is the same in all processes.
func (t *Table) Work() int { return t.Results + len(t.Messages) + t.bytes/256 }

// Need estimates the bytes that the next portion of work needs to move full slices.
func (t *Table) Need() int64 {
	need := growth(t.Messages) + growth(t.Queues) + t.received.need()
	for a := range t.Agents {
		need += growth(t.Agents[a].States)
	}
	return need
}

func growth[T any](list []T) int64 {
	if len(list)+4*Portion < cap(list) {
		return 0
	}
	return 2 * int64(cap(list)) * int64(unsafe.Sizeof(list[0]))
}

// countReplays estimates the inputs that an agent of package live has repeated for some steps from a state: it builds each
// object from its history. The true number depends on earlier searches with the same agents, so this counts the steps by which
// this table has first reached the state.
func (t *Table) countReplays(agent int, state uint32, steps int) {
	if !t.Caller.IsBound(model.ID(agent + 1)) {
		return
	}
	a := &t.Agents[agent]
	var depth uint32
	if int(state) < len(a.depths) {
		depth = a.depths[state]
	}
	for len(a.depths) < len(a.States) {
		a.depths = append(a.depths, depth+1)
	}
	t.Replayed += int64(depth) * int64(steps)
}
