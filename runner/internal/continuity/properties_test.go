package continuity

import (
	"fmt"

	"github.com/caulk-go/caulk/model"
)

// The names of the properties.
const (
	keepsData      = "no node discards data for good"
	staysOut       = "a node that has lost what a peer knows of takes no part, unless it may be wiped, has run from a copy before, or takes that peer for a stranger"
	isNotLockedOut = "a node with all its data stores no refusal, unless it is blank and has met no peer"
	runsAgain      = "a node with all its data is accused by no real peer that has not taken a stranger for it"
	keepsStrangers = "a stranger that knows another folder of a node is not taken for a peer, unless an excused node meets it first"

	// This one does not hold. Only the name of the cluster keeps out every stranger.
	takesNoStranger = "no stranger is taken for a peer"
)

func (s setting) properties() []model.Property {
	properties := []model.Property{
		model.EachAgent(keepsData, checkKeepsData),
		model.EachPair(staysOut, s.checkStaysOut),
		model.EachAgent(isNotLockedOut, checkIsNotLockedOut),
		model.EachPair(runsAgain, s.checkRunsAgain),
		model.EachPair(keepsStrangers, s.checkKeepsStrangers),
		s.sometimes("a node ignores a stranger", func(d Decision) bool { return d.IsStranger }),
	}
	remedy := func(name string, r Remedy) {
		properties = append(properties, s.sometimes(name, func(d Decision) bool { return d.Remedy == r }))
	}
	remedy("a node waits", Wait)
	switch {
	case s.agent.NeedsItsData():
		remedy("a node refuses", Refuse)
		remedy("a node ends", End)
	default:
		remedy("a node sets its data aside", SetAside)
	}
	if s.hasHalfMetStrangers {
		properties = append(properties, model.EachPair(takesNoStranger, checkTakesNoStranger))
	}
	return properties
}

// onMeeting returns what node a would do with a packet that node b sends now.
func (s setting) onMeeting(a model.ID, m node, b model.ID, n node) Decision {
	return s.decide(s.meeting(m, b, n.packetTo(a)))
}

func (s setting) sometimes(name string, is func(d Decision) bool) model.Property {
	return model.Sometimes(name, func(v model.View) bool {
		m, peer := model.StateOf[machine](v, 1), model.StateOf[machine](v, 2)
		return is(s.onMeeting(1, m.Node, 2, peer.Node)) || peer.Stranger.IsUp && is(s.onMeeting(1, m.Node, 2, peer.Stranger))
	})
}

func checkKeepsData(id model.ID, m machine) error {
	if m.Node.Discarded != 0 {
		return fmt.Errorf("node %d has discarded what it has written", id)
	}
	return nil
}

// checkStaysOut lets the system excuse the loss of a whole state, but not the return of an old one.
func (s setting) checkStaysOut(a model.ID, m machine, b model.ID, witness machine) error {
	n := m.Node
	known := witness.Node.Roster[a]
	hasLost := !n.Own.History.includes(known.History &^ earlierCluster)
	isAllowed := s.agent.MayBeWiped && n.Data&known.History == 0
	if !n.IsUp || !witness.Node.IsUp || !hasLost || isAllowed {
		return nil
	}
	own := s.onMeeting(a, n, b, witness.Node)
	switch {
	case n.hasForked(known):
		return nil
	case s.onMeeting(b, witness.Node, a, n).Delivers:
		return fmt.Errorf("node %d takes messages from node %d, which has lost data", b, a)
	case own.Remedy < Wipe && !(own.IsStranger && areConfused(a, m, b, witness)):
		return fmt.Errorf("node %d has lost what node %d knows of, and goes on", a, b)
	}
	return nil
}

// hasForked reports whether a peer knows another copy of the folder, and this copy has had an earlier run of its own.
// Their steps can then not be compared.
func (n node) hasForked(known witnessed) bool {
	earlierRuns := n.Own.History &^ allWrites & (startOf(n.Own.Stamp.Run) - 1)
	return n.Own.Stamp.Folder == known.Stamp.Folder && !known.History.includes(earlierRuns)
}

// areConfused reports whether two real nodes have a reason to take each other for strangers: one has got back a folder
// that it had left, has taken a stranger for the other, or knows the other from a packet that has outlived both folders.
func areConfused(a model.ID, m machine, b model.ID, peer machine) bool {
	isConfused := func(m machine, about model.ID) bool {
		return m.IsPutBack || m.Node.isMisled(about) || m.Node.Roster[about].IsLate
	}
	return isConfused(m, b) || isConfused(peer, a)
}

func (n node) hasAllData() bool { return n.Own.History.includes(n.Ever) }

// isMisled reports whether the stamp in a roster is of the earlier cluster.
func (f folder) isMisled(about model.ID) bool {
	return f.Roster[about].History.includes(earlierCluster)
}

// checkIsNotLockedOut excepts a new folder that has met no peer, because a replaced disk looks the same. It can end,
// but it stores a refusal only if nothing was written to it.
func checkIsNotLockedOut(id model.ID, m machine) error {
	n := m.Node
	switch {
	case n.IsUp || !n.hasAllData():
		return nil
	case len(n.Roster) > 0:
		return fmt.Errorf("node %d has lost nothing, and has ended", id)
	case n.Refusal != Stamp{} && n.Data != 0:
		return fmt.Errorf("node %d has lost nothing, and refuses to start", id)
	}
	return nil
}

// checkRunsAgain shows that only strangers keep a node waiting, and that two nodes with all their data talk to each other.
func (s setting) checkRunsAgain(a model.ID, m machine, b model.ID, peer machine) error {
	isSound := m.Node.IsUp && m.Node.hasAllData()
	if !isSound || !peer.Node.IsUp || peer.Node.isMisled(a) {
		return nil
	}
	d := s.onMeeting(a, m.Node, b, peer.Node)
	switch {
	case d.Remedy != None && d.Remedy != Renumber:
		return fmt.Errorf("node %d has lost nothing, and node %d accuses it", a, b)
	case d.IsStranger && !areConfused(a, m, b, peer):
		return fmt.Errorf("node %d takes node %d for a stranger", a, b)
	}
	return nil
}

// checkKeepsStrangers shows that neither a node nor a stranger is the first to accept the other. It excepts a node with an
// override that has not met the real peer: the stranger's word about it is excused, and it has no other way to tell.
func (s setting) checkKeepsStrangers(a model.ID, m machine, b model.ID, peer machine) error {
	n, stranger := m.Node, peer.Stranger
	areApart := n.IsUp && stranger.IsUp && !n.isMisled(b) && stranger.isMisled(a)
	_, hasMet := n.Roster[b]
	isExcepted := !hasMet && n.Own.Stamp.Override > 0
	switch {
	case !areApart || isExcepted:
		return nil
	case s.onMeeting(a, n, b, stranger).Known != n.Roster[b].Stamp:
		return fmt.Errorf("node %d takes a stranger for node %d", a, b)
	case s.onMeeting(b, stranger, a, n).Known != stranger.Roster[a].Stamp:
		return fmt.Errorf("a stranger takes node %d for its peer", a)
	}
	return nil
}

// checkTakesNoStranger has no exceptions.
func checkTakesNoStranger(a model.ID, m machine, b model.ID, _ machine) error {
	if m.Node.isMisled(b) {
		return fmt.Errorf("node %d has taken a stranger for node %d", a, b)
	}
	return nil
}
