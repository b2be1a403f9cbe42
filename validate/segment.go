package validate

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// segment is a part of the trace of one incarnation without a gap: one file or
// several. If a file is missing, the next one begins another segment.
type segment struct {
	head    tracelog.Head   // of the first file
	later   []tracelog.Head // of the other files
	steps   []record        // in order; the first has the seq head.Seq+1
	durable int             // the seq of the last step known to be durable
	stopped bool            // the node was stopped properly: there are no more steps
	cut     bool            // the last file ends in the middle of a line
	missing bool            // a part of the trace before this segment is missing

	panicked *Violation // if it ends with the failure of a handler, or nil

	number  int   // of the last file, as in its head
	size    int64 // of that file, in bytes
	rotated bool  // that file was renamed, so there was a newer one

	warnings []string // about the keys in the first file
}

// record is a step, or a line that cannot be checked as one.
type record struct {
	tracelog.Step
	place  Place
	defect string // why the line cannot be checked; empty for a step

	unreadable bool // the defect is in the format of the line

	translation *machine.Translation // of its file
	machine     *machine.Machine     // with the local parameters of its file
	tick        time.Duration        // of its file
	hasNotices  bool                 // an agent of that machine has the method Disconnected
}

// last returns the seq of the last step.
func (s *segment) last() int { return s.head.Seq + len(s.steps) }

// step returns the record of a seq; nil if it is not in the segment.
func (s *segment) step(seq int) *record {
	if i := seq - s.head.Seq - 1; i >= 0 && i < len(s.steps) {
		return &s.steps[i]
	}
	return nil
}

// isFirst reports whether the segment starts with the first step of the agent.
func (s *segment) isFirst() bool {
	return s.head.Seq == 0 && len(s.steps) > 0 && s.steps[0].Move == tracelog.Begin
}

// canBeElsewhere reports whether an incarnation that the traces lack can have followed the segment
// in another version, whose traces have a folder of their own.
func (s *segment) canBeElsewhere(incarnation int) bool {
	return s.head.Version != 0 && incarnation > s.head.Incarnation
}

// add appends a line of the trace.
func (s *segment) add(line tracelog.Line, place Place) {
	at := line.At()
	switch next := s.last() + 1; {
	case at.Agent != s.head.Agent || at.Incarnation != s.head.Incarnation:
		s.addDefect(place, "it is of agent %d, incarnation %d, in a trace of agent %d, incarnation %d", at.Agent, at.Incarnation, s.head.Agent, s.head.Incarnation)
	case line.Step != nil && at.Seq != next:
		s.addDefect(place, "it is step %d, but the next step is %d", at.Seq, next)
	case line.Step != nil:
		s.steps = append(s.steps, record{Step: *line.Step, place: place})
	case at.Seq >= next:
		s.addDefect(place, "it refers to step %d, which is not in the trace before it", at.Seq)
	case line.Panic != nil && line.Panic.Move != "":
		s.panicked = &Violation{
			Property: noPanic, Reason: printable.FirstLine(line.Panic.Reason), Place: place, Point: at,
			NoPath: "a handler has failed in the next step of that node, and this line of the trace has its stack",
		}
	case line.Commit != nil:
		s.durable = max(s.durable, at.Seq)
	case line.Stop != nil:
		s.durable, s.stopped = max(s.durable, at.Seq), true
	}
}

// addDefect appends a line that cannot be checked, in place of the next step.
func (s *segment) addDefect(place Place, format string, args ...any) {
	next := tracelog.Step{Point: tracelog.Point{Agent: s.head.Agent, Incarnation: s.head.Incarnation, Seq: s.last() + 1}}
	s.steps = append(s.steps, record{Step: next, place: place, defect: fmt.Sprintf(format, args...)})
}

// join joins the files of one agent, given in any order, to segments in order.
func join(files []*segment) []*segment {
	slices.SortStableFunc(files, func(a, b *segment) int {
		return cmp.Or(cmp.Compare(a.head.Incarnation, b.head.Incarnation), cmp.Compare(a.head.Seq, b.head.Seq))
	})
	files[0].missing = files[0].head.Incarnation > 0 || files[0].head.Seq > 0
	segments := files[:1:1]
	for _, next := range files[1:] {
		s := segments[len(segments)-1]
		next.missing = next.head.File != s.number+1 || next.head.Before > s.size || s.canBeElsewhere(next.head.Incarnation-1)
		if next.missing || next.head.Incarnation != s.head.Incarnation || next.head.Seq != s.last() || s.stopped {
			segments = append(segments, next)
			continue
		}
		s.later, s.steps, s.durable = append(s.later, next.head), append(s.steps, next.steps...), max(s.durable, next.durable)
		s.panicked = next.panicked
		s.stopped, s.cut, s.number, s.size, s.rotated = next.stopped, next.cut, next.number, next.size, next.rotated
	}
	// Later segments tell which steps of earlier ones are durable.
	for i, s := range slices.Backward(segments) {
		for _, next := range segments[i+1:] {
			if next.head.Incarnation == s.head.Incarnation {
				s.durable = max(s.durable, next.durable)
			} else if len(next.steps) > 0 {
				if d := next.steps[0].Durable; d != nil && d.Incarnation == s.head.Incarnation {
					s.durable = max(s.durable, d.Seq)
				}
			}
		}
	}
	return segments
}

// find returns a step, nil if the traces do not have it, and the index of its segment,
// or of the one after which it would be. It reports as incomplete whether the agent may
// have made more steps there than the traces have.
func find(segments []*segment, p tracelog.Point) (index int, r *record, incomplete bool) {
	after := slices.IndexFunc(segments, func(s *segment) bool {
		if s.head.Incarnation != p.Incarnation {
			return s.head.Incarnation > p.Incarnation
		}
		return s.head.Seq >= p.Seq
	})
	switch after {
	case 0:
		return 0, nil, segments[0].missing
	case -1:
		after = len(segments)
	}
	s := segments[after-1]
	if s.head.Incarnation == p.Incarnation {
		r = s.step(p.Seq)
		if r == nil && s.stopped {
			return after - 1, nil, false
		}
	}
	if after == len(segments) {
		return after - 1, r, !s.stopped || s.rotated || s.canBeElsewhere(p.Incarnation)
	}
	return after - 1, r, s.cut || segments[after].missing
}
