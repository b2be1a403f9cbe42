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

func TestNextTimers(t *testing.T) {
	b := open(t).New()
	var got []string
	b.Close(func() {
		ticker := time.NewTicker(time.Minute)
		go func() {
			<-ticker.C
			<-ticker.C
		}()
		time.AfterFunc(90*time.Second, func() {})
		go func() { <-time.After(2 * time.Minute) }()
		for range 4 {
			synctest.Wait()
			at, count := b.NextTimers()
			got = append(got, fmt.Sprint(count, " at ", at))
			<-time.After(time.Until(Time(at)))
		}
	})
	if want := []string{"1 at 1m0s", "1 at 1m30s", "2 at 2m0s", "0 at 0s"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOriginalStreamsAreCapturedInBubbles(t *testing.T) {
	stdout, stderr := os.Stdout, os.Stderr
	before := *stdout
	rt := open(t)
	rt.New().Close(func() {
		fmt.Fprintln(stdout, "out")
		fmt.Fprintln(stderr, "error")
	})
	if got := rt.Output.Take(); !slices.Equal(got, []string{"out", "error"}) || *stdout != before {
		t.Errorf("%q is captured; the stream is restored: %t", got, *stdout == before)
	}
}

var stderrOfLogger = os.Stderr

func TestStderrIsCapturedWithJSON(t *testing.T) {
	before := os.Stderr
	t.Cleanup(func() { os.Stderr = before })
	os.Stderr = os.Stdout // as go test -json does
	rt := open(t)
	rt.New().Close(func() { fmt.Fprintln(stderrOfLogger, "error") })
	if got := rt.Output.Take(); !slices.Equal(got, []string{"error"}) {
		t.Errorf("%q is captured", got)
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

func TestIsIdle(t *testing.T) {
	var got []bool
	_, err := open(t).New().Close(func() {
		var mu sync.Mutex
		done := make(chan struct{})
		defer close(done)
		mu.Lock()
		go func() {
			mu.Lock()
			<-done
		}()
		for _, step := range []func(){func() {}, Yield, mu.Unlock, synctest.Wait} { // it is ready, waits for the mutex, is ready, and waits durably
			step()
			got = append(got, IsIdle())
		}
	})
	if err != nil || !slices.Equal(got, []bool{false, false, false, true}) {
		t.Errorf("%v, %v", got, err)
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
