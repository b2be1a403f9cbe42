package rules

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
)

// A call through a connection stays open when the client's Read times out. Until the client reads again, the call is
// late, and so are those that follow it. Like a stray, a late call takes effect at any point, or never. Unlike a stray, it
// has an answer, which lets the connection go on.

// canBeLate reports whether an open call can still have a late effect.
func (p *Process) canBeLate(c process.Open) bool {
	return c.Late && p.Mark(c.Call).Answer == nil && !p.HasLost(c.Call)
}

// HasLateCall reports whether one of the open calls is late.
func (p *Process) HasLateCall() bool {
	return slices.ContainsFunc(p.Calls, func(c process.Open) bool { return c.Late })
}

// lateEffects appends the effects of late calls.
func (x execution) lateEffects(moves []Move) []Move {
	for i := range x.s.Processes {
		p := &x.s.Processes[i]
		for k, c := range p.Calls {
			if p.canBeLate(c) && !x.mustWait(p, c.Call) {
				moves = append(moves, Move{Kind: Effect, Process: i, Call: k})
			}
		}
	}
	return moves
}

// HasConnMoves reports whether the connections of a process can have moves that need not happen, and that change data.
func (r *Rules) HasConnMoves(s *State, i int) bool {
	return s.Processes[i].HasLateCall() || r.Left(s).Timeouts > 0 && execution{r, s}.lostSessions(nil, i) != nil
}

// When a session is closed, or its process crashes, the call that ends it becomes a stray. Unlike others, it arrives before
// time passes. A connection keeps its order, so the earlier strays of the session arrive before it, or never.
//
// A server can also end the session of a live client, as a fault. The client learns this from its next command, which fails.
// While a command is open, this fault is not needed: the command can fail instead, and that breaks its connection.

// EndsSession reports whether a stray is the end of a session.
func (s Stray) EndsSession() bool { return s.Call.Traits.Has(fake.EndsSession) }

// endSessions sends the ends of the sessions that are open after a history of a process, except those that stay.
func (x execution) endSessions(i int, n *history.Node, stay []*process.Call) {
	p := &x.s.Processes[i]
	for _, c := range n.Sessions {
		if x.s.Failure != nil || slices.Contains(stay, c) {
			continue
		}
		if p.HasLost(c) {
			p.setMark(Mark{Call: c})
			continue
		}
		end := Stray{Node: n, Call: c}
		if slices.ContainsFunc(x.s.Strays, end.sharesSession) || x.changesData(end) {
			x.addStray(n, c)
		}
	}
}

func (s Stray) sharesSession(other Stray) bool { return s.Call.Session == other.Call.Session }

// disconnects appends the ends of sessions that can arrive.
func (x execution) disconnects(moves []Move) []Move {
	for _, stray := range x.s.Strays {
		if stray.EndsSession() && !x.LateOutcome(stray, x.s.Data[stray.Call.Fake], x.s.Now).Waits(x.s.Data[stray.Call.Fake]) {
			moves = append(moves, Move{Kind: Land, Process: -1, Call: stray.Number})
		}
	}
	return moves
}

// lostSessions appends the faults in which a process loses a session that holds something, and has no open command.
func (x execution) lostSessions(moves []Move, i int) []Move {
	p := &x.s.Processes[i]
	for k, end := range p.Sessions {
		isBusy := slices.ContainsFunc(p.Calls, func(c process.Open) bool { return c.Session == end.Session })
		if isBusy || p.HasLost(end) || x.Table.Host.Fakes[end.Fake].KeepsSessions {
			continue
		}
		if x.changesData(Stray{Node: p.Node, Call: end}) {
			moves = append(moves, Move{Kind: Disconnect, Process: i, Call: k})
		}
	}
	return moves
}

func (x execution) loseSession(i, session int) {
	p := &x.s.Processes[i]
	end := p.Sessions[session]
	p.setMark(Mark{Call: end, Lost: true})
	x.addStray(p.Node, end)
}

// HasLost reports whether the server has ended the session of a call.
func (p *Process) HasLost(c *process.Call) bool {
	return slices.ContainsFunc(p.Marks, func(m Mark) bool { return m.Lost && m.Call.Session == c.Session })
}
