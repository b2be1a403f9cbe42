package steps

import "time"

// Timeline is what the story of a cluster has in addition to its steps. Its texts are printable lines. A step is named by its
// index in Story.Steps, and a lane by its index in Story.Lanes.
type Timeline struct {
	Marks []Mark // one for each step
	Bars  []Bar
	Logs  []TimedLog // all, in their order

	// Calls are those of a history that is not linearizable, in the order of their beginnings. Order has the indexes of the most calls
	// that can take effect one after the other, in that order.
	Calls []ClientCall
	Order []int
}

// Mark is a step in its lane.
type Mark struct {
	Kind    MarkKind
	Lane    int
	At      time.Duration
	IsMinor bool // it gets no label in its lane

	// Of a message.
	From int // a lane
	Sent time.Duration
}

// MarkKind says how a step is drawn.
type MarkKind string

// The kinds of marks.
const (
	ActionMark    MarkKind = "action"
	FaultMark     MarkKind = "fault"
	NoteMark      MarkKind = "note"
	MessageMark   MarkKind = "message"
	LostMark      MarkKind = "lost" // a message that does not arrive
	ViolationMark MarkKind = "violation"
)

// Bar is something that begins with a step, and lasts.
type Bar struct {
	Kind       BarKind
	Step, Lane int
	End        time.Duration
	IsOpen     bool // it is a call that has not returned, or it outlasts the story
}

// BarKind says what lasts.
type BarKind string

// The kinds of bars.
const (
	CallBar    BarKind = "call"   // an action runs
	DownBar    BarKind = "down"   // the node has no process
	PausedBar  BarKind = "paused" // its process or one of its goroutines does not run
	NetworkBar BarKind = "link"   // "network" is the class of another part of the page
	DiskBar    BarKind = "disk"
)

// TimedLog is a line that a node has written.
type TimedLog struct {
	Lane  int
	At    time.Duration
	After int // the number of the steps before it
	Text  string
}

// ClientCall is a call in a history.
type ClientCall struct {
	What, Result string
	Begin, End   int    // steps; End is -1 if the call has no answer
	State        string // of the object after the call, if that is in Timeline.Order
	Expected     string // the result that it would have after Timeline.Order, if it could come next but has another
}
