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
	lacksUndisturbed := r.isConcurrent && len(r.undisturbed) < enoughUndisturbed
	isGettingThem := len(r.all) < (len(r.undisturbed)+1)*leastRepeats
	isClear := slices.ContainsFunc(r.all[:2], r.agreeOn) // at most one of the two is an exception
	return lacksUndisturbed && isGettingThem && !isClear
}

// agreeOn reports whether the replays that count have a result, with at most one exception.
func (r *repeats) agreeOn(d deviation) bool {
	counted := r.all
	if r.isConcurrent && len(r.undisturbed) >= enoughUndisturbed {
		counted = r.undisturbed
	}
	exceptions := slices.DeleteFunc(slices.Clone(counted), func(other deviation) bool { return other == d })
	return len(exceptions) <= 1
}
