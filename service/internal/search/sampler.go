package search

import (
	"cmp"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/sample"
)

// sampler makes the random executions of a search, and keeps what they have shown.
type sampler struct {
	*search
	source *sample.Sampler // or nil
	delays []time.Duration

	patience rules.Patience // the least of its executions

	count   int
	endings Endings
	moves   int64
	work    history.Work
	err     error  // why the test cannot be checked, or nil
	refusal string // why an execution could not be completed, or empty
	met     rules.Cases
	tested  []int64              // of each property: the executions in which it has applied
	reached map[int][]rules.Move // the shortest way to each Sometimes property
}

// maxHistories limits the memory of a sampler, which then forgets all.
const maxHistories = 100_000

// The shares of the executions in which answers take time.
const (
	slowShare     = 0.02
	fineSlowShare = 0.25 // if microseconds are known to matter
)

func newSampler(s *search) *sampler {
	p := &sampler{search: s, delays: s.Bounds.Delays, tested: make([]int64, len(s.judge.All)), reached: map[int][]rules.Move{}}
	if !s.Timed {
		p.delays = s.affordableDelays()
	}
	return p
}

func (p *sampler) isDone() bool { return p.violation != nil || p.err != nil }

// isCostly reports whether even single executions are costly. A complete search with faults is then out of reach.
func (p *sampler) isCostly() bool {
	const costly history.Work = 20_000
	const enough = 20 // the first ones have nothing in common with others
	return p.work > costly*history.Work(max(p.count, enough))
}

// hasCostlyLoops reports whether loops poll in costly executions. Any complete search is then out of reach.
func (p *sampler) hasCostlyLoops() bool { return p.endings.Cut > 0 && p.isCostly() }

// isFull reports whether a random search has as many states as it may.
func (p *sampler) isFull() bool {
	return p.options.Search == explorer.Random && p.options.MaxStates > 0 && p.moves >= p.options.MaxStates
}

// sampleUntil makes random executions until they have had so much work, are so many, or one has a violation.
func (p *sampler) sampleUntil(work history.Work, count int) {
	for p.work < work && p.count < count && !p.isDone() && !p.isLate() && !p.isFull() {
		before := p.Meter.Work
		err := p.next()
		p.work += p.Meter.Work - before
		if errors.Is(err, history.ErrStale) && p.restarts < maxRestarts {
			p.restarts++
			p.source = nil
		} else {
			p.err = err
		}
		p.showProgress(0, 0)
	}
}

// next makes one random execution.
func (p *sampler) next() error {
	o := p.options
	keeps := keeping{&p.Test}.isWorthwhile()
	if p.source == nil || p.source.Monitor.Rules.Table.Size > maxHistories || p.source.Monitor.Rules.Table.Retains() != keeps {
		m := p.judge.Monitor(rules.New(p.settlingAfter(p.delays), keeping{&p.Test}.newTable(false)), o.Properties)
		m.Rules.Patience = p.patience
		m.MustStop = func(e *judge.Execution) bool { return p.isLate() || o.Depth != nil && len(e.Moves) >= *o.Depth }
		p.source = sample.New(m, p.delays)
		p.source.LeaveOut(p.Test.Test, p.ticks(time.Hour) <= ticksPerDelay)
	}
	p.source.Slow = slowShare
	if p.rules.Clock == bounds.FineClock {
		p.source.Slow = fineSlowShare
	}
	number := p.count*max(o.Shard.Of, 1) + max(o.Shard.Number-1, 0)
	histories := p.source.Monitor.Rules.Table.Size
	e, ending := p.source.Next(rand.New(rand.NewPCG(p.Seed+o.Seed, uint64(number))))
	if p.needsAudit(e) {
		audit(e)
	}
	if err := cmp.Or(e.Rules.Table.Err(), p.Host.Err()); err != nil {
		return err
	}
	p.record(e)
	p.endings.add(e, ending, e.Rules.Table.Size > histories)
	switch e.Violated() {
	case "":
		return nil
	case process.Refused:
		p.refusal = e.Failures[0].Reason
		return nil
	}
	return p.confirm(e)
}

func (p *sampler) record(e *judge.Execution) {
	p.count++
	p.moves += int64(len(e.Moves))
	p.met |= e.Last().Met
	for i, m := range e.Moves {
		if m.Kind == rules.End {
			p.addResult(m.Job, e.States[i+1].Jobs[m.Job])
		}
	}
	for i, states := range e.Reached {
		if e.Tested[i] {
			p.tested[i]++
		}
		known, isReached := p.reached[i]
		if states > 0 && (!isReached || states <= len(known)) {
			p.reached[i] = slices.Clone(e.Moves[:states-1])
		}
	}
}

// confirm shrinks a violation, and executes it directly.
func (p *sampler) confirm(found *judge.Execution) error {
	p.foundAt = p.Meter.Work
	small := sample.Shrink(found, p.delays, p.isDoneShrinking(found, shrinkWork))
	var needed rules.Patience
	for _, candidate := range []*judge.Execution{small, found} {
		e, err := p.execute(p.withAllDelays(p.delays, candidate.Moves, candidate.Last()), found.Violated())
		if err != nil {
			return err
		}
		if e.Violated() == "" {
			continue
		}
		needed, err = parking{&p.Test}.refutingPatience(e, p.patience)
		if err != nil {
			return err
		}
		if needed == 0 {
			p.violation = e
			return nil
		}
	}
	switch {
	case needed > 0:
		p.patience = needed
		p.refuted = found.Violated()
	case len(p.delays) < len(p.Bounds.Delays):
		p.delays = p.Bounds.Delays
	case found.Rules.Table.Guesses.Any(): // as in takeFewerShortcuts
		p.Off |= EngineGuesses
	case found.Rules.Table.Retains(): // an audit leaves out the late effects of calls
		p.Host.Processes.Alone = true
	default:
		return errNotDirect
	}
	p.source = nil
	return nil
}
