package pgdb

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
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

// subscription is a LISTEN or an UNLISTEN.
type subscription struct {
	channel string // empty for all
	isOn    bool
}

// subscriptionsOf returns those among some statements.
func (e *engine) subscriptionsOf(statements []statement) (all []subscription) {
	for _, s := range statements {
		if a := e.Analyze(s.SQL); a.IsAboutChannels() && !s.OnlyDescribe {
			all = append(all, subscription{a.Channel, a.Verb == oracle.Listen})
		}
	}
	return all
}

// subscribe changes the channels of a session. Its queue keeps only what it still listens to.
func (d *Data) subscribe(name string, changes []subscription) {
	l := d.listeners[name]
	for _, s := range changes {
		l.channels = slices.DeleteFunc(l.channels, func(c string) bool { return c == s.channel || s.channel == "" })
		if s.isOn {
			l.channels = append(l.channels, s.channel)
		}
	}
	slices.Sort(l.channels)
	l.queue = slices.DeleteFunc(l.queue, func(n notification) bool { return !slices.Contains(l.channels, n.Channel) })
	d.setListener(name, l)
}

// listen executes a request that has only LISTEN and UNLISTEN, outside of a transaction. That needs no server.
func (e *engine) listen(d *Data, name string, r request) answer {
	a := answer{status: oracle.Idle, holds: r.holds, notifications: d.take(name)}
	for _, s := range r.statements {
		a.results = append(a.results, tagged(e.Analyze(s.SQL)))
	}
	d.subscribe(name, r.subscriptions)
	a.listens = d.isListening(name)
	return a
}

// In a transaction, LISTEN and UNLISTEN take effect at the commit, unless a savepoint has undone them. So does NOTIFY. The server
// thus gets a NOTIFY in their place, with their index in request.subscriptions, and its commit tells which are left.
const standInChannel = "caulk subscriptions"

// standIn returns that NOTIFY for the next statement.
func (x *execution) standIn() statement {
	index := len(x.subscriptions) - len(x.subscriptionsOf(x.statements[len(x.results):]))
	return statement{SQL: fmt.Sprintf(`NOTIFY "%s", '%d'`, standInChannel, index)}
}

// channelsAtCommit returns those whose notifications somebody can get, sorted.
func (x *execution) channelsAtCommit() (all []string) {
	for l := range maps.Values(x.data.listeners) {
		all = append(all, l.channels...)
	}
	for _, s := range x.subscriptions {
		all = append(all, standInChannel)
		if s.isOn {
			all = append(all, s.channel)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// deliver handles what a commit has sent. The session's own channels change first.
func (x *execution) deliver(sent []oracle.Notification) {
	var changes []subscription
	for _, n := range sent {
		index, err := strconv.Atoi(n.Payload)
		if err == nil && n.Channel == standInChannel {
			changes = append(changes, x.subscriptions[index])
		}
	}
	if changes != nil {
		x.data.subscribe(x.name, changes)
	}
	x.data.notify(x.name, sent)
}

func (d *Data) isListening(name string) bool { return len(d.listeners[name].channels) > 0 }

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
