package delivery

// Except on tcp, a message of the model outlasts a restart of its sender and of its receiver. To
// write the queues with every commit would cost a sync for each step. So a node stores them only
// while they do not change, as a seal: when it stops, and when they have been empty for a while. It
// removes the seal before a message leaves, and before it confirms a packet. A start that finds a
// seal has thus lost nothing. Any other start can have lost messages, and says so.

// Seal decides when a running node stores a seal, and when it removes one.
type Seal struct {
	IsSet       bool // each write contains a seal
	MayBeStored bool // a start could find one, so no packet with messages may be confirmed
	HasArrival  bool // such a packet has arrived since the last Review
}

// Commit describes a node before it commits.
type Commit struct {
	Sends     bool // a step has a message for a peer
	HasSteps  bool // a kill could roll back a step that has taken a message
	HasQueued bool // a message waits for the agent or for a peer
	IsQuiet   bool // no message has passed for so long that a seal is worth its syncs
}

// Arrive records a packet with messages.
func (s Seal) Arrive() Seal {
	s.HasArrival = true
	return s
}

// Review precedes each commit. mustWrite means that the commit must write even if the persistent
// state is unchanged.
func (s Seal) Review(c Commit, run Run) (next Seal, mustWrite bool) {
	if s.HasArrival || c.Sends {
		hasNewNumbers := s.HasArrival && run.StoresNumbers()
		return Seal{MayBeStored: s.MayBeStored}, s.IsSet || hasNewNumbers
	}
	if run.SealsWhenQuiet() && c.IsQuiet && !c.HasSteps && !c.HasQueued {
		return Seal{IsSet: true, MayBeStored: true}, !s.IsSet
	}
	return s, false
}

// Committed follows each commit.
func (s Seal) Committed() Seal {
	s.MayBeStored = s.IsSet
	return s
}

// SealsWhenQuiet reports whether a running node can have a seal. With a Transport of the user it
// cannot, because Node.Receive confirms a packet at once.
func (r Run) SealsWhenQuiet() bool { return !r.HasOwnTransport }
