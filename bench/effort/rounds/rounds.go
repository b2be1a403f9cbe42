// Package rounds contains Byzantine consensus protocols with planted mistakes, for the benchmark of efforts. Most of the mistakes
// show only if the same thing goes wrong in several rounds.
//
// Each protocol has four replicas, of which the first is Byzantine. As in Twins (Bano et al., OPODIS 2021), it is played by two
// agents, 1 and 5, which run the correct code with the same key. So it can equivocate and forget, and no message needs to be verified.
package rounds

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

const (
	replicas = 4
	agents   = replicas + 1
	quorum   = 3 // 2f+1
)

// Mistake is a deviation from the paper of one protocol. Its value is its name in the benchmark.
type Mistake string

// None is no mistake.
const None Mistake = ""

// Bug is a mistake with its protocol.
type Bug struct {
	Mistake  Mistake
	Protocol func(Mistake) model.System
}

// Bugs returns all mistakes. TestEachMistakeIsReal has a path for each.
func Bugs() []Bug {
	return []Bug{
		{AnyThreeChain, HotStuff}, {QuorumOfTwo, HotStuff},
		{OldestCertificate, PBFT}, {ForgetsCertificate, PBFT}, {TwoViewChanges, PBFT}, {PreparesWhileChanging, PBFT}, {TwoPrepares, PBFT},
		{TwoEpochs, Streamlet}, {AnyEpochs, Streamlet}, {FinalizesTip, Streamlet}, {ShorterChain, Streamlet}, {LateProposal, Streamlet},
	}
}

// keyOf returns the replica for which an agent signs.
func keyOf(id model.ID) model.ID {
	if id > replicas {
		return 1
	}
	return id
}

func isHonest(id model.ID) bool { return keyOf(id) != 1 }

func leaderOf(round int) model.ID { return model.ID((round-1)%replicas + 1) }

func broadcast[M any](body M) []model.Message[M] { return model.ToAll(model.IDs(agents), body) }

// block is a proposal. Those of two twins differ.
type block struct {
	Round int
	By    model.ID
}

// chain is a block with its ancestors. The empty chain is the genesis.
type chain []block

func (c chain) round() int {
	if len(c) == 0 {
		return 0
	}
	return c[len(c)-1].Round
}

func (c chain) ancestor(n int) chain { return c[:max(len(c)-n, 0)] }

func (c chain) with(b block) chain { return append(slices.Clone(c), b) }

func (c chain) extends(d chain) bool { return len(c) >= len(d) && slices.Equal(c[:len(d)], d) }

func (c chain) hash() string { return fmt.Sprint(c) }

// systemOf returns the agents of a protocol with its properties. committed returns what a replica has committed.
func systemOf[S, M any](replica model.Agent[S, M], committed func(S) chain) model.System {
	noFork := model.EachPair("no fork", func(a model.ID, s S, b model.ID, t S) error {
		c, d := committed(s), committed(t)
		if !isHonest(a) || !isHonest(b) || c.extends(d) || d.extends(c) {
			return nil
		}
		return fmt.Errorf("replica %d has committed %v, and replica %d %v", a, c, b, d)
	})
	commits := model.Sometimes("a block is committed", func(v model.View) bool { return len(committed(model.StateOf[S](v, 2))) > 0 })
	sys := model.System{
		Agents:     slices.Repeat([]model.Node{model.Named("replica", model.Of(replica))}, agents),
		Properties: []model.Property{noFork, commits},
	}
	sys.AllowConcurrentCalls()
	return sys
}
