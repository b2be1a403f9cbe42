package call

import (
	"github.com/caulk-go/caulk/internal/agent/choice"
	"github.com/caulk-go/caulk/model"
)

// To decode the arguments of a handler takes longer than most handlers. So a search that delivers many messages to many states
// decodes each only once. That is right as long as no handler modifies them, which is checked afterwards.

// Block is the result of delivering each of some messages to each of some local states.
type Block struct {
	Deliveries   []Delivery // those that change the state, send something or fail; by state, and then by message
	Calls, Bytes int        // of the handlers; encoded or decoded

	// IsValid is false if Outcomes must be called for each pair instead, for example because a handler has modified its arguments.
	IsValid bool
}

// Delivery is an element of a Block.
type Delivery struct {
	State, Message int // indexes
	Outcome
	Fails bool // the handler panics, returns an invalid value, or is not deterministic
}

// mostBlockBytes limits the memory of a Block.
const mostBlockBytes = 4 << 20

// CanCallBlock reports whether CallBlock can serve an agent. The conditions are those of CanCallAhead, without the permission.
func (c *Caller) CanCallBlock(id model.ID) bool {
	return !c.IsBound(id) && choice.PoolOf(c.sys.Node(id)) == nil && !c.ids.HasCopies()
}

// CallBlock calls Accepts and Receive for all pairs. It must be called on a fork, within its Watched. earlier is the number of the agent's
// pairs in other blocks before this one; the first ones are all checked for purity. If isOver returns true, it ends early, and the result is not valid.
func (c *Caller) CallBlock(id model.ID, locals []string, messages []Envelope, earlier int, isOver func() bool) Block {
	b := &blockCall{c: c, locals: locals, envelopes: messages, checksAll: earlier < alwaysChecked}
	b.at = model.SiteOf(c.sys, id, c.nodes[id-1], nil)
	b.where, b.call = b.site, b.callHandler
	for _, m := range messages {
		b.messages = append(b.messages, model.Message[any]{From: m.From, To: m.To, Body: c.Body(m.Body)})
	}
	b.Bytes = decodingFactor * c.sentSize(messages)
	b.IsValid = true
	for b.row = 0; b.row < len(locals) && b.IsValid; b.row++ {
		b.IsValid = !isOver() && b.callRow()
	}
	for i := range messages {
		b.IsValid = b.IsValid && b.isMessageUnchanged(i)
	}
	hasDoubt := c.ids.TakeDoubt()
	b.IsValid = b.IsValid && !hasDoubt
	return b.Block
}

// decodingFactor is how much longer it takes to decode and verify a byte than to encode one.
const decodingFactor = 6

// blockCall is a call of CallBlock.
type blockCall struct {
	Block
	c         *Caller
	at        model.Site
	locals    []string
	envelopes []Envelope
	messages  []model.Message[any]
	checksAll bool

	row, column int
	state       model.Local
	size        int // of that state
	outcomes    []model.Outcome
	hasReturned bool
	encoded     []byte

	// Its methods as functions.
	where func() Site
	call  func()
}

// callRow delivers all messages to one state. It reports whether the results can be used.
func (b *blockCall) callRow() bool {
	local := b.locals[b.row]
	b.state = b.c.Local(b.at.Self, local)
	b.size = b.c.localSize(b.at.Self, local)
	b.Bytes += decodingFactor * b.size
	isStateUnchanged := func() bool { return b.c.Same(b.at.Self, local, b.state.State) }
	for b.column = 0; b.column < len(b.messages); b.column++ {
		d, isIdle := b.deliver()
		// A later call could undo a modification, so the arguments are also checked on the way.
		isChecked := b.checksAll || (b.row+b.column)%checkedOneIn == 0
		if isChecked || !isIdle {
			if !isStateUnchanged() || !b.isMessageUnchanged(b.column) {
				return false
			}
		}
		if isChecked {
			again, isIdleAgain := b.deliver()
			d.Fails = d.Fails || again.Fails || isIdle != isIdleAgain || !b.c.isSame(d.Outcome, again.Outcome)
		}
		if d.Fails || !isIdle {
			b.Deliveries = append(b.Deliveries, d)
		}
		if b.Bytes > mostBlockBytes {
			return false
		}
	}
	return isStateUnchanged()
}

func (b *blockCall) isMessageUnchanged(i int) bool {
	return b.c.flatBody || b.c.body.IsEncoding(b.envelopes[i].Body, b.messages[i].Body)
}

// deliver calls the handlers for the current pair.
func (b *blockCall) deliver() (d Delivery, isIdle bool) {
	d.State, d.Message = b.row, b.column
	b.Calls++
	b.hasReturned = false
	panicked := b.c.watch.Call(b.where, b.call)
	if panicked != nil || !b.hasReturned {
		d.Fails = true
		return d, false
	}
	if len(b.outcomes) == 0 { // without choices, there is at most one
		return d, true
	}
	var err error
	o := &b.outcomes[0]
	if len(o.Sent) == 0 {
		b.encoded, err = b.c.appendLocal(b.encoded[:0], b.at.Self, o.Next)
		if err == nil && string(b.encoded) == b.locals[b.row] {
			b.Bytes += b.size
			return d, true
		}
	}
	var encoded [1]Outcome
	d.Fails = b.c.encoder.encodeAll(encoded[:], &Site{Agent: b.at.Self}, b.outcomes) != nil
	d.Outcome = encoded[0]
	d.Sent = InNetworkOrder(b.c.sys.Network, d.Sent) // the handler can send in the order of a map
	size := b.c.localSize(b.at.Self, d.Next)
	b.Bytes += decodingFactor * (size + b.c.sentSize(d.Sent))
	if len(o.Sent) == 0 { // the state was also encoded for the comparison
		b.Bytes += size
	}
	return d, false
}

// callHandler recovers by itself, because Watch.Call would format the arguments and the stack of each panic.
func (b *blockCall) callHandler() {
	defer func() { _ = recover() }()
	b.outcomes = model.Deliver.Outcomes(b.at, b.state, b.messages[b.column])
	b.hasReturned = true
}

func (b *blockCall) site() Site {
	id := b.at.Self
	return Site{Agent: id, What: "Receive", State: b.c.formatState(id, b.locals[b.row]), Message: b.c.FormatMessage(b.envelopes[b.column])}
}
