package local

import (
	"cmp"
	"errors"

	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Block stands for all pairs of some states of an agent and some messages to it.
type Block struct {
	Agent            int
	States, Messages []uint32
	Earlier          int // the pairs of the agent in the blocks before it

	Result call.Block // of CallBlocks
}

// errFails stands for the error of a call in a block, which is not kept.
var errFails = errors.New("a handler fails")

// CallBlocks sets the results of blocks, on several goroutines if the system permits that. The results do not depend on their number.
// isOver is as for CallAhead. The error is that of the first call that has not returned.
func (t *Table) CallBlocks(blocks []Block, goroutines int, isOver func() bool) error {
	var due []*Block
	for i := range blocks {
		b, id := &blocks[i], model.ID(blocks[i].Agent+1)
		onlyDelivers := len(t.Agents[b.Agent].messageKinds) == 1
		if !onlyDelivers || !t.Caller.CanCallBlock(id) {
			continue
		}
		due = append(due, b)
		if !t.Caller.CanCallAhead(id) {
			goroutines = 1
		}
	}
	errs := make([]error, len(due))
	numbers := stateset.NewCounter(len(due))
	callAll := func(int) {
		fork, current := t.Caller.Fork(), 0
		err := fork.Watched(func() error {
			for current = range numbers.All {
				due[current].Result = t.callBlock(fork, due[current], isOver)
			}
			return nil
		})
		if err != nil {
			errs[current] = err
		}
	}
	t.Caller.Paused(func() { stateset.Parallel(min(goroutines, len(due)), callAll) })
	return cmp.Or(errs...)
}

func (t *Table) callBlock(fork *call.Caller, b *Block, isOver func() bool) call.Block {
	locals, messages := make([]string, len(b.States)), make([]call.Envelope, len(b.Messages))
	for i, state := range b.States {
		locals[i] = t.Agents[b.Agent].States[state].Bytes
	}
	for i, m := range b.Messages {
		messages[i] = t.Messages[m].Envelope
	}
	return fork.CallBlock(model.ID(b.Agent+1), locals, messages, b.Earlier, isOver)
}

// ReceiveAll calls visit with the results of Receive for the pairs of a block, in order. If the block has a valid result, it leaves out the
// pairs for which nothing happens, and the table stores only the new states and messages.
func (t *Table) ReceiveAll(b *Block, visit func(state, message uint32, moves []Transition, err error)) {
	if !b.Result.IsValid {
		for _, state := range b.States {
			for _, m := range b.Messages {
				moves, err := t.Receive(b.Agent, state, m)
				visit(state, m, moves, err)
			}
		}
		return
	}
	var moves []Transition
	for _, d := range b.Result.Deliveries {
		state, m := b.States[d.State], b.Messages[d.Message]
		if d.Fails {
			visit(state, m, nil, errFails)
			continue
		}
		var err error
		moves, err = t.appendTransitions(moves[:0], b.Agent, state, int(m), []call.Outcome{d.Outcome}, []found{{hash: hashOf(d.Next)}})
		visit(state, m, moves, err)
	}
}
