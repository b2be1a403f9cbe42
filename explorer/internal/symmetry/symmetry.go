// Package symmetry lets a search store one of all states that differ only in the IDs of interchangeable agents
// (Norris Ip and David Dill, "Better Verification Through Symmetry", 1996). It checks that the agents are
// interchangeable.
//
// An *exchange* of two agents of a class swaps their places in a state, and their IDs in all values. The result is
// an *image* of the state. All states that exchanges lead to are its *orbit*, and one of them is its
// *representative*. A value is renamed once, when it is new; after that, an exchange is a lookup for each number.
//
// # Why the search finds everything
//
// Check establishes two facts, for a set of exchanges that generates all others, and so for every permutation π:
//
//  1. If x is a start state, so is πx.
//  2. For each local transition that the table knows, and each of the observer, it also knows the image: the same
//     kind of move, from the image of the state and the message, to the images of the next state and the messages
//     sent. An agent is halted in all images of a state, or in none.
//
// The rules for networks, budgets, countdowns and cuts do not depend on IDs, and the classes are split until faults
// and cuts do not either. A search expands a state only after Check has seen its local transitions. So if it expands
// x, the moves of πx are the images of those of x. By induction, every state of the system is at the same distance as
// its representative, and the image of a path is a path.
//
// Nothing in this argument depends on how values are renamed. If an agent keeps IDs where renaming does not find
// them, such as in a bit mask, the second fact fails, and the search is refused.
//
// Properties get no such check, because they read whole states. Package property evaluates them in all images that
// differ in what they read.
//
// Nothing here depends on the order in which numbers were assigned, so all processes, and a resumed search, choose
// the same representatives.
package symmetry

import (
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Group contains the permutations of interchangeable agents, and their effects on the numbers of a table. Between
// calls of its methods, several goroutines can read it, each with its own Permuter.
type Group struct {
	*tables
	checked int // the number of calls in the table's log that Check has seen
}

// tables contains the images of the numbers of a table.
type tables struct {
	Classes [][]model.ID // each has at least two agents, ascending

	// IsNeutral hashes the neutral forms of values; see canonical.Codec.Neutral. The hashes
	// choose the state that represents an orbit, and so the path. Set it before the search.
	IsNeutral bool

	sys        global.System
	classOf    []int   // by agent: the index of its class, or -1
	exchanges  []pair  // all pairs of agents of a class
	exchangeOf [][]int // by two agents of a class: the index of their exchange
	generators []int   // the exchanges of the first agent of a class

	domains []domain // see item
	cuts    domain   // by the value of a slot of the environment

	needed   []item // items that states can contain, and whose images are not complete yet
	unsorted *item  // it has no images, because a slice in it is not as sorted as its tag says

	renamer call.Renamer
	text    []byte   // a buffer for renamed values
	sent    []uint32 // a buffer for the messages of two transitions
}

// pair contains the indexes of two agents, the lower one first.
type pair struct{ a, b int }

// of returns the index that an agent has after the exchange of the pair.
func (p pair) of(agent int) int {
	switch agent {
	case p.a:
		return p.b
	case p.b:
		return p.a
	}
	return agent
}

func (p pair) ofID(id model.ID) model.ID { return model.ID(p.of(int(id)-1) + 1) }

// New returns the group for classes that Classes has returned. The table must be empty; New sets its Log and Orbits.
func New(sys global.System, classes [][]model.ID) *Group {
	g := &tables{Classes: classes, sys: sys, renamer: call.RenamerOf(sys.Caller)}
	sys.Log, sys.Orbits = &local.Log{}, &reactions{g, map[situation]*reaction{}}
	for range sys.Agents {
		g.classOf = append(g.classOf, -1)
		g.exchangeOf = append(g.exchangeOf, make([]int, len(sys.Agents)))
	}
	for c, class := range classes {
		for i, id := range class {
			g.classOf[id-1] = c
			for j, lower := range class[:i] {
				e := len(g.exchanges)
				g.exchanges = append(g.exchanges, pair{int(lower - 1), int(id - 1)})
				g.exchangeOf[lower-1][id-1], g.exchangeOf[id-1][lower-1] = e, e
				if j == 0 {
					g.generators = append(g.generators, e)
				}
			}
		}
	}
	g.cuts = g.cutDomain()
	return &Group{tables: g}
}

// Spread raises the number of each message to the greatest one in its orbit.
func (g *Group) Spread(byMessage map[uint32]int) {
	for changed := true; changed; {
		changed = false
		for m, n := range byMessage { //tidy:unordered a maximum
			for _, e := range g.generators {
				image, known := g.image(g.message(m), e)
				if known && byMessage[image.number] < n {
					byMessage[image.number], changed = n, true
				}
			}
		}
	}
}
