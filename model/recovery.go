package model

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/engine"
)

// A fault and the restart after it are one move. Further faults between the writes of that restart belong to the same move,
// because an agent sends nothing before its last write, so nobody can see when they happen. Each of them spends its budget.

// mostSetbacks turns restarts that leave ever more disks into an error. They would otherwise fill the memory.
const mostSetbacks = 200

// againPhrase begins the part of Move.Action that describes a fault during a restart.
const againPhrase = "and in its restart"

// InterruptsRestart is only for caulk's engine.
// It reports whether the label or the Action of a move has a fault between the writes of Restart.
func InterruptsRestart(text string) bool { return strings.Contains(text, againPhrase) }

// SiteOf is only for caulk's engine.
// It returns the Site of an agent, whose Node can be a copy of that in the system.
func SiteOf(s *System, id ID, n Node, spent []Budget) Site {
	at := Site{Node: n, Self: id, Agents: len(s.Agents), Spent: spent, SlowRestarts: s.SlowRestarts}
	if !n.CanInterrupt() {
		return at
	}
	if limit, isLimited := s.Budgets[Restarts]; interruptible(s, id) {
		at.InARow.Restarts = math.MaxInt
		if isLimited {
			at.InARow.Restarts = limit
		}
	}
	if losesPower(s, id) {
		at.InARow.PowerFailures = s.Budgets[PowerFailures]
	}
	return at
}

// setback is what one or more faults in a row leave of an agent.
type setback struct {
	move   Move
	local  Local // its State is the disk
	spends []Budget
}

// restarted returns the outcomes of a fault that leaves the agent a disk. The first has no further fault.
func (at Site) restarted(m Move, l Local, disk any, spends ...Budget) (all []Outcome) {
	l.State = disk
	if at.InARow.Restarts == 0 && at.InARow.PowerFailures == 0 {
		return []Outcome{at.outcomeOf(setback{m, l, spends}, nil)}
	}
	setbacks := []setback{{m, l, spends}}
	for i := 0; i < len(setbacks); i++ {
		if i == mostSetbacks {
			panic(engine.Misuse(fmt.Sprintf("faults in a row between the writes of Restart leave more than %d different disks: allow fewer restarts and power failures", mostSetbacks)))
		}
		s := setbacks[i]
		faults := at.furtherFaults(s)
		if faults == nil {
			all = append(all, at.outcomeOf(s, nil))
			continue
		}
		up := at.resumedAfter(s)
		for _, later := range at.setbacksDuring(s, up.Next.State, faults) {
			if !slices.ContainsFunc(setbacks, later.isCoveredBy) {
				setbacks = append(setbacks, later)
			}
		}
		all = append(all, at.outcomeOf(s, &up))
	}
	return all
}

// isCoveredBy reports whether another setback leaves the same disk, and spends no more of any budget.
func (s setback) isCoveredBy(other setback) bool {
	spendsMore := func(b Budget) bool { return countOf(other.spends, b) > countOf(s.spends, b) }
	return !slices.ContainsFunc(other.spends, spendsMore) && reflect.DeepEqual(s.local.State, other.local.State)
}

// outcomeOf returns the outcome of a setback that no further fault follows. up is the result of resumedAfter, or nil if that is unknown.
func (at Site) outcomeOf(s setback, up *Outcome) (o Outcome) {
	switch {
	case at.SlowRestarts:
		s.local.Down = true
		o = Outcome{Move: s.move, Next: s.local, Timing: at.allStopped()}
	case up != nil:
		o = *up
	default:
		o = at.resumedAfter(s)
	}
	o.Spends = s.spends
	return o
}

// resumedAfter restarts the agent. A panic has no outcome that could show the faults in a row, so its text gets them.
func (at Site) resumedAfter(s setback) Outcome {
	if InterruptsRestart(s.move.Action) {
		defer func() {
			switch p := recover().(type) {
			case nil:
			case interface{ Misuse() string }:
				panic(p)
			default:
				panic(fmt.Sprintf("after the agent %s: %v", s.move.Action, p))
			}
		}()
	}
	return at.resumed(s.move, s.local, s.local.State)
}

func countOf(budgets []Budget, b Budget) (count int) {
	for _, other := range budgets {
		if other == b {
			count++
		}
	}
	return count
}

// furtherFaults returns the faults that can interrupt the restart after a setback.
func (at Site) furtherFaults(s setback) (faults []interruption) {
	add := func(f interruption, most int) {
		if most > countOf(s.spends, f.spends) && !slices.Contains(at.Spent, f.spends) {
			faults = append(faults, f)
		}
	}
	add(interruption{spends: Restarts, leaves: afterCrash}, at.InARow.Restarts)
	add(interruption{spends: PowerFailures, leaves: afterPowerFailure}, at.InARow.PowerFailures)
	return faults
}

// setbacksDuring returns what some faults can leave of the restart that leads from a setback to a state.
func (at Site) setbacksDuring(s setback, state any, faults []interruption) (later []setback) {
	if faults == nil {
		return nil
	}
	for i, written := range at.Node.Writes(s.local.State, state) {
		for _, f := range faults {
			for _, r := range f.leaves(at, written) {
				next := setback{s.move, s.local, append(slices.Clip(s.spends), f.spends)}
				next.local.State, next.local.Incarnation = r.disk, at.nextIncarnation(s.local)
				next.move.Action = fmt.Sprintf("%s %s %s after write %d", cmp.Or(s.move.Action, plainActions[s.move.Kind]), againPhrase, r.does, i+1)
				later = append(later, next)
			}
		}
	}
	return later
}

// plainActions has the words for the faults whose Action is empty unless another follows.
var plainActions = map[MoveKind]string{Restart: "crashes", PowerFailure: "loses power", RollForward: "is upgraded", RollBack: "is rolled back"}

// withLaterFaults returns the label of a fault, followed by the faults during its restart.
func withLaterFaults(label string, m Move) string {
	if i := strings.Index(m.Action, againPhrase); i >= 0 {
		return label + " " + m.Action[i:]
	}
	return label
}
