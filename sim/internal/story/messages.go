package story

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/printable"
)

// recent is how long ago a message can have arrived to count as a cause. It allows for syncs in between.
const recent = 25 * time.Millisecond

// relevance is why a story shows a message, or a change of a connection. A long story leaves out the lower ones.
type relevance uint8

const (
	irrelevant relevance = iota
	routine              // a connection ends after a fault, or is replaced
	nearby               // it comes before a note, or a fault holds it up
	indirect             // it leads to a direct one, or an old connection outlasts the start of a new one
	direct               // it is the last that the node of the violation has got
	repeated             // a hang repeats it
)

// withRelevantTraffic removes the messages and the changes of connections that a story does not show. Each other event remembers its index.
func withRelevantTraffic(events []Event) []Event {
	markConnections(events)
	unseen := map[int]bool{} // the nodes of faults that have not yet held up a message
	for i, e := range events {
		events[i].index = i
		switch {
		case e.Kind == Note:
			markCauses(events[:i], e.Node, e.At, nearby)
		case e.Kind == Violation:
			markCauses(events[:i], e.Node, e.At, direct, indirect, indirect, indirect)
			if e.IsHang {
				markRepeats(events[:i])
			}
		case e.Kind == Fault || e.Kind == Crash:
			unseen[e.Node] = true
		case e.Kind == Message && e.IsLost && (unseen[e.Node] || unseen[e.From]):
			events[i].relevance = nearby
			unseen[e.Node], unseen[e.From] = false, false
		}
	}
	return slices.DeleteFunc(events, func(e Event) bool { return e.isTraffic() && e.relevance == irrelevant })
}

// markCauses marks the last message that a node has got before a time, the last that its sender had got, and so on.
func markCauses(before []Event, node int, at time.Duration, marks ...relevance) {
	for i, e := range slices.Backward(before) {
		if len(marks) == 0 || e.At < at-recent {
			return
		}
		if e.Kind == Message && !e.IsLost && !e.reading.isControl && e.Node == node && e.At <= at {
			before[i].relevance = max(e.relevance, marks[0])
			node, at = e.From, e.Sent
			marks = marks[1:]
		}
	}
}

// How much of a message is shown: in a replay, and in a story.
const (
	widthInReplay = 400
	widthInStory  = 60
)

// httpHead matches the first line of a request or a response of HTTP/1, and its headers, which would crowd out the body.
var httpHead = regexp.MustCompile(`^(?:HTTP/1\.[01] (.*)|(\S+ \S+) HTTP/1\.[01])\r\n(?:.+\r\n)*\r\n`)

// preview returns a message as text if it is that, and otherwise its length with the words in it.
// A replay also has its first bytes.
func preview(data []byte, width int) string {
	head := headOf(data)
	if isText(head) {
		return `"` + printable.Shorten(strings.Join(strings.Fields(head), " "), width) + `"`
	}
	length := printable.Plural(int64(len(data)), "byte")
	words := printable.Shorten(strings.Join(wordsIn(head), " "), width)
	isReplay := width == widthInReplay
	switch {
	case isReplay && words == "":
		return fmt.Sprintf("%s (%s)", length, firstBytes(data))
	case isReplay:
		return fmt.Sprintf("%s (%s; %s)", length, words, firstBytes(data))
	case words == "":
		return length
	}
	return fmt.Sprintf("%s (%s)", length, words)
}

// firstBytes returns the beginning of a message in hexadecimal. In HTTP, it is that of the body.
func firstBytes(data []byte) string {
	text := ""
	head := httpHead.Find(data)
	if 0 < len(head) && len(head) < len(data) {
		text = "body: "
		data = data[len(head):]
	}
	const most = 32
	if len(data) > most {
		return fmt.Sprintf("%s% x …", text, data[:most])
	}
	return fmt.Sprintf("%s% x", text, data)
}

// isReadable reports whether the preview of a message has any of its text.
func isReadable(data []byte) bool {
	head := headOf(data)
	return isText(head) || len(wordsIn(head)) > 0
}

// headOf returns the beginning of a message, without headers of HTTP.
func headOf(data []byte) string {
	return httpHead.ReplaceAllString(string(data[:min(len(data), 2048)]), "$1$2 ")
}

func isBinary(c rune) bool { return c < ' ' || c > '~' }

func isText(head string) bool {
	return !strings.ContainsFunc(head, func(c rune) bool { return isBinary(c) && !strings.ContainsRune("\r\n\t", c) })
}

// wordsIn returns the runs of printable characters in binary data. Ciphertext has short ones by chance. It is known by its bytes
// that are no UTF-8, which are about 43% of random bytes, and rare in the encodings of numbers and texts.
func wordsIn(head string) []string {
	shortest := 4
	if invalid := len(head) - len(strings.ToValidUTF8(head, "")); invalid > len(head)/5 {
		shortest = 14
	}
	return slices.DeleteFunc(strings.FieldsFunc(head, isBinary), func(word string) bool { return len(word) < shortest })
}
