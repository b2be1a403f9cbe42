package reference

import (
	"context"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/internal/fake"
)

// Fakes makes the calls of a service. Both this package and a test of package service provide one.
type Fakes func(ctx context.Context, r Request) (int, error)

// Request is a call of a cell, or of the queue.
type Request struct {
	Method string
	Arg    int
	Site   int // differs between the open calls of an attempt, and orders them

	// The rest is for cells only.
	Cell   int
	Traits fake.Traits         // for the search; the reference ignores them
	Waits  func(cell int) bool // it would return ErrWait; or nil
	Do     func(cell *int) (int, error)
}

// The methods of the queue.
const (
	Publish = "Publish"
	Receive = "Receive" // returns the number of a message
	Delete  = "Delete"  // takes it
)

// Queue is the data of the queue. Each rune is the number of a message.
type Queue struct {
	Visible, Hidden string
	Last            int
}

func (q Queue) len() int { return len([]rune(q.Visible + q.Hidden)) }

func (q *Queue) publish() {
	q.Last++
	q.Visible += string(rune(q.Last))
}

func (q *Queue) receive() (int, error) {
	if q.Visible == "" {
		return 0, fake.ErrEmpty
	}
	m := []rune(q.Visible)[0]
	q.delete(m)
	hidden := append([]rune(q.Hidden), m)
	slices.Sort(hidden)
	q.Hidden = string(hidden)
	return int(m), nil
}

func (q *Queue) delete(m rune) {
	q.Visible = strings.ReplaceAll(q.Visible, string(m), "")
	q.Hidden = strings.ReplaceAll(q.Hidden, string(m), "")
}

func (q *Queue) show(messages string) {
	for _, m := range messages {
		q.delete(m)
	}
	q.Visible = messages + q.Visible
}

func (r *Request) mustWait(s State) bool { return r.Waits != nil && r.Waits(s.Cells[r.Cell]) }

func (r *Request) apply(s *State) (int, error) {
	switch r.Method {
	case Publish:
		s.Queue.publish()
	case Receive:
		return s.Queue.receive()
	case Delete:
		s.Queue.delete(rune(r.Arg))
	default:
		return r.Do(&s.Cells[r.Cell])
	}
	return 0, nil
}

func (r *Request) changes(s State) bool {
	after := s
	if !r.mustWait(s) {
		r.apply(&after)
	}
	return after != s
}
