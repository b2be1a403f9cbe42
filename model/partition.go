package model

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Cut is a set of links that a partition takes down: those from each agent in From to each agent in To
// and, unless OneWay is set, back.
//
// A cut link delivers nothing. On a bag and on tcp, its messages are lost, both those in flight and those
// that are sent later. Only the messages of a tcp connection that has broken earlier can still arrive,
// because the receiver can have them in its buffer. A set and fifo retransmit, so their messages wait until the link is back.
type Cut struct {
	From, To []ID
	OneWay   bool
}

// Severs reports whether the cut takes down the link from one agent to another.
func (c Cut) Severs(from, to ID) bool {
	forth := slices.Contains(c.From, from) && slices.Contains(c.To, to)
	back := !c.OneWay && slices.Contains(c.From, to) && slices.Contains(c.To, from)
	return forth || back
}

// String returns the cut as in the labels of moves: "1|2,3", or "1->2" for one direction.
func (c Cut) String() string {
	list := func(ids []ID) string { return strings.ReplaceAll(strings.Trim(fmt.Sprint(ids), "[]"), " ", ",") }
	if c.OneWay {
		return list(c.From) + "->" + list(c.To)
	}
	return list(c.From) + "|" + list(c.To)
}

// Move is only for caulk's engine.
// It returns the move of kind Partition or Heal for the cut.
func (c Cut) Move(k MoveKind) Move {
	return Move{Kind: k, Action: c.String(), From: c.From[0], To: c.From[0]}
}

// Retransmits is only for caulk's engine.
// It reports whether messages on a cut link wait for its return. Otherwise they are lost.
func (n Network) Retransmits() bool { return n == Set || n == Fifo }

// AllCuts returns the cuts from which a search chooses, or nil if the system allows no partition. Unless
// the system lists its own, these are: every division of the agents into two sides, including each agent
// alone; every link; and every direction of a link.
func (s *System) AllCuts() (cuts []Cut) {
	if s.Budgets[Partitions] <= 0 {
		return nil
	}
	if len(s.Cuts) > 0 {
		return s.Cuts
	}
	agents := s.Population()
	for side := 1; side < 1<<(len(agents)-1); side++ { // the last agent is always on the other side
		var c Cut
		for i, id := range agents {
			if side>>i&1 != 0 {
				c.From = append(c.From, id)
			} else {
				c.To = append(c.To, id)
			}
		}
		if len(c.From) > len(c.To) {
			c.From, c.To = c.To, c.From
		}
		cuts = append(cuts, c)
	}
	for _, from := range agents {
		for _, to := range agents {
			if from < to && len(agents) > 2 { // with two agents, the link is the only division
				cuts = append(cuts, Cut{From: []ID{from}, To: []ID{to}})
			}
			if from != to {
				cuts = append(cuts, Cut{From: []ID{from}, To: []ID{to}, OneWay: true})
			}
		}
	}
	return cuts
}

// CutsOf returns the cuts of the partitions that have not healed, in the order of System.AllCuts. v must
// be a View that caulk has passed, or have a method ActiveCuts() []Cut.
func CutsOf(v View) []Cut {
	withCuts, ok := v.(interface{ ActiveCuts() []Cut })
	if !ok {
		panic(fmt.Sprintf("it asks a %T for partitions: pass the View that caulk has passed", v))
	}
	return withCuts.ActiveCuts()
}

// Reaches reports whether the link from one agent to another is up. It considers neither detours through
// other agents nor crashes. v must be as for CutsOf.
func Reaches(v View, from, to ID) bool {
	if n := ID(len(v.Population())); min(from, to) < 1 || max(from, to) > n {
		panic(fmt.Sprintf("it asks whether agent %d reaches agent %d: the agents are 1 to %d", from, to, n))
	}
	return !slices.ContainsFunc(CutsOf(v), func(c Cut) bool { return c.Severs(from, to) })
}

// mostDivided is the largest number of agents for which AllCuts lists all divisions, which are 511 then.
const mostDivided = 10

// checkPartitions returns why a system cannot have partitions, or nil.
func checkPartitions(s *System) error {
	switch n := len(s.Agents); {
	case n < 2:
		return errors.New("a partition needs at least two agents")
	case n > mostDivided && len(s.Cuts) == 0 && s.Budgets[Partitions] > 0:
		return fmt.Errorf("%d agents can be divided in too many ways: list the cuts in System.Cuts, or use at most %d agents", n, mostDivided)
	}
	return nil
}

func checkCuts(s *System) error {
	seen := map[string]bool{}
	for _, c := range s.Cuts {
		ids := slices.Concat(c.From, c.To)
		for _, id := range ids {
			if err := s.Has(id); err != nil {
				return fmt.Errorf("the cut %s names agent %d: %w", c, id, err)
			}
		}
		slices.Sort(ids)
		switch {
		case len(c.From) == 0 || len(c.To) == 0:
			return fmt.Errorf("the cut %s needs an agent in both From and To", c)
		case len(slices.Compact(ids)) < len(c.From)+len(c.To):
			return fmt.Errorf("the cut %s names an agent twice", c)
		case seen[c.String()]:
			return fmt.Errorf("the cut %s is listed twice", c)
		}
		seen[c.String()] = true
	}
	return nil
}
