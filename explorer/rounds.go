package explorer

import (
	"errors"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/rounds"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/sys/children"
)

// Rounds describes the work of AimAtDeepBugs after the first effort. The rounds add their moves to the
// sample of the Effort, and can add a violation or a stall. All else is that of the first effort.
type Rounds struct {
	All int `json:"all"` // in all shards together; they are numbered from 0

	// Found is the round with the violation, or nil. If it is set, the counts below are zero, because
	// workers and shards have got beyond that round by different amounts.
	Found   *int `json:"found,omitempty"`
	Stalled *int `json:"stalled,omitempty"` // the lowest round that has added a stall, or nil

	Stalls map[string]int `json:"stalls,omitempty"` // by property, the round that has added its stall

	// These are of the shards of this report.
	Made     int              `json:"made"` // without the rounds that a limit has ended
	Moves    int64            `json:"moves"`
	FairRuns map[string]int64 `json:"fair_runs,omitempty"`

	// The work of the first effort and that of the rounds, in thousandths of an effort of 1.
	FirstWork int64 `json:"first_work"`
	Work      int64 `json:"work"`
}

// deepSearch is what a spender with AimAtDeepBugs has beyond its first effort.
type deepSearch struct {
	plan  rounds.Plan
	shard Shard

	hasAnnounced bool // the violation of a helper
}

// errServed is the result of a search in a child process. Its caller ends the process.
var errServed = errors.New("this process has only made rounds for its parent")

// planRounds gives the work beyond the first effort to the rounds of a shard.
func (x *spender) planRounds(shard Shard) {
	o := x.opts
	isConcurrent := o.Workers > 1 && x.asked.Sys.Caller.PermitsOtherCallers(x.question.Properties)
	x.deep = &deepSearch{shard: shard, plan: rounds.Plan{
		First: max(0, shard.Number-1), Stride: max(1, shard.Of), End: (o.Effort - 1) * int(schedule.Round),
		Workers: o.Workers, IsConcurrent: isConcurrent, MaxMemory: o.MaxMemory, Show: x.showRounds,
	}}
}

// spendInRounds is spend for AimAtDeepBugs.
func (x *spender) spendInRounds(mode mode) (*Report, error) {
	if children.MustServe(x.session.Ctx) {
		return nil, errors.Join(errServed, rounds.Serve(x.session, x.question))
	}
	plan := x.deep.plan
	if x.opts.MaxTime > 0 {
		plan.Deadline = x.started.Add(x.opts.MaxTime)
	}
	answer, summary, err := rounds.Spend(x.session, x.question, plan)
	if err != nil {
		return nil, err
	}
	r, err := x.report(answer, mode)
	if err != nil {
		return nil, err
	}
	r.Shard = x.deep.shard
	if r.Shard != (Shard{}) {
		r.Seed = &x.opts.Seed // Merge compares it
	}
	if r.Effort == nil {
		return r, nil
	}
	first := x.thousandths(answer.Spent)
	r.Effort.Spent = spentShare(first, r.Effort.Amount)
	if summary != nil {
		r.Effort.Rounds = &Rounds{All: plan.End, Found: summary.Found, FirstWork: first}
		if len(summary.Stalls) > 0 {
			r.Effort.Rounds.Stalls = summary.Stalls
			r.Effort.Rounds.Stalled = new(slices.Min(slices.Collect(maps.Values(summary.Stalls)))) //tidy:unordered the minimum does not depend on the order
		}
		r.Effort.addRounds(Rounds{Made: summary.Made, Moves: summary.Moves, FairRuns: summary.Runs, Work: summary.Thousandths}, summary.Deepest)
	}
	return r, nil
}

func (x *spender) thousandths(work search.Work) int64 {
	return int64(math.Ceil(1000 * float64(work) / float64(x.session.Unit)))
}

// spentShare returns Effort.Spent for some thousandths of an effort of 1.
func spentShare(thousandths int64, amount int) float64 {
	return math.Ceil(float64(thousandths)/10/float64(amount)) / 100
}

// addRounds adds the counts of further rounds, whose longest path has some moves.
func (e *Effort) addRounds(more Rounds, deepest int) {
	all := e.Rounds
	if all.Found != nil {
		e.Spent = spentShare(all.FirstWork+int64(*all.Found+1)*1000/int64(schedule.Round), e.Amount)
		return
	}
	all.Made += more.Made
	all.Moves += more.Moves
	all.Work += more.Work
	all.FairRuns = sumOfRuns(all.FairRuns, more.FairRuns)
	e.SampledMoves += more.Moves
	e.SampledDepth = max(e.SampledDepth, deepest)
	e.SampledRuns = sumOfRuns(e.SampledRuns, more.FairRuns)
	e.Spent = spentShare(all.FirstWork+all.Work, e.Amount)
}

// sumOfRuns modifies neither map.
func sumOfRuns(a, b map[string]int64) map[string]int64 {
	if len(b) == 0 {
		return a
	}
	sum := maps.Clone(b)
	for name, runs := range a { //tidy:unordered it adds to a map
		sum[name] += runs
	}
	return sum
}

// showRounds is rounds.Plan.Show.
func (x *spender) showRounds(work search.Work, left time.Duration, violated string) {
	if x.deep.hasAnnounced {
		violated = ""
	}
	if x.opts.Progress == nil || (violated == "" && time.Since(x.reported) < time.Second*9/10) {
		return
	}
	x.deep.hasAnnounced = x.deep.hasAnnounced || violated != ""
	x.reported = time.Now()
	w := watch{spender: x, step: "sampling in rounds", spent: func() search.Work { return x.session.Spent() + work }}
	p := w.progress(search.Progress{Violated: violated})
	p.Left = left
	x.opts.Progress(p)
}

// planned returns the work that the user has asked this process for, and the most that it may become.
func (x *spender) planned() (work, limit search.Work) {
	if x.deep == nil {
		return x.question.Work, x.question.Limit
	}
	work = x.question.Work + search.Work(x.deep.plan.Count())*schedule.Round.Of(x.session.Unit)
	return work, work
}
