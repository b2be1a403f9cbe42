package story

import (
	"fmt"
	"slices"
	"time"
)

// shortStory is the most steps that a reader takes in at once.
const shortStory = 20

// abridge shortens the events of a long story, in one way after the other, until it is short. It drops no step of the plan:
// shrinking has shown that the violation depends on each.
func abridge(events []Event, nodes int) []Event {
	without := func(least relevance) func([]Event) []Event {
		return func(events []Event) []Event {
			return slices.DeleteFunc(events, func(e Event) bool { return e.isTraffic() && e.relevance <= least })
		}
	}
	// Waits and repeated messages can be unrelated to the violation, so they must not displace its causes.
	isExtra := func(e Event) bool { return e.Kind == Log || e.Kind == Unfinished || e.relevance == repeated }
	for _, shorten := range []func([]Event) []Event{
		without(routine),
		without(nearby),
		joinRetries,
		withoutFollowingLosses,
		func(events []Event) []Event { return joinNodes(events, nodes) },
		joinNotes,
		without(indirect),
	} {
		if len(slices.DeleteFunc(slices.Clone(events), isExtra)) <= shortStory {
			break
		}
		events = shorten(events)
	}
	return events
}

func withoutFollowingLosses(events []Event) []Event {
	return slices.DeleteFunc(events, func(e Event) bool { return e.Follows })
}

// joinRetries keeps only the first and the last of the notes that a check makes from one line in a row.
func joinRetries(events []Event) (joined []Event) {
	for len(events) > 0 {
		first := events[0]
		repeats, last := 0, 0
		for i, e := range events {
			if e.Kind == Note && e.Node == 0 && slices.Equal(e.Stack, first.Stack) {
				repeats, last = repeats+1, i
			} else if e.Kind != Log || i == 0 {
				break
			}
		}
		if repeats > 3 {
			first.Text += fmt.Sprintf(" (and %d more notes from this line)", repeats-2)
			events = events[last:]
		} else {
			events = events[1:]
		}
		joined = append(joined, first)
	}
	return joined
}

// instant is the precision of the times in a story.
const instant = 100 * time.Microsecond

// joinNodes makes one step of what happens to all nodes at once.
func joinNodes(events []Event, nodes int) []Event {
	for i := 0; i < len(events) && nodes > 1; i++ {
		first := events[i]
		if first.Kind == Log || first.isTraffic() || first.Node == 0 {
			continue
		}
		isSame := func(e Event) bool {
			return e.Kind == first.Kind && (e.At-first.At).Abs() < instant && e.Text == first.Text && e.Node > 0
		}
		same := map[int]bool{}
		for _, e := range events[i:] {
			if isSame(e) {
				same[e.Node] = true
			}
		}
		if len(same) == nodes {
			events[i].Node = eachNode
			events = slices.DeleteFunc(events, isSame)
		}
	}
	return events
}

// joinNotes makes one step of an action and the notes that its node makes next.
func joinNotes(events []Event) (joined []Event) {
	last := -1
	for _, e := range events {
		if e.Kind == Note && last >= 0 && joined[last].Kind == Action && joined[last].Node == e.Node {
			joined[last].Text += ", then " + e.Text
			joined[last].Stack = e.Stack
			continue
		}
		if e.Kind != Log {
			last = len(joined)
		}
		joined = append(joined, e)
	}
	return joined
}
