package service

import "context"

// Lock is a fake lock service with leases. Its data is the fencing token of the newest lease of
// each lock: 1, 2, 3 and so on.
//
// A client can pause for any time, so its lease can expire at any moment without its knowledge.
// Acquire therefore always succeeds, as if the previous lease had expired: between two calls of the
// holder, another client can become the holder.
type Lock struct{ *Fake[map[string]int] }

// NewLock returns a lock service without leases.
func NewLock(name string) Lock { return Lock{NewFake(name, map[string]int{})} }

// Acquire returns the fencing token of a new lease.
func (l Lock) Acquire(ctx context.Context, lock string) (token int, err error) {
	return perform(ctx, l.Fake, "Acquire", detached, onData(func(newest *map[string]int) (int, error) {
		(*newest)[lock]++
		return (*newest)[lock], nil
	}), lock)
}
