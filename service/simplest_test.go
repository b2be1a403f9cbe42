package service_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// Nearly each crash leaves too many marks. Without a fault, only one order of the two jobs is wrong.
func TestTheFailureWithTheFewestFaultsIsShown(t *testing.T) {
	longtest.Require(t)
	marks := service.NewFake("marks", "")
	job := func(name string) service.Job[int] {
		return service.Job[int]{Name: name, Do: func(ctx context.Context, _ int) error {
			for range 4 {
				err := service.Do(ctx, marks, "add", func(all *string) error {
					*all += name
					return nil
				}, name)
				if err != nil {
					return err
				}
			}
			return nil
		}}
	}
	never := func(name string, isWrong func(all string) bool) model.Property {
		return model.Always(name, func(v model.View) error {
			if isWrong(marks.In(v)) {
				return errors.New("wrong marks")
			}
			return nil
		})
	}
	test := service.Test[int]{
		New: func(testing.TB) int { return 0 }, Fakes: []service.AnyFake{marks}, Jobs: []service.Job[int]{job("a"), job("b")},
		Faults: &service.Faults{Crashes: 1}, Effort: 1, Options: explorer.Options{Search: explorer.Random},
		Properties: []model.Property{never("eight", func(all string) bool { return len(all) > 8 })},
	}
	if _, story := service.Explore(t, test); !strings.Contains(story, "crashes") || strings.Contains(story, "more faults") {
		t.Errorf("the only violation needs a crash, but the story is\n%s", story)
	}
	test.Properties = append(test.Properties, never("order", func(all string) bool { return all == "abbabaab" }))
	r, story := service.Explore(t, test)
	const note = `this path violates "order"; the search first found one with more faults that violates "eight": wrong marks`
	if r.Violation.Property != "eight" || strings.Contains(story, "crashes") || !strings.HasSuffix(story, note) {
		t.Errorf("the report has %q, and the story is\n%s", r.Violation.Property, story)
	}
}
