package runner

import (
	"fmt"
	"log/slog"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/agent/unchecked"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/link"
	"github.com/caulk-go/caulk/runner/internal/reports"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// checkInjected reports the injected faults that the system does not allow.
func (n *Node) checkInjected() {
	sys := &n.c.System
	// On a set and on fifo, the messages of the model wait until a cut heals.
	hasOtherCut := slices.ContainsFunc(n.c.Faults.Partitions, func(p Partition) bool { return !p.isCutOf(sys) })
	allowsCuts := len(n.c.Faults.Partitions) <= sys.Budgets[model.Partitions] && !sys.Network.Retransmits() && !hasOtherCut
	hasUncheckedCuts := len(n.c.Faults.Partitions) > 0 && !allowsCuts
	losesMessages := n.c.Faults.Drop > 0 || hasUncheckedCuts
	isUnwatched := func(peer model.ID) bool { return !n.links.NoticesLosses(peer) }
	countsAsBreaks := len(n.peers) > 0 && !slices.ContainsFunc(n.peers, isUnwatched)
	if losesMessages && !countsAsBreaks {
		n.reports.CheckLoss("the injected faults lose messages")
	}
	if n.c.Faults.Duplicate > 0 {
		n.reports.CheckDuplicate("the injected faults duplicate messages")
	}
}

// checkStep reports what the system does not allow of a step that the agent has made.
func (a *agent) checkStep(s *tracelog.Step) {
	n := a.n
	if s.Move == tracelog.Start {
		n.reports.Add(reports.Proposals, unchecked.Proposal(&n.c.System, a.Agent, a.isFresh))
	}
	a.isFresh = s.Move == tracelog.Begin && s.Value == nil
	limit, isLimited := n.c.System.Budgets[model.Timeouts]
	if isLimited && s.Move == tracelog.Act && slices.Contains(machine.Actions(model.Timer, n.node), s.Action) {
		a.timeouts++
		if a.timeouts > limit {
			n.reports.Exceed(model.Timeouts, fmt.Sprintf("agent %d has had more timeouts than the limit of %d", a.Agent, limit), "--max-timeouts unlimited")
		}
	}
}

// logAssumptions names what a search of the system assumes, and no node can provide or notice.
func (n *Node) logAssumptions() {
	sys := &n.c.System
	if len(n.peers) == 0 && !n.links.HasPlayers() {
		return
	}
	needsProgress := func(p model.Property) bool { return p.Kind.Liveness() || p.Kind == model.KindAtEnd }
	if sys.Network == model.Set && !sys.Lossy && slices.ContainsFunc(sys.Properties, needsProgress) {
		n.log.Logf(slog.LevelWarn, "a set repeats every message for ever, but a node sends it once: check liveness and AtEnd properties with --lossy, or on a bag")
	}
	if sys.TimersLast {
		n.log.Logf(slog.LevelWarn, "the system has TimersLast, but real timers do not wait for messages: also check its safety without that")
	}
}

// acceptLoss records and reports what the node lacks of its last run.
func (n *Node) acceptLoss(kept link.Restored) {
	if !kept.HasNumbers {
		n.inbox.Forget()
	}
	if !kept.HasQueues && n.c.System.Network != model.TCP && len(n.peers) > 0 { // on tcp, the model loses them too
		n.reports.CheckLoss(fmt.Sprintf("agent %d has started without the queues of its last run, so messages can have been lost", n.c.Self))
	}
	if !kept.HasEndedCalls && n.links.HasPlayers() {
		n.reports.CheckLoss(fmt.Sprintf("the last run of agent %d can have ended during a call of a player, which is then lost", n.c.Self))
	}
}
