package story

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/service/internal/counter"
	"github.com/caulk-go/caulk/service/internal/rules"
)

func TestTell(t *testing.T) {
	r := counter.Rules(t, rules.Faults{Crashes: 1, Timeouts: 1}, func(ctx context.Context, s *counter.Service) error {
		err := counter.Increment(ctx, s)
		fmt.Println("got", err)
		return err
	})
	moves, _ := counter.Walk(t, r, rules.Begin, rules.Crash, rules.Wait, rules.Repeat, rules.Effect, rules.Error, rules.End, rules.Land)
	want := ` 1  a      crashes, and starts again
 2  clock  1.1s later
 3  a      counter.Add 1: 1, but the connection is reset before the answer
 4  a        | got connection reset by peer
 5  a      fails, and starts again
 6  a      counter.Add 1: 2 (sent before line 1, arrives only now)
`
	if diff := cmp.Diff(want, Tell(r, moves, true)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestRepetitionsAreFolded(t *testing.T) {
	r := counter.Rules(t, rules.Faults{}, func(ctx context.Context, s *counter.Service) error {
		for range 5 {
			s.Add(ctx, 0)
		}
		return nil
	})
	calls := slices.Repeat([]rules.Kind{rules.Effect, rules.Answer}, 5)
	moves, _ := counter.Walk(t, r, slices.Concat([]rules.Kind{rules.Begin}, calls, []rules.Kind{rules.End})...)
	want := " 1  a  counter.Add 0: 0\n 2  …  from line 1 on, the same happens 4 more times\n 3  a  ends: ok\n"
	if diff := cmp.Diff(want, Tell(r, moves, false)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestNamesOfEqualCallsDiffer(t *testing.T) {
	r := counter.Rules(t, rules.Faults{Crashes: 3, Timeouts: 1}, counter.Increment)
	_, s := counter.Walk(t, r, rules.Begin, rules.Crash, rules.Repeat, rules.Crash, rules.Repeat)
	var names []string
	for _, m := range r.Moves(nil, s) {
		if next := r.Apply(s, m); next != nil {
			names = append(names, Name(r, s, m, next))
		}
	}
	slices.Sort(names)
	if len(slices.Compact(slices.Clone(names))) != len(names) || !slices.Contains(names, "a: counter.Add 1 (2) arrives late") {
		t.Errorf("the names are %q", names)
	}
}
