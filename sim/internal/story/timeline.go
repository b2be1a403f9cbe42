package story

import (
	"math"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/steps"
)

// Span is something that lasts on a node. An event begins it, and it ends after a time, or with an End that has the same Kind and ID.
type Span struct {
	Kind steps.BarKind // "" in an event that begins nothing
	For  time.Duration // 0 if an End ends it
	ID   int           // tells apart the spans of one kind on one node
}

// History is a history of calls that is not linearizable. Its fields are those of steps.Timeline, but the calls begin and end at
// indexes of events.
type History struct {
	Calls []steps.ClientCall
	Order []int
}

// draw returns the timeline of the events of a story.
func draw(events []Event, nodes int) *steps.Timeline {
	d := drawing{nodes: nodes, stepOf: map[int]int{}}
	for _, e := range events {
		d.add(e)
	}
	d.finish()
	return &d.Timeline
}

// drawing makes a timeline from events.
type drawing struct {
	steps.Timeline
	nodes  int
	spans  []Span      // of each bar
	stepOf map[int]int // by the index of an event
}

func (d *drawing) add(e Event) {
	lane := laneOf(e.Node, d.nodes)
	switch e.Kind {
	case Log:
		text := e.what(widthInStory)
		d.Logs = append(d.Logs, steps.TimedLog{Lane: lane, At: e.At, After: len(d.Marks), Text: text})
	case End:
		d.end(lane, e.At, func(s Span) bool { return s == e.Span })
	case Calls:
		d.addHistory(e.History)
	default:
		d.stepOf[e.index] = len(d.Marks)
		d.addBars(e)
		d.addMark(e)
	}
}

func (d *drawing) addMark(e Event) {
	kinds := map[Kind]steps.MarkKind{
		Action: steps.ActionMark, Fault: steps.FaultMark, Crash: steps.FaultMark, Note: steps.NoteMark,
		Violation: steps.ViolationMark, Message: steps.MessageMark, Connection: steps.NoteMark, Wait: steps.NoteMark,
		Unfinished: steps.NoteMark,
	}
	m := steps.Mark{Kind: kinds[e.Kind], Lane: laneOf(e.Node, d.nodes), At: e.At, IsMinor: e.Follows}
	if e.Kind == Message {
		m.From, m.Sent = laneOf(e.From, d.nodes), e.Sent
	}
	if e.isTraffic() {
		m.IsMinor = e.relevance <= nearby
	}
	if e.IsLost {
		m.Kind = steps.LostMark
	}
	d.Marks = append(d.Marks, m)
}

func (d *drawing) addBars(e Event) {
	if e.Span.Kind == "" {
		return
	}
	for _, node := range append([]int{e.Node}, e.With...) {
		lane := laneOf(node, d.nodes)
		if e.Span.Kind == steps.DownBar {
			d.endProcess(lane, e.At)
		}
		bar := steps.Bar{Kind: e.Span.Kind, Step: len(d.Marks), Lane: lane, End: unended}
		if e.Span.For > 0 {
			bar.End = e.At + e.Span.For
		}
		d.Bars = append(d.Bars, bar)
		d.spans = append(d.spans, e.Span)
	}
}

// unended is the End of a bar that waits for an event.
const unended = time.Duration(math.MaxInt64)

// end ends some of the bars of a lane, unless they have ended.
func (d *drawing) end(lane int, at time.Duration, ends func(Span) bool) {
	for i, b := range d.Bars {
		if b.Lane == lane && b.End > at && ends(d.spans[i]) {
			d.Bars[i].End = at
		}
	}
}

// endProcess ends what does not outlast the process of a node, and an earlier reason to be down.
func (d *drawing) endProcess(lane int, at time.Duration) {
	for i, b := range d.Bars {
		if b.Lane == lane && b.Kind == steps.CallBar && b.End == unended {
			d.Bars[i].IsOpen = true
		}
	}
	d.end(lane, at, func(s Span) bool { return s.Kind != steps.NetworkBar && s.Kind != steps.DiskBar })
}

func (d *drawing) addHistory(h *History) {
	d.Calls, d.Order = slices.Clone(h.Calls), h.Order
	for i := range d.Calls {
		c := &d.Calls[i]
		c.Begin = d.stepOf[c.Begin]
		if c.End >= 0 {
			c.End = d.stepOf[c.End]
		}
		for _, text := range []*string{&c.What, &c.Result, &c.State, &c.Expected} {
			*text = printable.Line(*text)
		}
	}
}

// finish ends all bars with the last step.
func (d *drawing) finish() {
	for i, b := range d.Bars {
		if last := d.Marks[len(d.Marks)-1].At; b.End > last {
			d.Bars[i].End, d.Bars[i].IsOpen = last, true
		}
	}
}
