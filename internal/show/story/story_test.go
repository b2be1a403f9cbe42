package story_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/internal/show/story"
)

// stored is a story as its first release wrote it, and a field of a later one. It must never change.
const stored = `{"setting": "pb --agents 2", "later": 1,
"agents": [{"name": "client", "deciding": ["Acked"]}, {"name": "server"}],
"start": {"state": "a", "updates": [{"agent": 1, "fields": [{"name": "Acked", "text": "0", "kind": "number"}, {"name": "Open", "text": "true"}]}, {"agent": 2, "label": "idle"}]},
"steps": [
  {"kind": "deliver", "agent": 1, "who": "server → client", "what": "Ack", "changes": ["Acked 0 → 1"], "changed": ["Acked"], "essential": 1,
   "updates": [{"agent": 1, "fields": [{"name": "Acked", "text": "1", "kind": "number"}], "removed": ["Open"]}]},
  {"kind": "crash", "agent": 2, "who": "server", "what": "crashes\u001b[2J", "fault": true, "updates": [{"agent": 2, "outage": "crashed"}]}],
"messages": [{"from": 2, "to": 1, "text": "Ack", "sent": 0, "arrives": 1}],
"loop_from": 1, "end": {"property": "durable", "reason": "it is lost"}}`

func TestAStoredStoryIsTold(t *testing.T) {
	s, err := story.Decode([]byte(stored))
	if err != nil {
		t.Fatal(err)
	}
	got := s.Text(0)
	for n, states := range s.States() {
		got = append(got, fmt.Sprint(n, " ", states[1].Fields, " ", states[2].Label+states[2].Outage))
	}
	want := []string{
		" 1  server → client  Ack          Acked 0 → 1",
		"    repeats for ever:",
		" 2  server           crashes\uFFFD[2J",
		"0 [Acked 0 Open true] idle",
		"1 [Acked 1] idle",
		"2 [Acked 1] crashed",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	again, err := story.Decode(s.Encode())
	if diff := cmp.Diff(s, again); err != nil || diff != "" {
		t.Errorf("after encoding: %v\n%s", err, diff)
	}
}

func TestWhatIsNotWrittenIsNotRead(t *testing.T) {
	s := &story.Story{Setting: strings.Repeat(",", 1_000_000), Agents: []story.Agent{{Name: "a"}}}
	text, _ := json.Marshal(s)
	if _, err := story.Decode(text); s.Encode() != nil || err == nil {
		t.Errorf("a story with a million values is written, or is read with the error %v", err)
	}
}

func TestRightToLeftTextsKeepTheirColumns(t *testing.T) {
	const hebrew = `{"agents":[{"name":"א"}],"steps":[{"agent":1,"who":"א → ב","what":"ג","changes":["V ד → ה"]},{"agent":1,"who":"a","what":"b"}]}`
	s, err := story.Decode([]byte(hebrew))
	if err != nil {
		t.Fatal(err)
	}
	got := strings.ReplaceAll(strings.Join(s.Text(0), "\n"), "\u200e", "^")
	if want := " 1  ^א^ → ב^  ג^  V ד^ → ה^\n 2  a      b"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if again := string(s.Encode()); again != hebrew {
		t.Errorf("it is stored as %q", again)
	}
}

func TestADamagedStoryIsRefused(t *testing.T) {
	for was, is := range map[string]string{
		`"loop_from": 1`:      `"loop_from": 2`,
		`"arrives": 1`:        `"arrives": 3`,
		`"from": 2`:           `"from": 0`,
		`"crash", "agent": 2`: `"crash", "agent": 3`,
		`[{"agent": 2, "out`:  `[{"agent": -1, "out`,
		`["Acked 0 → 1"]`:     `[]`,
		`"essential": 1`:      `"essential": 2`,
		`"steps": [`:          `"steps": [7, `,
	} {
		if _, err := story.Decode([]byte(strings.Replace(stored, was, is, 1))); err == nil {
			t.Errorf("a story with %s is accepted", is)
		}
	}
}

func TestSizesAreLimited(t *testing.T) {
	s := &story.Story{Agents: []story.Agent{{Name: strings.Repeat("x", 40_000)}}}
	if n := len(s.Clean().Agents[0].Name); n > 2100 {
		t.Errorf("a name keeps %d bytes", n)
	}
	s.Steps = []story.Step{{Changes: make([]string, 2_000_000)}}
	if s.Encode() != nil {
		t.Error("a story is stored that has more elements than a report can have")
	}
}
