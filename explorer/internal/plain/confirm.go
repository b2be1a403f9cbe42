package plain

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/values/clone"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

const (
	mostToShorten search.Work = 500_000_000
	priceOfReplay search.Work = 300_000 // of one move, for which package trace computes all that are possible
)

// confirm returns a short run with the failure of another, and its violation. That is nil if package trace does not find it, too.
// isOfForms is the result of isCausedByForms, which is the same for both runs.
func (s *sampler) confirm(r *run, isOfForms bool) (*run, *Violation, error) {
	if found := s.replay(r); found == nil {
		return r, nil, nil
	}
	best, err := s.shorten(r)
	if err != nil {
		return r, nil, err
	}
	s.isConfirming = true
	defer func() { s.isConfirming = false }()
	for _, candidate := range []*run{best, r} {
		again, err := s.follow(r.start, candidate.path)
		if err != nil {
			return r, nil, err
		}
		if !again.failsLike(r) || s.isCausedByForms(again) != isOfForms {
			continue
		}
		if found := s.replay(again); found != nil {
			return again, found, nil
		}
	}
	return r, nil, nil
}

// isCausedByForms reports whether a run fails only because a handler or a property tells nil from empty, or -0 from 0.
//
// It is not enough that the failure vanishes with the normal forms. A nil slice has no capacity and shares no array, so they also hide
// a failure that the capacity of an empty slice causes. That one vanishes, too, if the slice loses only its capacity.
func (s *sampler) isCausedByForms(r *run) bool {
	return !s.failsWith(clone.NormalForms, r) && s.failsWith(clone.ClippedForms, r)
}

// failsWith reports whether a run fails in the same way if its values have other forms.
func (s *sampler) failsWith(forms clone.Forms, r *run) bool {
	s.caller.PlainForms = forms
	defer func() { s.caller.PlainForms, s.current = clone.OwnForms, r }()
	again, err := s.follow(r.start, r.path)
	return err == nil && again.failsLike(r)
}

func (r *run) failsLike(other *run) bool {
	return r.failure != nil && r.failure.Property == other.failure.Property
}

// shorten leaves out moves of a run, as long as the rest fails in the same way.
func (s *sampler) shorten(r *run) (*run, error) {
	until := s.work() + mostToShorten
	for chunk := (len(r.path) + 1) / 2; chunk > 0; chunk /= 2 {
		for end := len(r.path); end >= chunk && s.work() < until && s.ctx.Err() == nil; {
			shorter, err := s.follow(r.start, slices.Concat(r.path[:end-chunk], r.path[end:]))
			if isRefusal(err) {
				return nil, err
			}
			if err == nil && shorter.failsLike(r) {
				r = shorter
			}
			end = min(end-chunk, len(r.path))
		}
	}
	return r, nil
}

// follow returns a run that has made those of some moves that are possible.
func (s *sampler) follow(start int, path []stepper.Choice) (*run, error) {
	r, err := s.begin(start)
	for i := 0; i < len(path) && err == nil && !r.isOver; i++ {
		err = r.repeat(path[i])
	}
	if err != nil || r.isOver || !s.hasEnds {
		return r, err
	}
	moves, err := s.plain.Moves(r.at)
	if err != nil || slices.ContainsFunc(moves, func(c stepper.Choice) bool { return !c.Move.Kind.Fault() && !c.Next.Equal(r.at) }) {
		return r, err
	}
	return r, r.judgeEnd()
}

// repeat makes a move of another run, if it is possible.
func (r *run) repeat(like stepper.Choice) error {
	own, faults := r.sources()
	for _, from := range append(own, faults...) {
		hasOtherMessage := from.message != nil && *from.message != like.Envelope
		if from.kind != like.Move.Kind || from.agent != like.Move.To || hasOtherMessage {
			continue
		}
		moves, err := r.movesOf(from)
		if err != nil {
			return err
		}
		if c, err := stepper.Find(moves.plain, like.Label, like.Body); err == nil {
			return r.make(moves, c)
		}
		return nil
	}
	return nil
}

// replay returns the violation that package trace finds on the path of a run, or nil.
func (s *sampler) replay(r *run) *Violation {
	s.overhead += priceOfReplay * search.Work(len(r.path)+1)
	v := &Violation{Property: r.failure.Property, Start: r.start, Steps: r.steps()}
	sys := s.sys.At(r.start)
	sys.Properties = slices.DeleteFunc(slices.Clone(sys.Properties), func(p model.Property) bool { return p.Name != v.Property })
	o, err := trace.Replay(&sys, trace.Path{Steps: v.Steps, Property: v.Property})
	if err != nil || len(o.Made) != len(v.Steps) {
		return nil
	}
	if o.Panic != nil && v.Property == "" {
		v.Reason = o.Panic.Error()
		return v
	}
	for _, f := range o.Failures {
		if f.Property == v.Property && v.Property != "" {
			v.Reason = f.Reason
			return v
		}
	}
	return nil
}
