package validate

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// In random runs with kills, clean stops, pauses and wipes, the verdict and the step of the
// violation are those of an oracle that calls no handler: it has the traced states, and ends each
// lease on time.
func TestOutagesNeitherHideNorInventViolations(t *testing.T) {
	longtest.Require(t)
	violations := map[string]int{}
	for seed := range longtest.Scale(0, 60) {
		e := randomElection(t, uint64(seed))
		files := e.write()
		for _, name := range slices.Sorted(maps.Keys(electorRules)) {
			// A leader that is down and whose term does not survive that is like an ended lease.
			if name == oneLeader && (e.wipes || e.elector.forgets == termField) {
				continue
			}
			for _, form := range slices.Sorted(maps.Keys(ruleForms)) {
				sys := e.elector.system()
				ruleForms[form](sys, electorRules[name])
				report := check(t, sys, files)
				var got tracelog.Point
				if report.Violation != nil {
					got = report.Violation.Point
					violations[name]++
				}
				if want := e.firstBreach(electorRules[name], form); got != want || report.FirstInvalid != nil {
					t.Errorf("seed %d, %s, %q by %s: the run is %s at %v, want the violation at %v: %+v", seed, e.elector, name, form, report.Verdict, got, want, report.Properties)
				}
				isAllKnown := !slices.ContainsFunc(e.members[1:], func(m member) bool { return m.isKilled })
				if isAllKnown && slices.ContainsFunc(report.Properties, isUnjudged) {
					t.Errorf("seed %d, %s, %q by %s: no trace just ends, but the result is %+v", seed, e.elector, name, form, report.Properties)
				}
			}
		}
	}
	t.Log("violations:", violations)
	if len(violations) < len(electorRules) {
		t.Errorf("only these rules were broken: %v", violations)
	}
}

func isUnjudged(p Property) bool { return p.Verdict == notJudged }

// election is a random run of electors, with what has really happened.
type election struct {
	*run
	elector elector
	rng     *rand.Rand
	members [4]member // by ID
	history []moment

	isHasty bool // a node can take the lease before the last one is due
	wipes   bool // a node can lose its disk
}

// member is a node of an election. Its times are those of run.clock.
type member struct {
	state            electorate
	due              map[string]int64 // of the countdowns that run
	isDown, isKilled bool
	until            int64 // the end of its pause or outage
}

// moment is a step, with the states in which no lease counts after it was due.
type moment struct {
	tracelog.Point
	before, after assembly
}

// The lengths of a tick and of a round, which has one move, in microseconds.
const (
	tick  = int64(tickLength / time.Microsecond)
	round = tick / 4
)

func randomElection(t *testing.T, seed uint64) *election {
	rng := rand.New(rand.NewPCG(seed, 1))
	twin := elector{forgets: field(rng.IntN(3)), inRestart: rng.IntN(2) == 0, storesExpiry: rng.IntN(2) == 0}
	e := &election{run: newRun(t, twin.system()), elector: twin, rng: rng}
	for _, id := range model.IDs(3) {
		e.members[id].due = map[string]int64{}
		e.noteStep(id)
	}
	e.history = nil
	e.isHasty = rng.IntN(4) == 0
	e.wipes = rng.IntN(4) == 0
	for now := round; now < 250*round; now += round {
		e.expireUntil(now)
		e.clock = now
		e.move(model.ID(1 + rng.IntN(3)))
	}
	return e
}

// expireUntil makes the expiries of the nodes that are up. A paused node records them late.
func (e *election) expireUntil(now int64) {
	for {
		id, action, due := model.ID(0), "", now
		for _, other := range model.IDs(3) {
			for _, name := range []string{"campaign", "lease ends"} {
				m := e.members[other]
				if at, runs := m.due[name]; runs && !m.isDown && at <= due {
					id, action, due = other, name, at
				}
			}
		}
		if id == 0 {
			return
		}
		e.clock = due - 1
		e.perform(id, action)
		lines := e.nodes[id-1].files[len(e.nodes[id-1].files)-1]
		lines[len(lines)-2].Step.At = max(due, e.members[id].until)
	}
}

// move makes at most one step of a node, or begins an outage or a pause.
func (e *election) move(id model.ID) {
	m := &e.members[id]
	if e.clock <= m.until {
		return
	}
	// No two steps have the same time, which validate could order either way.
	e.clock += int64(2 + 3*e.rng.IntN(7))
	if e.isTaken(e.clock+1) || e.isAnyDueBy(e.clock+1) {
		return
	}
	length := []int64{0, 0, 0, 2, 5, 12, 40}[e.rng.IntN(7)] * tick
	mayTake := e.isHasty || !e.isLeased()
	switch n := e.rng.IntN(20); {
	case m.isDown:
		move := tracelog.Restart
		if e.wipes && n < 5 {
			move = tracelog.Wipe
		}
		e.reincarnate(id, move)
		*m = member{state: m.state, due: map[string]int64{}}
		e.noteStep(id)
	case n < 2:
		m.isDown, m.isKilled, m.until = true, true, e.clock+length
	case n < 4:
		m.isDown, m.until = true, e.clock+length
		e.stop(id)
	case n == 4:
		m.until = e.clock + min(length, 5*tick)
	case n < 8 && mayTake:
		e.perform(id, "take")
	default:
		e.receive(id)
	}
}

// isTaken reports whether a countdown that starts at a time could be due together with another.
func (e *election) isTaken(at int64) bool {
	for _, m := range e.members {
		for _, due := range m.due {
			if (due-at)%tick == 0 {
				return true
			}
		}
	}
	return false
}

func (e *election) isAnyDueBy(at int64) bool {
	for _, m := range e.members {
		for _, due := range m.due {
			if !m.isDown && due <= at {
				return true
			}
		}
	}
	return false
}

func (e *election) isLeased() bool {
	states := e.statesAt(e.clock + 1)
	return anyElector(func(id model.ID) bool { return states[id].Holds })
}

func (e *election) perform(id model.ID, action string) {
	if !e.step(e.nodes[id-1], tracelog.Step{Move: tracelog.Act, Action: action}, e.nodes[id-1].state) {
		e.t.Fatalf("agent %d cannot %s", id, action)
	}
	e.commit(id)
	e.noteStep(id)
}

// receive delivers one of the latest messages for a node, unless its sender is paused.
func (e *election) receive(id model.ID) {
	for at := len(e.wire) - 1; at >= 0; at-- {
		sender := e.members[e.wire[at].From]
		isSent := sender.isDown || sender.until < e.clock
		if e.to[at] == id && isSent && e.rng.IntN(4) > 0 {
			e.deliver(at)
			e.commit(id)
			e.noteStep(id)
			return
		}
	}
}

// noteStep follows a step and its commit.
func (e *election) noteStep(id model.ID) {
	a, m := e.nodes[id-1], &e.members[id]
	lines := a.files[len(a.files)-1]
	step := lines[len(lines)-2].Step
	before := e.statesAt(step.At)
	m.state = e.machine.States[id-1].MustDecode(string(a.state)).(electorate)
	isGrant := step.Move == tracelog.Deliver && len(step.Sent) > 0
	switch {
	case step.Seq == 1, step.Action == "campaign", isGrant:
		m.due["campaign"] = step.At + timeoutTicks*tick
	case step.Action == "take":
		m.due["lease ends"] = step.At + leaseTicks*tick
	case step.Action == "lease ends":
		delete(m.due, "lease ends")
	}
	e.history = append(e.history, moment{step.Point, before, e.statesAt(step.At)})
}

func (e *election) statesAt(now int64) (a assembly) {
	for id, m := range e.members {
		a[id] = m.state
		a[id].Holds = m.state.Holds && m.due["lease ends"] >= now
	}
	return a
}

// firstBreach returns the first step that breaks a rule, or the zero Point.
func (e *election) firstBreach(breaks rule, form string) tracelog.Point {
	for _, m := range e.history {
		if form == "states" {
			m.before = m.after
		}
		if breaks(m.before, m.after) {
			return m.Point
		}
	}
	return tracelog.Point{}
}
