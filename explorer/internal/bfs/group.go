package bfs

import (
	"errors"
	"iter"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/explorer/internal/store"
	"github.com/caulk-go/caulk/internal/call"
)

// outcome describes the last calls of handlers in one process.
type outcome struct {
	Results local.Digest // of all results so far
	Failure string       // the error of the last call, or ""
	Move    global.Move  // the move that failed
	At      global.State // the state before it
}

// compareOutcomes must be called after the same calls of handlers in all processes, for states at a depth. err
// is the error of this process, or nil. If the handlers do the same everywhere, it returns err. Otherwise it
// returns an error in all processes: one of them was too slow, or the handlers are not pure functions.
func (s *states) compareOutcomes(err error, depth int) error {
	if s.Members == 1 {
		return err
	}
	own := outcome{Results: s.Sys.Log.Results()}
	failure := new(search.UserError)
	switch {
	case errors.As(err, &failure):
		own.Failure, own.Move, own.At = err.Error(), failure.Move, failure.At
	case err == search.ErrCut && s.Panic != nil:
		own.Failure, own.Move, own.At = s.Panic.Err.Error(), s.Panic.Move, s.Panic.At
	case err != nil:
		return err
	}
	all := search.Gather(s.Peers, own)
	same, failed := true, -1
	for i, x := range all {
		same = same && x.Results == own.Results && (x.Failure == "") == (own.Failure == "")
		if failed < 0 && x.Failure != "" {
			failed = i
		}
	}
	switch {
	case same:
		s.compared = len(s.Sys.Log.Calls)
		return err
	case failed < 0:
		return s.firstDifference()
	}
	s.Panic = nil
	x := all[failed]
	return &search.UserError{Err: errors.New(x.Failure), Move: x.Move, At: x.At, Depth: depth}
}

// firstDifference returns an error for the first handler whose result differs between the processes.
func (s *states) firstDifference() error {
	const why = "it returns different results in different processes"
	recent := s.Sys.Log.Calls[s.compared:]
	var own []local.Digest
	for _, q := range recent {
		own = append(own, q.Result)
	}
	all := search.Gather(s.Peers, own)
	for i, q := range recent {
		if slices.ContainsFunc(all, func(other []local.Digest) bool { return i >= len(other) || other[i] != own[i] }) {
			return &call.ImpureError{Site: q.Site(s.Sys.Table), Why: why}
		}
	}
	return &call.ImpureError{Site: call.Site{What: "a handler"}, Why: why}
}

// sentAtOnce is the number of states that each process sends at a time, for the report or a checkpoint.
const sentAtOnce = 1 << 14

// portions divides the states of this process into portions of at most a size. All processes get equally
// many; the last ones can be empty.
func (b *base) portions(ranges []stateset.Range, size int) iter.Seq[[]stateset.Range] {
	return func(yield func([]stateset.Range) bool) {
		for n := stateset.Total(ranges); b.Sum(int64(n)) > 0 && yield(stateset.Cut(ranges, 0, size)); n = max(0, n-size) {
			ranges = stateset.Cut(ranges, size, n)
		}
	}
}

// owns reports whether this process stores a state.
func (s *states) owns(k store.Key) bool {
	return s.Members == 1 || s.Owner(k, s.Members) == s.Self
}

// pool replaces the keys of this process by those of all processes, in order.
func (s *states) pool(keys *stateset.Keys) {
	if s.Members == 1 {
		return
	}
	all := s.Broadcast(keys.Encode())
	keys.Words = keys.Words[:0]
	for _, data := range all {
		keys.Decode(data)
	}
}

// distribute sends the successors in the outboxes to their owners, and receives those for this
// process.
func (s *space) distribute() {
	if s.Members == 1 {
		return
	}
	to := make([][]byte, s.Members)
	for _, o := range s.outboxes[:len(s.workers)] {
		for i, data := range o.TakeForeign() {
			to[i] = append(to[i], data...)
		}
	}
	from := s.Exchange(to)
	successors := 0
	for _, data := range from {
		successors += len(data)
	}
	successors /= stateset.EncodedSize(s.Layout.Words)
	// Each outbox receives a contiguous part, so that the order does not depend on their number.
	workers := len(s.workers)
	stateset.Parallel(workers, func(i int) {
		o := s.outboxes[workers+i]
		o.Receive(from, successors*i/workers, successors*(i+1)/workers)
		o.Flush()
	})
}
