package continuity

// Agent is what the system says about an agent.
type Agent struct {
	Persists      bool
	MayBeWiped    bool
	IsIncarnated  bool // it relies on a new incarnation after each loss
	HasStartValue bool // its first start differs from a wipe
}

// NeedsItsData reports whether the agent must not go on after it has lost data.
func (a Agent) NeedsItsData() bool { return a.Persists && !a.MayBeWiped }

// RemedyAtStart returns what becomes of a node with a new stamp because of the refusal that it has stored, if any. Only an
// override ends a refusal, also if the system now allows a wipe: a node that runs from a backup moves on, and would soon
// seem to be up to date.
func (a Agent) RemedyAtStart(own, refusal Stamp) Remedy {
	switch {
	case !a.Persists, refusal == Stamp{}, own.Override > refusal.Override:
		return None
	case !a.MayBeWiped:
		return Refuse
	case own.isBlank():
		return Wipe
	}
	return SetAside
}

// Remedy is what becomes of a node that a peer accuses. Only the node itself decides that, so a late packet cannot end
// a sound one. Until it has, its peers drop the messages that would break the model.
type Remedy int

// The remedies, from the mildest. With CarryOn, Wipe and SetAside, the node takes the override that Stamp.Excuse returns.
const (
	None     Remedy = iota // nothing is lost
	CarryOn                // it already behaves as after a wipe
	Renumber               // its loss is excused, but it repeats an incarnation that its agent relies on
	Wipe                   // it begins again with a fresh state, and has stored nothing that this discards
	SetAside               // it has an old copy, which it keeps apart; then it begins again with a fresh state
	Wait                   // it cannot tell who is right, and serves nothing while the accuser is there
	End                    // it ends, and can start again
	Refuse                 // it ends, and stores the accusation as its refusal
)

// Meeting is what a node knows when a packet arrives.
type Meeting struct {
	Self, Peer Agent
	Own        Stamp
	Known      Stamp // the last one that this node has accepted from the peer
	Theirs     Stamp // in the packet: the peer's own stamp
	Ours       Stamp // in the packet: the last one that the peer has accepted from this node
	IsAlone    bool  // this node has accepted no stamp of any peer
	HasMet     bool  // a node with the peer's ID has accepted a stamp of this process
	IsUnseen   bool  // no step of this run has left the node
}

// Decision is what follows from a Meeting.
type Decision struct {
	Remedy     Remedy // of this node
	Known      Stamp  // replaces Meeting.Known
	Wipes      int    // replaces that of Meeting.Own
	Delivers   bool   // the agent gets the messages of the packet
	IsAgreed   bool   // neither node needs a remedy
	IsStranger bool   // each node knows the other with another folder
}

// Decide returns what a node does with a packet.
func (m Meeting) Decide() Decision {
	d := Decision{Known: m.Known, Wipes: m.Own.Wipes}
	// A node with a new folder knows only the present folders of its peers. So wipes alone do not lead to this, and no
	// override excuses it. Agents without data can get a new folder with each restart, and late packets can then make two
	// real nodes know the wrong ones. So such a node relies on what it knows only after it has met the peer.
	canTell := m.Self.Persists || m.Peer.Persists || m.HasMet
	if canTell && m.Own.hasOtherFolder(m.Ours) && m.Theirs.hasOtherFolder(m.Known) {
		d.IsStranger = true
		return d
	}
	d.Remedy = m.ownRemedy()
	theirRemedy := m.Peer.remedy(m.Theirs, m.Known)
	d.Delivers = d.Remedy < Wait && theirRemedy <= CarryOn
	d.IsAgreed = d.Remedy == None && theirRemedy == None
	d.Wipes = max(d.Wipes, m.Ours.Wipes)
	if d.Remedy < Wait && !m.Own.descendsFrom(m.Ours) {
		d.Wipes = max(d.Wipes, m.Ours.Wipes+1)
	}
	// The stamp of an accuser is never stored. If it were that of a stranger, the real peer would be locked out.
	if d.IsAgreed {
		d.Known = m.accepted()
	}
	return d
}

// ownRemedy adds to Agent.remedy what only the node itself knows.
func (m Meeting) ownRemedy() Remedy {
	remedy := m.Self.remedy(m.Own, m.Ours)
	// The first peer that a new folder meets knows another one: that is how a replaced disk looks.
	isReplaced := remedy == Wait && m.Self.NeedsItsData() && m.Own.isNew() && m.IsAlone
	switch {
	case isReplaced && m.Own.isBlank():
		return Refuse
	case isReplaced:
		return End
	case remedy == CarryOn && m.Self.MayBeWiped && m.IsUnseen && m.Own.isBlank(): // its trace then begins with a wipe
		return Wipe
	}
	return remedy
}

// remedy returns the remedy for an agent that has a stamp now, and that a witness knows with an earlier one.
func (a Agent) remedy(now, earlier Stamp) Remedy {
	if now.continues(earlier) {
		isRepeated := earlier.Folder != 0 && now.Run != earlier.Run && now.Incarnation <= earlier.Incarnation
		if isRepeated && a.IsIncarnated {
			return Renumber
		}
		return None
	}
	// No stranger knows the identity of this folder, so a witness that names it is right.
	isProved := now.Folder == earlier.Folder
	// An override excuses a node to all peers. So a state from the disk gets none for the word of one, which can be a stranger.
	hasOldState := a.Persists && !now.isNew()
	needsWipe := a.MayBeWiped && (hasOldState || a.HasStartValue)
	mustBeginAgain := a.IsIncarnated || needsWipe
	switch {
	case a.NeedsItsData() && isProved:
		return Refuse
	case a.NeedsItsData():
		return Wait
	case !mustBeginAgain:
		return CarryOn
	case !a.Persists || now.isBlank():
		return Wipe
	case isProved:
		return SetAside
	}
	return Wait
}

// accepted returns the later of the two stamps of the peer.
func (m Meeting) accepted() Stamp {
	s := m.Theirs
	s.Wipes = max(s.Wipes, m.Known.Wipes)
	if !s.descendsFrom(m.Known) { // a node that --incarnation excuses cannot count this itself
		s.Wipes = max(s.Wipes, m.Known.Wipes+1)
	}
	if s.Run == m.Known.Run { // the packet can be late
		s.Override = max(s.Override, m.Known.Override)
		if s.Durable.isBefore(m.Known.Durable) {
			s.Durable = m.Known.Durable
		}
	}
	return s
}
