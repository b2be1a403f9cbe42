package complete

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/merge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/setup"
)

// The clock multiplies the states, and most services cannot tell the time. But Go does not reveal whether
// code reads the clock. So a search starts without one, and then runs every history again with time
// passing before its inputs. If any call, effect, result or wake-up differs, it starts over with a coarse
// clock, and probes in the same way whether microseconds matter.
//
// This is a test and no proof, so the verdict names it. Under caulk check,
// every read of the clock is seen. The search then starts over with the coarse clock, unless the reader is a logger.

// prober probes the histories of one table.
type prober struct {
	*setup.Test
	rules  *bounds.Rules
	probed map[*history.Node]bool
	sites  map[site]bool // see windowProbes
	spent  int           // ticks, in this round
}

// probe reports whether some history notices the time that the clock of the rules leaves out.
func (p *prober) probe(leaves []merge.Leaf, poll func() error) (notices bool, err error) {
	p.spent = 0
	var covering []*history.Node
	for _, l := range leaves {
		if l.Mutex == process.Stuck {
			continue
		}
		if l.Covers() {
			covering = append(covering, l.Node)
		}
		notices = !p.probed[l.Node] && p.notices(l, poll)
		err = poll()
		if notices || err != nil {
			return notices, err
		}
	}
	// A small map is in its usual order in seven of eight runs, so a small test needs more of them.
	const runs = 80
	for i := 0; len(covering) > 0 && i < runs-len(leaves); i++ {
		p.rules.Table.Replay(merge.LastActive(covering[i%len(covering)]))
	}
	return false, poll()
}

func (p *prober) notices(l merge.Leaf, poll func() error) bool {
	if !l.Covers() && l.Input.Data != nil { // other paths continue from its parent
		return false
	}
	defer func() {
		for n := l.Node; n != nil && !p.probed[n]; n = n.Parent {
			p.probed[n] = true
		}
	}()
	table := p.rules.Table
	switch {
	case p.rules.Clock == bounds.FineClock || p.NeverReadsClock():
		if l.Covers() && !l.Quiet && p.rules.Budget.Together <= 1 { // its last input has run only once
			table.Replay(l.Node)
		}
		return false
	case p.rules.Clock == bounds.CoarseClock:
		return (l.Covers() || p.rules.Budget.Together == 0) && table.Notices(merge.LastActive(l.Node), microsecond)
	}
	return slices.ContainsFunc(p.probes(l), func(d history.Delays) bool { return poll() == nil && table.Notices(l.Node, d) })
}

// probes returns the delays with which a history is probed. Every history has a delay before each input that is
// as long as all faults together can make it. Every edge also has each delay: before itself, before all inputs, and
// before the start alone, which sets the time of day.
func (p *prober) probes(l merge.Leaf) (all []history.Delays) {
	path := append(l.Path(), nil)
	longest := slices.Max(p.Bounds.Delays)
	if p.Host.TicksPerHour == 0 {
		longest = min(longest*time.Duration(2*min(p.Faults.Total(), 10)+1), century/time.Duration(len(path)))
	}
	if l.Covers() { // earlier delays can prevent a timer that fires only after the last input
		all = append(all, p.delays([]*history.Node{nil}, longest))
	}
	for i := 0; l.Covers() && i < len(p.Bounds.Delays); i++ {
		all = append(all, p.delays(path, p.Bounds.Delays[i]), p.delays(path[:1], p.Bounds.Delays[i]))
		for _, n := range l.Fresh {
			if n.Input.Data == nil {
				all = append(all, p.delays([]*history.Node{n}, p.Bounds.Delays[i]))
			}
		}
	}
	if l.Covers() && p.Faults.Timeouts > 0 {
		all = append(all, p.windowProbes(path)...)
	}
	return append(all, p.delays(path, longest))
}

// site is an input without its values: what happens to a call in a line of code.
type site struct {
	kind         process.Kind
	line, method string
}

// windowProbes returns more delays for a path that is the first with some site, because code can react to a slow call only within a
// window between two usual delays. Each is half as long again as the last, so only a narrower window escapes (TestWindowsOfElapsedTime).
func (p *prober) windowProbes(path []*history.Node) (all []history.Delays) {
	known := len(p.sites)
	for _, n := range path {
		if n != nil && n.Input.Call != nil {
			p.sites[site{n.Input.Kind, n.Input.Call.Line, n.Input.Call.Method}] = true
		}
	}
	for d := 10 * time.Millisecond; len(p.sites) > known && d < time.Hour; d += d / 2 {
		all = append(all, p.delays(path, d-history.Skew)) // delays adds it again
	}
	return all
}

const century = 100 * 365 * 24 * time.Hour // the clock of a bubble ends in 2262

func microsecond(n *history.Node) time.Duration {
	if n == nil {
		return 0
	}
	return time.Microsecond
}

// ticksPerProbes is the budget of ticks for all delays of an hour or more in one round.
const ticksPerProbes = 300_000

// delays inserts a delay before some inputs. If a service has a ticker, long delays are only for new inputs, and
// only within the budget. Time before its start costs nothing.
func (p *prober) delays(inputs []*history.Node, d time.Duration) history.Delays {
	chosen := make(map[*history.Node]time.Duration, len(inputs))
	for _, n := range slices.Backward(inputs) {
		chosen[n] = d + history.Skew
		switch {
		case p.Ticks(d) == 0 || d <= time.Minute || n != nil && n.Parent == nil:
		case p.probed[n] || p.spent > ticksPerProbes:
			chosen[n] = time.Minute + history.Skew
		default:
			p.spent += p.Ticks(d)
		}
	}
	return func(n *history.Node) time.Duration { return chosen[n] }
}
