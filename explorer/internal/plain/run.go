package plain

import (
	"cmp"
	"errors"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// run is a path as plain Go.
type run struct {
	*sampler
	start int
	path  []stepper.Choice
	at    stepper.State

	difference string           // the first on its path
	failure    *stepper.Failure // in its last state, unless a search finds it there, too; a panic has no Property
	isOver     bool
}

// source is an agent, and perhaps a message, with a kind of move. Only its own handlers must be called to know its moves.
type source struct {
	kind    model.MoveKind
	agent   model.ID
	message *call.Envelope
}

// begin returns a run at a start.
func (s *sampler) begin(start int) (*run, error) {
	r := &run{sampler: s, start: start}
	s.current = r
	s.moves++
	s.overhead += priceOfChoice * search.Work(len(s.sys.Agents))
	starts, err := r.compare(func(st *stepper.Stepper) ([]stepper.Choice, error) {
		next, err := st.StartAt(start)
		if panicked, ok := errors.AsType[*call.PanicError](err); ok {
			return []stepper.Choice{{Panic: panicked}}, nil
		}
		return []stepper.Choice{{Next: next}}, err
	})
	if err != nil {
		return r, err
	}
	return r, r.enter(starts, starts.plain[0])
}

// advance makes a random move, or ends the run.
func (r *run) advance() error {
	const (
		faultsOneIn   = 8 // otherwise, faults would leave little of most algorithms
		stuttersOneIn = 4 // a move that seems to change nothing can still turn nil into empty
	)
	own, faults := r.sources()
	if r.rng.IntN(faultsOneIn) == 0 {
		if hasMoved, err := r.moveByAny(faults, false); hasMoved || err != nil {
			return err
		}
	}
	if hasMoved, err := r.moveByAny(own, r.rng.IntN(stuttersOneIn) == 0); hasMoved || err != nil {
		return err
	}
	if err := r.judgeEnd(); err != nil || r.isOver {
		return err
	}
	hasMoved, err := r.moveByAny(faults, false)
	r.isOver = r.isOver || !hasMoved
	return err
}

// sources returns the sources of the algorithm's own moves in the current state, and those of faults.
func (r *run) sources() (own, faults []source) {
	sys := r.sys
	messages := slices.CompactFunc(r.at.Envelopes(), func(a, b call.Envelope) bool {
		isSameQueue := sys.Network.Ordered() && a.From == b.From && a.To == b.To
		return isSameQueue || a == b
	})
	population := sys.Population()
	for _, k := range model.MoveKinds() {
		list := &own
		if k.Fault() {
			list = &faults
		}
		if k.OfMessage() {
			for i, m := range messages {
				if k.Concerns(sys, m.To) {
					*list = append(*list, source{k, m.To, &messages[i]})
				}
			}
		}
		for _, id := range population {
			isOfAnyEnd := (k == model.Reconnect || k == model.Disconnect) && model.Reconnect.Concerns(sys, id)
			if k.OfMessage() && !isOfAnyEnd && !model.Notice.Concerns(sys, id) { // it has no such moves with its connections
				continue
			}
			if k.Concerns(sys, id) || r.isPossibleAtAll(k) {
				*list = append(*list, source{k, id, nil})
			}
		}
	}
	r.overhead += priceOfSource * search.Work(len(own)+len(faults))
	return own, faults
}

// isPossibleAtAll reports whether a kind of move concerns no agent, and the system has such moves.
func (r *run) isPossibleAtAll(k model.MoveKind) bool {
	if k == model.Tick {
		return r.hasCountdowns
	}
	return k.Global() && r.sys.Budgets[model.Partitions] > 0
}

// moveByAny makes a random move of some sources, if they have one.
func (r *run) moveByAny(sources []source, mayStutter bool) (hasMoved bool, err error) {
	r.rng.Shuffle(len(sources), func(i, j int) { sources[i], sources[j] = sources[j], sources[i] })
	for _, from := range sources {
		moves, err := r.movesOf(from)
		if err != nil {
			return false, err
		}
		possible := slices.DeleteFunc(slices.Clone(moves.plain), func(c stepper.Choice) bool { return !mayStutter && c.Next.Equal(r.at) })
		if len(possible) > 0 {
			return true, r.make(moves, possible[r.rng.IntN(len(possible))])
		}
	}
	return false, nil
}

func (r *run) movesOf(from source) (pair, error) {
	return r.compare(func(st *stepper.Stepper) ([]stepper.Choice, error) {
		choices, err := st.Make(r.at, from.kind, from.agent, from.message)
		r.overhead += priceOfSource + priceOfChoice*search.Work(len(choices))
		return choices, err
	})
}

// make makes one of the plain moves of a pair.
func (r *run) make(moves pair, c stepper.Choice) error {
	r.moves++
	err := r.enter(moves, c)
	r.path = append(r.path, c)
	return err
}

// enter goes to the result of a move or a start, and evaluates the properties there.
func (r *run) enter(moves pair, c stepper.Choice) error {
	r.difference = cmp.Or(r.difference, r.differenceIn(moves, c))
	if c.Panic != nil {
		r.isOver = true
		if r.difference != "" || r.reportsAll {
			r.failure = &stepper.Failure{Reason: c.Panic.Error()}
		}
		return nil
	}
	before := r.at
	r.at = c.Next
	r.chargeProperties()
	err := r.judge(func(st *stepper.Stepper) ([]stepper.Failure, error) {
		return append(st.Failures(r.at), st.StepFailures(before, r.at)...), nil
	})
	if err != nil || r.isOver {
		return err
	}
	isWithin, err := r.plain.Within(r.at)
	r.isOver = !isWithin
	return err
}

// judge ends the run if anything fails as plain Go.
func (r *run) judge(failuresOf func(*stepper.Stepper) ([]stepper.Failure, error)) error {
	failures, err := failuresOf(r.plain)
	failures = slices.DeleteFunc(failures, r.isPassedOver)
	if err != nil || len(failures) == 0 {
		return err
	}
	r.isOver = true
	var ofCopies []stepper.Failure
	if r.difference == "" {
		ofCopies, err = failuresOf(r.copies)
	}
	for _, f := range failures {
		isHalt := f.Property == ""
		isOfCopies := slices.ContainsFunc(ofCopies, func(g stepper.Failure) bool { return g.Property == f.Property })
		isLeftToSearches := isOfCopies && !r.reportsAll
		if isHalt || isLeftToSearches {
			continue
		}
		if !isOfCopies {
			r.difference = cmp.Or(r.difference, "the property holds for copies of the same values")
		}
		r.failure = &f
		break
	}
	return err
}

func (r *run) isPassedOver(f stepper.Failure) bool {
	isHalt := f.Property == ""
	return r.passesOver && !isHalt && r.failedByForms[f.Property]
}

// judgeEnd evaluates the properties of ends and of infinite runs in a state that seems to be an end.
func (r *run) judgeEnd() error {
	if !r.hasEnds {
		return nil
	}
	r.chargeProperties()
	if r.difference == "" && r.sampler.difference != "" { // the run can have ended only because a move is missing
		moves, err := r.compare(func(st *stepper.Stepper) ([]stepper.Choice, error) { return st.Moves(r.at) })
		if err != nil {
			return err
		}
		r.difference = r.firstDifferenceIn(moves)
	}
	return r.judge(func(st *stepper.Stepper) ([]stepper.Failure, error) {
		failures, err := st.EndFailures(r.at)
		return append(failures, r.unmetGoals(st)...), err
	})
}

// unmetGoals returns the properties of infinite runs that may be violated if the run stays in its state. A replay decides that.
func (r *run) unmetGoals(st *stepper.Stepper) (unmet []stepper.Failure) {
	for _, p := range r.sys.Properties {
		if !p.Kind.Liveness() {
			continue
		}
		if _, isMet, err := st.Satisfies(r.at, p.Name); !isMet && err == nil {
			unmet = append(unmet, stepper.Failure{Property: p.Name})
		}
	}
	return unmet
}

// steps returns the path.
func (r *run) steps() []trace.Step {
	steps := []trace.Step{}
	for _, c := range r.path {
		steps = append(steps, trace.StepOf(r.plain, c))
	}
	return steps
}
