// Package voter is an election with goroutines and timers, which does not import caulk. Its tests
// prove a model, and hold this code to it: see docs/algorithms/conform.md.
package voter

import (
	"sync"
	"time"
)

// Timeout is how long a voter waits before it asks for votes.
const Timeout = time.Second

// Packet asks a peer for its vote, or grants one.
type Packet struct {
	Peer    int
	IsGrant bool
}

// Disk survives a restart.
type Disk struct{ HasVoted bool }

// Config connects a voter with its surroundings.
type Config struct {
	Self, Voters int
	Disk         *Disk
	Send         func(Packet)

	IsFixed bool // without it, the voter has a bug
}

// Voter takes part in one election.
type Voter struct {
	Config
	Inbox chan Packet // close it to stop the voter

	mu       sync.Mutex
	hasVoted bool
	votes    []int
}

// Start starts a voter from its disk.
func Start(c Config) *Voter {
	v := &Voter{Config: c, Inbox: make(chan Packet), hasVoted: c.Disk.HasVoted}
	go v.loop()
	return v
}

func (v *Voter) loop() {
	timeout := time.After(Timeout)
	for {
		select {
		case <-timeout:
			v.campaign()
		case p, isOpen := <-v.Inbox:
			if !isOpen {
				return
			}
			v.receive(p)
		}
	}
}

func (v *Voter) campaign() {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.hasVoted {
		return
	}
	v.hasVoted = true
	if v.IsFixed {
		v.Disk.HasVoted = true
	}
	v.votes = append(v.votes, v.Self)
	for peer := 1; peer <= v.Voters; peer++ {
		if peer != v.Self {
			v.Send(Packet{Peer: peer})
		}
	}
}

func (v *Voter) receive(p Packet) {
	v.mu.Lock()
	defer v.mu.Unlock()
	switch {
	case p.IsGrant:
		v.votes = append(v.votes, p.Peer)
	case !v.hasVoted:
		v.hasVoted = true
		v.Disk.HasVoted = true
		v.Send(Packet{Peer: p.Peer, IsGrant: true})
	}
}
