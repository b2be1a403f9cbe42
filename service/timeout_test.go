package service

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

func TestASearchEndsBeforeTheTimeout(t *testing.T) {
	const left = 100 * time.Second
	for own, want := range map[time.Duration]time.Duration{0: 90 * time.Second, 95 * time.Second: 95 * time.Second, time.Hour: 90 * time.Second} {
		if got := timeBefore(left, own); got != want {
			t.Errorf("with a MaxTime of %v, the search gets %v, want %v", own, got, want)
		}
	}
}

func TestAViolationSurvivesTheEndOfItsShrinking(t *testing.T) {
	for _, order := range []explorer.Search{explorer.BFS, explorer.Random} {
		test := brokenCounter()
		test.Options.Search = order
		test.addDefaults()
		untyped, release, err := test.open(t)
		if err != nil {
			t.Fatal(err)
		}
		ctx, interrupt := context.WithCancel(t.Context())
		var told []string
		untyped.QuickShrinking = -1
		untyped.SlowShrinking = func(property, _ string) {
			told = append(told, property)
			interrupt()
		}
		result, err := run(ctx, "", untyped, test.Options)
		interrupt()
		release()
		if err != nil || result.Report.Verdict != explorer.Violated || !slices.Equal(told, []string{"two"}) {
			t.Errorf("%v: it has told %q, and returns %+v, %v", order, told, result, err)
		}
	}
}

// brokenCounter is a test in which two jobs lose an update.
func brokenCounter() Test[struct{}] {
	rows := NewTable("rows", map[string]int{"n": 0})
	add := func(ctx context.Context, _ struct{}) error {
		n, err := rows.Get(ctx, "n")
		if err != nil {
			return err
		}
		return rows.Put(ctx, "n", n+1)
	}
	return Test[struct{}]{
		New:    func(testing.TB) struct{} { return struct{}{} },
		Fakes:  []AnyFake{rows},
		Jobs:   []Job[struct{}]{{Name: "add", Times: 2, Do: add}},
		Faults: &Faults{},
		Properties: []model.Property{model.AtEnd("two", func(v model.View) error {
			if rows.In(v)["n"] != 2 {
				return errors.New("an update is lost")
			}
			return nil
		})},
	}
}
