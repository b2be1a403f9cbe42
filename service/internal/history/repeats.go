package history

// repeats are the results of many replays of one history, which has deviated before.
type repeats struct {
	all, undisturbed []deviation
	isConcurrent     bool // otherwise the runtime has no order of goroutines to disturb
}

const (
	leastRepeats      = 100
	enoughUndisturbed = 25
	mostExceptions    = 5 // of the undisturbed replays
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
	// Chance can put two of the runtime's rare exceptions into a hundred replays, so more replays must decide.
	n := fewestExceptions(r.undisturbed)
	return n*leastRepeats > len(r.undisturbed) && n <= mostExceptions
}

// usual returns the most frequent result, and how many results differ from it.
func usual(results []deviation) (d deviation, exceptions int) {
	counts := map[deviation]int{}
	for _, result := range results {
		counts[result]++
		if counts[result] > counts[d] {
			d = result
		}
	}
	return d, len(results) - counts[d]
}

func fewestExceptions(results []deviation) int {
	_, exceptions := usual(results)
	return exceptions
}

// agreed returns the result of the replays that count, if they have no more exceptions than the runtime can cause:
// one, or one in leastRepeats of the undisturbed replays.
func (r *repeats) agreed() (_ deviation, ok bool) {
	if r.isConcurrent && len(r.undisturbed) >= enoughUndisturbed {
		d, exceptions := usual(r.undisturbed)
		return d, exceptions <= max(1, len(r.undisturbed)/leastRepeats)
	}
	d, exceptions := usual(r.all)
	return d, exceptions <= 1
}
