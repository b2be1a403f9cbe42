package history

import "slices"

// repeats are the results of many replays of one history, which has deviated before.
type repeats struct {
	all, undisturbed []deviation
	isConcurrent     bool // otherwise the runtime has no order of goroutines to disturb
}

const (
	leastRepeats      = 100
	enoughUndisturbed = 25
)

func (r *repeats) add(d deviation, isDisturbed bool) {
	r.all = append(r.all, d)
	if !isDisturbed {
		r.undisturbed = append(r.undisturbed, d)
	}
}

// needMore reports whether the history should be replayed again. On a busy machine, most replays
// are disturbed, and their differences must not count against the service. So the replays go on
// until enough are undisturbed, provided that at least one in leastRepeats is.
func (r *repeats) needMore() bool {
	if len(r.all) < leastRepeats {
		return true
	}
	isGettingThem := len(r.all) < (len(r.undisturbed)+1)*leastRepeats
	if !r.isConcurrent || !isGettingThem {
		return false
	}
	if len(r.undisturbed) < enoughUndisturbed {
		return fewestExceptions(r.all) > 1
	}
	// One exception in a few replays can be the service's own doing, so more replays must decide.
	return fewestExceptions(r.undisturbed) == 1 && len(r.undisturbed) < leastRepeats
}

// fewestExceptions returns how many results differ from the usual one. It is exact only up to 1:
// with at most one exception, the first or the second result is the usual one.
func fewestExceptions(results []deviation) int {
	return min(exceptions(results, results[0]), exceptions(results, results[1]))
}

func exceptions(results []deviation, usual deviation) int {
	return len(slices.DeleteFunc(slices.Clone(results), func(d deviation) bool { return d == usual }))
}

// agreeOn reports whether the replays that count have a result, with at most one exception.
func (r *repeats) agreeOn(d deviation) bool {
	counted := r.all
	if r.isConcurrent && len(r.undisturbed) >= enoughUndisturbed {
		counted = r.undisturbed
	}
	return exceptions(counted, d) <= 1
}
