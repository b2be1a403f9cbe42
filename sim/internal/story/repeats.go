package story

import (
	"fmt"
	"regexp"
	"slices"
	"time"
)

// A cluster that does not recover often repeats one request, and gets the same refusal each time.

// repeat is a message that one node sends to another again and again.
type repeat struct {
	from, to    int
	count       int
	first, last int  // indexes of events
	isNew       bool // no node has got it before the first fault, so it is no heartbeat
}

// A repeat has at least so many messages, over at least so much time. The parts of one long write often look alike.
const (
	fewestRepeats  = 3
	shortestRepeat = 100 * time.Millisecond
)

// markRepeats marks the message that is repeated most after the last fault. Heartbeats and the test's own checks can outnumber
// the one that matters. So it also marks the most repeated of the new messages between nodes, and the most repeated answer to that.
func markRepeats(events []Event) {
	repeats := findRepeats(events)
	if len(repeats) == 0 {
		return
	}
	mark := func(r repeat) {
		events[r.last].relevance = repeated
		events[r.last].Text = fmt.Sprintf(" (the last of %d such messages since the last fault)", r.count)
	}
	mark(repeats[0])
	slices.SortStableFunc(repeats, func(a, b repeat) int { return b.rank() - a.rank() })
	best := repeats[0]
	mark(best)
	answer := slices.IndexFunc(repeats, func(r repeat) bool { return r.from == best.to && r.to == best.from })
	if answer >= 0 {
		mark(repeats[answer])
	}
}

func (r repeat) rank() int {
	switch {
	case !r.isNew:
		return 0
	case r.from == 0 || r.to == 0:
		return 1
	}
	return 2
}

// findRepeats returns the repeats after the last fault, the most frequent first.
func findRepeats(events []Event) (repeats []repeat) {
	type key struct {
		from, to int
		gist     string
	}
	indexes := map[key]int{}
	isOld := map[string]bool{}
	firstFault := slices.IndexFunc(events, func(e Event) bool { return e.Kind == Crash || e.Kind == Fault && e.At > 0 })
	for i, e := range events {
		if e.Kind == Crash || e.Kind == Fault {
			repeats = nil
			clear(indexes)
		}
		if e.Kind != Message || e.IsLost || e.reading.isControl {
			continue
		}
		k := key{e.From, e.Node, e.gist()}
		if i < firstFault {
			isOld[k.gist] = true
		}
		if _, isKnown := indexes[k]; !isKnown {
			indexes[k] = len(repeats)
			repeats = append(repeats, repeat{from: e.From, to: e.Node, first: i, isNew: !isOld[k.gist]})
		}
		repeats[indexes[k]].count++
		repeats[indexes[k]].last = i
	}
	repeats = slices.DeleteFunc(repeats, func(r repeat) bool {
		return r.count < fewestRepeats || events[r.last].At-events[r.first].At < shortestRepeat
	})
	slices.SortStableFunc(repeats, func(a, b repeat) int { return b.count - a.count })
	return repeats
}

// numbers matches the words with digits, such as counters, times and IDs.
var numbers = regexp.MustCompile(`[[:xdigit:]]*\d[[:xdigit:]]*`)

// gist returns what the repeats of a message have in common.
func (e Event) gist() string {
	if e.reading.subject == "" && !isReadable(e.Data) {
		return string(e.Data)
	}
	body := e.Data
	if e.reading.subject != "" {
		body = e.reading.body
	}
	return numbers.ReplaceAllString(e.reading.subject+preview(body, widthInStory), "0")
}
