package model

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
)

// WithFaults returns the system with the usual faults of deployed systems. Each can happen
// once, to any agent, at any point:
//
//   - an agent with persistent state restarts
//   - a Buffered agent loses power
//   - an agent crashes for good
//   - a message is lost (not on a Set, which can deliver it again); on TCP, a connection breaks,
//     and all messages on it are lost
//   - a message on a Bag is duplicated
//
// Faults that the system already allows keep their agents and budgets. Wipes are not included,
// because hardly any algorithm tolerates them.
func (s System) WithFaults() System {
	budgets := map[Budget]int{}
	if persistent := s.Persistent(); len(s.Restart) == 0 && len(persistent) > 0 {
		s.Restart, budgets[Restarts] = persistent, 1
	}
	if s.anyBuffers() {
		budgets[PowerFailures] = 1
	}
	if len(s.Crash) == 0 {
		s.Crash, budgets[Crashes] = s.Population(), 1
	}
	if !s.Lossy && s.Network != Set && s.Network != TCP {
		s.Lossy, budgets[Drops] = true, 1
	}
	if s.Network == TCP {
		budgets[Disconnects] = 1
	}
	if s.Network == Bag {
		budgets[Duplicates] = 1
	}
	maps.Copy(budgets, s.Budgets)
	s.Budgets = budgets
	return s
}

// Persistent returns the agents with persistent state, in order of ID.
func (s *System) Persistent() []ID {
	return slices.DeleteFunc(s.Population(), func(id ID) bool { return s.Node(id) == nil || !s.Node(id).Persists() })
}

func (s *System) anyBuffers() bool {
	return slices.ContainsFunc(s.Agents, func(n Node) bool { return n != nil && n.Buffers() })
}

// Budget limits how often something can happen in a run, over all agents. The remaining number
// is part of the system state.
type Budget int

// The budgets.
const (
	NoBudget      Budget = iota
	Wipes                // agents wiped
	Restarts             // agents restarted
	Crashes              // agents crashed for good
	Drops                // messages lost
	Duplicates           // messages duplicated
	Disconnects          // connections broken, other than by a restart or crash
	Timeouts             // own actions of kind Timer
	PowerFailures        // of Buffered agents; without this budget, there are none
)

var budgetNames = []string{"", "wipes", "restarts", "crashes", "drops", "duplicates", "disconnects", "timeouts", "power-failures"}

func (b Budget) String() string { return budgetNames[b] }

// AllBudgets returns all budgets in order.
func AllBudgets() []Budget {
	return []Budget{Wipes, Restarts, Crashes, Drops, Duplicates, Disconnects, Timeouts, PowerFailures}
}

// ParseBudget is the inverse of String.
func ParseBudget(name string) (Budget, error) {
	if i := slices.Index(budgetNames, name); i > 0 {
		return Budget(i), nil
	}
	return NoBudget, fmt.Errorf("there is no budget %q: it is one of %s", name, strings.Join(budgetNames[1:], ", "))
}

// checkBudgets returns an error for negative budgets, and for those of faults that cannot
// happen in the system.
func (s *System) checkBudgets() error {
	for _, b := range AllBudgets() {
		if limit, limited := s.Budgets[b]; limited {
			if err := s.checkBudget(b, limit); err != nil {
				return fmt.Errorf("a budget of %d %s: %w", limit, b, err)
			}
		}
	}
	if s.Budgets[NoBudget] != 0 {
		return fmt.Errorf("a budget without a name: use one of %s", strings.Join(budgetNames[1:], ", "))
	}
	return nil
}

func (s *System) checkBudget(b Budget, limit int) error {
	hasTimer := func(n Node) bool {
		return slices.ContainsFunc(n.Actions(), func(a NodeAction) bool { return a.Kind == Timer })
	}
	switch {
	case limit < 0:
		return errors.New("it must be at least 0")
	case limit > math.MaxInt32:
		return fmt.Errorf("the maximum is %d; for no limit, omit the budget", math.MaxInt32)
	case b == Wipes && len(s.Wipe) == 0:
		return errors.New("no agent may be wiped")
	case b == Restarts && len(s.Restart) == 0:
		return errors.New("no agent may be restarted")
	case b == Crashes && len(s.Crash) == 0:
		return errors.New("no agent may be crashed")
	case b == Drops && !s.Lossy:
		return errors.New("messages are lost only if the network is lossy")
	case b == Duplicates && s.Network != Bag:
		return fmt.Errorf("only a bag has duplicates, and the network is a %s", s.Network)
	case b == Disconnects && s.Network != TCP:
		return fmt.Errorf("only tcp has connections, and the network is a %s", s.Network)
	case b == PowerFailures && !s.anyBuffers():
		return errors.New("no agent has a method PowerFailure that says which writes it can lose")
	case b == Timeouts && !slices.ContainsFunc(s.Agents, hasTimer):
		return errors.New("no agent has an own action that is a timer")
	}
	return nil
}
