package engine

import (
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// Subscriber is a connection that has subscribed.
type Subscriber struct {
	Channels, Patterns []string // sorted

	// Pushed has all that the server has sent it. The connection knows how much of this it has got, so that
	// receiving changes nothing.
	Pushed []resp.Value
}

// IsSubscription reports whether Data.Subscribe executes a command.
func IsSubscription(name string) bool {
	return slices.Contains([]string{"SUBSCRIBE", "UNSUBSCRIBE", "PSUBSCRIBE", "PUNSUBSCRIBE"}, name)
}

// Subscribe executes SUBSCRIBE or its like for a connection, and pushes the replies. It returns the number of its subscriptions.
func (d *Data) Subscribe(connection string, args []string) (count int) {
	s := d.Subscribers[connection]
	kind, names := strings.ToLower(args[0]), args[1:]
	list := &s.Channels
	if kind[0] == 'p' {
		list = &s.Patterns
	}
	confirm := func(name resp.Value) {
		count = len(s.Channels) + len(s.Patterns)
		s.Pushed = append(s.Pushed, resp.List(resp.String(kind), name, resp.Int(int64(count))))
	}
	if len(names) == 0 {
		names = slices.Clone(*list)
	}
	if len(names) == 0 {
		confirm(resp.Nil(resp.Bulk, 2))
	}
	for _, name := range names {
		i, isSubscribed := slices.BinarySearch(*list, name)
		switch ends := strings.HasSuffix(kind, "unsubscribe"); {
		case ends && isSubscribed:
			*list = slices.Delete(*list, i, i+1)
		case !ends && !isSubscribed:
			*list = slices.Insert(*list, i, name)
		}
		confirm(resp.String(name))
	}
	d.Subscribers[connection] = s
	return count
}

func publish(r *run, args []string) resp.Value {
	channel, message := args[1], args[2]
	receivers := 0
	for connection, s := range r.data.Subscribers { //tidy:unordered each on its own
		before := len(s.Pushed)
		if slices.Contains(s.Channels, channel) {
			s.Pushed = append(s.Pushed, resp.Strings("message", channel, message))
		}
		for _, pattern := range s.Patterns {
			if matches(pattern, channel) {
				s.Pushed = append(s.Pushed, resp.Strings("pmessage", pattern, channel, message))
			}
		}
		receivers += len(s.Pushed) - before
		r.data.Subscribers[connection] = s
	}
	return resp.Int(int64(receivers))
}
