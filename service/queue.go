package service

import (
	"context"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/canonical"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/value"
)

// ErrEmpty is the error of Receive if no message is visible.
var ErrEmpty = fake.ErrEmpty

// Queue is a fake queue with at-least-once delivery. A received message is hidden, and stays in the
// queue until it is deleted. Before that, it can become visible again at any time, which costs one
// of Faults.Timeouts.
//
// A job that calls Receive is one turn of a worker's loop. If messages remain when all jobs have
// ended, the worker continues without faults until the queue is empty: Always properties must hold
// meanwhile, and AtEnd properties afterwards. If the worker fails, fakes can take a step (Tick) before
// it tries again. The test fails if a message remains, however often the worker tries.
type Queue[M any] struct{ *Fake[Messages[M]] }

// Messages is the data of a Queue, in the order of publishing.
type Messages[M any] struct {
	Visible []Delivery[M]
	Hidden  []Delivery[M] // received, but not deleted
	Last    int           // the number of the last published message
}

// Delivery is a received message.
type Delivery[M any] struct {
	Number int // identifies the message for Delete: 1, 2, 3 and so on
	Body   M
}

// String returns the text in paths.
func (d Delivery[M]) String() string {
	return fmt.Sprintf("message %d, %s", d.Number, canonical.Abridge(d.Body, false))
}

// NewQueue returns a queue with these messages.
func NewQueue[M any](name string, bodies ...M) Queue[M] {
	var q Messages[M]
	for _, b := range bodies {
		q.publish(b)
	}
	f := NewFake(name, q).Tick(showsAgain, (*Messages[M]).showAgain)
	f.base.Queue = func(data any) fake.Queue { return backlog[M]{&data.(*state[Messages[M]]).Data} }
	return Queue[M]{f}
}

const showsAgain = "makes a message visible again"

func (q *Messages[M]) showAgain() bool {
	if len(q.Hidden) == 0 {
		return false
	}
	q.Visible, q.Hidden = slices.Concat(q.Hidden[:1], q.Visible), q.Hidden[1:]
	return true
}

// backlog is what the rules know of a queue.
type backlog[M any] struct{ *Messages[M] }

func (b backlog[M]) Len() (visible, hidden int) { return len(b.Visible), len(b.Hidden) }

func (b backlog[M]) ShowHidden() {
	b.Visible = slices.Concat(b.Hidden, b.Visible)
	b.Hidden = nil
}

func (q *Messages[M]) publish(body M) {
	q.Last++
	q.Visible = append(q.Visible, Delivery[M]{q.Last, body})
}

// Publish adds a message.
func (q Queue[M]) Publish(ctx context.Context, body M) error {
	body = value.Clone(body)
	return write(ctx, q.Fake, "Publish", func(q *Messages[M]) { q.publish(body) }, body)
}

// Receive returns the oldest visible message, and hides it. If there is none, it returns ErrEmpty,
// even if hidden messages can become visible again.
func (q Queue[M]) Receive(ctx context.Context) (Delivery[M], error) {
	return perform(ctx, q.Fake, "Receive", detached|fake.Receives, onData(func(q *Messages[M]) (Delivery[M], error) {
		if len(q.Visible) == 0 {
			return Delivery[M]{}, ErrEmpty
		}
		d := q.Visible[0]
		q.Visible, q.Hidden = q.Visible[1:], append(q.Hidden, d)
		return d, nil
	}))
}

// Delete removes a message that has been processed.
func (q Queue[M]) Delete(ctx context.Context, number int) error {
	return write(ctx, q.Fake, "Delete", func(q *Messages[M]) {
		is := func(d Delivery[M]) bool { return d.Number == number }
		q.Visible, q.Hidden = slices.DeleteFunc(q.Visible, is), slices.DeleteFunc(q.Hidden, is)
	}, number)
}
