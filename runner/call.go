package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/clientapi"
	"github.com/caulk-go/caulk/runner/internal/link"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// The errors of requests. Requests can also return the error of their context, and then may or may
// not be served, and errors.ErrUnsupported if the agent does not support them.
var (
	ErrBusy     = errors.New("too many requests are waiting: try again later") // the request is not served
	ErrStopped  = errors.New("the node is stopping")                           // it may or may not have been served
	ErrReplaced = errors.New("the client has sent another request meanwhile")  // it may or may not be served
	ErrDisabled = errors.New("is not possible now")                            // of Input

	errNumberUsed = fmt.Errorf("%w, with this number or a higher one: give each request a higher number than the last, or use another client ID", ErrReplaced)
	errClient     = fmt.Errorf("set both the client, 1 to %d, and the number of the request, at least 1, or neither", maxClients-1)
)

// Call sends the agent a message from a new client, and returns the first message that the agent
// sends to this client, in any later step. It returns after everything that the reply depends on is
// durable.
//
// The request must have the algorithm's type of messages, or Call panics; the reply has the same
// type. The client ID belongs to no agent, and is never reused.
//
// This method and the other methods with a context are safe for concurrent use.
func (n *Node) Call(ctx context.Context, request any) (reply any, err error) {
	n.checkType("Call", request)
	began := time.Now()
	reply, err = n.call(ctx, n.callers.newID(), request, func(reply any) any { return reply })
	n.api.Count(clientapi.CallPath, began, err)
	return reply, err
}

// checkType panics unless a value is a message of the algorithm.
func (n *Node) checkType(method string, message any) {
	got, want := reflect.TypeOf(message), n.node.BodyType()
	fitsInterface := want.Kind() == reflect.Interface && (got == nil || got.Implements(want))
	if got != want && !fitsInterface {
		panic(fmt.Sprintf("runner: %s has got a %v, but the agent's messages have the type %v: pass such a value; with runner.As, the compiler checks that", method, got, want))
	}
}

// Send is Call without a reply. It returns when the effect of the message is durable.
func (n *Node) Send(ctx context.Context, message any) error {
	n.checkType("Send", message)
	began := time.Now()
	text, err := n.machine.Body.Append(nil, message)
	if err == nil {
		err = n.request(ctx, n.links.Delivery(n.callers.newID(), nil, text).Step)
	}
	n.api.Count(clientapi.SendPath, began, err)
	return err
}

// Propose calls the agent's method Start with a value. A search does that only once, on a fresh agent, so the node
// reports any later call in [Status].Unchecked.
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

// Ask sends a request to an agent that is a model.Server, such as a key-value store, and returns
// the answer.
//
// A client with an ID from 1 to 1,048,575 numbers its requests 1, 2, 3 and so on, and waits for
// each answer before the next request. It can repeat a request, also to another node: the request
// is served only once. A number that is lower than the last, or the same with another request, gives ErrReplaced,
// if this process or the agent knows that. For client 0, the node chooses the numbers. If such a get has a large answer
// or is given up, the node then gets the key "caulk/readyz", so that the agent need not keep the answer.
func (n *Node) Ask(ctx context.Context, client int, r model.Request) (model.Answer, error) {
	if !n.node.Serves() {
		return model.Answer{}, fmt.Errorf("agent %d of %s serves no clients: %w: puts and gets need a model.Server; use Node.Call for the agent's own messages", n.c.Self, n.c.System.Name, errors.ErrUnsupported)
	}
	if client < 0 || client >= maxClients || r.Number < 0 || r.Number > math.MaxInt32 || (client > 0) != (r.Number > 0) {
		return model.Answer{}, errClient
	}
	if client > 0 {
		return n.askNamed(ctx, model.ID(len(n.c.System.Agents)+client), r)
	}
	slot, ok := n.callers.borrowSlot()
	if !ok {
		return model.Answer{}, ErrBusy
	}
	defer n.callers.returnSlot(slot)
	id := n.callers.idOf(-slot)
	r.Number = n.callers.nextNumber()
	a, err := n.ask(ctx, id, r, func(number int) bool { return number == r.Number })
	if !r.Put && r.Key != probeKey && (len(a.Value) > largeAnswer || ctx.Err() != nil) {
		n.displaceAnswer(id)
	}
	return a, err
}

// askNamed is Ask for a client that chooses its numbers.
func (n *Node) askNamed(ctx context.Context, id model.ID, r model.Request) (model.Answer, error) {
	undo, ok := n.callers.useNumber(id, r)
	if !ok {
		return model.Answer{}, errNumberUsed
	}
	a, err := n.ask(ctx, id, r, func(number int) bool { return number >= r.Number || number == -r.Number })
	if err == nil && a.Number != r.Number { // the agent knows a request that has not come through this process
		undo()
		return model.Answer{}, errNumberUsed
	}
	if errors.Is(err, ErrBusy) {
		undo()
	}
	return a, err
}

// ask sends a request, and waits for an answer whose number it accepts.
func (n *Node) ask(ctx context.Context, id model.ID, r model.Request, accepts func(number int) bool) (model.Answer, error) {
	body, err := n.bodyOf(r)
	if err != nil {
		return model.Answer{}, err
	}
	answer, err := n.call(ctx, id, body, func(reply any) any {
		if a, answers := n.node.Answer(reply); answers && accepts(a.Number) {
			return a
		}
		return nil
	})
	a, _ := answer.(model.Answer) // zero after an error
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
		n.callers.enter(client, &caller{func(reply any) any { return reply }, make(chan any, 1)}) // its answer is no loss
		n.inbox.Request(link.Event{Step: n.links.Delivery(client, nil, text).Step, Done: func(error) {}})
	}
}

// request passes a step to the loop, and waits until it is durable.
func (n *Node) request(ctx context.Context, step tracelog.Step) error {
	durable := make(chan struct{})
	_, err := submit(ctx, n, step, func() { close(durable) }, durable)
	return err
}

// submit passes a client's step to the loop, which calls durable after it, and waits for a result. It returns an error
// if the step is refused, or the node or the context ends first.
func submit[T any](ctx context.Context, n *Node, step tracelog.Step, durable func(), result <-chan T) (v T, err error) {
	refused := make(chan error, 1)
	e := link.Event{Step: step, Done: func(err error) {
		if err != nil {
			refused <- err
			return
		}
		durable()
	}}
	if !n.node.CanRefuse() { // otherwise a long wait is no sign of load
		e.Latest = clientapi.Latest(ctx)
	}
	if !n.inbox.Request(e) {
		return v, ErrBusy
	}
	select {
	case v = <-result:
	case err = <-refused:
	case <-n.stopping.Done():
		// If the request has ended before the stop, the outer select has chosen at random.
		select {
		case v = <-result:
		case err = <-refused:
		default:
			err = ErrStopped
		}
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
	reply, err := submit(ctx, n, n.links.Delivery(client, nil, text).Step, func() {}, c.reply)
	if reply == nil {
		err = cmp.Or(err, ErrReplaced)
	}
	return reply, err
}
