package effort

import (
	"cmp"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// Much work is divided among several hunts, each with its own seed. They share nothing, so later ones can run in the background. Their
// results are taken in the order of their seeds, and only if they are what a hunt would have given in its turn. So the answer does not
// depend on Question.Spare.

// Running is a task in the background. Exactly one of its methods must be called.
type Running interface {
	// Wait returns what Question.Search would have returned.
	Wait() (*search.Search, error)

	// Discard ends the task, and waits for that.
	Discard()
}

// plannedHunt is a hunt whose result has not been taken.
type plannedHunt struct {
	Task
	running Running // nil unless it is in the background
	order   string  // the result of hunt.Hunt
}

func (e *effort) hunt(work search.Work) error {
	for work > 0 {
		var err error
		work, err = e.huntTogether(work)
		if err != nil {
			return err
		}
	}
	return nil
}

// huntTogether makes as many of the next hunts as can run at once, and returns the work that is left for more.
func (e *effort) huntTogether(work search.Work) (left search.Work, err error) {
	suspected, awaited := e.suspected(), e.awaited()
	hunts := e.planHunts(work, suspected, awaited)
	hasSeveral := len(hunts) > 1
	for _, h := range hunts[1:] {
		h.running = e.Start(h.Task)
	}
	defer func() {
		for _, h := range hunts {
			h.running.Discard()
		}
	}()
	// A new suspicion or witness changes the later hunts.
	for len(hunts) > 0 && maps.Equal(suspected, e.suspected()) && slices.Equal(awaited, e.awaited()) {
		h := hunts[0]
		hunts = hunts[1:]
		s, err := e.resultOf(h)
		if hasSeveral && err == nil && s.Cut != nil && s.Cut.Name == search.OutOfMemory {
			e.Spare = 0 // alone, it can have enough
			return work, nil
		}
		s, err = e.count(h.Task, s, err)
		if s == nil {
			return 0, err
		}
		e.Sample.add(s)
		err = e.learn(s, h.order, err)
		for err == errDone && e.Cut != nil && e.Decisive == nil && len(hunts) > 0 {
			e.salvage(hunts[0])
			hunts = hunts[1:]
		}
		if err != nil || s.Cut.Name != search.OutOfWork {
			return 0, err
		}
		e.hunts++
		work -= h.Work
	}
	return work, nil
}

// salvage takes the violation of a hunt in the background, if it has one, after the time limit or an interrupt has ended the effort.
func (e *effort) salvage(h *plannedHunt) {
	s, _ := h.running.Wait() // without the time limit, an earlier violation could have hidden an error, too
	if s != nil && isViolated(s) {
		e.Decisive, e.FoundBy = s, h.order
	}
}

func (e *effort) planHunts(work search.Work, suspected map[string]bool, awaited []string) (hunts []*plannedHunt) {
	completesProof := func(s *search.Search) bool {
		return awaited != nil && all(awaited, func(name string) bool { return hasReached(s, name) })
	}
	options := hunt.Options{Shift: e.Shift, Suspected: suspected}
	for work > 0 && len(hunts) <= e.Spare {
		h := &plannedHunt{Task: Task{Step: e.step, System: e.System, Properties: e.Properties, GivesUp: completesProof}}
		h.Work = min(work, cmp.Or(e.MostInHunt, Unit))
		h.Seed = e.Seed<<16 + e.hunts + uint64(len(hunts))
		h.Hunt = func(s *search.Search) (err error) {
			h.order, err = hunt.Hunt(s, options)
			return err
		}
		hunts = append(hunts, h)
		work -= h.Work
	}
	return hunts
}

func (e *effort) resultOf(h *plannedHunt) (*search.Search, error) {
	if h.running != nil {
		return h.running.Wait()
	}
	return e.Search(h.Task)
}

// suspected returns the properties that have a stall.
func (e *effort) suspected() map[string]bool {
	names := map[string]bool{}
	for _, p := range e.Properties {
		names[p.Name] = e.Stalls[p.Name] != nil
	}
	return names
}
