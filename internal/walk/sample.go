package walk

import (
	"math/rand/v2"
	"slices"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// The size of a sample.
const (
	sampledMoves = 4000 // those that are tried, in all runs
	longestRun   = 16
)

// sample passes the messages of random runs to a function. The runs branch off from a path, because
// the answer that would have been right is near it, and can be far from the start. They depend only
// on the system, the path and the depth, which no run exceeds.
func sample(sys *model.System, path trace.Outcome, depth int, read func([]call.Envelope)) {
	s := &sampler{stepper: path.Stepper, properties: sys.AllProperties(), read: read, left: sampledMoves}
	random := rand.New(rand.NewPCG(1, 1))
	for s.left > 0 && depth > 0 {
		branch := random.IntN(max(len(path.Made), 1))
		at := path.State(branch)
		for range min(longestRun, depth-branch) {
			next := s.successors(at)
			if len(next) == 0 || s.left <= 0 {
				break
			}
			// Deliveries come first in the list, and faults last. Without a bias, few requests
			// would get their answer.
			at = next[min(random.IntN(len(next)), random.IntN(len(next)))]
		}
	}
}

type sampler struct {
	stepper    *stepper.Stepper
	properties []model.Property
	read       func([]call.Envelope)

	expanded []expansion // so that the slow handlers of a small system get few calls
	left     int         // of sampledMoves. A call that hangs takes all, so it is not repeated
}

type expansion struct {
	state stepper.State
	next  []stepper.State
}

func (s *sampler) successors(at stepper.State) []stepper.State {
	s.left--
	i := slices.IndexFunc(s.expanded, func(e expansion) bool { return e.state.Equal(at) })
	if i >= 0 {
		return s.expanded[i].next
	}
	next := s.expand(at)
	s.expanded = append(s.expanded, expansion{at, next})
	return next
}

// expand tries all moves of a state. Handlers need not be ready for the states after a violation, or
// beyond the boundary, so a run ends there.
func (s *sampler) expand(at stepper.State) (next []stepper.State) {
	if s.fails(model.KindAlways, at, at) {
		return nil
	}
	var choices []stepper.Choice
	isWithin, err := s.stepper.Within(at)
	if err == nil && isWithin {
		choices, err = s.stepper.Moves(at)
	}
	if err != nil {
		s.left = 0
		return nil
	}
	s.left -= len(choices)
	for _, c := range choices {
		s.read(c.Sent)
		leadsOn := s.left > 0 && !c.Next.IsZero() && !c.Next.Equal(at) && !s.fails(model.KindStep, at, c.Next)
		if leadsOn {
			next = append(next, c.Next)
		}
	}
	return next
}

// fails reports whether a property of a kind does.
func (s *sampler) fails(kind model.PropertyKind, before, after stepper.State) bool {
	for _, p := range s.properties {
		if p.Kind != kind {
			continue
		}
		r := evaluate(p, s.stepper.View(before), s.stepper.View(after))
		if r.isStuck {
			s.left = 0
		}
		if r.fails || r.panics || r.isStuck {
			return true
		}
	}
	return false
}
