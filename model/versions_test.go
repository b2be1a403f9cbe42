package model_test

import (
	"testing"

	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/model"
)

func TestAnObserverGetsAnActionAsTheUserHasNamedIt(t *testing.T) {
	observer := model.Observe("", func(_ string, e model.Event) string { return e.Move.Action })
	for action, want := range map[string]string{
		"write" + version.OldSuffix: "write",
		"write (older version)":     "write (older version)",
	} {
		got := observer.See("", model.Event{Move: model.Move{Kind: model.Act, Action: action}})
		if got != want {
			t.Errorf("the action %q arrives as %q, want %q", action, got, want)
		}
	}
}
