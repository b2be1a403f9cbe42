package random

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/testonly/reference"
)

// The calls that are always commands.
const (
	double  op = "double"  // cell++; ErrContinue if it is then odd
	mark    op = "mark"    // cell = the fake's time, in units of its resolution
	keep    op = "keep"    // cell = n, until OnTime removes it after 30 s
	acquire op = "acquire" // ErrWait while another session holds the cell
	commit  op = "commit"  // mix, and release the cell; an error if the session does not hold it
	update  op = "update"  // acquire, ErrContinue, and commit
)

// connect runs its body in a session. It closes that, unless it is detached.
const connect op = "connect"

var errBusy = errors.New("busy")

// taken is errTaken as the answer of a command.
const taken = -1

func (g *goroutine) connect(ctx context.Context, s statement) {
	g.session = g.fakes.Connect(ctx, s.cell, rollBack)
	g.err = g.run(ctx, s.body)
	if !s.detached {
		g.session.Close()
	}
	g.session = nil
}

// rollBack leaves a trace, which reveals when it has run.
func rollBack(c *reference.Cell, session string) {
	if c.Holder == session {
		c.Holder = ""
		mix.apply(&c.Value, 3)
	}
}

func removeExpired(c *reference.Cell, now reference.Clock) {
	if c.Expires != 0 && now(time.Millisecond).Sub(epoch) >= c.Expires {
		c.Value = 0
		c.Expires = 0
	}
}

// asCommand returns a request for the statement as a command.
func (s statement) asCommand(arg int, session reference.Session) reference.Request {
	r := reference.Request{Method: string(s.op), Arg: arg, Site: s.site, Cell: s.cell, Session: session}
	if s.op == get {
		r.Traits = fake.ReadOnly
	}
	name := ""
	if session != nil {
		name = session.Name()
	}
	o := s.op
	r.Command = func(c *reference.Cell, now reference.Clock) (int, error) {
		answer, err := o.command(c, arg, name, now)
		if errors.Is(err, errTaken) {
			return taken, nil
		}
		return answer, err
	}
	return r
}

func (o op) command(c *reference.Cell, arg int, session string, now reference.Clock) (int, error) {
	switch o {
	case await:
		if c.Value == 0 {
			c.Value = hashes // ErrWait must undo this
			return 0, fake.ErrWait
		}
	case double:
		c.Value = (c.Value + 1) % values
		if c.Value%2 == 1 {
			return 0, fake.ErrContinue
		}
	case mark:
		c.Value = int(now(time.Duration(arg)).Sub(epoch).Microseconds() % 1_000_000_007)
	case keep:
		c.Value = arg
		c.Expires = now(time.Second).Sub(epoch) + 30*time.Second
	case acquire, update:
		switch {
		case c.Holder != "" && c.Holder != session:
			return 0, fake.ErrWait
		case o == acquire:
			c.Holder = session
		case c.Holder == "":
			c.Holder = session
			return 0, fake.ErrContinue
		default:
			return commit.command(c, arg, session, now)
		}
	case commit:
		if c.Holder != session {
			return 0, errTaken
		}
		c.Holder = ""
		return mix.apply(&c.Value, arg)
	}
	return o.apply(&c.Value, arg)
}

// command returns a call that only a command can be. A write can follow, which shows what its stray does.
func (g *generator) command() []statement {
	s := g.call(pick(g, double, double, await, mark, mark, keep))
	switch {
	case g.onTime && g.percent(60):
		s.op = keep
	case s.op == keep && !g.onTime:
		s.op = mark
	}
	s.command = true
	s.exact = true
	switch s.op {
	case keep:
		s.cell = 0
	case mark:
		s.n = int(pick(g, time.Microsecond, time.Millisecond, time.Second, time.Minute))
	}
	if s.op != double && s.op != await || g.percent(30) {
		return []statement{s}
	}
	s.checked = false
	if s.op == await { // it gives up after a rest, without a fault
		s.delay = 5 * time.Second
	}
	write := g.call(set)
	write.cell = s.cell
	write.n = 2
	return []statement{s, write}
}

// session returns a statement that connects, and sends some commands.
func (g *generator) session() statement {
	s := statement{op: connect, cell: pick(g, 0, 0, 1), detached: g.percent(20), checked: g.percent(70)}
	for _, o := range pick(g, []op{acquire, commit}, []op{acquire}, []op{update}, []op{mix}, []op{mix}, []op{await}) {
		c := g.call(o)
		c.cell = s.cell
		c.command = true
		c.exact = true
		s.body = append(s.body, c)
	}
	if g.timers && g.percent(30) {
		s.body = slices.Insert(s.body, 1, g.sleep()) // the session can be lost meanwhile
	}
	return s
}
