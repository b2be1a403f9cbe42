package story

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/show/steps"
)

func TestStoryLeavesOutWhatDoesNotMatter(t *testing.T) {
	const ms = time.Millisecond
	message := func(at time.Duration, from, to int, data string, isLost bool) Event {
		return Event{Kind: Message, At: at, Sent: at - ms, From: from, Node: to, Data: []byte(data), IsLost: isLost}
	}
	events := []Event{
		message(1*ms, 1, 2, "heartbeat", false),
		{Kind: Fault, At: 100 * ms, Node: 1, Text: "is cut off"},
		message(101*ms, 1, 2, "first", true),
		message(102*ms, 1, 2, "second", true),
		{Kind: Log, Node: 1, Text: "a"}, {Kind: Log, Node: 1, Text: "b"}, {Kind: Log, Node: 2, Text: "c\x1b"},
		message(200*ms, 2, 1, "\x00\x01Vote\x02", false),
		message(201*ms, 1, 2, "yes", false),
		{Kind: Violation, At: 202 * ms, Node: 2, Text: "one leader: two", Stack: []steps.Frame{{File: "/a/raft.go", Line: 7}}},
	}
	want := `1 0.1000s node 1 is cut off
2 0.1010s node 2 misses "first" from node 1
| (2 more lines)
node 2 | c�
3 0.2000s node 1 gets 7 bytes (Vote) from node 2
4 0.2010s node 2 gets "yes" from node 1
5 0.2020s node 2 violates one leader: two raft.go:7
`
	var got string
	for line := range strings.Lines(Text(Tell(events, 2, 1))) {
		got += strings.Join(strings.Fields(line), " ") + "\n"
	}
	if got != want {
		t.Errorf("the story is\n%s\nwant\n%s", got, want)
	}
}

func TestAHangShowsWhatIsRepeated(t *testing.T) {
	message := func(from, to int, data string) Event {
		return Event{Kind: Message, From: from, Node: to, Data: []byte(data)}
	}
	beat := message(1, 3, "heartbeat")
	events := []Event{beat, message(2, 1, "POLL"), {Kind: Crash, Node: 1}}
	for i := range 4 {
		events = append(events, beat, beat, message(2, 1, "POLL"), message(1, 2, fmt.Sprint("ERR session ", i)))
	}
	for i := range events {
		events[i].At = time.Duration(i) * time.Second
	}
	for _, isHang := range []bool{false, true} {
		text := Text(Tell(append(events, Event{Kind: Violation, At: time.Minute, IsHang: isHang}), 3, 0))
		for _, want := range []string{`"heartbeat" from node 1 (the last of 8 `, `"POLL"`, `"ERR session 3" from node 1 (the last of 4 `} {
			if strings.Contains(text, want) != isHang {
				t.Errorf("IsHang is %t, and %s is wrong in:\n%s", isHang, want, text)
			}
		}
	}
}

func TestPreviewOfHTTPHasNoHeaders(t *testing.T) {
	for message, want := range map[string]string{
		"PUT /a HTTP/1.1\r\nHost: node1\r\n\r\n{\"n\":1}": `"PUT /a {"n":1}"`,
		"HTTP/1.1 200 OK\r\nDate: today\r\n\r\n7":         `"200 OK 7"`,
		"PUT /a HTTP/1.1\r\nHo":                           `"PUT /a HTTP/1.1 Ho"`,
	} {
		if got := preview([]byte(message), widthInStory); got != want {
			t.Errorf("%q is shown as %s, want %s", message, got, want)
		}
	}
}

func TestALongStoryIsAbridged(t *testing.T) {
	var events []Event
	for range 12 {
		events = append(events, Event{Kind: Action, Node: 1, Text: "put"}, Event{Kind: Message, Node: 1, Data: []byte("ok")}, Event{Kind: Note, Node: 1, Text: "has put"})
	}
	events = append(events, Event{Kind: Crash, Node: 1, Text: "crashes"}, Event{Kind: Crash, Node: 2, Text: "crashes"}, Event{Kind: Violation, At: time.Second})
	brief, whole := TellBriefly(events, 2, 0).Steps, Tell(events, 2, 0).Steps
	if len(whole) != len(events) || len(brief) != 14 || brief[0].What != "put, then has put" || brief[12].Who != "each node" {
		t.Errorf("%d steps are abridged to %+v", len(whole), brief)
	}
}

func TestRetriesAndFollowingLossesAreAbridged(t *testing.T) {
	events := []Event{{Kind: Fault, Node: 1, Text: "loses a folder"}}
	events = append(events, slices.Repeat([]Event{{Kind: Fault, Node: 1, Text: "loses a file in it", Follows: true}}, 20)...)
	events = append(events, slices.Repeat([]Event{{Kind: Note, Text: "gets"}, {Kind: Log, Node: 1}}, 20)...)
	events = append(events, Event{Kind: Note, Text: "gives up", Stack: []steps.Frame{{Line: 2}}})
	var got []string
	for _, s := range TellBriefly(events, 2, 0).Steps {
		got = append(got, s.What)
	}
	want := []string{"loses a folder", "gets (and 18 more notes from this line)", "gets", "gives up"}
	if !slices.Equal(got, want) {
		t.Errorf("the steps are %q, want %q", got, want)
	}
}

// The frames of HTTP/2 have the same content wherever a segment ends.
func FuzzFrames(f *testing.F) {
	f.Add([]byte("\x00\x00\x04\x00\x08\x00\x00\x00\x01\x01ab\x00\x00\x00\x01\x01\x2c\x00\x00\x00\x01\xff"), uint(11))
	f.Fuzz(func(t *testing.T, data []byte, cut uint) {
		cut %= uint(len(data) + 1)
		none := func([]byte) map[string]string { return nil }
		whole, parts := flow{decode: none}, flow{decode: none}
		want := string(whole.read(data).body)
		if got := string(parts.read(data[:cut]).body) + string(parts.read(data[cut:]).body); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}
