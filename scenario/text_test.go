package scenario

import (
	"errors"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

func TestControlCharactersAreNotPrinted(t *testing.T) {
	sys := model.System{
		Agents:     []model.Node{model.Of(counter{})},
		Properties: []model.Property{model.Always("a\abell", func(model.View) error { return errors.New("clear\x1b[2J\nnext") })},
	}
	failure := check(t.Context(), t, Case{System: sys, Want: Want{Verdict: explorer.Holds, Reason: "other"}}, 0)
	if strings.ContainsAny(failure, "\a\x1b") || !strings.HasPrefix(failure, "violated: a\uFFFDbell, after 0 moves: clear\uFFFD[2J\nnext") {
		t.Errorf("the failure is %q", failure)
	}
}
