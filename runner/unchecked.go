package runner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// unchecked contains a sentence for each kind of fault that has happened to the node, although its system does not
// allow it. It is safe for concurrent use.
type unchecked struct {
	mu     sync.Mutex
	faults map[model.Budget]string
}

// list returns the sentences in the order of the faults.
func (u *unchecked) list() (sentences []string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, fault := range slices.Sorted(maps.Keys(u.faults)) {
		sentences = append(sentences, u.faults[fault])
	}
	return sentences
}

func (u *unchecked) expose(e *exposition) {
	u.mu.Lock()
	defer u.mu.Unlock()
	e.family("unchecked", "Whether a fault has happened that the checked system does not allow.")
	for _, fault := range []model.Budget{model.Wipes, model.Restarts, model.Drops, model.Duplicates, model.Disconnects} {
		e.sample(oneIf(u.faults[fault] != ""), label("fault", fault.String()))
	}
}

// leaveModel reports the first fault of a kind that the system does not allow, and the flags that do.
func (n *Node) leaveModel(fault model.Budget, what, flags string) {
	u := &n.unchecked
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.faults[fault] != "" {
		return
	}
	explore := cmp.Or(n.c.Explore, "explore "+trace.CommandLine(trace.SettingOf(&n.c.System).Flags()...))
	u.faults[fault] = fmt.Sprintf("%s, which the checked system does not allow: check it with %s %s", what, explore, flags)
	n.log.printf("warning: %s", u.faults[fault])
}

// uncheckedWipe reports a wipe of this agent.
func (n *Node) uncheckedWipe(what string) {
	n.uncheckedFault(model.Wipes, "wipe", n.c.System.Wipe, 1, what)
}

// checkWipes reports whether the wipes of all agents are within the limit of the system. Its peers count them for a node.
func (n *Node) checkWipes() (isAllowed bool) {
	sys := &n.c.System
	limit, isLimited := sys.Budgets[model.Wipes]
	if !isLimited || !traitsOf(sys, n.c.Self).MayBeWiped {
		return true
	}
	count := n.roster.wipes()
	if count > limit {
		n.uncheckedFault(model.Wipes, "wipe", sys.Wipe, count, fmt.Sprintf("knows of %d wipes, more than the limit of %d", count, limit))
	}
	return count <= limit
}

// uncheckedFault reports that this agent has had a number of faults, which the flag allows to a list of agents.
func (n *Node) uncheckedFault(fault model.Budget, flag string, allowed []model.ID, times int, what string) {
	agents := fmt.Sprint(n.c.Self)
	for _, id := range allowed {
		if id != n.c.Self {
			agents += fmt.Sprint(",", id)
		}
	}
	n.leaveModel(fault, fmt.Sprintf("agent %d %s", n.c.Self, what), fmt.Sprintf("--%s %s --max-%s %d", flag, agents, fault, times))
}

// checkStart reports what the system does not allow of the first move of an incarnation, and of the injected faults.
// times is how often the move has happened, as far as the node knows.
func (n *Node) checkStart(move string, times int) {
	sys := &n.c.System
	check := func(fault model.Budget, flag string, allowed []model.ID, what string) {
		limit, isLimited := sys.Budgets[fault]
		switch {
		case !slices.Contains(allowed, n.c.Self):
			n.uncheckedFault(fault, flag, allowed, 1, what)
		case isLimited && times > limit:
			n.uncheckedFault(fault, flag, allowed, times, fmt.Sprintf("%s more often than the limit of %d", what, limit))
		}
	}
	switch {
	case move == tracelog.Restart:
		check(model.Restarts, "restart", sys.Restart, "has restarted")
	case move == tracelog.Wipe && n.node.Persists():
		check(model.Wipes, "wipe", sys.Wipe, "has lost its disk")
	case move == tracelog.Wipe:
		check(model.Wipes, "wipe", sys.Wipe, "has no method Persist, and so has restarted without its state")
	}
	if move != tracelog.Begin && sys.Network == model.Fifo && len(sys.Agents) > 1 { // a bag may delay them for ever, and tcp loses them
		n.checkLoss("the queues of a node do not outlast a restart, so messages can be lost")
	}
	hasUncheckedCuts := len(n.c.Faults.Partitions) > 0 && sys.Budgets[model.Partitions] == 0
	if n.c.Faults.Drop > 0 || hasUncheckedCuts {
		n.checkLoss("the injected faults lose messages")
	}
	if n.c.Faults.Duplicate > 0 && sys.Network == model.Bag && sys.Budgets[model.Duplicates] == 0 {
		n.leaveModel(model.Duplicates, "the injected faults duplicate messages", "--max-duplicates 1")
	}
}

// checkLoss reports a loss of messages between agents, unless the system allows it.
func (n *Node) checkLoss(what string) {
	switch sys := &n.c.System; {
	case sys.Lossy:
	case sys.Network != model.TCP:
		n.leaveModel(model.Drops, what, "--lossy --max-drops 1")
	case sys.Budgets[model.Disconnects] == 0:
		n.leaveModel(model.Disconnects, what, "--max-disconnects 1")
	}
}

// logDrop logs the first drop of messages from or to a peer for each reason. The caller counts them.
func (n *Node) logDrop(format string, peer model.ID) {
	n.log.printOnce(thisNode, format, peer)
	n.checkLoss("messages were lost")
}
