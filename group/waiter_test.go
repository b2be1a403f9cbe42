package group

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestWhenAProcessLeaves(t *testing.T) {
	type serves string // the process takes part in an attempt of this host
	var (
		a, b       = order{Host: "a"}, order{Host: "b"}
		endOfA     = order{Host: "a", End: true}
		endOfB     = order{Host: "b", End: true}
		refusal    = order{Refused: "it differs"} // as every release sends it
		moment     = 2 * lease
		longOutage = maxOutage - time.Minute
	)
	const stays, ends, givesUp = "stays", "<nil>", "the machine that started the search does not answer"
	for _, c := range []struct {
		name   string
		events []any
		want   string
	}{
		{"no host yet", []any{time.Hour}, stays},
		{"an outage", []any{a, longOutage}, stays},
		{"two outages", []any{a, longOutage, a, longOutage}, stays},
		{"an outage after a long attempt", []any{a, time.Hour, serves("a"), longOutage}, stays},
		{"a host that stays away", []any{a, maxOutage, moment}, givesUp},
		{"the end of its search", []any{a, b, serves("a"), endOfA}, ends},
		{"the end of the only search", []any{a, endOfA, a, moment}, ends},
		{"the end of one search", []any{a, b, endOfA, longOutage}, stays},
		{"the end of both searches", []any{a, b, endOfA, endOfB, moment}, ends},
		{"an end before the other answer", []any{endOfA}, stays},
		{"the end of a successor", []any{a, time.Minute, b, endOfB}, ends},
		{"another end while its host is away", []any{a, serves("a"), time.Minute, b, endOfB}, stays},
		{"a refusal", []any{refusal, moment}, "it differs"},
		{"a refusal before the other answer", []any{refusal}, stays},
		{"a refusal of another host", []any{refusal, a, longOutage, refusal}, stays},
	} {
		now := time.Unix(0, 0)
		w := newWaiter(Options{}, now)
		for _, event := range c.events {
			switch event := event.(type) {
			case order:
				w.hear(event, now)
			case serves:
				w.serve(string(event), now)
			case time.Duration:
				now = now.Add(event)
			}
		}
		got := stays
		if isDone, err := w.check(now); isDone {
			got = fmt.Sprint(err)
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestReservationExpires(t *testing.T) {
	now := time.Unix(0, 0)
	w := newWaiter(Options{}, now)
	for i, step := range []struct {
		after      time.Duration
		host, want string
	}{{0, "a", "a"}, {0, "b", "a"}, {lease, "a", "a"}, {lease, "b", "a"}, {lease, "b", "b"}} {
		now = now.Add(step.after)
		w.hear(order{Host: step.host, Reserves: true}, now)
		if got := w.reservation(now); got != step.want {
			t.Errorf("after step %d, %q has the reservation, want %q", i, got, step.want)
		}
	}
}

func TestEachOutageIsLoggedOnce(t *testing.T) {
	var log []string
	now := time.Unix(0, 0)
	w := newWaiter(Options{Log: func(text string) { log = append(log, text) }}, now)
	for range 2 {
		w.hear(order{Host: "a"}, now)
		for range 3 {
			now = now.Add(time.Minute)
			w.check(now)
		}
	}
	if len(log) != 2 || !strings.Contains(log[0], "ten minutes") {
		t.Errorf("the log is %q", log)
	}
}

func TestFailureOfOneHostSparesAnother(t *testing.T) {
	var l link
	l.failed.Store(5_000_000)
	for epoch, want := range map[uint32]bool{5_000_000: true, 4_999_999: true, 5_000_001: false, 1_000_000: false} {
		if l.hasFailed(epoch) != want {
			t.Errorf("hasFailed(%d) is %t", epoch, !want)
		}
	}
}

func TestOneOfTwoWaitingHostsGivesWay(t *testing.T) {
	ready := []visitor{{hello: hello{ID: "x", Host: "a"}}, {hello: hello{ID: "y", Host: "b"}}}
	ofFirst, _ := choose(ready, "a", 2)
	ofSecond, _ := choose(ready, "b", 2)
	if len(ofFirst) != 1 || len(ofSecond) != 0 {
		t.Errorf("the hosts ask for %q and %q", ofFirst, ofSecond)
	}
	if _, agreed := choose(ready, "b", 1); len(agreed) != 1 {
		t.Error("a host gives way although it has enough processes")
	}
}
