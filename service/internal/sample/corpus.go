package sample

import (
	"hash/crc32"
	"math/rand/v2"
	"slices"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/value"
)

// A bug that needs three unlikely choices is in almost no random execution. So many start from a point that an
// earlier one has reached, and rare points are preferred, as a fuzzer prefers rare branches. Points count as the same if
// they agree in the faults, the methods that have changed data, and what each job is doing; times and data would make all differ.
// Without the corpus, TestRetriesRaceAfterTwoFaults needs more work.

// The limits of a corpus.
const (
	maxPoints = 5_000
	maxPrefix = 200 // in moves
)

// corpus contains an execution up to each point.
type corpus struct {
	known  map[string]*point
	points []*point
	key    []byte

	waiters map[*process.Operation]bool // have had to wait at their fakes

	loops      loopCosts
	races      races
	targets    targets
	writes     backgroundWrites
	tickCredit history.Work // see makeNext
	hasLibrary bool         // see notice
}

func newCorpus() *corpus {
	return &corpus{
		known:   map[string]*point{},
		waiters: map[*process.Operation]bool{},
		loops:   loopCosts{work: map[site]history.Work{}},
		races:   races{seen: map[pair]int{}},
		writes:  backgroundWrites{seen: map[writeKey]bool{}},
	}
}

type point struct {
	*judge.Execution
	visits int
}

// visit records the last state of an execution. Now and then, it takes the place of the one that stands for its point.
func (c *corpus) visit(x *execution) {
	e := x.Execution
	s := e.Last()
	c.notice(s)
	c.writes.visit(e)
	if !e.CanGoOn() || s.Pause.Polling || s.Pause.Over || s.Chooser() >= 0 {
		return
	}
	if mover := lastMover(e); mover >= 0 {
		c.targets.visit(x, mover)
	}
	if x.isLong || len(e.Moves) > maxPrefix || c.followsLibrary(e, len(e.Moves)) {
		return
	}
	if s.Spent() == 0 && slices.ContainsFunc(s.Processes, isStarting) { // their combinations would outnumber the points of the jobs
		return
	}
	c.key = appendOutline(c.key[:0], e)
	p := c.known[string(c.key)]
	if p == nil && len(c.points) < maxPoints {
		p = &point{}
		c.points = append(c.points, p)
		c.known[string(c.key)] = p
	}
	if p == nil {
		return
	}
	p.visits++
	if p.Execution == nil || x.rng.IntN(p.visits) == 0 {
		p.Execution = e.Fork()
	}
}

func appendOutline(key []byte, e *judge.Execution) []byte {
	var writes uint32 // a hash in which their order does not count
	order := 0        // a few bits in which only that does
	for i, m := range e.Moves {
		if isWrite(e, i) {
			writes += crc32.ChecksumIEEE([]byte(e.States[i].Call(m).Method))
			order = (order*2 + m.Process) % 3
		}
	}
	s := e.Last()
	key = value.AppendNumbers(key, s.Spent(), int(writes>>1), order, len(s.Messages), value.Flags(len(s.Strays) > 0, s.HasHolds(), s.Pause.Length > 0))
	for _, job := range s.Jobs {
		key = value.AppendNumbers(key, int(job.Phase), value.Flags(job.Succeeded(), job.Owed == rules.AnyRetry))
	}
	for _, p := range s.Processes {
		for _, c := range p.Calls {
			key = append(value.AppendNumbers(key, c.Job+1, c.Fake), c.Method...)
		}
		key = append(key, 0)
	}
	return key
}

// rare returns a copy of an execution up to a point that few have passed. There must be a point.
func (c *corpus) rare(rng *rand.Rand) *judge.Execution {
	const candidates = 3
	chosen := c.points[rng.IntN(len(c.points))]
	for range candidates - 1 {
		if p := c.points[rng.IntN(len(c.points))]; p.visits < chosen.visits {
			chosen = p
		}
	}
	chosen.visits++
	return chosen.Fork()
}
