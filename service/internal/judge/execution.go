package judge

import (
	"slices"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// MoveWork is the work of applying a move.
const MoveWork history.Work = 2

// maxWork is the work after which an execution is given up.
const maxWork history.Work = 3_000_000

// Execution is a path from the start, on which a monitor evaluates its properties move by move.
type Execution struct {
	*Monitor
	Point   // of the last state
	Moves   []rules.Move
	States  []*rules.State // before each move, and after the last
	Tested  []bool         // of each property: it has applied
	Reached []int          // of each Sometimes property: the number of states up to the first in which it holds, or 0

	began history.Work
}

// Start begins an execution.
func (m *Monitor) Start() *Execution {
	n := len(m.judge.All)
	e := &Execution{Monitor: m, began: m.Rules.Table.Meter.Work, Tested: make([]bool, n), Reached: make([]int, n)}
	e.observe(m.Rules.Start())
	return e
}

// Follow makes moves from the start, up to a violation or the first that is not possible.
func (m *Monitor) Follow(moves []rules.Move) *Execution {
	e := m.Start()
	for _, move := range moves {
		goesOn := e.Violated() == "" && m.Rules.Allows(e.Last(), move)
		if goesOn {
			goesOn = e.Make(move)
		}
		if !goesOn {
			break
		}
	}
	return e
}

// Last returns the state after the moves.
func (e *Execution) Last() *rules.State { return e.States[len(e.Moves)] }

// Violated returns the first property that the last state violates, or "". It can also be process.Refused, which is
// no violation, but a reason why the execution cannot be checked.
func (e *Execution) Violated() string {
	if len(e.Failures) == 0 {
		return ""
	}
	return e.Failures[0].Property
}

// CanGoOn reports whether nothing has been violated or has failed, and there is work left. It does not report the end of the
// execution, which is Last().Pause.Over.
func (e *Execution) CanGoOn() bool {
	isStopped := e.Rules.Table.Meter.Work-e.began >= maxWork || e.MustStop != nil && e.MustStop(e)
	return e.Violated() == "" && e.Last().Failure == nil && !isStopped
}

// Make makes a move that Rules.Moves lists for the last state; it does not check that. It returns false, and changes nothing, if the
// time that the move takes cannot pass; see Rules.Apply.
func (e *Execution) Make(m rules.Move) (possible bool) {
	e.Rules.Table.Meter.Work += 3 * MoveWork // an execution keeps its states
	next := e.Rules.Apply(e.Last(), m)
	if next == nil {
		return false
	}
	e.Moves = append(e.Moves, m)
	e.observe(next)
	return true
}

// Next returns the first move of the last state that is not optional. That state must not be the end.
func (e *Execution) Next() rules.Move { return e.Rules.Next(e.Last(), e.MinPatience) }

// Complete makes the next move in each state, up to the end.
func (e *Execution) Complete() {
	for e.CanGoOn() && !e.Last().Pause.Over {
		e.Make(e.Next())
	}
}

// CountAsEnded counts the AtEnd properties that apply to the last state as tested. The caller has seen them hold with CouldEnd.
func (e *Execution) CountAsEnded() {
	for _, i := range e.selected {
		if p := &e.judge.All[i]; p.IsOfTest && p.Kind == model.KindAtEnd && e.judge.evaluate(i, applies, e.view) == nil {
			e.Tested[i] = true
		}
	}
}

// Fork returns a copy that can go on differently.
func (e *Execution) Fork() *Execution {
	c := *e
	c.began = e.Rules.Table.Meter.Work
	c.Moves = slices.Clip(e.Moves)
	c.States = slices.Clip(e.States)
	c.Tested = slices.Clone(e.Tested)
	c.Reached = slices.Clone(e.Reached)
	return &c
}

func (e *Execution) observe(s *rules.State) {
	e.States = append(e.States, s)
	if e.Rules.Table.Err() != nil {
		return
	}
	before, hadResults := e.Point, e.judge.ReadsResults
	e.Point = e.Check(e.Enter(before, s, e.saw), s, e.saw)
	if e.judge.ReadsResults != hadResults { // it has read those of another state with the same data
		e.Point = e.Check(e.Enter(before, s, e.saw), s, e.saw)
	}
}

func (e *Execution) saw(property int, isReached bool) {
	e.Tested[property] = true
	if isReached && e.Reached[property] == 0 {
		e.Reached[property] = len(e.States)
	}
}

// Audit makes the table of an execution fail if a process that it has retained behaves differently alone.
func (e *Execution) Audit() {
	table := e.Rules.Table
	for k, s := range e.States {
		for i, p := range s.Processes {
			isLast := k == len(e.Moves) || e.States[k+1].Processes[i].Life != p.Life
			if isLast && p.Node != nil && table.Retains() && table.Err() == nil {
				table.Replay(p.Node)
			}
		}
	}
}
