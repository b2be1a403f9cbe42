package terminal

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"
)

func TestWrap(t *testing.T) {
	long := strings.Repeat("word ", 20)
	got := Wrap("\nOne two\nthree.\n\n"+long+"\n    as  it is\nend\n", 2)
	want := "  One two three.\n\n" +
		"  " + strings.TrimSpace(strings.Repeat("word ", 15)) + "\n" +
		"  " + strings.TrimSpace(strings.Repeat("word ", 5)) + "\n" +
		"      as  it is\n  end\n"
	if got != want {
		t.Errorf("%s\nnot\n%s", got, want)
	}
}

// A checkpoint that cannot be written is reported once.
func TestMeterWarnsOnce(t *testing.T) {
	var b bytes.Buffer
	m := NewMeter(&b)
	for _, err := range []error{nil, errors.New("the disk is full"), errors.New("the disk is full"), nil} {
		m.Warn("caulk", err)
	}
	if want := "caulk: the disk is full\n"; b.String() != want {
		t.Errorf("%q, not %q", b.String(), want)
	}
}

func TestProgress(t *testing.T) {
	at := func(elapsed time.Duration) (time.Duration, string) {
		return elapsed, elapsed.String() + ": 1,234,567 states, depth 9"
	}
	var b strings.Builder
	plain := Meter{w: &b}
	plain.Show(at(5 * time.Second))
	plain.Note("Note: it grows")
	if b.String() != "Note: it grows\n" {
		t.Errorf("in a pipe: %q", &b)
	}

	b.Reset()
	live := Meter{w: &b, width: 20}
	live.Show(at(900 * time.Millisecond))
	live.Clear()
	if b.Len() > 0 {
		t.Errorf("within a second: %q", &b)
	}
	live.Show(at(2 * time.Second))
	live.Note("Note: it grows")
	if want := "\r2s: 1,234,567 state\x1b[K\r\x1b[KNote: it grows\n"; b.String() != want {
		t.Errorf("on a terminal: %q, not %q", &b, want)
	}
}
