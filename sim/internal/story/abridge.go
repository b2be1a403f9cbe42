package story

import "slices"

// shortStory is the most steps that a reader takes in at once.
const shortStory = 20

// abridge shortens the events of a long story, in one way after the other, until it is short. It drops no fault, action or note:
// shrinking has shown that the violation depends on the first two, and the test has asked for the notes.
func abridge(events []Event, nodes int) []Event {
	without := func(least relevance) func([]Event) []Event {
		return func(events []Event) []Event {
			return slices.DeleteFunc(events, func(e Event) bool { return e.Kind == Message && e.relevance <= least })
		}
	}
	for _, shorten := range []func([]Event) []Event{
		without(nearby), func(events []Event) []Event { return joinNodes(events, nodes) }, joinNotes, without(indirect),
	} {
		if len(slices.DeleteFunc(slices.Clone(events), func(e Event) bool { return e.Kind == Log })) <= shortStory {
			break
		}
		events = shorten(events)
	}
	return events
}

// joinNodes makes one step of what happens to all nodes at once.
func joinNodes(events []Event, nodes int) []Event {
	for i := 0; i < len(events) && nodes > 1; i++ {
		first := events[i]
		if first.Kind == Log || first.Kind == Message || first.Node == 0 {
			continue
		}
		isSame := func(e Event) bool {
			return e.Kind == first.Kind && e.At == first.At && e.Text == first.Text && e.Node > 0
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
