package explorer_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// Two agents answer each other for ever. On a real node, each of these messages resets the timer,
// so the livelock is real, and the note must not blame it on TimersLast alone.
func TestTheNoteOnAStarvedTimerWarnsOfResets(t *testing.T) {
	serve := func(model.ID, int) (bool, []model.Message[ticket]) { return false, send(2, ticket{}) }
	answer := func(hasExpired bool, m model.Message[ticket]) (bool, []model.Message[ticket]) {
		return hasExpired, send(m.From, ticket{})
	}
	expire := func(hasExpired bool) (bool, []model.Message[ticket], bool) { return true, nil, !hasExpired }
	timers := []model.Action[bool, ticket]{{Name: "retry", Kind: model.Timer, Fair: true, Do: expire}}
	sys := systemOf(
		model.Of(scripted[bool, ticket]{fresh: serve, receive: answer, actions: timers}),
		model.Of(scripted[bool, ticket]{receive: answer}),
	)
	sys.TimersLast = true
	sys.Properties = []model.Property{
		model.Eventually("it retries", func(v model.View) bool { return model.StateOf[bool](v, 1) }),
	}

	r := explore(t, sys, explorer.Options{})
	if r.Verdict != explorer.Violated {
		t.Fatalf("the verdict is %s, want violated", r.Verdict)
	}
	notes := strings.Join(r.Notes, "\n")
	for _, want := range []string{"retry", "never expires in this loop", "unless these messages keep resetting it", "Awaits", "change the protocol"} {
		if !strings.Contains(notes, want) {
			t.Errorf("the notes lack %q:\n%s", want, notes)
		}
	}
}
