package walk

import "github.com/caulk-go/caulk/model"

// Arrow is a message on its way. Moves are counted from 0.
type Arrow struct {
	From, To model.ID
	Label    string
	Sent     int  // the move that sends it; -1: the start
	Arrives  int  // the move that delivers it; -1: none
	Lost     int  // the move in which the network loses it; -1: none
	Gone     bool // it is lost with its connection, on a cut link, or with the process that sent it to itself
}

// End returns the move in which the message arrives or is lost, or -1.
func (a Arrow) End() int { return max(a.Arrives, a.Lost) }

// Fate describes why the message did not arrive.
func (a Arrow) Fate() string {
	if a.Gone || a.Lost >= 0 {
		return "lost"
	}
	return "still on its way"
}
