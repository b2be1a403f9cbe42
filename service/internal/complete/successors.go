package complete

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/value"
)

// scratch is memory that is used again and again. Most successors are known already, and need no copy.
type scratch struct {
	moves []rules.Move
	next  rules.State
}

// maxLocalMoves limits the moves to one successor. A wrong guess can make a cycle of local moves.
const maxLocalMoves = 64

// SuccessorFunc receives a successor of a state, with the moves that lead to it. It must keep neither.
type SuccessorFunc func(moves []rules.Move, next *rules.State)

// successors yields the states after each move of a state, and after the local moves that follow it.
// The states between have the same data as the last, so properties need not see them.
func (r *round) successors(s *rules.State, path []rules.Move, yield SuccessorFunc) {
	depth := len(path)
	r.classes.InState(s)
	local := r.localProcess(s)
	isInPause := depth > 0 && path[depth-1].Kind == rules.Wait
	isStop := depth > 0 && local < 0 && !r.isForced(s)
	if depth == maxLocalMoves || isStop && !isInPause {
		yield(path, s)
		return
	}
	if depth == len(r.scratch) {
		r.scratch = append(r.scratch, &scratch{})
	}
	memory := r.scratch[depth]
	memory.moves = r.rules.Moves(memory.moves[:0], s)
	moves := memory.moves
	if isStop {
		var goesOn bool
		moves, goesOn = r.rules.AfterWait(moves)
		if !goesOn {
			yield(path, s)
			return
		}
	}
	if depth > 0 { // of equally short paths, the first is shown, and a crash is the easiest fault to follow
		slices.SortStableFunc(moves, func(a, b rules.Move) int {
			return value.Flags(b.Kind == rules.Crash) - value.Flags(a.Kind == rules.Crash)
		})
	}
	path = append(path, rules.Move{})
	var stalls bounds.StallEnds
	for _, m := range moves {
		if local >= 0 && m.Process != local || r.isUselessStall(s, m) || r.isUselessPreemption(s, m) {
			continue
		}
		next := r.apply(&memory.next, s, m)
		isNew := stalls.Add(m, next)
		if !isNew {
			continue
		}
		if m.Kind == rules.Stall && m.Span.WakeUps == r.rules.WakeUps {
			r.rules.Reached |= bounds.WakeUps
		}
		path[depth] = m
		r.successors(next, path, yield)
	}
}

// apply makes a move with the shortcuts of the round. It returns nil if that is not possible.
func (r *round) apply(spare, s *rules.State, m rules.Move) *rules.State {
	r.Meter.Work += judge.MoveWork
	r.classes.InMove(s, m)
	next := r.rules.ApplyInto(spare, s, m)
	if next == nil {
		r.StallFailed = r.StallFailed || !r.rules.Table.HasCutSleep
		return nil
	}
	if next.Failure == &process.Backlog && !r.stage.isDemanded {
		r.hasBacklog = true
		return nil
	}
	r.classes.InState(next)
	r.observe(s, m, next)
	if r.Takes(setup.DeadStrays) {
		r.inert.dropDeadStrays(next)
	}
	r.classes.MergeStrays(s, next)
	return next
}

// isForced reports whether a state is in a turn of a loop, and has only one move, which changes no data. Making
// this at once keeps paths short, and lets the process run on without a replay.
func (r *round) isForced(s *rules.State) bool {
	if !s.Pause.Polling || s.Pause.Over || !r.Takes(setup.LocalMoves) {
		return false
	}
	moves := r.rules.Moves(nil, s)
	if len(moves) != 1 {
		return false
	}
	switch m := moves[0]; m.Kind {
	case rules.Wait: // paths meet at the stops
		return !r.rules.IsAtStop(s) && r.keepsData(s, m)
	case rules.Effect, rules.Answer:
		return r.keepsData(s, m)
	}
	return false
}

func (r *round) keepsData(s *rules.State, m rules.Move) bool {
	next := r.rules.Apply(s, m)
	return next != nil && slices.Equal(next.Data, s.Data)
}

// observe records what a move shows.
func (r *round) observe(before *rules.State, m rules.Move, after *rules.State) {
	if len(before.Data) > 0 && &before.Data[0] != &after.Data[0] {
		r.changes.Add(before.Data, after.Data)
	}
	r.evidence.Met |= after.Met
	if m.Kind == rules.End {
		r.errors[jobResult{m.Job, after.Jobs[m.Job].Result}] = after.Jobs[m.Job]
	}
	for i := 0; after.Pause.Over && r.Orphan == nil && i < len(after.Processes); i++ {
		r.Orphan = after.Processes[i].Orphan
	}
	if m.Process >= 0 {
		calls := before.Processes[m.Process].Calls
		r.Concurrent = r.Concurrent || len(calls) > 1
		r.hasDeadline = r.hasDeadline || slices.ContainsFunc(calls, func(o process.Open) bool { return o.Deadline > 0 })
	}
}
