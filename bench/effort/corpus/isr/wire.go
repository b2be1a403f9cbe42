package isr

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

type (
	// ID identifies an agent.
	ID      = model.ID
	message = model.Message[any]
)

// The brokers are agents 1 to 3, the controller is agent 4, and the producers follow.
const (
	brokerCount     = 3
	controllerID ID = brokerCount + 1
	nobody       ID = 0
)

// Record is one entry of the log.
type Record struct {
	Epoch    int
	Producer ID
	Seq      int
	Value    string
}

func (r Record) String() string { return fmt.Sprintf("%s@e%d", r.Value, r.Epoch) }

// Log is a broker's copy of the partition. The offset of a record is its index.
type Log []Record

// End is the offset of the next record.
func (l Log) End() int { return len(l) }

// LastEpoch is the epoch of the last record, or 0.
func (l Log) LastEpoch() int {
	if len(l) == 0 {
		return 0
	}
	return l[len(l)-1].Epoch
}

// EndOfEpoch returns the largest epoch in the log that is not above epoch, and where it ends.
func (l Log) EndOfEpoch(epoch int) (found, end int) {
	for i, r := range l {
		if r.Epoch > epoch {
			break
		}
		found, end = r.Epoch, i+1
	}
	return found, end
}

// Find returns the offset of a producer's record, or -1.
func (l Log) Find(producer ID, seq int) int {
	return slices.IndexFunc(l, func(r Record) bool { return r.Producer == producer && r.Seq == seq })
}

// Members is a sorted set of brokers. Its methods do not modify it.
type Members []ID

// Has reports whether a broker is a member.
func (m Members) Has(id ID) bool { return slices.Contains(m, id) }

// HasAll reports whether o is a subset.
func (m Members) HasAll(o Members) bool { return len(o.Minus(m)) == 0 }

// Plus returns the set with more brokers.
func (m Members) Plus(ids ...ID) Members {
	all := slices.Concat(m, ids)
	slices.Sort(all)
	return slices.Compact(all)
}

// Minus returns the set without the members of o.
func (m Members) Minus(o Members) Members { return slices.DeleteFunc(slices.Clone(m), o.Has) }

// Partition is the metadata that the controller owns.
type Partition struct {
	Leader      ID
	LeaderEpoch int
	Version     int // the partition epoch
	Replicas    Members
	ISR         Members
}

// Between brokers and the controller.
type (
	Heartbeat struct{ Incarnation int }
	Metadata  struct {
		Incarnation int // of the receiver
		Partition
	}
	AlterISR struct {
		LeaderEpoch, Version int
		ISR                  Members
	}
	AlterRefused struct{ Version int }
)

// Position is the end of a follower's log.
type Position struct{ Offset, LastEpoch int }

// Between a follower and the leader.
type (
	Fetch struct {
		LeaderEpoch int
		At          Position
	}
	Fetched struct {
		LeaderEpoch int
		At          Position
		Records     []Record
		HW          int
	}
	Diverged struct {
		LeaderEpoch int
		At          Position
		Epoch, End  int
	}
)

// Between a producer and a broker.
type (
	Produce struct {
		Seq   int
		Value string
	}
	Produced  struct{ Seq, Offset int }
	NotLeader struct {
		Seq  int
		Hint ID
	}
)

// outbox collects the messages of one step.
type outbox []message

func (o *outbox) send(to ID, body any) { *o = append(*o, message{To: to, Body: body}) }

// Config is the same for all agents.
type Config struct {
	Replicas Members // at the start
	Target   Members // of the reassignment; nil: there is none
	MinISR   int
	Batch    int // records in one answer to a fetch
	Records  int // that each producer writes

	// MaxVersion keeps a check finite: from this partition epoch on, nobody is suspected any more.
	MaxVersion int

	Mistake Mistake
}

func (c Config) initial() Partition {
	return Partition{Leader: c.Replicas[0], LeaderEpoch: 1, Version: 1, Replicas: c.Replicas, ISR: c.Replicas}
}
