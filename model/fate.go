package model

// Fate is only for caulk's engine.
// It defines which messages a move removes from the network, or adds to it.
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

// Loses reports whether a move with this fate loses the messages from one agent to another. On
// TCP, a receiver that has not noticed yet can still take them; see Break.
func (f Fate) Loses(by Move, from, to ID) bool {
	switch f {
	case Breaks:
		isForth := from == by.From && to == by.To
		isBack := from == by.To && to == by.From
		return isForth || isBack
	case Ends, LeavesEnds:
		return from == by.To && to == by.To
	case BreaksAll:
		return from == by.To || to == by.To
	}
	return false
}

// deliveryFate: a set can deliver a message any number of times.
func deliveryFate(n Network) Fate {
	if n == Set {
		return Stays
	}
	return Leaves
}

// endingFate: when a process ends, its messages to itself and its connections are lost.
func endingFate(n Network) Fate {
	if n == TCP {
		return BreaksAll
	}
	return Ends
}

// interruptedFate: the message was delivered, and the process ended.
func interruptedFate(n Network) Fate {
	if f := endingFate(n); f != Ends || deliveryFate(n) == Stays {
		return f
	}
	return LeavesEnds
}
