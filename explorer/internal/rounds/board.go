package rounds

import (
	"cmp"
	"math"
	"slices"
	"sync"

	"github.com/caulk-go/caulk/explorer/internal/search"
)

// board hands out the rounds in order, and collects their results. The parent is the goroutine that can
// report a violation; all others are helpers.
type board struct {
	mu     sync.Mutex
	next   int // the lowest round that nobody has taken
	stride int
	end    int

	helped   []int // the rounds that helpers are making
	returned []int // those that the parent must repeat
	notable  []int // the returned ones in which a helper has found something
	cut      []int // those of the parent that a limit has ended

	unfinished map[int]Covered // by a returned round, what a helper has covered before a limit
	violated   string          // a property that a helper has found violated, or ""

	covered Covered
	made    int
	stalls  map[string]int // by property, the lowest round with a stall
	found   *result        // the lowest notable one that the parent has made, or nil; end is its number

	lacksMemory bool
}

func newBoard(p Plan) *board {
	return &board{next: p.First, stride: p.Stride, end: p.End, stalls: map[string]int{}, unfinished: map[int]Covered{}}
}

// limit returns the number of the first round that may not be needed.
func (b *board) limit() int { return slices.Min(append([]int{b.end}, b.notable...)) }

// takeNew returns the next round that nobody has begun, if one is needed. The caller holds the lock.
func (b *board) takeNew() (n int, exists bool) {
	if b.next >= b.limit() {
		return 0, false
	}
	b.next += b.stride
	return b.next - b.stride, true
}

func (b *board) hasNew() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.next < b.limit()
}

func (b *board) takeForHelper() (n int, exists bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if n, exists = b.takeNew(); exists {
		b.helped = append(b.helped, n)
	}
	return n, exists
}

// putOfHelper takes the outcome of a helper's round, which is nil if the helper has failed.
func (b *board) putOfHelper(n int, o *outcome) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.helped = without(b.helped, n)
	switch {
	case o == nil:
		b.returned = append(b.returned, n)
	case o.Cut != "":
		b.returned, b.unfinished[n] = append(b.returned, n), o.Covered
	case o.IsNotable:
		b.returned, b.notable = append(b.returned, n), append(b.notable, n)
		b.violated = cmp.Or(b.violated, o.Violated)
	default:
		b.count(n, *o)
	}
}

// takeForParent returns the lowest round that is needed, and that no helper is making. If there is none,
// isOver says whether the search is.
func (b *board) takeForParent() (n int, exists, isOver bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if n := lowest(b.returned); n < b.end {
		b.returned = without(b.returned, n)
		delete(b.unfinished, n)
		return n, true, false
	}
	n, exists = b.takeNew()
	return n, exists, !exists && lowest(b.helped) >= b.end
}

// putOfParent takes the result of the parent's round. It reports whether a helper has found something
// there that the parent has not.
func (b *board) putOfParent(n int, r result) (differs bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if r.IsNotable {
		b.found, b.end = &r, n
		return false
	}
	b.count(n, r.outcome)
	b.lacksMemory = b.lacksMemory || r.Cut == search.OutOfMemory
	if r.Cut != "" {
		b.cut = append(b.cut, n)
		return false
	}
	differs = slices.Contains(b.notable, n)
	b.notable = without(b.notable, n)
	return differs
}

// isOvertaken reports whether a helper has found something in a lower round that the parent has yet to repeat.
func (b *board) isOvertaken(n int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.ContainsFunc(b.notable, func(other int) bool { return other < n && slices.Contains(b.returned, other) })
}

// giveBack lets the parent make its round again.
func (b *board) giveBack(n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.returned = append(b.returned, n)
}

func (b *board) count(n int, o outcome) {
	b.covered.add(o.Covered)
	if o.Cut == "" {
		b.made++
	}
	for _, name := range o.Stalls {
		if first, isKnown := b.stalls[name]; !isKnown || n < first {
			b.stalls[name] = n
		}
	}
}

// progress returns the work so far, the number of finished rounds, and board.violated.
func (b *board) progress() (work search.Work, made int, violated string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.covered.Work, b.made, b.violated
}

func lowest(rounds []int) int { return slices.Min(append([]int{math.MaxInt}, rounds...)) }

func without(rounds []int, n int) []int {
	return slices.DeleteFunc(rounds, func(other int) bool { return other == n })
}
