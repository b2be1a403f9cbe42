package runner

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/model"
)

// remedy is what becomes of a node that has lost data. Only the node itself decides that, so a late packet cannot end
// a sound one. Until it has, its peers drop the messages that would break the model.
type remedy int

const (
	noRemedy  remedy = iota // nothing is lost
	carryOn                 // it already behaves as after a wipe
	renumber                // its loss is excused, but it repeats an incarnation that its agent relies on
	wipeAgent               // it must begin again, with a fresh state and a new incarnation
	retire                  // the system allows no wipe, so it takes no part
)

func (r remedy) dropsMessages() bool { return r > carryOn }

func mayBeWiped(sys *model.System, id model.ID) bool {
	limit, isLimited := sys.Budgets[model.Wipes]
	return slices.Contains(sys.Wipe, id) && (!isLimited || limit > 0)
}

// needsItsData reports whether an agent must not go on after it has lost data.
func needsItsData(sys *model.System, id model.ID) bool {
	return sys.Node(id).Persists() && !mayBeWiped(sys, id)
}

// remedyFor returns the remedy for an agent that has a stamp now, and has had an earlier one.
func remedyFor(sys *model.System, id model.ID, now, earlier stamp) remedy {
	node := sys.Node(id)
	if now.continues(earlier) {
		isRepeated := earlier.folder != 0 && now.run != earlier.run && now.incarnation <= earlier.incarnation
		if isRepeated && node.Incarnated() {
			return renumber
		}
		return noRemedy
	}
	_, hasStartValue := sys.Starts[id]
	hasOldState := node.Persists() && !now.isEmptied(earlier)
	switch {
	case needsItsData(sys, id):
		return retire
	case node.Incarnated():
		return wipeAgent
	case !mayBeWiped(sys, id): // it has lost no more than in any restart
		return carryOn
	case hasOldState || hasStartValue:
		return wipeAgent
	}
	return carryOn
}

// newStamp returns the stamp of a run that begins with a record, or with none.
func (a *agent) newStamp(stored record, found bool, override int) stamp {
	s, _ := a.n.roster.own()
	if !found || s.folder == 0 || override > s.override { // the identity also keeps the IDs of clients apart
		s.folder, s.adopted = randomID(), 0
		if found {
			s.adopted = a.Incarnation
		}
	}
	s.override, s.run, s.incarnation = max(s.override, override), randomID(), a.Incarnation
	s.resumed = positionOf(stored.durable)
	s.durable = s.resumed
	return s
}

// lossError returns an error if a peer has shown that this node has lost data, and it must not go on.
func (n *Node) lossError() error {
	own, known := n.roster.own()
	isExcused := known == stamp{} || own.override > known.override
	if isExcused || !needsItsData(&n.c.System, n.c.Self) {
		return nil
	}
	return fmt.Errorf("%s. It could break what it has promised, and the system allows no wipe of it, so it takes no part: "+
		"start it with its latest data; or, to accept that risk, with --incarnation %d, but read \"A lost disk\" in the manual first",
		n.describeLoss(own, known), own.excuse(known))
}

func (n *Node) describeLoss(own, known stamp) string {
	what := "is an old copy of"
	if own.isEmptied(known) {
		what = "is not"
	}
	return fmt.Sprintf("agent %d has lost data: %s %s the one with which a peer has seen its incarnation %d",
		n.c.Self, cmp.Or(n.c.Data, "its storage"), what, known.incarnation)
}

// confirmTime lets the nodes of a cluster start one after another without a warning.
const confirmTime = 5 * time.Second

// warnIfUnconfirmed names the peers that could know of a loss. The node cannot wait for them, because a first start
// without all peers looks the same.
func (n *Node) warnIfUnconfirmed() {
	sleep(n.stopping, confirmTime, nil)
	if peers := n.roster.unconfirmedPeers(); len(peers) > 0 && n.stopping.Err() == nil {
		n.log.printf("warning: the agents %v have not confirmed the data of this node yet: if it was emptied or restored, the node can give wrong answers; see \"unconfirmed\" in its status", peers)
	}
}

// remedyLoss handles a refutation of this node's stamp.
func (a *agent) remedyLoss() error {
	n := a.n
	own, known := n.roster.own()
	isUnseen := a.committed == 0 // nothing of this incarnation has left the node
	if err := n.lossError(); err != nil {
		n.tracer.abandon(a.Agent, isUnseen)
		return cmp.Or(n.save(a.stored()), err) // with the refutation, so that it also refuses while its peers are down
	}
	remedy, isAllowed := remedyFor(&n.c.System, a.Agent, own, known), mayBeWiped(&n.c.System, a.Agent)
	if remedy == wipeAgent && a.kept != nil && !own.isBlank() && own.folder != known.folder {
		return fmt.Errorf("a peer knows agent %d with other data: stop that peer if it is of an earlier cluster, and otherwise start this node with an empty folder", a.Agent)
	}
	switch {
	case remedy == renumber:
		n.log.printf("a peer has seen incarnation %d of agent %d, so it goes on with incarnation %d", known.incarnation, a.Agent, own.excuse(known))
	case isAllowed:
		n.log.printf("%s; the system allows that, so it goes on as after a wipe", n.describeLoss(own, known))
	default:
		n.uncheckedWipe("has lost its state")
	}
	hasState := a.kept != nil && (!isUnseen || own.resumed != position{})
	switch {
	case remedy == renumber && hasState:
		return a.beginAgain(a.stored(), true, own.excuse(known))
	case remedy != carryOn, isAllowed && isUnseen:
		return a.beginAgain(record{}, false, own.excuse(known))
	}
	own.override = own.excuse(known)
	n.roster.setOwn(own)
	n.roster.isUnsaved.Store(true)
	return nil
}

// stored returns the last record of an agent with persistent state.
func (a *agent) stored() record { return record{a.Incarnation, a.durable, a.kept.Encode()} }

// beginAgain begins a new incarnation with a record, or with a fresh state.
func (a *agent) beginAgain(stored record, found bool, incarnation int) error {
	n := a.n
	n.tracer.abandon(a.Agent, a.committed == 0)
	for _, l := range n.links { // before the stamp changes, because a packet names one incarnation
		l.clear()
	}
	n.inbox.clear(a.Agent)
	a.answer(ErrBusy) // the steps since the last commit are discarded
	*a = agent{n: n, schedule: newSchedule(&n.c)}
	a.Agent = n.c.Self
	return a.begin(stored, found, incarnation)
}
