package scenario

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/efforttext"
	"github.com/caulk-go/caulk/model"
)

// upTo returns a twin that counts three timeouts, and must stay below a number.
func upTo(limit int) explorer.Twin {
	below := model.Always("below", func(v model.View) error {
		if model.StateOf[int](v, 1) >= limit {
			return errTooHigh
		}
		return nil
	})
	return explorer.Twin{System: model.System{
		Agents: []model.Node{model.Of(ticker{})}, Budgets: map[model.Budget]int{model.Timeouts: 3}, Properties: []model.Property{below},
	}}
}

var errTooHigh = errors.New("it is too high")

func TestRunTwins(t *testing.T) {
	RunTwins(t, []Twins{{Name: "fixed", Broken: upTo(2), Fixed: upTo(9), Property: "below", MustProve: true, Strict: true}})
	for says, pair := range map[string]Twins{
		"The broken twin must have a violation": {Broken: upTo(9), Fixed: upTo(9)},
		`violates "below", want "other"`:        {Broken: upTo(2), Fixed: upTo(9), Property: "other"},
		"the verdict is violated":               {Broken: upTo(2), Fixed: upTo(3)},
	} {
		if failure := checkTwins(t.Context(), t, pair, time.Minute); !strings.Contains(failure, says) {
			t.Errorf("want a failure with %q, got:\n%s", says, failure)
		}
	}
}

// The same code has no violation with fewer timeouts, but that is no fix.
func TestAnotherSettingIsNoFix(t *testing.T) {
	fewer := upTo(2)
	fewer.System.Budgets[model.Timeouts] = 1
	r, err := explorer.ExploreTwins(t.Context(), upTo(2), fewer, explorer.Options{Effort: 1})
	if err != nil {
		t.Fatal(err)
	}
	if line := efforttext.Twins(r); !strings.Contains(line, "the settings differ") {
		t.Errorf("the line does not name the difference: %s", line)
	}
	if failure := checkTwins(t.Context(), t, Twins{Broken: upTo(2), Fixed: fewer, MustProve: true}, time.Minute); failure == "" {
		t.Error("MustProve accepts another setting as a fix")
	}
}
