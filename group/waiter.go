package group

import (
	"errors"
	"maps"
	"time"
)

const (
	// maxOutage is how long a process waits for a host that has stopped answering.
	maxOutage = 10 * time.Minute

	// lease is how long a hello or a reservation counts, and how long the hosts have to answer a hello.
	lease = 5 * helloEvery
)

// waiter decides for a process that has joined which host it works for, and when it leaves. It reads no clock.
//
// Every host with the secret receives the hellos of the process. So a host
// reserves the process before an attempt. And the end or the refusal of one host does not send the
// process away from another.
type waiter struct {
	options Options

	began    time.Time
	answered time.Time // the first message of any host
	heard    time.Time // the last message of a host that accepts the process
	isWarned bool      // the user knows about the present silence

	running map[string]time.Time // the hosts that accept the process and have not ended, with their last messages
	ended   map[string]bool      // by host
	refusal string

	reserver string // the last host that has reserved the process
	reserved time.Time
	served   string // the last host in whose search the process has taken part
}

func newWaiter(o Options, now time.Time) *waiter {
	return &waiter{options: o, began: now, running: map[string]time.Time{}, ended: map[string]bool{}}
}

// hear records a message of a host.
func (w *waiter) hear(o order, now time.Time) {
	if w.answered.IsZero() {
		w.answered = now
	}
	switch {
	case o.End:
		w.ended[o.Host] = true
		// This message has arrived, so a host that is silent now has probably failed. Only the host
		// that has used the process is worth waiting for.
		maps.DeleteFunc(w.running, func(host string, heard time.Time) bool {
			hasFailed := host != w.served && now.Sub(heard) > patience/5
			return host == o.Host || hasFailed
		})
	case o.Refused != "":
		w.refusal = o.Refused
	case !w.ended[o.Host]: // a host that closes still answers hellos
		w.running[o.Host] = now
		w.heard, w.isWarned = now, false
		holder := w.reservation(now)
		if o.Reserves && (holder == "" || holder == o.Host) {
			w.reserver, w.reserved = o.Host, now
		}
	}
}

// serve records the end of an attempt of a host. That host has the first choice for its next attempt.
func (w *waiter) serve(host string, now time.Time) {
	w.served = host
	w.heard, w.reserved = now, now
}

// reservation returns the host that has reserved the process, or "".
func (w *waiter) reservation(now time.Time) string {
	if now.Sub(w.reserved) > lease {
		return ""
	}
	return w.reserver
}

// check reports whether the process leaves, and with which error. It tells the user about a long silence.
func (w *waiter) check(now time.Time) (isDone bool, err error) {
	isUnwanted := len(w.running) == 0 && now.Sub(w.answered) > lease
	switch {
	case w.served != "" && w.ended[w.served]:
		return true, nil
	case !isUnwanted:
	case len(w.ended) > 0:
		return true, nil
	case w.refusal != "":
		return true, errors.New(w.refusal)
	}
	if w.heard.IsZero() {
		if now.Sub(w.began) > patience/3 {
			w.warn("still waiting: check that the search is running, and that it has the same NATS server and secret")
		}
		return false, nil
	}
	switch silence := now.Sub(w.heard); {
	case silence > maxOutage:
		return true, errors.New("the machine that started the search does not answer")
	case silence > patience:
		w.warn("the machine that started the search does not answer; trying to join again for ten minutes")
	}
	return false, nil
}

func (w *waiter) warn(text string) {
	if !w.isWarned {
		w.options.log(text)
	}
	w.isWarned = true
}
