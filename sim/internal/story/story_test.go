package story

import (
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/steps"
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
