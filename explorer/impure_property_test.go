package explorer_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// A property that fails once and never again cannot be shown to fail.
func TestPropertyThatChangesItsMind(t *testing.T) {
	asked := 0
	sys := hoppers(2, 1, 3, model.Bag)
	sys.Properties = []model.Property{model.Always("fickle", func(model.View) error {
		if asked++; asked == 1 {
			return errors.New("once")
		}
		return nil
	})}
	_, err := explorer.Explore(context.Background(), sys, explorer.Options{})
	var impure *call.ImpureError
	if !errors.As(err, &impure) || !strings.HasPrefix(err.Error(), `the property "fickle" in state 00 is not pure: it is violated at the first evaluation`) {
		t.Errorf("the error is %v", err)
	}
}

// The search never asks the property about a state twice, so it would not see the way back.
func TestPropertyThatRemembers(t *testing.T) {
	highest := 0
	flip := action("flip", func(n int) (int, []model.Message[int], bool) { return 1 - n, nil, true })
	sys := systemOf(model.Of(scripted[int, int]{actions: flip}))
	sys.Properties = []model.Property{model.Always("grows", func(v model.View) error {
		highest = max(highest, floorOf(v))
		return errorIf(floorOf(v) < highest)
	})}
	_, err := explorer.Explore(t.Context(), sys, explorer.Options{})
	var impure *call.ImpureError
	if !errors.As(err, &impure) || !strings.Contains(err.Error(), "use EveryStep") {
		t.Errorf("the error is %v", err)
	}
}
