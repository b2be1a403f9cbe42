package validate

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// If a file is missing, or cut at the end of a line, the rest is still valid.
func TestPartsAreMissing(t *testing.T) {
	for _, network := range []model.Network{model.Bag, model.Set, model.Fifo} {
		assumed, gaps := 0, 0
		for seed := range longtest.Scale[uint64](5, 25) {
			rng := rand.New(rand.NewPCG(seed, 7))
			sys := tills(network)
			sys.Lossy = network == model.Fifo // a restart loses what was received last
			r := newRun(t, sys)
			r.randomMoves(rng, 60)
			files := r.write()
			at := rng.IntN(len(files))
			what := filepath.Base(files[at]) + " is missing"
			if rng.IntN(2) == 0 {
				files = slices.Delete(files, at, at+1)
			} else {
				what = cutLine(t, files[at], rng)
			}
			report := check(t, sys, files)
			if report.Verdict != Valid {
				t.Errorf("%s, seed %d, %s: %s at %s: %s", network, seed, what, report.Verdict, report.FirstInvalid.Place, report.FirstInvalid.Reason)
			}
			if report.Assumed > 0 && report.NotJudged == "" {
				t.Errorf("%s, seed %d, %s: properties were evaluated although messages were assumed", network, seed, what)
			}
			assumed += report.Assumed
			for _, a := range report.Traces {
				gaps += a.Gaps
			}
		}
		if assumed == 0 || gaps == 0 {
			t.Errorf("%s: %d messages were assumed, and %d gaps seen", network, assumed, gaps)
		}
	}
}

// cutLine truncates a file at the end of a random line.
func cutLine(t *testing.T, name string, rng *rand.Rand) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	lines := bytes.SplitAfter(text, []byte("\n"))
	n := 1 + rng.IntN(len(lines)-1)
	if err := os.WriteFile(name, bytes.Join(lines[:n], nil), 0o666); err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("%s is cut after line %d", filepath.Base(name), n)
}

// On a fifo without losses, a message may have been received in a missing part.
func TestPartOfReceiverIsMissing(t *testing.T) {
	sys := tills(model.Fifo)
	r := newRun(t, sys)
	for range 2 {
		r.tick(1)
	}
	r.commit(1)
	r.deliver(0)
	r.commit(2)
	r.rotate(2)
	r.deliver(0)
	r.commit(2)
	r.rotate(2)
	r.deliver(0)
	r.commit(2)
	for _, missing := range []string{"agent-2.1.jsonl", "agent-2.2.jsonl"} {
		files := slices.DeleteFunc(r.write(), func(f string) bool { return filepath.Base(f) == missing })
		if report := check(t, sys, files); report.Verdict != Valid {
			t.Errorf("without %s: %s", missing, report.FirstInvalid.Reason)
		}
	}
}

// A step is not assumed if the whole trace of its agent is there.
func TestForgedSenders(t *testing.T) {
	for _, c := range []struct {
		name  string
		forge func(*tracelog.Ref)
		valid bool // if agent 2's trace has no end
	}{
		{"a later incarnation", func(r *tracelog.Ref) { r.Incarnation = 99 }, true},
		{"an incarnation before all", func(r *tracelog.Ref) { r.Incarnation = -1 }, false},
		{"a later step", func(r *tracelog.Ref) { r.Seq = 99 }, true},
		{"no step", func(r *tracelog.Ref) { r.Seq = 0 }, false},
	} {
		for _, stopped := range []bool{true, false} {
			sys := tills(model.Bag)
			r := exampleRun(t, sys)
			c.forge(r.at(3, 1, 2).Message.Ref)
			if stopped {
				r.stop(2)
			}
			report := check(t, sys, r.write())
			if (report.Verdict == Valid) != (c.valid && !stopped) {
				t.Errorf("%s, stopped %t: it is %s", c.name, stopped, report.Verdict)
			}
			if p := report.FirstInvalid; p != nil && (p.Point != tracelog.Point{Agent: 3, Incarnation: 1, Seq: 2} || !strings.HasPrefix(p.Reason, "agent 2 made no step")) {
				t.Errorf("%s: %+v", c.name, p)
			}
		}
	}
}

// The head of a file has the length of the previous one.
func TestMissingNewlineIsNoGap(t *testing.T) {
	sys := tills(model.Bag)
	r := newRun(t, sys)
	r.tick(1)
	r.commit(1)
	r.rotate(1)
	r.tick(1)
	files := r.write()
	want := check(t, sys, files)
	for _, name := range files {
		text, err := os.ReadFile(name)
		if err == nil {
			err = os.WriteFile(name, bytes.TrimSpace(text), 0o666)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if got := check(t, sys, files); !slices.Equal(got.Traces, want.Traces) || got.NotJudged != "" {
		t.Errorf("the traces are %+v, not %+v: %s", got.Traces, want.Traces, got.NotJudged)
	}
}
