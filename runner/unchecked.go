package runner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/agent/unchecked"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
	"github.com/caulk-go/caulk/trace"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// fault is a way to leave the checked system. It is the value of a label in the metrics.
type fault string

// The faults that are no model.Budget. The others have the names of their budgets.
const (
	driftFault    fault = "drift"
	proposalFault fault = "proposals"
)

func faultOf(b model.Budget) fault { return fault(b.String()) }

// allFaults returns the faults in the order of the status. No node has disconnects, but their metric was released.
func allFaults() (faults []fault) {
	for _, b := range []model.Budget{model.Wipes, model.Restarts, model.Drops, model.Duplicates, model.Disconnects, model.Timeouts} {
		faults = append(faults, faultOf(b))
	}
	return append(faults, driftFault, proposalFault)
}

// reports contains a sentence for each kind of fault that has happened to the node, although its system does not
// allow it. It is safe for concurrent use.
type reports struct {
	mu        sync.Mutex
	sentences map[fault]string
}

// add records the sentence for a fault, unless that has one.
func (r *reports) add(f fault, sentence func() string) (added string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.sentences[f] != "" {
		return ""
	}
	if r.sentences == nil {
		r.sentences = map[fault]string{}
	}
	r.sentences[f] = sentence()
	return r.sentences[f]
}

// list returns the sentences in the order of the faults.
func (r *reports) list() (sentences []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, f := range allFaults() {
		if sentence := r.sentences[f]; sentence != "" {
			sentences = append(sentences, sentence)
		}
	}
	return sentences
}

func (r *reports) expose(e *exposition) {
	r.mu.Lock()
	defer r.mu.Unlock()
	e.family("unchecked", "Whether a fault has happened that the checked system does not allow.")
	for _, f := range allFaults() {
		e.sample(oneIf(r.sentences[f] != ""), label("fault", string(f)))
	}
}

// leaveModel reports the first fault of a kind. An empty sentence means that there is no fault.
func (n *Node) leaveModel(f fault, sentence string) {
	if sentence != "" {
		n.report(f, func() string { return sentence })
	}
}

// exceed is leaveModel for a fault that flags allow.
func (n *Node) exceed(b model.Budget, what, flags string) {
	n.report(faultOf(b), func() string {
		explore := cmp.Or(n.c.Explore, "explore "+trace.CommandLine(trace.SettingOf(&n.c.System).Flags()...))
		return fmt.Sprintf("%s, which the checked system does not allow: check it with %s %s", what, explore, flags)
	})
}

func (n *Node) report(f fault, sentence func() string) {
	if added := n.unchecked.add(f, sentence); added != "" {
		n.log.Printf("warning: %s", added)
	}
}

// allowedTo returns the flag for wipes or restarts, and the agents that may have them.
func allowedTo(sys *model.System, b model.Budget) (flag string, agents []model.ID) {
	if b == model.Wipes {
		return "wipe", sys.Wipe
	}
	return "restart", sys.Restart
}

// uncheckedFault reports a wipe or a restart of this agent.
func (n *Node) uncheckedFault(b model.Budget, what string) {
	flag, allowed := allowedTo(&n.c.System, b)
	agents := map[model.ID]bool{n.c.Self: true}
	for _, id := range allowed {
		agents[id] = true
	}
	list := strings.ReplaceAll(strings.Trim(fmt.Sprint(slices.Sorted(maps.Keys(agents))), "[]"), " ", ",")
	n.exceed(b, fmt.Sprintf("agent %d %s", n.c.Self, what), fmt.Sprintf("--%s %s --max-%s %d", flag, list, b, max(1, n.roster.Count(b))))
}

// checkLimit reports whether the wipes or restarts of all agents are within the limit of the system.
func (n *Node) checkLimit(b model.Budget) (isAllowed bool) {
	limit, isLimited := n.c.System.Budgets[b]
	_, allowed := allowedTo(&n.c.System, b)
	if !isLimited || !slices.Contains(allowed, n.c.Self) {
		return true
	}
	count := n.roster.Count(b)
	if count > limit {
		n.uncheckedFault(b, fmt.Sprintf("knows of %d %s, more than the limit of %d", count, b, limit))
	}
	return count <= limit
}

// checkStart reports what the system does not allow of the first move of an incarnation, and of the injected faults.
func (n *Node) checkStart(move string) {
	sys := &n.c.System
	check := func(b model.Budget, what string) {
		limit, isLimited := sys.Budgets[b]
		_, allowed := allowedTo(sys, b)
		isExcluded := isLimited && limit == 0
		if isExcluded || !slices.Contains(allowed, n.c.Self) {
			n.uncheckedFault(b, what)
		}
		n.checkLimit(b)
	}
	switch {
	case move == tracelog.Restart:
		check(model.Restarts, "has restarted")
	case move == tracelog.Wipe && n.node.Persists():
		check(model.Wipes, "has lost its disk")
	case move == tracelog.Wipe:
		check(model.Wipes, "has no method Persist, and so has restarted without its state")
	}
	// On a set and on fifo, the messages of the model wait until a cut heals.
	hasOtherCut := slices.ContainsFunc(n.c.Faults.Partitions, func(p Partition) bool { return !p.isCutOf(sys) })
	allowsCuts := len(n.c.Faults.Partitions) <= sys.Budgets[model.Partitions] && !sys.Network.Retransmits() && !hasOtherCut
	hasUncheckedCuts := len(n.c.Faults.Partitions) > 0 && !allowsCuts
	if n.c.Faults.Drop > 0 || hasUncheckedCuts {
		n.checkLoss("the injected faults lose messages")
	}
	if n.c.Faults.Duplicate > 0 && sys.Network == model.Bag && sys.Budgets[model.Duplicates] == 0 {
		n.exceed(model.Duplicates, "the injected faults duplicate messages", "--max-duplicates 1")
	}
}

// checkStep reports what the system does not allow of a step that the agent has made.
func (a *agent) checkStep(s *tracelog.Step) {
	n := a.n
	if s.Move == tracelog.Start {
		n.leaveModel(proposalFault, unchecked.Proposal(&n.c.System, a.Agent, a.isFresh))
	}
	a.isFresh = s.Move == tracelog.Begin && s.Value == nil
	limit, isLimited := n.c.System.Budgets[model.Timeouts]
	if isLimited && s.Move == tracelog.Act && slices.Contains(machine.Actions(model.Timer, n.node), s.Action) {
		a.timeouts++
		if a.timeouts > limit {
			n.exceed(model.Timeouts, fmt.Sprintf("agent %d has had more timeouts than the limit of %d", a.Agent, limit), "--max-timeouts unlimited")
		}
	}
}

// logAssumptions names what a search of the system assumes, and no node can provide or notice.
func (n *Node) logAssumptions() {
	sys := &n.c.System
	if len(n.links) == 0 {
		return
	}
	needsProgress := func(p model.Property) bool { return p.Kind.Liveness() || p.Kind == model.KindAtEnd }
	if sys.Network == model.Set && !sys.Lossy && slices.ContainsFunc(sys.Properties, needsProgress) {
		n.log.Printf("a set repeats every message for ever, but a node sends it once: check liveness and AtEnd properties with --lossy, or on a bag")
	}
	if sys.TimersLast {
		n.log.Printf("the system has TimersLast, but real timers do not wait for messages: also check its safety without that")
	}
}

// loseQueues records that the node does not have the queues of its last run, nor the numbers of the packets that this has received.
func (n *Node) loseQueues() {
	n.inbox.forget()
	if n.c.System.Network != model.TCP && len(n.links) > 0 { // on tcp, the model loses them too
		n.checkLoss(fmt.Sprintf("agent %d has started without the queues of its last run, so messages can have been lost", n.c.Self))
	}
}

// checkLoss reports a loss of messages between agents, unless the system allows it. A disconnect would not cover it,
// because that loses all messages in both directions.
func (n *Node) checkLoss(what string) {
	if sys := &n.c.System; !unchecked.AllowsLoss(sys) {
		n.exceed(model.Drops, what, unchecked.LossFlags(sys))
	}
}

// logDrop logs the first drop of messages from or to a peer for each reason. The caller counts them.
func (n *Node) logDrop(format string, peer model.ID) {
	n.log.PrintOnce(nodelog.ThisNode, format, peer)
	n.checkLoss("messages were lost")
}
