package sweeps

import (
	"errors"
	"strings"
	"testing"
)

func TestOnlyTheFirstSweepIsAnnounced(t *testing.T) {
	Announce(t.Context()) // without a listener
	calls := 0
	ctx := WithListener(t.Context(), func() { calls++ })
	for range 2 {
		Announce(Scope(ctx))
	}
	if calls != 1 {
		t.Errorf("the listener is called %d times", calls)
	}
}

func TestAHangEndsTheSweepsOfItsScope(t *testing.T) {
	test, other := Scope(t.Context()), Scope(t.Context())
	End(Scope(test), Sweep, errors.New("the first call did not return\nIt happens on this path"))
	End(test, Sweep, errors.New("the second call did not return"))
	notes := Notes(test)
	if !HaveEnded(test) || len(notes) != 1 || !strings.Contains(notes[0], ": the first call did not return;") {
		t.Errorf("they have ended: %t; the notes are %q", HaveEnded(test), notes)
	}
	if HaveEnded(other) || Notes(other) != nil {
		t.Error("the sweeps of another test have ended")
	}
}
