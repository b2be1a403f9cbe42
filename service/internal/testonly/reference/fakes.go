package reference

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
)

// Fakes makes the calls of a service. Both this package and a test of package service provide one.
type Fakes interface {
	Call(ctx context.Context, r Request) (int, error)
	Connect(ctx context.Context, cell int, end func(c *Cell, session string)) Session
}

// Cell is the data of a cell. Only commands see more than its value.
type Cell struct {
	Value   int
	Holder  string // the name of a session, or empty
	Expires time.Duration
}

// Anonymous returns the cell without the name of its holder, which depends on the way to a state.
func (c Cell) Anonymous() Cell {
	if c.Holder != "" {
		c.Holder = "held"
	}
	return c
}

// Clock returns the time, truncated to a resolution.
type Clock = func(resolution time.Duration) time.Time

func clock(resolution time.Duration) time.Time { return time.Now().Truncate(resolution) }

// Request is a call of a cell, or of the queue.
type Request struct {
	Method string
	Arg    int
	Site   int // differs between the calls of an attempt

	// The rest is for cells only.
	Cell   int
	Traits fake.Traits         // for package service; the reference ignores them
	Waits  func(cell int) bool // it would return ErrWait; or nil
	Do     func(cell *int) (int, error)

	// Command replaces Waits and Do. It has no side effects, and can return ErrWait and ErrContinue.
	Command func(c *Cell, now Clock) (int, error)
	Session Session // of a command, or nil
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

// Label returns the method, with the site if that is one of a cell.
func (r *Request) Label() string {
	if !r.isOfCell(r.Cell) {
		return r.Method
	}
	return fmt.Sprint(r.Method, "@", r.Site)
}

func (r *Request) isOfCell(cell int) bool {
	return r.Cell == cell && r.Method != Publish && r.Method != Receive && r.Method != Delete
}

func (r *Request) mustWait(s State) bool {
	if r.Command == nil {
		return r.Waits != nil && r.Waits(s.Cells[r.Cell].Value)
	}
	after := s
	_, err := r.apply(&after)
	return errors.Is(err, fake.ErrWait) || errors.Is(err, fake.ErrContinue) && after == s
}

func (r *Request) apply(s *State) (int, error) {
	switch r.Method {
	case Publish:
		s.Queue.publish()
	case Receive:
		return s.Queue.receive()
	case Delete:
		s.Queue.delete(rune(r.Arg))
	default:
		if r.Command != nil {
			return r.Command(&s.Cells[r.Cell], clock)
		}
		return r.Do(&s.Cells[r.Cell].Value)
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
