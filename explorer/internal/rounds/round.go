// Package rounds spends a large effort on many cores and machines. It is a client of package effort.
//
// The strategies of an effort depend on each other, so they use one core. A round is one sampler with a
// fixed amount of work, and depends only on the seed and its number. So any goroutine, process or machine
// can make it, at any time. The answer has the violation of the lowest round that finds one, and so does
// not depend on who has made the rounds.
package rounds

import (
	"context"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/cost"
	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/agent/direct"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// job is a request for a round.
type job struct {
	Number    int
	MaxMemory int64 // 0: the user's limit

	WantsDigest bool // in place of a round
}

// outcome is what a round has covered. It is all that a child sends back.
type outcome struct {
	Covered
	IsNotable bool     // it has a violation or an error, which only the parent can report
	Violated  string   // the property, or ""
	Stalls    []string // the properties with a suspected stall
	Cut       string   // the limit that has ended it early, or ""
	Digest    string
}

// result is an outcome in the process that has made it.
type result struct {
	outcome
	search *search.Search // with the violation or the stalls
	finder string
	err    error
}

// maker makes the rounds of a question.
type maker struct {
	*effort.Session
	effort.Question
}

func (m maker) run(ctx context.Context, j job) result {
	if j.WantsDigest {
		return m.digest(ctx)
	}
	isLive := func(p model.Property) bool { return p.Kind.Liveness() }
	sampler := schedule.SamplerOfRound(j.Number, slices.ContainsFunc(m.Properties, effort.IsSafety), slices.ContainsFunc(m.Properties, isLive))
	return m.sample(ctx, j, sampler, schedule.Round.Of(m.Session.Unit))
}

// digest describes the system by two short rounds. Their work depends on each state and message that
// they meet.
func (m maker) digest(ctx context.Context) (r result) {
	const short cost.Part = 500
	r.Digest = fmt.Sprint(trace.SettingOf(m.System).Flags(), m.Seed, m.Shift)
	for _, p := range m.Properties {
		r.Digest += fmt.Sprintf(" %q", p.Name)
	}
	for _, sampler := range []schedule.Sampler{schedule.ByWalks, schedule.ByHunt} {
		part := m.sample(ctx, job{}, sampler, short.Of(m.Session.Unit))
		if part.err != nil {
			return result{err: part.err}
		}
		r.Digest += fmt.Sprint(" ", part.Covered, part.IsNotable)
	}
	return r
}

func (m maker) sample(ctx context.Context, j job, sampler schedule.Sampler, work search.Work) (r result) {
	const beyondEfforts = 1 << 40 // the searches of an effort have lower seeds
	task := effort.Task{System: m.System, Properties: m.Properties, Work: work, IgnoresTime: true, MaxMemory: j.MaxMemory}
	task.Seed = (m.Seed+beyondEfforts)<<22 + uint64(j.Number)
	var proposal *hunt.Proposal
	task.Explore = func(s *search.Search) (err error) {
		if sampler == schedule.ByWalks && direct.CanWalk(m.System) {
			r.finder = schedule.DirectWalks.String()
			proposal, err = hunt.Propose(s, hunt.MostMemoBytes)
			return err
		}
		r.finder, err = hunt.Hunt(s, hunt.Options{Shift: m.Shift, OnlyRuns: sampler == schedule.ByFairRuns})
		return err
	}
	r.add(m.Apart(ctx, task))
	if proposal != nil && r.err == nil {
		task.Work = effort.Unit
		task.Explore = func(s *search.Search) error { return hunt.Follow(s, proposal.Script, m.Shift) }
		r.add(m.Apart(context.WithoutCancel(ctx), task)) // half of a replay would lose the violation
	}
	r.Thousandths = int64(1000 * r.Work / m.Session.Unit)
	return r
}

// add takes the result of a search. The search is nil if it could not be prepared.
func (r *result) add(s *search.Search, err error) {
	r.search, r.err = s, err
	r.IsNotable = err != nil || s.Violated() != ""
	if err != nil {
		return
	}
	r.Violated = s.Violated()
	sample := verdict.SampleOf(s)
	r.Covered.add(Covered{Work: s.Work(), Moves: sample.Moves, Deepest: sample.Deepest, Runs: sample.Runs})
	for _, p := range s.Checker.Properties {
		if p.Stall != nil {
			r.Stalls = append(r.Stalls, p.Name)
		}
	}
	if s.Cut != nil && s.Cut.Name != search.OutOfWork && !r.IsNotable {
		r.Cut = s.Cut.Name
	}
}

// Covered describes some rounds.
type Covered struct {
	Work        search.Work
	Thousandths int64 // of an effort of 1; each round is rounded by itself, so that the sums of shards add up
	Moves       int64
	Deepest     int
	Runs        map[string]int64 // by property of infinite runs; nil if there were none
}

func (c *Covered) add(other Covered) {
	c.Work += other.Work
	c.Thousandths += other.Thousandths
	c.Moves += other.Moves
	c.Deepest = max(c.Deepest, other.Deepest)
	for name, runs := range other.Runs { //tidy:unordered it adds to a map
		if c.Runs == nil {
			c.Runs = map[string]int64{}
		}
		c.Runs[name] += runs
	}
}
