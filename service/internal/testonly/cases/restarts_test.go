package cases

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// starting returns a test whose New fails if a function does, and whose job writes a row.
func starting(rows service.Table[string, int], start func(context.Context) error, faults service.Faults) plain {
	return plain{
		New: func(t testing.TB) none {
			if err := start(t.Context()); err != nil {
				t.Fatal(err)
			}
			return none{}
		},
		Fakes:      fakes{rows},
		Faults:     &faults,
		Jobs:       jobs{job("save", func(ctx context.Context) error { return rows.Put(ctx, "job", 1) })},
		Properties: atEnd("saved", func(v model.View) bool { return rows.In(v)["job"] == 1 }),
	}
}

// The constructor adds a first row, and runs again if the answer is lost.
func TestNewRunsAgainAfterItsFault(t *testing.T) {
	build := func(seed func(n *int)) plain {
		rows := service.NewTable("rows", map[string]int{"admins": 0})
		test := starting(rows, func(ctx context.Context) error {
			_, err := rows.Update(ctx, "admins", func(n *int) error {
				seed(n)
				return nil
			})
			return err
		}, service.Faults{Timeouts: 1})
		test.Properties = append(test.Properties, always("one admin", func(v model.View) bool { return rows.In(v)["admins"] <= 1 })...)
		return test
	}
	holds(t, build(func(n *int) { *n = 1 }))
	if story := expect(t, "one admin", build(func(n *int) { *n++ })); !strings.Contains(story, "exits, and starts again: New: ") {
		t.Error("the path does not show the new start")
	}
}

// The constructor holds a lock while it migrates, and a crash leaves that behind. Only the fixed one expires.
func TestNewHasAFinalTry(t *testing.T) {
	twins(t, "no panic", func(fixed bool) plain {
		rows := service.NewTable("rows", map[string]int{})
		lock := service.NewFake("lock", time.Time{})
		test := starting(rows, func(ctx context.Context) error {
			err := service.Do(ctx, lock, "Lock", func(taken *time.Time) error {
				if !taken.IsZero() && (!fixed || time.Since(*taken) < time.Hour) {
					return errors.New("another migration runs")
				}
				*taken = time.Now().Truncate(time.Minute)
				return nil
			})
			if err != nil {
				return err
			}
			return service.Do(ctx, lock, "Unlock", func(taken *time.Time) error {
				*taken = time.Time{}
				return nil
			})
		}, service.Faults{Crashes: 1})
		test.Fakes = append(test.Fakes, lock)
		return test
	})
}

func TestNewFailsWithoutFault(t *testing.T) {
	rows := service.NewTable("rows", map[string]int{})
	expect(t, "no panic", starting(rows, func(ctx context.Context) error {
		_, err := rows.Get(ctx, "configuration")
		return err
	}, service.Faults{Crashes: 1, Timeouts: 1}))
}
