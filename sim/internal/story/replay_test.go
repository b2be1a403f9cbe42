package story

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/show/steps"
)

func replayOf(e Event) string {
	var out strings.Builder
	replay := Replay{Out: &out}
	replay.Write(e)
	return out.String()
}

func TestTabsInALogBecomeSpaces(t *testing.T) {
	log := Event{Kind: Log, Node: 1, Text: "WARN\tretrying"}
	story := Tell([]Event{log, {Kind: Violation, Node: 1, Text: "lost"}}, 1, 2)
	for output, text := range map[string]string{
		"replay":   replayOf(log),
		"story":    Text(story),
		"timeline": story.Timeline.Logs[0].Text,
	} {
		if !strings.Contains(text, "WARN    retrying") {
			t.Errorf("the %s has %q", output, text)
		}
	}
}

func TestAReplayNamesTheOwnLineOfAViolationInALibrary(t *testing.T) {
	stack := []steps.Frame{
		{File: "/modules/example.org/assert@v1.0.0/fail.go", Line: 388},
		{File: "/store/wal_test.go", Line: 80},
	}
	got := replayOf(Event{Kind: Violation, Node: 1, Text: "not equal", Stack: stack})
	if want := "not equal  fail.go:388, from wal_test.go:80\n"; !strings.HasSuffix(got, want) {
		t.Errorf("got %q, want the end %q", got, want)
	}
}
