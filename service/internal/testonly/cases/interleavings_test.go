package cases

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/internal/testonly/reference/threads"
)

var (
	firstSeed = flag.Uint64("first-seed", 1, "of the random programs")
	maxStates = flag.Int64("max-states", 1500, "of the search of a random program; most with three threads need more")
)

// TestControlledInterleavings compares a search that can preempt before every statement with all interleavings of the
// reference. For 2,000 programs, in this folder:
//
//	CAULK_LONG=40 caulk check -run TestControlledInterleavings -v -timeout 1h -args -max-states 20000
func TestControlledInterleavings(t *testing.T) {
	comparePrograms(t, longtest.Scale(10, 30), func(p threads.Program, all threads.Outcome) error {
		s := threadsSearch{Program: p, all: all, preemptions: 1}
		for _, thread := range p.Threads {
			s.preemptions += max(len(thread.Code)-1, 0) // a thread can always start late
		}
		return s.reaches(t, findings{all, len(all.Deadlocks) > 0})
	})
}

// TestControlledShortcuts compares a search with the usual preemptions with itself without shortcuts, which must reach
// only what the reference does.
func TestControlledShortcuts(t *testing.T) {
	comparePrograms(t, longtest.Scale(4, 12), func(p threads.Program, all threads.Outcome) error {
		want, err := threadsSearch{Program: p, all: all, plain: true}.explore(t, all)
		if err != nil {
			return fmt.Errorf("without shortcuts: %w", err)
		}
		return threadsSearch{Program: p, all: all}.reaches(t, want)
	})
}

// TestControlledFaults compares the search with itself without shortcuts, where a fault and a preemption can meet.
func TestControlledFaults(t *testing.T) {
	for _, faults := range []service.Faults{{Crashes: 1}, {Timeouts: 1}, {Cancels: 1}} {
		t.Run(fmt.Sprint(faults), func(t *testing.T) {
			comparePrograms(t, longtest.Scale(1, 2), func(p threads.Program, all threads.Outcome) error {
				// Faults need calls. They multiply the states, and stalls do so most.
				if len(all.Cells) == 1 || len(p.Threads) > 2 || faults.Timeouts > 0 && (len(all.Cells) > 2 || !p.OneProcess) {
					return errSkipped
				}
				return compareWithFaults(t, p, faults)
			})
		})
	}
}

// compareWithFaults lets the searches take turns. Each may reach only what the one before has seen, which can include
// states of rounds that were discarded.
func compareWithFaults(t *testing.T, p threads.Program, faults service.Faults) error {
	var before findings
	for i, plain := range []bool{false, true, false} {
		got, err := threadsSearch{Program: p, faults: faults, plain: plain}.run(t, false, before.Outcome)
		switch {
		case err != nil:
			return fmt.Errorf("without shortcuts: %t: %w", plain, err)
		case i > 0 && got.deadlocks != before.deadlocks:
			return fmt.Errorf("the searches disagree on a deadlock; without shortcuts: %t, it is found: %t", plain, got.deadlocks)
		case got.deadlocks: // the search has ended early
			got.Outcome = threads.Outcome{}
		}
		before = got
	}
	return nil
}

var (
	errSkipped  = errors.New("the program is not compared")
	errTooLarge = fmt.Errorf("%w: the search has reached a limit", errSkipped)
)

// comparePrograms makes comparisons until so many have finished, and shrinks the programs of those that fail.
func comparePrograms(t *testing.T, programs int, compare func(threads.Program, threads.Outcome) error) {
	requireCheck(t)
	const maxFailures = 3
	counts := map[string]int{}
	finished, unfinished, failures := 0, 0, 0
	for seed := *firstSeed; finished < programs && failures < maxFailures; seed++ {
		p := threads.Generate(seed, 4+int(seed%3))
		all := threads.Interpret(p)
		err := compare(p, all)
		if errors.Is(err, errTooLarge) {
			unfinished++
			if unfinished > 40+10*finished {
				t.Fatalf("%d programs are too large, and only %d finished", unfinished, finished)
			}
		}
		if errors.Is(err, errSkipped) {
			continue
		}
		finished++
		features := p.Features()
		features["deadlock"] = len(all.Deadlocks) > 0
		for name, has := range features {
			if has {
				counts[name]++
			}
		}
		if err != nil {
			failures++
			p = p.Shrink(func(p threads.Program) bool {
				err := compare(p, threads.Interpret(p))
				return err != nil && !errors.Is(err, errSkipped)
			})
			t.Errorf("program %d (repeat it with -first-seed %d): %v\n%v", finished, seed, cmp.Or(compare(p, threads.Interpret(p)), err), p)
		}
	}
	t.Logf("%d programs compared; %d more were too large; features: %v", finished, unfinished, counts)
}

// threadsSearch is a search of a program.
type threadsSearch struct {
	threads.Program
	all         threads.Outcome // of the reference; not needed with faults
	faults      service.Faults
	preemptions int
	plain       bool // without shortcuts
}

type findings struct {
	threads.Outcome
	deadlocks bool // the verdict
}

// reaches returns an error unless the search has exactly these findings.
func (s threadsSearch) reaches(t *testing.T, want findings) error {
	got, err := s.explore(t, want.Outcome)
	switch {
	case err != nil:
		return err
	case got.deadlocks != want.deadlocks:
		return fmt.Errorf("the verdict is a deadlock: %t, want %t", got.deadlocks, want.deadlocks)
	}
	return cmp.Or(misses("the cell", got.Cells, want.Cells), misses("the end", got.Ends, want.Ends), misses("the deadlock", got.Deadlocks, want.Deadlocks))
}

func misses[K comparable](what string, got, want map[K]bool) error {
	var missing []string
	for k := range want {
		if !got[k] {
			missing = append(missing, fmt.Sprintf("%+v", k))
		}
	}
	if missing != nil {
		return fmt.Errorf("the search misses %s %s (%d of %d)", what, slices.Min(missing), len(missing), len(want))
	}
	return nil
}

// explore returns what the search reaches, or an error if that is more than is allowed.
func (s threadsSearch) explore(t *testing.T, allowed threads.Outcome) (findings, error) {
	if len(s.all.Deadlocks) == 0 {
		return s.run(t, false, allowed)
	}
	first, err := s.run(t, false, s.all) // it ends at the first deadlock
	if err != nil {
		return first, err
	}
	watched, err := s.run(t, true, allowed)
	return findings{watched.Outcome, first.deadlocks}, err
}

// run searches once. The zero Outcome allows everything.
//
// Properties also see the states of rounds with wrong guesses. So they report what is not allowed as a violation, which
// counts only if it can be executed.
func (s threadsSearch) run(t *testing.T, watch bool, allowed threads.Outcome) (findings, error) {
	got := findings{Outcome: threads.NewOutcome()}
	cell := service.NewFake("cell", 0)
	test := threadsTest(s.Program, cell, watch)
	test.Faults = &s.faults
	test.Preemptions = s.preemptions
	// KeepGoing also saves the rounds with fewer preemptions.
	test.Options = explorer.Options{NoReduction: s.plain, KeepGoing: watch || s.preemptions > 0, MaxStates: *maxStates}
	checkCell := func(v model.View) error { return record(cell.In(v), allowed.Cells, got.Cells) }
	checkEnd := func(v model.View) error {
		end := threads.End{Cell: cell.In(v)}
		for i, thread := range s.Threads {
			response, ok := service.ResultOf(v, test.Jobs[thread.Job].Name).Response.(logs)
			if !ok && watch {
				return nil
			}
			end.Logs[i] = response[i]
		}
		if watch && allowed.Deadlocks[end] {
			return record(end, allowed.Deadlocks, got.Deadlocks)
		}
		return record(end, allowed.Ends, got.Ends)
	}
	test.Properties = properties{model.Always("cell", checkCell), model.AtEnd("end", checkEnd)}
	if watch { // a deadlock of mutexes is no end
		test.Properties[1] = model.Always("end", checkEnd)
	}
	r, story := service.Explore(t, test)
	for _, p := range r.Properties {
		if p.Verdict == explorer.Violated && (p.Name == "cell" || p.Name == "end") {
			return got, fmt.Errorf("the search reaches a forbidden %s: %s\n%s", p.Name, r.Violation.Reason, story)
		}
	}
	switch v := r.Violation; {
	case len(r.Bounds) > 0 && (v == nil || watch), strings.Contains(story, "in a loop after"):
		return got, errTooLarge
	case v == nil:
		return got, nil
	case v.Property == "every job ends", strings.HasPrefix(v.Reason, "deadlock"):
		got.deadlocks = true
		return got, nil
	}
	return got, fmt.Errorf("the search violates %q: %s\n%s", r.Violation.Property, r.Violation.Reason, story)
}

func record[K comparable](k K, allowed, got map[K]bool) error {
	if allowed != nil && !allowed[k] {
		return fmt.Errorf("only the search reaches %+v", k)
	}
	got[k] = true
	return nil
}
