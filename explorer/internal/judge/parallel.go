package judge

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// If the system permits it, several goroutines evaluate a property that needs many evaluations. Equal keys are in the same shard of
// its memo, so none is evaluated twice. What a fork cannot decide stays Unknown, for Complete. Which evaluations are made depends only on
// the states and the memos, so the work of a search is the same for any number of goroutines, also for one.

// busyMemo is the number of results from which a memo is filled in parallel. Before, a property seldom has more than a few
// new ones in a batch, and often reads more than it has so far.
const busyMemo = 1 << 10

// IsBusy reports whether CompleteAll can do anything for a property.
func (j *Judge[K]) IsBusy(i int) bool {
	hasManyResults := j.results[i].states.Len()+j.cleared[i].states.Len() >= busyMemo
	isBusySite := func(s property.Site) bool { return s.Memo().Len() >= busyMemo }
	hasBusySite := j.checker.Parts.Has(i) && slices.ContainsFunc(j.checker.Parts.States, isBusySite)
	return (hasManyResults || hasBusySite) && j.checker.CanFork(i)
}

// CompleteAll sets most answers of a property for some states, which must be Unknown. The error is that of user code which does not return.
func (j *Judge[K]) CompleteAll(i int, keys []K, answers []uint8, goroutines int) error {
	if !j.checker.Parts.Has(i) {
		return j.evaluateAll(i, false, keys, answers, goroutines)
	}
	doubts, err := j.examineAll(keys, goroutines)
	if err != nil {
		return err
	}
	// Other states are rare, because they violate some property.
	var cleared []K
	for n := range keys {
		if doubts[n].Clears(i) {
			cleared = append(cleared, keys[n])
		}
	}
	results := make([]uint8, len(cleared))
	err = j.evaluateAll(i, true, cleared, results, goroutines)
	for n := range keys {
		if doubts[n].Clears(i) {
			answers[n], results = results[0], results[1:]
		}
	}
	return err
}

// evaluateAll is CompleteAll for states in which the part of the property holds, or for those of a property without one.
func (j *Judge[K]) evaluateAll(i int, isCleared bool, keys []K, answers []uint8, goroutines int) error {
	memo := &j.resultsOf(i, isCleared).states
	if memo.Len() < busyMemo {
		recallAll(memo, keys, answers, goroutines)
		return nil
	}
	reads := j.rel.ReadsOf(memo.Mask())
	j.sys.DecodeAll(reads.Agents, reads.Observer, goroutines)
	if j.sys.Caller.Prober.CanTell(reads.Agents, reads.Observer, reads.Network) { // forks cannot probe
		recallAll(memo, keys, answers, goroutines)
		return nil
	}
	return fill(j.checker, memo, keys, answers, goroutines, func(fork *property.Fork, keys []K) func(int) uint8 {
		var state lazyState[K]
		return func(n int) uint8 {
			a, read := fork.Evaluate(i, isCleared, j.unpack(&keys[n], &state))
			if a == property.Unknown || !j.compares(memo, read) {
				return 0
			}
			return uint8(a)
		}
	})
}

// compares reports whether a memo compares all that an evaluation has read.
func (j *Judge[K]) compares(memo *stateset.Memo[K], read *global.Reads) bool {
	var none K
	mask := j.rel.MaskOf(read)
	return stateset.AndNot(&mask, memo.Mask()) == none
}

// examineAll returns the doubts about some states, as far as they are stored or forks can find them.
func (j *Judge[K]) examineAll(keys []K, goroutines int) ([]property.Doubts, error) {
	doubts := slices.Repeat([]property.Doubts{property.NoDoubts}, len(keys))
	results := make([]uint8, len(keys))
	var locals, missing []property.Locals
	var found []uint8
	for s := range j.checker.Parts.States {
		site := &j.checker.Parts.States[s]
		locals = j.localsAt(site, keys, locals[:0])
		recallAll(site.Memo(), locals, results, goroutines)
		missing = missing[:0]
		for n, r := range results {
			if r == 0 {
				missing = append(missing, locals[n])
			}
		}
		found = append(found[:0], make([]uint8, len(missing))...)
		if err := j.examineAt(site, missing, found, goroutines); err != nil {
			return nil, err
		}
		next := 0
		for n, r := range results {
			if r == 0 {
				r = found[next]
				next++
			}
			doubts[n] = doubts[n].And(property.Doubts(r))
		}
	}
	return doubts, nil
}

func (j *Judge[K]) examineAt(site *property.Site, locals []property.Locals, doubts []uint8, goroutines int) error {
	if site.Memo().Len() < busyMemo || !j.checker.CanForkAt(site) {
		return nil
	}
	agents := make([]bool, len(j.sys.Agents))
	agents[site.A], agents[site.B] = true, true
	j.sys.DecodeAll(agents, false, goroutines)
	if !j.checker.CanForkAt(site) { // the new values have copies
		return nil
	}
	return fill(j.checker, site.Memo(), locals, doubts, goroutines, func(fork *property.Fork, locals []property.Locals) func(int) uint8 {
		return func(n int) uint8 { return uint8(fork.Examine(site, locals[n])) }
	})
}

// recallAll sets the stored results for some keys.
func recallAll[K stateset.Words](memo *stateset.Memo[K], keys []K, results []uint8, goroutines int) {
	const group = 64
	stateset.Divide((len(keys)+stateset.Small-1)/stateset.Small, goroutines, func(_, n int) {
		for i := n * stateset.Small; i < min((n+1)*stateset.Small, len(keys)); i += group {
			memo.GetAll(keys[i:min(i+group, len(keys))], results[i:])
		}
	})
}

// worker returns the function for stateset.Filling.Run for one goroutine.
type worker[K stateset.Words] func(fork *property.Fork, keys []K) (compute func(i int) uint8)

// fill sets the results for some keys, and adds them to a memo.
func fill[K stateset.Words](c *property.Checker, memo *stateset.Memo[K], keys []K, results []uint8, goroutines int, w worker[K]) error {
	for len(keys) > 0 {
		n := min(len(keys), memo.Len()/2) // the memo makes room for all, although many can be equal
		forks := make([]*property.Fork, min(goroutines, n/leastShare+1))
		errs := make([]error, len(forks))
		filling := memo.Fill(keys[:n])
		stateset.Parallel(len(forks), func(i int) {
			forks[i] = c.Fork()
			compute := w(forks[i], keys[:n])
			errs[i] = forks[i].Watched(func() { filling.Run(results, compute) })
		})
		filling.End()
		if err := cmp.Or(errs...); err != nil {
			return err
		}
		for _, f := range forks {
			c.Join(f)
		}
		keys, results = keys[n:], results[n:]
	}
	return nil
}

// leastShare is the number of keys for which another goroutine is worthwhile.
const leastShare = 1 << 7
