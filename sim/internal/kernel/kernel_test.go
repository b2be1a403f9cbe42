package kernel

import (
	"testing"
	"time"
)

// Most of the kernel needs caulk check. Its tests are in ../cases.

func TestStreamsAreIndependent(t *testing.T) {
	a, b := newRandom(1), newRandom(1)
	b.Next(2)
	b.Draw(1)
	a.setTime(time.Second)
	b.setTime(time.Second)
	b.Draw(2)
	if a.Draw(1) != b.Draw(1) || a.Next(1) != b.Next(1) {
		t.Error("a number depends on other streams, or on other instants")
	}
	if first := a.Draw(1); a.Draw(1) == first {
		t.Error("a stream repeats its number")
	}
}

func TestDifferenceHasALine(t *testing.T) {
	common := []Entry{{Machine: 1, Line: "a.go:1", hash: 1}, {Machine: 2, Line: "b.go:2", hash: 2}}
	with := func(last Entry) Trace { return Trace{Entries: append(common[:2:2], last)} }
	for want, pair := range map[string][2]Trace{
		"c.go:3": {with(Entry{Machine: 1, hash: 3}), with(Entry{Machine: 1, Line: "c.go:3", hash: 4})},
		"a.go:1": {with(Entry{At: 9, Machine: 2, hash: 3}), with(Entry{At: 5, Machine: 1, hash: 4})},
		"b.go:2": {{Entries: common}, with(Entry{Machine: 2, hash: 3})},
		"":       {{Entries: common}, {Entries: common}},
	} {
		if got := Difference(pair[0], pair[1]).Line; got != want {
			t.Errorf("the line is %q, want %q", got, want)
		}
	}
}
