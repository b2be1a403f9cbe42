package rounds

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/model"
)

// Plan says which rounds follow the first effort, and who may make them.
type Plan struct {
	First, Stride, End int // the numbers First, First+Stride and so on, below End

	Workers      int
	IsConcurrent bool // the system permits concurrent calls
	MaxMemory    int64
	Deadline     time.Time // zero: none

	// Show is called often while the rounds run, from the goroutine of Spend. It gets their work so far,
	// an estimate of the time that is left, or 0, and a property that a helper has found violated, or "".
	Show func(work search.Work, left time.Duration, violated string)
}

// Count returns the number of rounds.
func (p Plan) Count() int { return max(0, (p.End-p.First+p.Stride-1)/p.Stride) }

// Summary describes the rounds of a plan.
type Summary struct {
	Covered
	Made int // without those that a limit has ended

	Found  *int           // the round whose violation the answer has, or nil
	Stalls map[string]int // by property, the round whose stall it has
}

// Spend answers a question, and then makes rounds unless that has decided. The summary is nil if it has.
// The rounds can add a violation or a stall to the answer, and remove none of its caveats.
func Spend(x *effort.Session, q effort.Question, p Plan) (*effort.Answer, *Summary, error) {
	ctx := x.Ctx
	if !p.Deadline.IsZero() {
		timed, cancel := context.WithDeadline(ctx, p.Deadline)
		defer cancel()
		ctx = timed
	}
	cores.add(1, 0)
	defer cores.add(-1, 0)
	s := &spending{maker: maker{x, q}, plan: p, board: newBoard(p)}
	s.helpers = startHelpers(ctx, s.maker, p, s.board)
	defer s.helpers.stop(nil)

	a, err := x.Answer(q)
	if err != nil || !isOpen(q, a) {
		return a, nil, err
	}
	debug.FreeOSMemory() // that of the provers
	s.helpers.isAfterFirst.Store(true)
	s.began = time.Now()
	_, s.madeBefore, _ = s.board.progress()
	s.makeAll(ctx)
	s.helpers.stop(nil)
	summary, err := s.conclude(ctx, a)
	return a, summary, err
}

// isOpen reports whether a round could add a violation to an answer.
func isOpen(q effort.Question, a *effort.Answer) bool {
	d := verdict.Decide(q.System, q.Properties, a.Findings)
	canFail := func(r verdict.Result) bool { return r.Kind != model.KindSometimes && r.Verdict != verdict.Holds }
	canPanic := a.Findings.Proof == nil
	return !d.IsFinal && (canPanic || slices.ContainsFunc(d.Properties, canFail))
}

// spending is the state of Spend.
type spending struct {
	maker
	plan    Plan
	board   *board
	helpers *helpers

	// These are for the time that is left.
	began      time.Time
	madeBefore int
}

// makeAll makes the parent's share of the rounds, until all that are needed are over.
func (s *spending) makeAll(ctx context.Context) {
	for ctx.Err() == nil {
		n, exists, isOver := s.board.takeForParent()
		switch {
		case isOver:
			return
		case !exists:
			time.Sleep(poll)
			s.show()
			continue
		}
		r := s.runAndShow(ctx, n)
		switch {
		case r.Cut == search.OutOfMemory && s.helpers.active.Load() > 0:
			s.helpers.stop(nil)
			s.board.giveBack(n)
		case r.Cut == search.Interrupt && ctx.Err() == nil: // it was overtaken
			s.board.giveBack(n)
		case s.board.putOfParent(n, r):
			s.helpers.stop(errDiffers)
		}
	}
}

var errExited = errors.New("a handler or a property has ended its goroutine, as t.Fatal does: let it return an error")

// runAndShow makes a round, and shows the progress meanwhile. It ends the round if a lower one must be
// repeated first.
func (s *spending) runAndShow(ctx context.Context, n int) result {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan result, 1)
	go func() {
		r := result{outcome: outcome{IsNotable: true}, err: errExited}
		defer func() { done <- r }()
		r = s.run(ctx, job{Number: n})
	}()
	for tick := time.Tick(5 * poll); ; s.show() {
		select {
		case r := <-done:
			return r
		case <-tick:
			if s.board.isOvertaken(n) {
				cancel()
			}
		}
	}
}

func (s *spending) show() {
	work, made, violated := s.board.progress()
	var left time.Duration
	if timed := made - s.madeBefore; timed > 0 {
		left = time.Since(s.began) / time.Duration(timed) * time.Duration(s.plan.Count()-made)
	}
	if !s.plan.Deadline.IsZero() {
		left = max(0, min(left, time.Until(s.plan.Deadline)))
	}
	s.plan.Show(work, left, violated)
}

// NoteOfGap is for a violation that need not be that of the lowest round.
const NoteOfGap = "a limit has ended some rounds, so an earlier round can have another violation"

// conclude adds the results of the rounds to the answer. All helpers have ended. The parent repeats what
// they have found even after the time limit, because a bug is worth the time of a round. Only the end of
// the user's context keeps it from that.
func (s *spending) conclude(ctx context.Context, a *effort.Answer) (*Summary, error) {
	b := s.board
	if n := lowest(b.notable); n < b.end {
		if r := s.runAndShow(s.Ctx, n); r.Cut == "" {
			b.returned = without(b.returned, n)
			b.putOfParent(n, r)
		} else {
			a.Notes = append(a.Notes, fmt.Sprintf("round %d has found a bug, but the search has ended before its path was repeated: to get it, search shard %d/%d with the same seed",
				n, n+1, s.plan.End))
		}
	}
	stalls := map[string]int{}
	for s.repeatStall(a, stalls) {
	}
	if note := s.helpers.note(); note != "" {
		a.Notes = append(a.Notes, note)
	}
	if r := b.found; r != nil {
		if r.err != nil {
			return nil, r.err
		}
		if min(lowest(b.cut), lowest(b.returned)) < b.end {
			a.Notes = append(a.Notes, NoteOfGap)
		}
		found := verdict.Of(r.search, false)
		a.Findings = a.Findings.With(found)
		a.Findings.EndedBy, a.LacksMemory = "", false
		a.Shown, a.FoundBy, a.Remedy, a.Factors = r.search, r.finder, nil, nil
		return &Summary{Found: &b.end}, nil
	}
	a.LacksMemory = a.LacksMemory || b.lacksMemory
	switch {
	case b.made == s.plan.Count():
	case s.Ctx.Err() != nil:
		a.Findings.EndedBy = search.Interrupt
	case ctx.Err() != nil:
		a.Findings.EndedBy = search.OutOfTime
	default: // the parent has made all that was left, and no other limit ends its rounds
		a.Findings.EndedBy = search.OutOfMemory
	}
	for _, part := range b.unfinished { //tidy:unordered it adds to sums
		b.covered.add(part)
	}
	return &Summary{Covered: b.covered, Made: b.made, Stalls: stalls}, nil
}

// repeatStall gives an answer the stalls of the lowest round that has a new one, records that round by their properties, and
// reports whether it has done so. A limit can have ended that round the first time, so it can also find a violation now.
func (s *spending) repeatStall(a *effort.Answer, rounds map[string]int) bool {
	b := s.board
	maps.DeleteFunc(b.stalls, func(name string, _ int) bool { return a.Findings.Properties[name].HasStall })
	if len(b.stalls) == 0 || b.found != nil {
		return false
	}
	n := slices.Min(slices.Collect(maps.Values(b.stalls))) //tidy:unordered the minimum does not depend on the order
	switch r := s.runAndShow(s.Ctx, n); {
	case r.IsNotable:
		b.putOfParent(n, r)
	case r.Cut != "":
		a.Notes = append(a.Notes, fmt.Sprintf("round %d suspects a stall, but the search has ended before its path was repeated", n))
		a.Findings.EndedBy = r.Cut
	default:
		addStalls(a, r)
		maps.DeleteFunc(b.stalls, func(_ string, round int) bool { return round == n })
		for _, name := range r.Stalls {
			if a.Stalls[name] == r.search {
				rounds[name] = n
			}
		}
		return true
	}
	return false
}

// addStalls gives an answer the stalls of a round, for the properties that have none yet.
func addStalls(a *effort.Answer, r result) {
	for _, name := range r.Stalls {
		var stalled verdict.Findings
		stalled.Properties = map[string]verdict.Property{name: {HasStall: true}}
		a.Findings = a.Findings.With(stalled)
		a.Stalls[name] = cmp.Or(a.Stalls[name], r.search)
	}
}
