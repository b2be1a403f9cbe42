// Package stream is a stream of events from one process to another, over a connection
// that may break: matrix-org/synapse, pull request 7427, "Fix lost events on replication
// reconnection" (2020).
package stream

import (
	"fmt"
	"strings"

	"github.com/caulk-go/caulk/model"
)

const doc = `Agent 1 writes events to a database, and streams them to a worker, agent 2, over
a TCP connection. When the connection breaks, the events on it are lost, and the
next ones go out on a new connection.

Events are numbered. The worker sees from the number of the next event that it
missed some, and fetches them.

stream-gap accepts every event that is newer than the last one. This is correct
only while the connection stays up.

Labels: how many events were written; which the worker has seen.`

// Algorithms lists the stream, followed by its broken twin.
func Algorithms() []model.Algorithm {
	return []model.Algorithm{
		entry("stream", "events over a connection that may break: the worker fetches the events that it missed", "", worker{}),
		entry("stream-gap", "stream whose worker does not look for missed events",
			"the connection breaks, and the event that was sent on it is lost: the worker continues with the next one", worker{gaps: true}),
	}
}

func entry(name, summary, bug string, w worker) model.Algorithm {
	a := model.Algorithm{
		Name: name, Summary: summary, Doc: doc, Bug: bug, Twins: []string{"stream-gap"},
		Source: `matrix-org/synapse, pull request 7427, "Fix lost events on replication reconnection" (2020)`,
		Params: []model.Param{{Name: "events", Doc: "how many events are written", Default: 3, Min: 1, Max: 9, IsSize: true}},
		Make: func(c model.Config) model.System {
			events := c.Params["events"]
			return model.System{
				Agents:  []model.Node{model.Named("writer", model.Of(writer{events})), model.Named("worker", model.Of(w))},
				Network: model.TCP,
				Properties: []model.Property{nothingMissed(), model.Sometimes("all are seen", func(v model.View) bool {
					return len(model.StateOf[Seen](v, 2).Events) == events
				})},
				Bodies: []any{Event{}, Fetch{}},
			}
		},
	}
	if bug != "" {
		a.Twins, a.BugFlags = []string{"stream"}, "--max-disconnects 1"
	}
	return a
}

// Message is a message between the writer and the worker.
type Message = model.Message[any]

// The messages.
type (
	// Event is the event with that number, from 1 on.
	Event struct{ Number int }

	// Fetch requests all events after the given one.
	Fetch struct{ After int }
)

// Written is the state of the writer: how many events are in the database.
type Written struct{ Events int }

type writer struct{ events int }

func (writer) Fresh(model.ID, []model.ID, int) (Written, []Message) { return Written{}, nil }

// Actions lets the writer write an event and stream it.
func (w writer) Actions() []model.Action[Written, any] {
	return []model.Action[Written, any]{{Name: "write", Kind: model.Input, Do: func(s Written) (Written, []Message, bool) {
		s.Events++
		return s, s.after(s.Events - 1), s.Events <= w.events
	}}}
}

// Receive streams again what the worker has missed.
func (writer) Receive(s Written, m Message) (Written, []Message) {
	return s, s.after(m.Body.(Fetch).After)
}

func (s Written) after(last int) (sent []Message) {
	for n := last + 1; n <= s.Events; n++ {
		sent = append(sent, Message{To: 2, Body: Event{n}})
	}
	return sent
}

func (writer) Label(s Written) string { return fmt.Sprint(s.Events) }

// Seen is the state of the worker: the events that it has seen, in order.
type Seen struct{ Events []int }

type worker struct {
	gaps bool // the bug: it does not detect gaps
}

func (worker) Fresh(model.ID, []model.ID, int) (Seen, []Message) { return Seen{}, nil }

// Receive handles the next event. A gap in the numbers shows that events were missed.
func (w worker) Receive(s Seen, m Message) (Seen, []Message) {
	last, n := 0, m.Body.(Event).Number
	if len(s.Events) > 0 {
		last = s.Events[len(s.Events)-1]
	}
	switch {
	case n <= last:
		return s, nil // it was fetched twice
	case n > last+1 && !w.gaps:
		return s, []Message{{To: 1, Body: Fetch{last}}}
	}
	s.Events = append(s.Events, n)
	return s, nil
}

func (worker) Label(s Seen) string {
	return "[" + strings.Trim(strings.ReplaceAll(fmt.Sprint(s.Events), " ", ""), "[]") + "]"
}

func nothingMissed() model.Property {
	p := model.Always("nothing is missed", func(v model.View) error {
		for i, n := range model.StateOf[Seen](v, 2).Events {
			if n != i+1 {
				return fmt.Errorf("the worker has seen event %d, but not event %d", n, i+1)
			}
		}
		return nil
	})
	p.Doc = "the worker has seen all events up to the last one that it has seen"
	return p
}
