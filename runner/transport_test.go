package runner

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
)

// The random choices of a link depend only on the seed, the sender and the receiver.
func TestFaultsAreSeeded(t *testing.T) {
	faults := Faults{Drop: 0.3, Duplicate: 0.2, DelayMin: time.Millisecond, DelayMax: 50 * time.Millisecond, Reorder: true}
	drawn := func(seed uint64, to model.ID) (copies []int, counts Injected) {
		f := faults
		f.Seed = seed
		link := newInjector(&Config{Self: 1, Faults: f}, to)
		now := time.Now()
		for range 2000 {
			all := link.copies(now)
			for _, at := range all {
				if d := at.Sub(now); d < f.DelayMin || d > f.DelayMax+3*link.roundTrip() {
					t.Fatalf("a delay of %s", d)
				}
			}
			copies = append(copies, len(all))
		}
		return copies, link.injected
	}
	first, counts := drawn(1, 2)
	if again, _ := drawn(1, 2); !slices.Equal(first, again) {
		t.Error("the same seed makes other choices")
	}
	for _, other := range []struct {
		seed uint64
		to   model.ID
	}{{2, 2}, {1, 3}} {
		if got, _ := drawn(other.seed, other.to); slices.Equal(first, got) {
			t.Errorf("%+v makes the same choices", other)
		}
	}
	lost, sent := 0, 0
	for _, n := range first {
		sent += n
		if n == 0 {
			lost++
		}
	}
	if counts.Dropped < 750 || counts.Dropped > 950 || lost < 5 || lost > 40 || counts.Duplicated < 320 || counts.Duplicated > 480 || counts.Delayed != sent {
		t.Errorf("of 2000 messages %d are lost: %+v", lost, counts)
	}
}

func TestAPartition(t *testing.T) {
	p := Partition{Groups: [][]model.ID{{1, 2}, {3}}, From: time.Second, To: 2 * time.Second}
	for _, c := range []struct {
		a, b      model.ID
		at        time.Duration
		separates bool
	}{
		{1, 3, time.Second, true},
		{3, 2, 1999 * time.Millisecond, true},
		{1, 3, 999 * time.Millisecond, false},
		{1, 3, 2 * time.Second, false},
		{1, 2, 1500 * time.Millisecond, false},
		{1, 4, 1500 * time.Millisecond, false},
	} {
		if got := p.separates(c.a, c.b, c.at); got != c.separates {
			t.Errorf("%d and %d are separated at %s: %t", c.a, c.b, c.at, got)
		}
	}
}

// A delayed or repeated message delays later ones, on every network. This takes at most a few round
// trips, and no timer.
func TestLinksKeepTheirOrder(t *testing.T) {
	overtaken := func(f Faults) (n int) {
		link := newInjector(&Config{Self: 1, Faults: f}, 2)
		now, last := time.Now(), time.Time{}
		for range 2000 {
			copies := link.copies(now)
			if len(copies) != 1 || copies[0].Sub(now) > 50*time.Millisecond {
				t.Fatalf("a message sent at %s goes out at %s", now, copies)
			}
			if copies[0].Before(last) {
				n++
			}
			last, now = copies[0], now.Add(time.Millisecond)
		}
		return n
	}
	f := Faults{Drop: 0.05, DelayMin: time.Millisecond, DelayMax: 5 * time.Millisecond}
	if n := overtaken(f); n > 0 {
		t.Errorf("%d messages overtake the one before", n)
	}
	f.Reorder = true
	if n := overtaken(f); n < 100 {
		t.Errorf("only %d of 2000 messages overtake the one before", n)
	}
}

func TestConfigsThatMakeNoSense(t *testing.T) {
	sys := tills(t)
	fifo := sys
	fifo.Network, fifo.Lossy = model.Fifo, true
	for says, c := range map[string]Config{
		"there is no agent 7 to run":                              {System: sys, Self: 7},
		"the incarnation must be at least 0, not -1":              {System: sys, Self: 1, Incarnation: -1},
		`there is no timer "alarm": the timers of till are clear`: {System: sys, Self: 1, Timers: map[string]time.Duration{"alarm": 1}},
		`timer "clear": the duration must be positive, not -1ns`:  {System: sys, Self: 1, Timers: map[string]time.Duration{"clear": -1}},
		"the duration of timers must be positive, not -1ns":       {System: sys, Self: 1, Timer: -1},
		"drop: 1.5 is not a probability":                          {System: sys, Self: 1, Faults: Faults{Drop: 1.5}},
		"messages stay in order on a fifo network":                {System: fifo, Self: 1, Faults: Faults{Reorder: true}},
		"messages are not duplicated on a fifo network":           {System: fifo, Self: 1, Faults: Faults{Duplicate: 0.5}},
		"invalid delay: 2ns to 1ns":                               {System: sys, Self: 1, Faults: Faults{DelayMin: 2, DelayMax: 1}},
		"a partition of agent 9":                                  {System: sys, Self: 1, Faults: Faults{Partitions: []Partition{{Groups: [][]model.ID{{9}}, To: 1}}}},
		"invalid partition: from 0s to 0s":                        {System: sys, Self: 1, Faults: Faults{Partitions: []Partition{{}}}},
		"agent 1 has persistent state: set Data":                  {System: sys, Self: 1},
		"cannot use the folder /dev/null/x: ":                     {System: sys, Self: 1, Data: "/dev/null/x"},
	} {
		l := listener(t)
		c.Listener = l
		n, err := Start(c)
		if err == nil {
			n.Stop()
			t.Errorf("it runs; it should be refused: %s", says)
		} else if !strings.Contains(err.Error(), says) || strings.Contains(err.Error(), "\n") {
			t.Errorf("it is refused by %q, not for: %s", err, says)
		}
		if _, err := l.Accept(); err == nil {
			t.Error("the listener is open after a refusal")
		}
	}
}
