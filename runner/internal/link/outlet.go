package link

import (
	"context"
	"fmt"
	"sync"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/breaks"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
	"github.com/caulk-go/caulk/runner/internal/timers"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// Player is runner.Player. The zero value plays nothing.
type Player struct {
	AtOnce int
	Play   func(context.Context, model.Message[any]) (replies []any, err error)
}

// Calls counts what has become of the messages to a stand-in.
type Calls struct{ Made, Failed, Dropped, Waiting int }

// outlet queues the messages to one stand-in, and calls its player. It is safe for concurrent use.
type outlet struct {
	Player
	n    *Net
	to   model.ID
	name string
	log  *nodelog.Log
	wake chan struct{}

	mu sync.Mutex
	queue[wire.Message]
	calls      Calls
	open       int  // calls that run, and results that the agent has not committed
	generation int  // counts the calls of clear; a call of an earlier generation has no result
	isCutShort bool // the last clear has lost something
}

func newOutlet(n *Net, to model.ID, p Player) *outlet {
	log := n.c.Log.With("role", n.c.System.Node(to).Role())
	return &outlet{Player: p, n: n, to: to, name: n.c.System.NameOf(to), log: log, wake: make(chan struct{}, 1)}
}

// Calls returns the counts of a stand-in.
func (n *Net) Calls(standIn model.ID) Calls {
	o := n.outlets[int(standIn)-n.c.Members-1]
	o.mu.Lock()
	defer o.mu.Unlock()
	calls := o.calls
	calls.Waiting = len(o.waiting)
	return calls
}

func (o *outlet) deliver(m wire.Message) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.Play == nil {
		o.drop(1, "it has no player")
		return
	}
	if o.n.listens {
		o.logDrop(o.addOn(m.Position.Connection, m), "too many wait")
	} else {
		o.insert(len(o.waiting), m)
		o.drop(o.trim(), "too many wait")
	}
	timers.Wake(o.wake)
}

// drop counts and reports lost messages or results. The caller holds the lock.
func (o *outlet) drop(count int, why string) {
	if count > 0 {
		o.logDrop(count, why)
		o.n.c.Reports.CheckLoss(fmt.Sprintf("a call for %s was dropped or cancelled", o.name))
	}
}

func (o *outlet) logDrop(count int, why string) {
	if count == 0 {
		return
	}
	o.calls.Dropped += count
	o.log.PrintOnce(o.name, "messages to %s, or its answers, are dropped: %s", o.name, why)
}

// dropOn is drop for an agent that goes on. If it has the method Disconnected, a connection breaks.
func (o *outlet) dropOn(connection breaks.Number, count int, why string) {
	if count == 0 || !o.n.listens {
		o.drop(count, why)
		return
	}
	o.logDrop(count, why)
	o.n.connections.lose(o.to, connection)
}

// clear drops the waiting messages, and the results of all calls so far.
func (o *outlet) clear(why string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	lost := len(o.waiting) + o.open
	o.drop(lost, why)
	o.n.Inbox.clear(o.to)
	o.queue, o.open, o.isCutShort = queue[wire.Message]{}, 0, lost > 0
	o.generation++
}

// run makes one call after another, until the node stops.
func (o *outlet) run() {
	ctx := o.n.c.Stopping
	pause := minPause
	for ctx.Err() == nil {
		m, generation, ok := o.next()
		if !ok {
			select {
			case <-o.wake:
			case <-ctx.Done():
			}
			continue
		}
		replies, err := o.call(ctx, m)
		if err != nil && ctx.Err() != nil { // it stays open, so clear reports it
			return
		}
		o.finish(generation, m.Position.Connection, replies, err)
		if err == nil || !o.n.listens {
			pause = minPause
			continue
		}
		timers.Sleep(ctx, pause, nil) // the agent can repeat its message as soon as it is told
		pause = min(2*pause, MaxPause)
	}
}

// next begins a call, if a message waits.
func (o *outlet) next() (m wire.Message, generation int, ok bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for o.n.listens && len(o.waiting) > 0 && o.waiting[0].Position.Connection != o.n.Runs().ends[o.to-1].Number {
		o.take(0)
		o.logDrop(1, "their connection has broken")
	}
	if len(o.waiting) == 0 {
		return m, 0, false
	}
	timers.Wake(o.wake) // for the next goroutine
	o.calls.Made++
	o.open++
	return o.take(0), o.generation, true
}

// call returns the results of the player as events for the agent.
func (o *outlet) call(ctx context.Context, m wire.Message) (events []Event, err error) {
	codec := o.n.c.Machine.Body
	replies, err := o.Play(ctx, model.Message[any]{From: o.n.c.Self, To: o.to, Body: codec.MustDecode(string(m.Body))})
	if err != nil {
		return nil, err
	}
	for _, reply := range replies {
		body, err := codec.Append(nil, reply)
		if err != nil {
			return nil, fmt.Errorf("its result is no valid message: %w", err)
		}
		events = append(events, o.n.Delivery(o.to, nil, body))
	}
	return events, nil
}

// finish ends a call, and passes its results to the agent.
func (o *outlet) finish(generation int, connection breaks.Number, replies []Event, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if generation != o.generation {
		return
	}
	o.open += len(replies) - 1
	if err != nil {
		o.calls.Failed++
		o.log.PrintOnce(o.name, "a call for %s has failed: %v", o.name, err)
		if o.n.listens {
			o.n.connections.lose(o.to, connection)
		} else {
			o.n.c.Reports.CheckLoss(fmt.Sprintf("a call for %s has failed", o.name))
		}
	}
	// With this lock, the loop sees a break before the results that follow a loss.
	o.n.Inbox.mu.Lock()
	defer o.n.Inbox.mu.Unlock()
	for _, e := range replies {
		if o.n.listens {
			e.connection = new(connection)
		}
		e.Done = func(refusal error) { o.settle(generation, connection, refusal) }
		displaced := o.n.Inbox.addLocked(e)
		o.open -= displaced
		o.dropOn(connection, displaced, "too many wait")
	}
	if o.isAtGap() {
		o.n.connections.loseWhenDrained(o.to, o.connection)
	}
}

// settle records that the agent has committed a result, or has refused it.
func (o *outlet) settle(generation int, connection breaks.Number, refusal error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if generation != o.generation {
		return
	}
	o.open--
	if refusal != nil {
		o.dropOn(connection, 1, "the node serves nothing now")
	}
}
