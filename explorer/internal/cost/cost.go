// Package cost has the unit in which searches count their work, and in which an effort divides it.
package cost

// Work is an amount of computation. It is counted and not measured, so a search that it limits ends
// at the same point on every machine and with any number of workers. A unit takes about a nanosecond.
type Work int64

// Unlimited is more work than any search does.
const Unlimited Work = 1 << 58

// Part is the denominator of a fraction of some work.
type Part Work

// Of returns that part of some work, and at least 1.
func (p Part) Of(work Work) Work { return max(1, work/Work(p)) }
