package process

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/schedule"
	"github.com/caulk-go/caulk/service/internal/value"
)

const maxOpen = 12 // calls of one process; their answers have more than 479 million orders

// caller is a goroutine that waits in a call.
type caller struct {
	*Call
	request   *fake.Request
	owner     *owner
	ctx       context.Context
	goroutine int           // only with the feature EqualCalls
	done      chan struct{} // closed when the call returns
	stack     bubble.Stack  // see recordStack
	conn      Conn          // or nil
	madeAt    time.Duration
	isOverdue bool // see Open

	answer *fake.Answer // or nil
	err    error
}

// Call makes a call for the code of a process, and waits for the input that answers it, even if the
// context ends meanwhile.
func (h *Host) Call(ctx context.Context, r *fake.Request) (any, error) {
	c := h.await(ctx, r)
	switch {
	case c.answer != nil:
		return value.Clone(c.answer.Value), c.err
	case c.err != nil:
		return nil, c.err
	}
	return c.owner.p.ending.answer(r)
}

// await sends a call, and returns it when it has a result, or its process is ending.
func (h *Host) await(ctx context.Context, r *fake.Request) *caller {
	defer bubble.Quiet(bubble.Quiet(true))
	if h.Control != nil {
		schedule.Touch(ctx.Done()) // it can be that of a suspended process
	}
	c := &caller{request: r, owner: h.ownerOf(ctx), ctx: ctx, err: ctx.Err()}
	if c.owner == nil {
		c.err = errOutside(r, bubble.Line())
		h.Refuse(c.err)
		return c
	}
	p := c.owner.p
	c.conn, _ = ctx.Value(ConnKey{}).(Conn)
	if c.conn != nil {
		r.Traits |= fake.Connected
		c.conn.Begin((*Handle)(p), c.sendAsCaller)
		defer c.conn.End()
	} else {
		p.send(c)
	}
	if c.done == nil {
		return c
	}
	if p.scheduler != nil {
		p.scheduler.Leave()
		defer p.scheduler.TakeTurn(false)
	}
	select {
	case <-c.done:
	case <-ctx.Done():
		p.clock.wakeUp()
		<-c.done
	}
	return c
}

func errOutside(r *fake.Request, line string) error {
	return fmt.Errorf("%s is called outside of the service%s: a property reads a fake with In(v); "+
		"a server on the network or a goroutine that New did not start cannot be checked", r, line)
}

// send registers a call and sets its channel, unless its context has ended or the process is ending.
func (p *Process) send(c *caller) {
	h := p.host
	h.mu.Lock()
	defer h.mu.Unlock()
	if p.serving != nil {
		panic(fmt.Sprintf("%s is called in the function of another call, %s: this function may only use the data of its fake", c.request, p.serving.Text))
	}
	if p.ending != nil {
		p.ending.count()
		return
	}
	failure := c.owner.count(c)
	if failure != nil {
		p.failLocked(failure)
		c.err = nil // it blocks, even if it ignores its context
	}
	if c.err != nil {
		return
	}
	c.Call = p.catalog.call(Call{Operation: p.operation(c.request), Job: c.owner.job})
	c.request.Traits = c.Traits
	c.done = make(chan struct{})
	c.madeAt = now()
	if h.features.EqualCalls {
		c.goroutine = bubble.Goroutine()
	}
	c.recordStack()
	c.owner.open++
	p.fresh = append(p.fresh, c)
	p.clock.wakeUp()
}

// operation identifies a request by its arguments as they are now.
func (p *Process) operation(r *fake.Request) *Operation {
	index := slices.Index(p.host.Fakes, r.Fake)
	key := value.AppendNumbers(make([]byte, 0, 64), index, int(r.Traits))
	key = append(append(key, r.Method...), 0)
	key = append(append(key, r.Session...), 0)
	isPlain := true
	for _, a := range r.Args {
		longer, err := value.AppendKey(key, a)
		if err != nil { // the function decides what the call does
			longer, _ = value.AppendKey(key, fmt.Sprintf("%T", a))
			isPlain = false
		}
		key = longer
	}
	if known := p.catalog.operations[string(key)]; known != nil {
		return known
	}
	o := &Operation{Key: string(key), Fake: index, Method: r.Method, Traits: r.Traits, Session: r.Session, Line: bubble.Line()}
	o.StackHash = stackHash()
	p.unlocked(func() {
		o.Text = printable.Line(r.String())
		o.Failures = r.Failures()
	})
	switch {
	case r.Remote != nil && !isPlain:
		p.failLocked(&Failure{Refused, "an argument of " + o.Text + " is not a plain value"})
	case r.Remote != nil:
	case !isPlain || p.catalog.Direct || p.host.inexact[method{index, r.Method}]:
		o.Traits &^= fake.Exact | fake.Detached
	}
	if o.Traits.Has(fake.Detached) {
		o.Request = r
	}
	o = cmp.Or(p.catalog.operations[o.Key], o)
	p.catalog.operations[o.Key] = o
	return o
}

// stackHash returns a hash of the stack of the calling goroutine.
func stackHash() (hash uint64) {
	const prime = 1099511628211 // of FNV
	for _, pc := range bubble.CurrentStack() {
		hash = (hash ^ uint64(pc)) * prime
	}
	return hash
}

// collectCalls adds the new calls to the status. Goroutines can make them in any order, so it sorts
// them, and equal calls by the age of their goroutines.
func (p *Process) collectCalls() {
	slices.SortFunc(p.fresh, func(a, b *caller) int { return cmp.Or(compareCalls(a.Call, b.Call), a.goroutine-b.goroutine) })
	for i, c := range p.fresh {
		if i > 0 && p.fresh[i-1].Operation == c.Operation && p.fresh[i-1].Job == c.Job {
			p.host.features.EqualCalls = true
		}
		for p.open.find(c.Call) != nil {
			c.Call = p.catalog.call(Call{Operation: c.Operation, Job: c.Job, ordinal: c.ordinal + 1})
		}
		p.open = append(p.open, c)
	}
	p.fresh = p.fresh[:0]
	slices.SortFunc(p.open, func(a, b *caller) int { return compareCalls(a.Call, b.Call) })

	p.status.Calls = p.status.Calls[:0]
	for _, c := range p.open {
		client := c.client()
		p.host.HasQueue = p.host.HasQueue || client.HasQueue
		o := Open{Call: c.Call, Expired: c.ctx.Err() != nil || client.IsImpatient || client.HasLeft, Overdue: c.isOverdue, Late: client.IsLate}
		if deadline := c.deadline(client); !deadline.IsZero() {
			o.Deadline = RoundUp(bubble.Offset(deadline))
		}
		if c.answer != nil {
			o.result = c.answer.ID
		}
		p.status.Calls = append(p.status.Calls, o)
	}
	p.concurrent = p.concurrent || len(p.open) > 1
	if len(p.open) > maxOpen {
		p.failLocked(&Failure{Refused, fmt.Sprintf("a process has more than %d open calls, which have too many orders: use fewer jobs or goroutines", maxOpen)})
	}
}

type callers []*caller

// find returns a call, or nil.
func (all callers) find(id *Call) *caller {
	for _, c := range all {
		if c.Call == id {
			return c
		}
	}
	return nil
}

// serve runs the function of a call, and keeps its result in the call.
func (p *Process) serve(c *caller, data *fake.Data) (effect fake.Effect) {
	var failure *Failure
	p.serving = c
	p.unlocked(func() {
		defer bubble.Quiet(bubble.Quiet(false))
		failure = Guard(c.owner.name(), func() { effect, c.err = p.catalog.Store.Apply(c.request, c.Key, data) })
	})
	p.serving = nil
	p.failLocked(failure)
	c.answer = effect.Answer
	if c.answer == nil {
		c.err = nil
	}
	return effect
}

// reply makes a call return.
func (p *Process) reply(c *caller, in Input) {
	switch {
	case in.Kind == GiveUp:
		c.answer, c.err = nil, cmp.Or(c.ctx.Err(), context.Canceled) // or its client has left
	case in.Kind == TimeOut:
		c.answer, c.err = nil, context.DeadlineExceeded
	case in.Kind == Reset:
		c.fail(c.request.Fake.Failure(in.Choice), in.Answer)
	case in.Answer != nil:
		c.answer, c.err = in.Answer, in.Answer.Err
	}
	if errors.Is(c.err, fake.ErrConflict) {
		c.owner.conflicts++
	}
	if c.answer != nil || c.err == fake.ErrDown {
		p.outages[c.Fake] = c.answer == nil
	}
	c.owner.open--
	p.open = slices.DeleteFunc(p.open, func(other *caller) bool { return other == c })
	close(c.done)
}

// fail gives a call the error of a failure. answer is that of an Exact call, if the failure keeps it.
func (c *caller) fail(f fake.Failure, answer *fake.Answer) {
	c.err = f.Err
	c.answer = cmp.Or(answer, c.answer)
	if f.Before || !f.After {
		c.answer = nil
	}
}

// The limits of the calls of one owner. A call with a cancelled context is not sent, so the rules cannot park its loop.
const (
	maxCalls          = 200     // while no time passes
	maxCancelledTries = 10_000  // calls with a cancelled context while Do or New runs, and has no other call open
	maxCancelledCalls = 200_000 // all of them
)

// count counts a call, and returns a failure if its loop does not end.
func (o *owner) count(c *caller) *Failure {
	if at := RoundUp(max(now(), o.p.status.Now)); at != o.calledAt {
		o.calledAt = at
		o.calls = 0
		o.hasBacklog = o.p.atFirstPass > 0 && o.p.countGoroutines() > o.p.atFirstPass+maxOpen
	}
	o.calls++
	if c.err != nil {
		o.cancelledCalls++
	}
	if c.err != nil && o.open == 0 && o.isRunning() {
		o.cancelledTries++
	}
	switch {
	case o.calls > maxCalls:
		return o.endless()
	case o.cancelledTries > maxCancelledTries:
		return &Failure{Ends, fmt.Sprintf("%s still tries again after %d calls whose context had ended%s", o.name(), maxCancelledTries, bubble.Line())}
	case o.cancelledCalls > maxCancelledCalls:
		return &Failure{Refused, fmt.Sprintf("a goroutine of %s makes more than %d calls whose context has ended%s: let its loop end when its context does",
			o.name(), maxCancelledCalls, bubble.Line())}
	}
	return nil
}

// isRunning reports whether the owner's Do or New has not returned.
func (o *owner) isRunning() bool {
	if o.job == Background {
		return !o.p.status.Built
	}
	return o.p.attempts[o.job] == o && o.p.status.Jobs[o.job].Running
}

// Backlog is the failure of a process whose many calls are no endless loop: goroutines have piled up while time passed, and now
// make theirs.
var Backlog = Failure{Refused, fmt.Sprintf("goroutines pile up behind a slow call, and then make more than %d calls without a pause: "+
	"let the loop that starts them skip a turn while the last one runs, or use Test.Effort without Test.Complete", maxCalls)}

// countGoroutines returns about how many goroutines the process has.
func (p *Process) countGoroutines() int { return runtime.NumGoroutine() - p.goroutines }

// endless returns the failure of an owner that makes too many calls.
func (o *owner) endless() *Failure {
	const manyConflicts = 10
	if o.conflicts >= manyConflicts {
		return &Failure{Ends, fmt.Sprintf("%s tries again after %d conflicts, without a pause and without an end%s", o.name(), o.conflicts, bubble.Line())}
	}
	if o.hasBacklog && o.cancelledCalls < maxCalls/2 {
		return &Backlog
	}
	return &Failure{Refused, fmt.Sprintf("%s makes more than %d calls without a pause%s: "+
		"let a loop that waits for an event sleep between its turns, and end when its context does", o.name(), maxCalls, bubble.Line())}
}

// Stacks contains where calls were made.
type Stacks map[*Call]bubble.Stack

// recordStack records where a call is made, if anything needs to know. Its Operation cannot tell, because
// several lines can make the same one.
func (c *caller) recordStack() {
	p := c.owner.p
	if p.catalog.Direct || p.host.OnCall != nil {
		c.stack = bubble.CurrentStack()
	}
	if p.host.OnCall != nil {
		p.host.OnCall(c.Operation, c.stack)
	}
}

// Stacks returns the stacks of the open calls, if the catalog is direct. Call it in Run.
func (p *Process) Stacks() Stacks {
	stacks := Stacks{}
	for _, c := range p.open {
		stacks[c.Call] = c.stack
		if listener := c.client().Listener; listener != nil {
			stacks[c.Call] = listener
		}
	}
	return stacks
}
