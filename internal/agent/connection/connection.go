// Package connection has the values that stand for a connection of tcp in a move.
//
// A move with a connection is made like one with a message from the peer, so it needs no code of
// its own for choices, interrupted writes, symmetry or checkpoints. But a signal is never sent and
// never in flight: the state of the connection decides which signals have moves.
package connection

// Signal takes the place of a message's body.
type Signal uint8

// The signals. Only an agent with the method Disconnected gets Notice and Held.
const (
	Notice Signal = iota // the connection has broken, and the agent is yet to be told
	Idle                 // the latest connection has no message for the agent; it can still break
	Held                 // the messages of the latest connection wait behind a Notice; they can be lost, but not delivered

	// The moves with these signals are of the kind Reconnect.
	Leave // an agent without the method can go on to its next connection
	Skip  // the next notice can tell of two breaks at once
	Drain // what is left on a broken connection can be lost, so that timers need not wait for it

	Signals = iota // their number
)

// IsSignal reports whether the body of a move is a Signal.
func IsSignal(body any) bool {
	_, is := body.(Signal)
	return is
}

// String returns the name of the signal in the labels of moves, which path files store.
func (s Signal) String() string {
	return [Signals]string{"broken connection", "idle connection", "waiting messages", "old connection", "next connection", "old messages"}[s]
}

// Kind implements model.Kinder.
func (s Signal) Kind() string { return s.String() }
