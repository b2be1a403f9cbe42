package cli_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/cli"
	"github.com/caulk-go/caulk/model"
)

// A waiter needs 40 timeouts, so every lower budget that the advice tries is too low. Without the fix, it fails at once.
func TestAdviceBlamesNothingThatItHasChanged(t *testing.T) {
	waiter := model.Algorithm{Name: "waiter", Params: []model.Param{{Name: "fixed", Default: 1, Max: 1}}, Make: func(c model.Config) model.System {
		wait := func(n int) (int, []model.Message[string], bool) { return n + 1, nil, true }
		count := func(v model.View) int { return model.StateOf[int](v, 1) }
		return model.System{
			Agents: []model.Node{model.Of(toy[int]{actions: []model.Action[int, string]{{Name: "wait", Kind: model.Timer, Fair: true, Do: wait}}})},
			Properties: []model.Property{
				model.Eventually("done", func(v model.View) bool { return count(v) >= 40 }),
				model.Always("fixed", func(v model.View) error {
					if count(v) > 0 && c.Params["fixed"] == 0 {
						return errors.New("it is not")
					}
					return nil
				}),
			},
		}
	}}
	var out strings.Builder
	status := cli.Run(t.Context(), []model.Algorithm{waiter}, strings.Fields("caulk explore waiter --max-states 2000"), cli.Streams{Out: &out, Err: &out})
	if text := out.String(); status != 3 || !strings.Contains(text, "Where the states come from") || strings.Contains(text, "finds a violation") {
		t.Errorf("the exit status is %d, after:\n%s", status, text)
	}
}
