package redisdb

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/redisdb/internal/engine"
	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// subscription is a connection from its first SUBSCRIBE until it has no channel left. It is a session, so the server forgets
// it, and the messages that it has not got, when the connection ends.
type subscription struct {
	*conn
	session  *service.Session
	received int // of engine.Subscriber.Pushed

	hasPinged bool // since all requests have last been answered
}

// pushes is the answer to a call of a subscription.
type pushes struct {
	values []resp.Value
	isLast bool
}

func (p pushes) String() string {
	if len(p.values) == 0 {
		return "no message"
	}
	return fmt.Sprint(p.values)
}

// cursor is the argument of a call of a subscription. Paths show only the words.
type cursor struct {
	words    []string
	received int
}

func (c cursor) String() string { return strings.Join(quoteAll(c.words), " ") }

// subscribed answers a command that starts a subscription, or that comes during one.
func (c *conn) subscribed(ctx context.Context, args []string, out *bytes.Buffer) error {
	switch name := args[0]; {
	case len(args) == 1 && (name == "SUBSCRIBE" || name == "PSUBSCRIBE"), len(args) > 2 && name == "PING":
		out.Write(engine.WrongArity(name).Append(nil))
		return nil
	case name == "PING":
		return c.subscription.ping(ctx, args, out)
	case !engine.IsSubscription(name):
		return c.db.refuse(ctx, "the command "+resp.Quote(name)+" on a connection that has subscribed is not supported")
	}
	if c.subscription == nil {
		forget := func(d *Data, session string, _ service.Clock) error {
			delete(d.content.Subscribers, session)
			return nil
		}
		c.subscription = &subscription{conn: c, session: service.NewSession(ctx, c.db.Fake, forget)}
	}
	return c.subscription.call(ctx, args, out)
}

// call executes a command, and writes all that the server has pushed until then. "receives" waits until there is something.
func (s *subscription) call(ctx context.Context, args []string, out *bytes.Buffer) error {
	name, session, received := args[0], s.session.Name(), s.received
	do := func(d *Data, _ service.Clock) (p pushes, err error) {
		if engine.IsSubscription(name) {
			p.isLast = d.content.Subscribe(session, args) == 0
		}
		p.values = d.content.Subscribers[session].Pushed[received:]
		if name == receives && len(p.values) == 0 {
			err = service.ErrWait
		}
		return p, err
	}
	p, err := service.Command[Data, pushes]{
		Name: name, Args: []any{cursor{args[1:], received}}, Session: s.session, ReadOnly: !engine.IsSubscription(name), Do: do,
	}.Send(ctx, s.db.Fake)
	if err != nil {
		return err
	}
	s.received += len(p.values)
	for _, v := range p.values {
		if s.protocol == 3 {
			v.Kind = resp.Push
		}
		if v.Items[1].Nil {
			v.Items[1] = resp.Nil(resp.Bulk, s.protocol)
		}
		out.Write(v.Append(nil))
	}
	if p.isLast {
		s.unsubscribe()
	}
	return nil
}

const receives = "receives"

// ping is a call, because its reply comes after the messages that have been published before. Those that have queued up
// share one: a client that does not wait for the replies sends thousands while its loop is parked.
func (s *subscription) ping(ctx context.Context, args []string, out *bytes.Buffer) error {
	if !s.hasPinged {
		err := s.call(ctx, args, out)
		if err != nil {
			return err
		}
		s.hasPinged = true
	}
	reply := resp.Strings("pong", strings.Join(args[1:], ""))
	if s.protocol == 3 && len(args) == 1 {
		reply = resp.Value{Kind: resp.Status, Text: "PONG"}
	} else if s.protocol == 3 {
		reply = resp.String(args[1])
	}
	out.Write(reply.Append(nil))
	return nil
}

// push passes on messages until the client sends another command.
func (s *subscription) push(ctx context.Context, out *bytes.Buffer) error {
	s.hasPinged = false
	for idle := service.UntilWrite(ctx); idle.Err() == nil; idle = service.UntilWrite(ctx) {
		err := s.call(idle, []string{receives}, out)
		switch {
		case errors.Is(err, service.ErrWait): // outside of a search
			time.Sleep(time.Millisecond)
		case err != nil && !errors.Is(err, context.Canceled):
			return err
		}
	}
	return nil
}

// unsubscribe ends the subscription of a connection, if it has one.
func (c *conn) unsubscribe() {
	if c.subscription != nil {
		c.subscription.session.Close()
		c.subscription = nil
	}
}
