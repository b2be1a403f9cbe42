package fair

import "context"

// Cramped is Eventually, or LeadsTo if from is not nil, with so little space for successors that
// moves must be computed again.
func Cramped(ctx context.Context, g Graph, from, met func(i uint32) bool, room int) (Result, error) {
	c := newCheck(ctx, g, from, met)
	c.room = room
	return c.run()
}
