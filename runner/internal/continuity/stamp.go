// Package continuity decides whether a node still has the data with which its peers know it, and what follows if not.
//
// Each packet has two stamps: that of its sender, and the last one that the sender has accepted from the receiver. If
// the receiver's own stamp does not continue the second, the sender accuses it of a loss. An accusation can be wrong,
// because the sender can be a stranger: a node of an earlier cluster.
//
// All functions are pure. The runner calls them, and so do the agents in model_test.go, which caulk checks.
package continuity

// Stamp says from which data a node runs. The zero value means unknown.
type Stamp struct {
	Folder   int // the random identity of the storage
	Adopted  int // the incarnation that has given the identity to a record; 0 if the storage was empty
	Override int // the highest --incarnation so far, or the incarnation after a wipe that the system allows

	Run         int // random, because a backup can repeat an incarnation
	Incarnation int
	Resumed     Position // of the record with which this run has begun
	Durable     Position // of the present record

	Wipes int // how often the agent is known to have lost data; no decision depends on it
}

// Position is the last step in a record.
type Position struct{ Incarnation, Seq int }

func (p Position) isBefore(q Position) bool {
	if p.Incarnation != q.Incarnation {
		return p.Incarnation < q.Incarnation
	}
	return p.Seq < q.Seq
}

// Start describes how a run begins.
type Start struct {
	HasRecord   bool
	Incarnation int      // of the record
	Durable     Position // of the record
	Override    int      // the value of --incarnation, or a result of Excuse
	Folder, Run int      // positive numbers that no stamp has yet
}

// Begin returns the stamp of a new run. s is the stamp in the storage, or zero.
func (s Stamp) Begin(start Start) Stamp {
	s.Run = start.Run
	s.Override = max(s.Override, start.Override)
	s.Incarnation = start.Override
	s.Resumed = Position{}
	s.Durable = Position{start.Override, 1} // a new agent is stored after its first step
	if start.HasRecord {
		s.Incarnation = max(start.Override, start.Incarnation+1)
		s.Resumed = start.Durable
		s.Durable = start.Durable
	}
	// A folder keeps its identity under an override. Otherwise, two nodes that get one at the same time would take each
	// other for strangers.
	if s.Folder == 0 {
		s.Folder = start.Folder
		if start.HasRecord {
			s.Adopted = s.Incarnation
		}
	}
	return s
}

// Excuse returns the lowest override with which s continues an earlier stamp, and repeats no incarnation.
func (s Stamp) Excuse(earlier Stamp) int {
	return 1 + max(s.Incarnation, s.Override, earlier.Incarnation, earlier.Override)
}

// Renumbered returns the start with which s repeats no incarnation up to that of an earlier stamp. It leaves the override as it
// is: a higher one would also excuse a loss of which only another peer knows.
func (s Stamp) Renumbered(earlier Stamp) Start {
	return Start{HasRecord: true, Incarnation: s.Excuse(earlier) - 1, Durable: s.Durable}
}

// IsEmptied reports whether a node has begun again with nothing, and not with an old copy of its data.
func (s Stamp) IsEmptied(earlier Stamp) bool { return s.Folder != earlier.Folder && s.Adopted == 0 }

// continues reports whether a node with the stamp s has all that it had with an earlier one, or is excused.
func (s Stamp) continues(earlier Stamp) bool {
	return s.Override > earlier.Override || s.descendsFrom(earlier)
}

// descendsFrom reports whether a node with the stamp s has all that it had with an earlier one.
func (s Stamp) descendsFrom(earlier Stamp) bool {
	if earlier.Folder == 0 || s.Run == earlier.Run {
		return true
	}
	isSameFolder := s.Folder == earlier.Folder && s.Override >= earlier.Override
	// Up to v0.1.3, a write has dropped the identity from a Storage of the user, so the same record can have a second one.
	isRenamed := s.Folder != earlier.Folder && s.Adopted > earlier.Incarnation
	isLater := s.Incarnation > earlier.Incarnation && !s.Resumed.isBefore(earlier.Durable)
	return (isSameFolder || isRenamed) && isLater
}

// hasOtherFolder reports whether an earlier stamp is known, and is of another folder.
func (s Stamp) hasOtherFolder(earlier Stamp) bool {
	return earlier.Folder != 0 && s.Folder != earlier.Folder
}

// isNew reports whether this run has begun without a record.
func (s Stamp) isNew() bool { return s.Resumed == Position{} }

// isBlank reports whether the storage has only the state in which the agent begins.
func (s Stamp) isBlank() bool {
	return s.Durable.Seq <= 1 && (s.isNew() || s.Durable.Incarnation == 0)
}
