package scenario

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/wording"
)

// Parallel cases share the memory of their process, but a verdict must not depend on that. So a search
// that has lacked memory beside others is repeated when they have ended.

// searches is shared by all tests, as their memory is.
var searches neighbourhood

// neighbourhood knows which searches run at the same time.
type neighbourhood struct {
	mu          sync.Mutex
	running     int
	begun       int  // so far
	isExclusive bool // the one that runs must stay alone
}

// explore is explorer.Explore with a second try. A case that wants the verdict Incomplete gets none. Nor
// does a search for deep bugs that has made all its rounds.
func explore(ctx context.Context, t *testing.T, c Case, o explorer.Options) (r *explorer.Report, err error) {
	searches.run(ctx, t, func() (lacksMemory bool) {
		next, failure := explorer.Explore(ctx, c.System, o)
		if r == nil || !cutByTime(next) { // a second try that the time has cut says less than the first
			r, err = next, failure
		}
		isEnough := c.Want.Verdict == explorer.Incomplete || (r != nil && o.Aim == explorer.AimAtDeepBugs && !r.EndedBy().IsEarly())
		return wording.LacksMemory(r) && !isEnough
	})
	return r, err
}

// run calls a search. If that lacks memory and has had neighbours, run calls it again alone, unless the
// context ends before they do.
func (n *neighbourhood) run(ctx context.Context, t *testing.T, search func() (lacksMemory bool)) {
	if !n.await(ctx, false) {
		search() // it ends at once, with a report
		return
	}
	if lacksMemory, hadNeighbours := n.watch(search); !lacksMemory || !hadNeighbours {
		return
	}
	fmt.Fprintf(os.Stderr, "%s: the memory has run out beside other cases; this one runs again when they have ended.\n", t.Name())
	if n.await(ctx, true) {
		n.watch(search)
	}
}

// await waits until a search can begin, and counts it. It returns false if the context ends first.
func (n *neighbourhood) await(ctx context.Context, isExclusive bool) bool {
	for !n.enter(isExclusive) {
		if ctx.Err() != nil {
			return false
		}
		time.Sleep(pollTime)
	}
	return true
}

func (n *neighbourhood) enter(isExclusive bool) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.isExclusive || (isExclusive && n.running > 0) {
		return false
	}
	n.isExclusive = isExclusive
	n.running++
	n.begun++
	return true
}

// watch calls a search that has entered, and lets it leave.
func (n *neighbourhood) watch(search func() bool) (lacksMemory, hadNeighbours bool) {
	n.mu.Lock()
	hadNeighbours = n.running > 1
	begun := n.begun
	n.mu.Unlock()
	defer func() { // also if user code ends the goroutine
		n.mu.Lock()
		defer n.mu.Unlock()
		hadNeighbours = hadNeighbours || n.begun > begun
		n.running--
		n.isExclusive = false
	}()
	return search(), hadNeighbours
}
