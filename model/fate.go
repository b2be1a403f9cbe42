package model

import "github.com/caulk-go/caulk/internal/agent/engine"

// deliveryFate: a set can deliver a message any number of times.
func deliveryFate(n Network) engine.Fate {
	if n == Set {
		return engine.Stays
	}
	return engine.Leaves
}

// endingFate: when a process ends, its messages to itself and its connections are lost.
func endingFate(n Network) engine.Fate {
	if n == TCP {
		return engine.BreaksAll
	}
	return engine.Ends
}

// interruptedFate: the message was delivered, and the process ended.
func interruptedFate(n Network) engine.Fate {
	if f := endingFate(n); f != engine.Ends || deliveryFate(n) == engine.Stays {
		return f
	}
	return engine.LeavesEnds
}
