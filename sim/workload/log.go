package workload

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/internal/world"
)

// Log is the workload of a log, a queue or a set, which is empty at first. Entries consist of ASCII letters and digits, and no two
// appends have the same entry.
//
// After the faults, it reads on each node, appends one more entry, and reads again. Its properties are:
//
//   - "no entry is lost": each node eventually returns all acknowledged entries, and all that another read has returned.
//   - "no entry is invented": a read returns only what has been appended.
//   - "reads succeed" and "writes succeed": each node answers or rejects a read, and some node acknowledges an append.
type Log[S any] struct {
	// Append adds an entry.
	Append func(server S, entry string) error

	// Read returns all committed entries, from the first on. For a queue, these are the entries that consumers have handled so far,
	// which the test can record in a variable of its setup. The workload neither changes nor keeps the slice.
	Read func(server S) ([]string, error)

	// Ordered adds the property "entries are in order": an entry that was acknowledged before the append of another began comes
	// first, and any two reads agree on the order of their common entries. Only the first copy of an entry counts.
	Ordered bool

	// Unique adds the property "no entry comes twice".
	Unique bool

	// Times is the most calls of the action in an execution. The default is 12.
	Times int
}

// AddTo adds the workload to some servers, with the action "append". Call it in the setup.
func (l Log[S]) AddTo(servers *sim.Servers[S]) {
	s := &sequence[S]{Log: l, client: newClient(servers, l.Times)}
	if l.Append == nil || l.Read == nil {
		s.world.Refuse("a workload.Log needs Append and Read")
	}
	entry := func(arg int) string { return fmt.Sprint("e", arg) }
	s.addWrite("append", s.times, entry, func(server S, arg int) error { return s.append(server, entry(arg)) })

	// The first read comes before the last append, which could repair a replica. The second one waits until the consumers of a queue
	// have got to its end, and so sees what they have handled twice.
	readAll := func() error { return s.readEach(s.read) }
	s.world.AddEventually(readsSucceed, confirmed(s.world, readAll))
	s.world.AddProbe(writesSucceed, func() error { return s.probe(s.appendLast) })
	s.world.AddProbe(readsSucceed, confirmed(s.world, readAll))
}

const (
	noEntryIsLost     = "no entry is lost"
	noEntryIsInvented = "no entry is invented"
	noEntryComesTwice = "no entry comes twice"
	entriesAreInOrder = "entries are in order"
)

// sequence is a Log in one execution.
type sequence[S any] struct {
	Log[S]
	*client[S]
	appends []*call
	views   []view // the different ones so far
}

// view is the result of a read, without duplicates.
type view struct {
	node    int
	entries []*call
}

func (s *sequence[S]) append(server S, entry string) error {
	write := s.begin(entry)
	s.appends = append(s.appends, write)
	return s.finish(write, s.Append(server, entry))
}

// appendLast tells only a success, because it can be retried hundreds of times.
func (s *sequence[S]) appendLast(server S, entry string) error {
	err := s.append(server, entry)
	if err == nil {
		s.world.Note("append(" + entry + ") is acknowledged")
	}
	return err
}

// read returns an error if an entry is missing, which can still arrive. Any other violation ends the execution.
func (s *sequence[S]) read(n *sim.Node, server S) error {
	entries, err := s.Read(server)
	if err != nil {
		return err
	}
	v := s.viewOf(n.ID, entries)
	if s.Ordered {
		s.checkOrder(v)
	}
	for _, write := range s.appends {
		if write.end != never && !slices.Contains(v.entries, write) {
			return &world.Unmet{Property: noEntryIsLost, Reason: write.value + " is missing, although it was acknowledged"}
		}
		if write.isSeen && !slices.Contains(v.entries, write) {
			return &world.Unmet{Property: noEntryIsLost, Reason: write.value + " is missing, although another read has returned it"}
		}
	}
	return nil
}

func (s *sequence[S]) viewOf(node int, entries []string) view {
	v := view{node: node}
	for _, entry := range entries {
		i := slices.IndexFunc(s.appends, func(write *call) bool { return write.value == entry })
		switch {
		case i < 0:
			s.world.Fail(noEntryIsInvented, fmt.Sprintf("node %d has %.40q, which was never appended", node, entry))
		case s.appends[i].isRejected:
			s.world.Fail(noEntryIsInvented, fmt.Sprintf("node %d has %s, although that append was rejected", node, entry))
		case !slices.Contains(v.entries, s.appends[i]):
			v.entries = append(v.entries, s.appends[i])
			s.appends[i].isSeen = true
		case s.Unique:
			s.world.Fail(noEntryComesTwice, fmt.Sprintf("node %d has %s twice", node, entry))
		}
	}
	return v
}

func (s *sequence[S]) checkOrder(v view) {
	if slices.ContainsFunc(s.views, func(known view) bool { return slices.Equal(known.entries, v.entries) }) {
		return
	}
	fail := func(first, second *call, why string) {
		s.world.Fail(entriesAreInOrder, fmt.Sprintf("node %d has %s before %s, %s", v.node, first.value, second.value, why))
	}
	for i, first := range v.entries {
		for _, second := range v.entries[i+1:] {
			if second.precedes(first) {
				fail(first, second, "which was acknowledged before the append of "+first.value+" began")
			}
		}
	}
	for _, other := range s.views {
		ours, theirs := v.sharedWith(other), other.sharedWith(v)
		for i := range ours {
			if ours[i] != theirs[i] {
				fail(ours[i], theirs[i], fmt.Sprintf("but node %d has returned them in the other order", other.node))
			}
		}
	}
	s.views = append(s.views, v)
}

// sharedWith returns the entries that another view has, too.
func (v view) sharedWith(other view) []*call {
	return slices.DeleteFunc(slices.Clone(v.entries), func(entry *call) bool { return !slices.Contains(other.entries, entry) })
}
