package engine

// Fate defines which messages a move removes from the network, or adds to it.
type Fate uint8

// The fates. "The message" is the one that the move concerns.
const (
	Stays      Fate = iota // nothing changes
	Leaves                 // one copy of the message is removed
	Doubles                // one copy of the message is added
	Breaks                 // all messages between its sender and its receiver are lost, in both directions
	Ends                   // the messages from the agent to itself are lost
	LeavesEnds             // Leaves and Ends
	BreaksAll              // all messages to and from the agent are lost
)

// Takes reports whether one copy of the message is removed.
func (f Fate) Takes() bool { return f == Leaves || f == LeavesEnds }

// Loses reports whether a move with this fate loses the messages from one agent to another. byFrom
// and byTo are those of the move. On TCP, a receiver that has not noticed yet can still take them; see model.Break.
func (f Fate) Loses[ID ~int](byFrom, byTo, from, to ID) bool {
	switch f {
	case Breaks:
		isForth := from == byFrom && to == byTo
		isBack := from == byTo && to == byFrom
		return isForth || isBack
	case Ends, LeavesEnds:
		return from == byTo && to == byTo
	case BreaksAll:
		return from == byTo || to == byTo
	}
	return false
}
