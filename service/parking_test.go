package service_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// countdown returns a test whose loop counts a row down from 30 to a number, one in each turn.
func countdown(to int, property func(name string, check func(model.View) error) model.Property, isRight func(n int) bool) service.Test[int] {
	rows := service.NewTable("rows", map[int]int{0: 30})
	count := func(ctx context.Context) {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(time.Second):
			}
			n, err := rows.Get(ctx, 0)
			if err == nil && n > to {
				rows.Put(ctx, 0, n-1)
			}
		}
	}
	return service.Test[int]{
		New: func(t testing.TB) int {
			go count(t.Context())
			return 0
		},
		Fakes:  []service.AnyFake{rows},
		Faults: &service.Faults{},
		Jobs:   []service.Job[int]{{Name: "idle", Do: func(context.Context, int) error { return nil }}},
		Properties: []model.Property{property("the count is right", func(v model.View) error {
			if !isRight(rows.In(v)[0]) {
				return errors.New("it is not")
			}
			return nil
		})},
	}
}

func isZero(n int) bool     { return n == 0 }
func isPositive(n int) bool { return n > 0 }

func TestPatientPathIsRepeated(t *testing.T) {
	longtest.Require(t)
	dir := t.TempDir()
	searched := runFailing(t, dir, "counts to 0", true, "-caulk.keep")
	kept := runFailing(t, dir, "counts to 0", true)
	mustContain(t, kept, "so there was no search")
	rerun := runFailing(t, t.TempDir(), "counts to 0", true, rerunArgs(t, searched)...)
	for _, again := range []string{kept, rerun} {
		if diff := cmp.Diff(storyIn(searched), storyIn(again)); diff != "" {
			t.Errorf("(-search +again):\n%s", diff)
		}
	}
}

func TestKeptPathNeedsNoParking(t *testing.T) {
	longtest.Require(t)
	dir := t.TempDir()
	runFailing(t, dir, "leaves 1", true, "-caulk.keep")
	mustContain(t, runFailing(t, dir, "leaves 0", false, "-test.v"), "has no violation if its loops get more turns")
}

func TestSampledVerdictNamesFalseAlarm(t *testing.T) {
	longtest.Require(t)
	test := countdown(0, model.AtEnd, isZero)
	test.Faults = nil
	test.Effort = 1
	r, text := service.WithLittleWork(t, test)
	if r.Violation != nil {
		t.Fatal(text)
	}
	mustContain(t, text, `"the count is right" was violated while a loop was held`)
}
