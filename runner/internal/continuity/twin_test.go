package continuity

// brokenTwin is the protocol of v0.1.4. Its mistake is to believe an accuser: unless it knows that this peer
// has lost data itself, it stores the peer's stamp, and then refuses to run, or discards its state.
func brokenTwin() protocol { return protocol{twinBegin, twinDecide, twinRenumbered} }

func twinRenumbered(own, earlier Stamp) Start {
	start := own.Renumbered(earlier)
	start.Override = own.Excuse(earlier)
	return start
}

func twinBegin(before Stamp, start Start) Stamp {
	if !start.HasRecord || start.Override > before.Override {
		before.Folder = 0
		before.Adopted = 0
	}
	return before.Begin(start)
}

func twinDecide(m Meeting) Decision {
	d := Decision{Known: m.Known}
	theirRemedy := twinRemedy(m.Peer, m.Theirs, m.Known)
	if theirRemedy == Refuse {
		d.IsStranger = twinRemedy(m.Self, m.Own, m.Ours) == Refuse
		return d
	}
	d.Remedy = twinRemedy(m.Self, m.Own, m.Ours)
	if d.Remedy == CarryOn && m.Self.MayBeWiped && m.IsUnseen {
		d.Remedy = Wipe
	}
	d.Delivers = theirRemedy <= CarryOn
	if theirRemedy == None {
		d.Known = m.accepted()
	}
	return d
}

func twinRemedy(a Agent, now, earlier Stamp) Remedy {
	isSameFolder := now.Folder == earlier.Folder || now.Adopted > earlier.Incarnation
	isLater := now.Incarnation > earlier.Incarnation && !now.Resumed.isBefore(earlier.Durable)
	isKnown := earlier.Folder != 0 && now.Run != earlier.Run
	hasLost := isKnown && now.Override <= earlier.Override && !(isSameFolder && isLater)
	hasOldState := a.Persists && !now.IsEmptied(earlier)
	switch {
	case !hasLost && isKnown && a.IsIncarnated && now.Incarnation <= earlier.Incarnation:
		return Renumber
	case !hasLost:
		return None
	case a.NeedsItsData():
		return Refuse
	case a.IsIncarnated, a.MayBeWiped && (hasOldState || a.HasStartValue):
		return Wipe
	}
	return CarryOn
}

// The mutants show that the properties which the twin does not violate in a few moves can fail too.

func decideWithoutRemedy(m Meeting) Decision {
	d := m.Decide()
	d.Remedy = None
	return d
}

func decideWithoutRoster(m Meeting) Decision {
	d := m.Decide()
	d.Delivers = d.Remedy == None
	return d
}

func beginWithNewFolder(before Stamp, start Start) Stamp {
	s := before.Begin(start)
	s.Folder = start.Folder
	return s
}

func beginAfterAllWrites(before Stamp, start Start) Stamp {
	s := before.Begin(start)
	if start.HasRecord {
		s.Resumed = Position{Incarnation: s.Incarnation}
	}
	return s
}
