package service_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// A stray that changes nothing at once, and nothing after days, can still change something in between.
func TestStrayThatActsOnlyForSomeTime(t *testing.T) {
	late := service.NewFake("late", false)
	send := func(ctx context.Context, _ int) error {
		sent := time.Now()
		return service.Do(ctx, late, "Send", func(late *bool) error {
			age := time.Since(sent)
			*late = time.Second < age && age < time.Hour
			return nil
		})
	}
	r, story := service.Explore(t, service.Test[int]{
		New:    func(testing.TB) int { return 0 },
		Fakes:  []service.AnyFake{late},
		Jobs:   []service.Job[int]{{Name: "send", Do: send}},
		Faults: &service.Faults{Crashes: 1},
		Properties: []model.Property{model.Always("on time", func(v model.View) error {
			if late.In(v) {
				return errors.New("the request is late")
			}
			return nil
		})},
	})
	if r.Violation == nil || r.Violation.Property != "on time" {
		t.Errorf("the verdict is %v, want a violation of \"on time\"\n%s", r.Verdict, story)
	}
}
