package pgdb

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb/internal/oracle"
	"github.com/jackc/pgx/v5/pgproto3"
)

// listener is a session that has sent LISTEN. What it has not got is lost with it.
type listener struct {
	channels []string // sorted
	queue    notifications
}

type notification struct {
	oracle.Notification
	isOwn bool
}

type notifications []notification

func (all notifications) String() string {
	var texts []string
	for _, n := range all {
		texts = append(texts, fmt.Sprintf("%s '%s'", n.Channel, shorten(n.Payload, maxValue)))
	}
	return strings.Join(texts, ", ")
}

func (all notifications) writeTo(out *bytes.Buffer) {
	for _, n := range all {
		sender := uint32(processID + 1)
		if n.isOwn {
			sender = processID
		}
		write(out, &pgproto3.NotificationResponse{PID: sender, Channel: n.Channel, Payload: n.Payload})
	}
}

// listen executes a request that has only LISTEN and UNLISTEN.
func (e *engine) listen(d *Data, name string, r request) answer {
	a := answer{status: oracle.Idle, holds: r.holds, notifications: d.take(name)}
	channels := d.listeners[name].channels
	for _, s := range r.statements {
		analysis := e.Analyze(s.SQL)
		channels = slices.DeleteFunc(channels, func(c string) bool { return c == analysis.Channel || analysis.Channel == "" })
		if analysis.Verb == oracle.Listen {
			channels = append(channels, analysis.Channel)
		}
		a.results = append(a.results, tagged(analysis))
	}
	slices.Sort(channels)
	d.setListener(name, listener{channels: channels})
	a.listens = len(channels) > 0
	return a
}

func (d *Data) setListener(name string, l listener) {
	if d.listeners == nil {
		d.listeners = map[string]listener{}
	}
	d.listeners[name] = l
	if len(l.channels) == 0 {
		delete(d.listeners, name)
	}
	if len(d.listeners) == 0 {
		d.listeners = nil
	}
}

// channels returns those to which any session listens, sorted.
func (d *Data) channels() (all []string) {
	for l := range maps.Values(d.listeners) {
		all = append(all, l.channels...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// notify queues what the commit of a session has sent.
func (d *Data) notify(sender string, sent []oracle.Notification) {
	for name, l := range d.listeners { //tidy:unordered each listener is changed on its own
		for _, n := range sent {
			if slices.Contains(l.channels, n.Channel) {
				l.queue = append(l.queue, notification{n, name == sender})
			}
		}
		d.listeners[name] = l
	}
}

// take removes the queue of a session.
func (d *Data) take(name string) notifications {
	l := d.listeners[name]
	d.setListener(name, listener{channels: l.channels})
	return l.queue
}

// push passes on notifications until the client sends its next request. The wait can be given up, so another call takes them.
func (c *conn) push(ctx context.Context, out *bytes.Buffer) error {
	hasQueue := func(d *Data, name string) bool { return len(d.listeners[name].queue) > 0 }
	for idle := service.UntilWrite(ctx); idle.Err() == nil; idle = service.UntilWrite(ctx) {
		var taken notifications
		err := c.link.wait(idle, "waits for a notification", hasQueue)
		if err == nil {
			taken, err = c.link.receive(ctx)
		}
		taken.writeTo(out)
		switch {
		case errors.Is(err, service.ErrWait): // outside of a search
			time.Sleep(time.Millisecond)
		case err != nil && !errors.Is(err, context.Canceled):
			return hangUp(out, nil, nil, err)
		}
	}
	return nil
}
