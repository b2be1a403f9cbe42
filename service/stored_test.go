package service

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// lateWrite is violated by a request that arrives more than half an hour after its process has crashed.
func lateWrite(lifetime time.Duration) Test[int] {
	late := NewFake("db", false)
	write := func(ctx context.Context, _ int) error {
		deadline := time.Now().Add(30 * time.Minute)
		_, err := Command[bool, bool]{Name: "write", Args: []any{deadline}, Do: func(isLate *bool, now Clock) (bool, error) {
			*isLate = now(time.Second).After(deadline)
			return true, nil
		}}.Send(ctx, late)
		return err
	}
	return Test[int]{
		New: func(testing.TB) int { return 0 }, Fakes: []AnyFake{late}, Jobs: []Job[int]{{Name: "job", Do: write, NoRetry: true}},
		Faults: &Faults{Crashes: 1}, Assume: Assumptions{RequestLifetime: lifetime},
		Properties: []model.Property{model.Always("in time", func(v model.View) error {
			if late.In(v) {
				return errors.New("it is late")
			}
			return nil
		})},
	}
}

func TestAPathWithAnOldRequestNamesTheSetting(t *testing.T) {
	found, story := Explore(t, lateWrite(48*time.Hour))
	if found.Violation == nil {
		t.Fatalf("%s\n%s", found.Verdict, story)
	}
	replay := func(t *testing.T, lifetime time.Duration) servicetest.Replay {
		r, err := servicetest.Of(commandSystem(t, lateWrite(lifetime))).Replay(trace.Path{Steps: found.Violation.Path})
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	var advised time.Duration
	t.Run("by default", func(t *testing.T) {
		r := replay(t, 0)
		_, setting, _ := strings.Cut(r.Advice, "set Assume.RequestLifetime to ")
		advised, _ = time.ParseDuration(setting)
		if r.Violation != nil || advised == 0 {
			t.Errorf("the violation is %+v, and the advice %q", r.Violation, r.Advice)
		}
	})
	t.Run("as advised", func(t *testing.T) {
		if replay(t, advised).Violation == nil {
			t.Errorf("with %v, the path has no violation", advised)
		}
	})
}
