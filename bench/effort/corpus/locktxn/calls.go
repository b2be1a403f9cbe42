package locktxn

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// call is a request that awaits its reply.
type call struct {
	To      model.ID
	Request any
	Lock    Lock // the lock that the request helps to resolve, if any
	Blocked any  // the request that has met this lock, if any
}

// calls contains the open calls of a client or the collector.
type calls struct {
	Last    int
	Open    map[int]call
	Retries int
}

// hold registers a call, which the next retry sends.
func (c *calls) hold(next call) {
	c.Last++
	c.Open = maps.Clone(c.Open)
	c.Open[c.Last] = next
}

func (c *calls) send(next call) []message {
	c.hold(next)
	return model.Send(next.To, packet{c.Last, next.Request})
}

// take closes the call that a reply answers. It returns false for a late or repeated reply.
func (c *calls) take(m message) (call, bool) {
	answered, ok := c.Open[m.Body.Call]
	c.Open = maps.Clone(c.Open)
	delete(c.Open, m.Body.Call)
	return answered, ok
}

func (c *calls) resend() (sent []message) {
	c.Retries++
	for _, id := range slices.Sorted(maps.Keys(c.Open)) {
		sent = append(sent, message{To: c.Open[id].To, Body: packet{id, c.Open[id].Request}})
	}
	return sent
}

func (c *calls) reset() { *c = calls{Last: c.Last, Open: map[int]call{}} }

// resolution returns the call that commits a lock at a timestamp, or rolls it back if the timestamp is 0.
func (c config) resolution(l Lock, at TS, blocked any) call {
	next := call{To: c.storeOf(l.Key), Request: commit{l.Key, l.Start, at}, Lock: l, Blocked: blocked}
	if at == 0 {
		next.Request = undo{l.Key, l.Primary, l.Start}
	}
	return next
}
