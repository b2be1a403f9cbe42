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
	x       *Execution
	name    string
	process *process
	end     Request
	closed  bool // its end is on its way
	noticed bool // takeStock has seen that it has ended
	lost    bool // the server has ended it
}

// Connect implements Fakes. Only a job can call it.
func (x client) Connect(ctx context.Context, cell int, end func(c *Cell, session string)) Session {
	a := ctx.Value(attemptKey{}).(*attempt)
	x.mu.Lock()
	defer x.mu.Unlock()
	p := a.process
	p.sessions[a.job]++
	local := 1 // the number of the job in its process
	if x.test.OneProcess {
		local += a.job.index
	}
	s := &session{x: x.Execution, name: fmt.Sprintf("%d.%d/%d.%d", p.index+1, p.life, local, p.sessions[a.job]), process: p}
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

func (s *session) Close() {
	s.x.mu.Lock()
	defer s.x.mu.Unlock()
	s.closed = true
	if s.process.ctx.Err() == nil {
		s.x.stopClock()
	}
}

// canBeLost reports whether the server can end the session although its client lives.
func (s *session) canBeLost() bool {
	x := s.x
	isBusy := slices.ContainsFunc(x.calls, func(c *call) bool { return c.Session == s })
	return !s.hasEnded() && !isBusy && s.end.changes(x.data)
}

func (s *session) lose() {
	s.closed = true
	s.lost = true
	s.noticed = true
}

// isLost reports whether the server has ended the session of a request.
func (r Request) isLost() bool { return r.Session != nil && r.Session.(*session).lost }

func (s *session) hasEnded() bool { return s.closed || s.process.ctx.Err() != nil }

// endsInVain reports whether a session has just ended with nothing to release, and with no call on its way.
func (s *session) endsInVain() bool {
	hasRequest := slices.ContainsFunc(s.x.requests, func(c *call) bool { return c.Session == s })
	return s.hasEnded() && !s.noticed && !hasRequest && !s.end.changes(s.x.data)
}

// takeStock looks at what the service has done, once the clock has stopped.
func (x *Execution) takeStock() {
	x.nameCalls()
	x.sessions = slices.DeleteFunc(x.sessions, (*session).endsInVain)
	for _, s := range x.sessions {
		s.noticed = s.hasEnded()
	}
}

// sessionEnds returns the ends of sessions, which are steps.
func (x *Execution) sessionEnds() (steps []move) {
	for i, s := range x.sessions {
		if !s.hasEnded() {
			continue
		}
		steps = add(steps, EndSession, s.name, func() {
			x.sessions = slices.Delete(x.sessions, i, i+1)
			x.requests = slices.DeleteFunc(x.requests, func(c *call) bool { return c.Session == s })
			s.end.apply(&x.data)
			x.pause = pause{}
		})
	}
	return steps
}
