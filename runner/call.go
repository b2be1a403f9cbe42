package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// The errors of requests. Requests can also return the error of their context, and then may or may
// not be served, and errors.ErrUnsupported if the agent does not support them.
var (
	ErrBusy     = errors.New("too many requests are waiting: try again later") // the request is not served
	ErrStopped  = errors.New("the node is stopping")                           // it may or may not have been served
	ErrReplaced = errors.New("the client has sent another request meanwhile")  // it may or may not be served
	ErrDisabled = errors.New("is not possible now")                            // of Input

	errClient = badRequest{fmt.Errorf("set both the client, 1 to %d, and the number of the request, at least 1, or neither", maxClients-1)}
)

// Call sends the agent a message from a new client, and returns the first message that the agent
// sends to this client. It returns after everything that the reply depends on is durable.
//
// The request must have the algorithm's type of messages, or Call panics; the reply has the same
// type. The client ID belongs to no agent, and is never reused.
//
// This method and the other methods with a context are safe for concurrent use.
func (n *Node) Call(ctx context.Context, request any) (reply any, err error) {
	return n.call(ctx, n.callers.newID(), request, func(reply any) any { return reply })
}

// Send is Call without a reply. It returns when the effect of the message is durable.
func (n *Node) Send(ctx context.Context, message any) error {
	text, err := n.machine.Body.Append(nil, message)
	if err != nil {
		return err
	}
	return n.request(ctx, n.delivery(n.callers.newID(), nil, text).step)
}

// Propose calls the agent's method Start with a value.
func (n *Node) Propose(ctx context.Context, value string) error {
	if !n.node.CanStart() {
		return fmt.Errorf("agent %d of %s takes no values: %w", n.c.Self, n.c.System.Name, errors.ErrUnsupported)
	}
	return n.request(ctx, tracelog.Step{Move: tracelog.Start, Value: &value})
}

// Input lets the agent take the named action, of kind model.Input. It returns ErrDisabled if the action is not
// possible now.
func (n *Node) Input(ctx context.Context, action string) error {
	if !slices.Contains(machine.Actions(model.Input, n.node), action) {
		return fmt.Errorf("agent %d of %s has no input %.100q: %w", n.c.Self, n.c.System.Name, action, errors.ErrUnsupported)
	}
	return n.request(ctx, tracelog.Step{Move: tracelog.Act, Action: action})
}

// Status returns the node's status.
func (n *Node) Status(ctx context.Context) (*Status, error) {
	status := make(chan *Status, 1)
	return submit(ctx, n, event{done: func(error) { status <- n.agent.status() }}, status)
}

// Ask sends a request to an agent that is a model.Server, such as a key-value store, and returns
// the answer.
//
// A client with an ID from 1 to 1,048,575 numbers its requests 1, 2, 3 and so on, and waits for
// each answer before the next request. It can repeat a request, also to another node: the request
// is served only once. For client 0, the node chooses the numbers. If such a get has a large answer
// or is given up, the node then gets the key "caulk/readyz", so that the agent need not keep the answer.
func (n *Node) Ask(ctx context.Context, client int, r model.Request) (model.Answer, error) {
	if !n.node.Serves() {
		return model.Answer{}, fmt.Errorf("agent %d of %s serves no clients: %w", n.c.Self, n.c.System.Name, errors.ErrUnsupported)
	}
	if client < 0 || client >= maxClients || r.Number < 0 || r.Number > math.MaxInt32 || (client > 0) != (r.Number > 0) {
		return model.Answer{}, errClient
	}
	id := model.ID(len(n.c.System.Agents) + client)
	if client == 0 {
		free, ok := n.callers.borrowID()
		if !ok {
			return model.Answer{}, ErrBusy
		}
		defer n.callers.returnID(free)
		id = free
		r.Number = n.callers.nextNumber()
	}
	body, err := n.bodyOf(r)
	if err != nil {
		return model.Answer{}, err
	}
	answer, err := n.call(ctx, id, body, func(reply any) any {
		if a, answers := n.node.Answer(reply); answers && a.Number == r.Number {
			return a
		}
		return nil
	})
	a, _ := answer.(model.Answer) // zero after an error
	if client == 0 && !r.Put && r.Key != probeKey && (len(a.Value) > largeAnswer || ctx.Err() != nil) {
		n.displaceAnswer(id)
	}
	return a, err
}

func (n *Node) bodyOf(r model.Request) (any, error) {
	return call.Guard(call.Site{Agent: n.c.Self, What: "Ask"}, machine.Limit, func() (any, error) { return n.node.Ask(r), nil })
}

const largeAnswer = 4 << 10

// displaceAnswer reads an unused key as a client, without waiting. A store keeps the last answer to each client,
// and nobody will ask for this one again. If it fails, the answer stays until the ID is used next.
func (n *Node) displaceAnswer(client model.ID) {
	body, err := n.bodyOf(model.Request{Number: n.callers.nextNumber(), Key: probeKey})
	if err != nil {
		return
	}
	if text, err := n.machine.Body.Append(nil, body); err == nil {
		n.inbox.request(event{n.delivery(client, nil, text).step, func(error) {}})
	}
}

// request passes a step to the loop, and waits until it is durable.
func (n *Node) request(ctx context.Context, step tracelog.Step) error {
	done := make(chan error, 1)
	return cmp.Or(submit(ctx, n, event{step, func(err error) { done <- err }}, done))
}

// submit passes a client's event to the loop, and waits for its result. It returns an error if the
// node or the context ends first.
func submit[T any](ctx context.Context, n *Node, e event, result <-chan T) (v T, err error) {
	if !n.inbox.request(e) {
		return v, ErrBusy
	}
	select {
	case v = <-result:
	case <-n.stopping.Done():
		err = ErrStopped
	case <-ctx.Done():
		err = ctx.Err()
	}
	return v, err
}

// call sends a client's message, and waits for the first reply that it accepts.
func (n *Node) call(ctx context.Context, client model.ID, request any, accept func(reply any) any) (any, error) {
	text, err := n.machine.Codecs.Body.Append(nil, request)
	if err != nil {
		return nil, err
	}
	c := &caller{accept, make(chan any, 1)}
	n.callers.enter(client, c)
	defer n.callers.leave(client, c)
	reply, err := submit(ctx, n, event{n.delivery(client, nil, text).step, func(error) {}}, c.reply)
	if reply == nil {
		err = cmp.Or(err, ErrReplaced)
	}
	return reply, err
}

// callers contains the clients that wait for a reply. The IDs of clients are outside the
// population: first those of clients with an ID in Ask, then those in freeIDs, and then those of Call.
type callers struct {
	n       *Node
	numbers atomic.Int64 // counts the calls of nextNumber

	mu      sync.Mutex
	waiting map[model.ID]*caller
	freeIDs []model.ID // for requests of client 0
}

type caller struct {
	accept func(reply any) any // returns nil if the reply belongs to another request
	reply  chan any            // buffered; closed if the client has sent another request
}

const (
	maxClients = 1 << 20
	maxUnnamed = 256 // number of concurrent requests of client 0
)

func newCallers(n *Node) *callers {
	c := &callers{n: n, waiting: map[model.ID]*caller{}}
	for i := range maxUnnamed {
		c.returnID(model.ID(len(n.c.System.Agents) + maxClients*int(n.c.Self) + maxUnnamed - i))
	}
	return c
}

// borrowID returns the free ID that was used last. A store keeps an answer for each ID, so few should be in use.
func (c *callers) borrowID() (id model.ID, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	last := len(c.freeIDs) - 1
	if last < 0 {
		return 0, false
	}
	id = c.freeIDs[last]
	c.freeIDs = c.freeIDs[:last]
	return id, true
}

func (c *callers) returnID(id model.ID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.freeIDs = append(c.freeIDs, id)
}

// nextNumber returns a number greater than all earlier ones, also those of earlier incarnations.
func (c *callers) nextNumber() int { return c.n.incarnation<<32 + int(c.numbers.Add(1)) }

func (c *callers) newID() model.ID { return model.ID(1<<40+c.nextNumber()<<10) + c.n.c.Self }

func (c *callers) enter(id model.ID, w *caller) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if old := c.waiting[id]; old != nil {
		close(old.reply)
	}
	c.waiting[id] = w
}

func (c *callers) leave(id model.ID, w *caller) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.waiting[id] == w {
		delete(c.waiting, id)
	}
}

// answer passes a reply of the agent to a client, if it waits for one.
func (c *callers) answer(id model.ID, text []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	w := c.waiting[id]
	if w == nil {
		return
	}
	reply, err := call.Guard(call.Site{Agent: c.n.c.Self, What: "Answer"}, machine.Limit, func() (any, error) {
		return w.accept(c.n.machine.Body.MustDecode(string(text))), nil
	})
	switch {
	case err != nil:
		c.n.log.printOnce(thisNode, "%v", err)
	case reply != nil:
		w.reply <- reply // does not block, because each caller gets only one reply
		delete(c.waiting, id)
	}
}
