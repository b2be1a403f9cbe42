package schedule

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/service/internal/value"
)

// The limits of choices.
const (
	AllOrders  = 4 // of a map with so many keys; with up to 8, the rotations in both directions; with more, four starts
	AllNumbers = 8 // of a range of this size; of a larger one, both ends

	smallMap   = 8
	largeRange = 1 << 20
)

// Choice is a decision that a goroutine waits for. It is comparable.
type Choice struct {
	kind   kind
	n      uint64 // see bubble.Event
	sends  int    // of a select
	isFree bool   // a preemption does not count

	// Numbers from a large range are often meant to be unique. So only the first of an execution is at the very end, and
	// the others keep different distances.
	distance uint64
}

func (s *Scheduler) newChoice(site *Site, e *bubble.Event) Choice {
	if site.isSwitch() {
		return Choice{kind: point}
	}
	seen := &s.control.seen
	c := Choice{kind: site.kind, n: e.N, sends: int(e.Object)}
	seen.LargeMap = seen.LargeMap || c.kind == order && c.n > AllOrders
	seen.LargeRange = seen.LargeRange || c.kind == number && c.n > AllNumbers
	if c.kind == number && c.n > largeRange {
		const mostProcesses = 1 << 10
		seen.Random = true
		c.distance = (s.draws*mostProcesses + uint64(s.Number)) % (c.n / 2)
		s.draws++
	}
	return c
}

// AppendKey appends bytes that identify the choice.
func (c Choice) AppendKey(key []byte) []byte {
	key = value.AppendNumbers(key, int(c.kind), c.sends, value.Flags(c.isFree))
	return value.AppendNumbers(key, c.n, c.distance)
}

// Options returns the number of its options.
func (c Choice) Options() int {
	n := int(min(c.n, largeRange))
	switch {
	case c.kind == readyCase:
		return bits.OnesCount64(c.n)
	case c.kind == order && n <= AllOrders:
		return factorial(n)
	case c.kind == order && n <= smallMap:
		return 2 * n
	case c.kind == order:
		return 4
	case c.kind == number && n <= AllNumbers:
		return n
	}
	return 2
}

func factorial(n int) int {
	if n == 0 {
		return 1
	}
	return n * factorial(n-1)
}

// IsSwitch reports whether the choice is between going on and a preemption.
func (c Choice) IsSwitch() bool { return c.kind == point }

// Preempts reports whether an option is a preemption.
func (c Choice) Preempts(option int) bool { return c.IsSwitch() && option == 1 }

// Costs reports whether an option counts against the limit of preemptions.
func (c Choice) Costs(option int) bool { return c.Preempts(option) && !c.isFree }

// result returns what the runtime gets for an option.
func (c Choice) result(option int) (r uint64) {
	switch {
	case c.kind == readyCase:
		cases := c.n
		for range option {
			cases &= cases - 1
		}
		return uint64(bits.TrailingZeros64(cases))
	case c.kind == order && c.n <= smallMap:
		for position, key := range c.order(option) {
			r |= uint64(position) << (4 * key)
		}
		return r
	case c.kind == number && c.n > AllNumbers:
		return []uint64{c.distance, c.n - 1 - c.distance}[option]
	}
	return uint64(option)
}

// order returns the keys of a small map, numbered from 0, in the order of an option.
func (c Choice) order(option int) (keys []int) {
	n := int(c.n)
	var rest []int
	for key := range n {
		rest = append(rest, key)
	}
	if n > AllOrders {
		keys = slices.Concat(rest[option%n:], rest[:option%n])
		if option >= n {
			slices.Reverse(keys)
		}
		return keys
	}
	for len(rest) > 0 {
		others := factorial(len(rest) - 1)
		i := option / others
		option %= others
		keys = append(keys, rest[i])
		rest = slices.Delete(rest, i, i+1)
	}
	return keys
}

// Text describes an option of a choice at a site. No two options have the same text.
func (c Choice) Text(site *Site, option int) string {
	switch r := c.result(option); {
	case c.Preempts(option):
		return "is preempted before " + site.Text
	case c.IsSwitch():
		return "goes on with " + site.Text
	case c.kind == readyCase && int(r) < c.sends:
		return fmt.Sprintf("select takes its send %d, of %d ready cases", r+1, c.Options())
	case c.kind == readyCase:
		return fmt.Sprintf("select takes its receive %d, of %d ready cases", int(r)-c.sends+1, c.Options())
	case c.kind == order && c.n > smallMap:
		return fmt.Sprintf("ranges over a map of %d keys, from quarter %d of its table", c.n, option+1)
	case c.kind == order:
		var keys []string
		for _, key := range c.order(option) {
			keys = append(keys, fmt.Sprint(key+1))
		}
		return "ranges over a map, with its keys in the order " + strings.Join(keys, ", ")
	default:
		return fmt.Sprintf("draws the random number %d, of 0 to %d", r, c.n-1)
	}
}
