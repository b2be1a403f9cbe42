package bounds

import (
	"time"
)

// Clock is how much of the passing of time the processes see.
type Clock uint8

// The clocks. Only FineClock is the true one; the others are for services that cannot tell the difference.
const (
	NoClock     Clock = iota // it stands still
	CoarseClock              // starts and errors take no time
	FineClock
)

// Shows returns what the clock shows at a time.
func (c Clock) Shows(t time.Duration) time.Duration {
	switch c {
	case NoClock:
		return 0
	case CoarseClock:
		return t.Truncate(time.Millisecond)
	}
	return t
}
