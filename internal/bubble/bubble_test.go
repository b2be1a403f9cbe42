package bubble

import (
	"errors"
	"fmt"
	"math/rand"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func open(t *testing.T) *Runtime {
	rt, err := Open(t, time.Minute, func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(rt.Close)
	return rt
}

func TestClockStandsStillBetweenFunctions(t *testing.T) {
	b := open(t).New()
	var now time.Duration
	inside := false
	b.Do(func() { <-time.After(time.Hour) })
	clean, err := b.Close(func() {
		now = Offset(time.Now())
		inside = Inside()
	})
	if now != time.Hour || !inside || Inside() || !clean || err != nil {
		t.Errorf("time %v, inside %t, clean %t, error %v", now, inside, clean, err)
	}
}

func TestTicks(t *testing.T) {
	const want = 10_000
	var got float64
	open(t).New().Close(func() {
		got = Ticks(func() {
			for range want {
				<-time.After(time.Second)
			}
		})
	})
	if got < want*0.8 || got > want*1.25 {
		t.Errorf("%.0f ticks, want about %d", got, want)
	}
}

func TestLeak(t *testing.T) {
	clean, err := open(t).New().Close(func() { go func() { select {} }() })
	if clean || err != nil {
		t.Errorf("clean %t, error %v", clean, err)
	}
}

func TestMutex(t *testing.T) {
	t.Setenv("GODEBUG", "tracebacklabels=1")
	b := open(t).New()
	var mu sync.Mutex
	var blocked Blocked
	err := b.Do(func() {
		NewLabel()
		mu.Lock()
		go mu.Lock()
		go func() { <-time.After(time.Second) }()
		blocked, _ = Settle()
	})
	if err != nil || blocked != (Blocked{Locked: 1, Waiting: 1}) {
		t.Errorf("%+v, %v", blocked, err)
	}
	err = b.Do(synctest.Wait)
	if !errors.Is(err, ErrMutex) {
		t.Errorf("synctest.Wait ends with %v", err)
	}
}

func TestChannelFromOutside(t *testing.T) {
	c := make(chan int)
	err := open(t).New().Do(func() { <-c })
	if err == nil || !strings.Contains(err.Error(), "made outside of New (bubble_test.go:") {
		t.Errorf("the error is %v", err)
	}
}

func TestOutputAndRandomNumbers(t *testing.T) {
	rt := open(t)
	if rt.UsedRandom() {
		t.Error("random numbers were used before any")
	}
	first := rand.Int()
	if !rt.UsedRandom() {
		t.Error("math/rand was not noticed")
	}
	rt.ResetRandom()
	rt.UsedRandom()
	fmt.Fprintln(os.Stderr, rand.Int())
	lines := rt.Output.Take()
	if !slices.Equal(lines, []string{fmt.Sprint(first)}) || len(rt.Output.Take()) > 0 {
		t.Errorf("the output is %q, want %d once", lines, first)
	}
}
