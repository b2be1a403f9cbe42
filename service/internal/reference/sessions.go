package reference

import (
	"context"
	"fmt"
	"slices"
)

// Session is a connection to a cell.
type Session interface {
	Name() string
	Close()
}

type session struct {
	x       *execution
	name    string
	process *process
	end     Request
	closed  bool // its end is on its way
	noticed bool // settle has seen that it has ended
	lost    bool // the server has ended it
}

// Connect implements Fakes.
func (x client) Connect(ctx context.Context, cell int, end func(c *Cell, session string)) Session {
	a := ctx.Value(attemptKey{}).(*attempt)
	x.mu.Lock()
	defer x.mu.Unlock()
	a.sessions++
	s := &session{x: x.execution, name: fmt.Sprintf("%d.%d", a.number, a.sessions), process: a.process}
	s.end = Request{Cell: cell, Command: func(c *Cell, _ Clock) (int, error) {
		end(c, s.name)
		return 0, nil
	}}
	if a.process.ctx.Err() == nil {
		x.sessions = append(x.sessions, s)
	}
	return s
}

func (s *session) Name() string { return s.name }

func (s *session) Close() { s.x.report(s.process, func() { s.closed = true }) }

// canBeLost reports whether the server can end the session although its client lives.
func (s *session) canBeLost() bool {
	x := s.x
	isBusy := slices.ContainsFunc(x.calls, func(c *call) bool { return c.Session == s })
	return !s.hasEnded() && !isBusy && s.end.changes(x.data)
}

func (s *session) lose() {
	s.closed = true
	s.lost = true
}

// isLost reports whether the server has ended the session of a request.
func (r Request) isLost() bool { return r.Session != nil && r.Session.(*session).lost }

func (s *session) hasEnded() bool { return s.closed || s.process.ctx.Err() != nil }

// endsInVain reports whether a session has just ended with nothing to release, and with no call on its way.
func (s *session) endsInVain() bool {
	hasStray := slices.ContainsFunc(s.x.strays, func(c *call) bool { return c.Session == s })
	return s.hasEnded() && !s.noticed && !hasStray && !s.end.changes(s.x.data)
}

// disconnects returns the ends of sessions, which are steps.
func (x *execution) disconnects() (steps []func()) {
	for i, s := range x.sessions {
		if !s.hasEnded() {
			continue
		}
		steps = append(steps, func() {
			x.sessions = slices.Delete(x.sessions, i, i+1)
			x.strays = slices.DeleteFunc(x.strays, func(c *call) bool { return c.Session == s })
			s.end.apply(&x.data)
			x.rest = rest{}
		})
	}
	return steps
}
