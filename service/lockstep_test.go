package service

import (
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/testonly/reference"
	"github.com/caulk-go/caulk/service/internal/testonly/reference/random"
)

// TestLockStep makes a random execution of each random service under the rules and in the reference. After each move, both must
// have the same possible moves, time, data, results and violation. For 10,000 services:
//
//	CAULK_LONG=10 go test ./service -run TestLockStep -v
func TestLockStep(t *testing.T) {
	services := longtest.Scale(30, 1000)
	counts := tally{}
	compareRandom(t, services, random.Rich, func(seed uint64, p random.Program) error { return lockStep(t, seed, p, counts) })
	t.Logf("%d moves", counts["moves"])
	least := map[string]float64{"the end": 50, reference.Accepted: 0.2, reference.Ends: 5, reference.Handled: 0.5, "expired request": 2, "backoff": 0.2, "outage": 0.5, "restart": 1}
	kinds := []reference.Kind{reference.HoldProcess, reference.ExtraTry, reference.EarlyReturn, reference.EndSession}
	for _, kind := range slices.AppendSeq(kinds, maps.Values(referenceKinds)) {
		least[string(kind)] = 2
	}
	least[string(reference.LoseSession)] = 0.5
	for name := range random.Rich(0).Features() {
		least[name] = 5
	}
	counts.check(t, services, least)
}

func lockStep(t *testing.T, seed uint64, p random.Program, counts tally) error {
	assume := walker{rand.New(rand.NewPCG(seed, 0))}.assumptions()
	r, err := adaptWithSites(p).record(t, &assume, func(r *recording) { walker{rand.New(rand.NewPCG(seed, 1))}.walk(r) })
	if err != nil {
		return err
	}
	facts := p.Features()
	for _, point := range r.points {
		facts[string(point.move.Kind)] = true
		facts[point.status.Violated] = true
		facts["the end"] = facts["the end"] || point.status.IsEnd
	}
	facts["expired request"] = r.state.Met&rules.StrayExpired != 0
	facts["backoff"] = r.state.Met&rules.BackedOff != 0
	facts["restart"] = r.state.Met&rules.NewRestarted != 0
	facts["outage"] = r.hadOutage
	counts.add(facts)
	counts["moves"] += len(r.points) - 1
	return r.replay(t)
}

// walker makes the choices of a random execution. It shares nothing with the random executions of the search.
type walker struct{ *rand.Rand }

func oneOf[T any](w walker, from ...T) T { return from[w.IntN(len(from))] }

// assumptions returns the usual ones, or small ones that an execution soon reaches.
func (w walker) assumptions() rules.Assumptions {
	a := rules.Usual(25 * time.Hour)
	if w.IntN(3) == 0 {
		return a
	}
	a.Settle = oneOf(w, a.Settle, 90*time.Minute, time.Minute, 7*time.Second)
	a.Forever = a.Settle * oneOf[time.Duration](w, 2, 3)
	a.RequestLifetime = oneOf(w, 3*time.Second, 90*time.Second, 30*time.Hour)
	a.ExtraTries = w.IntN(4)
	a.Conflicts = oneOf(w, 0, 0, 1)
	a.Deliveries = oneOf(w, 1, 3, 6)
	a.JobTurns = oneOf(w, 3, 6, a.JobTurns)
	a.OutageCalls = oneOf(w, 1, 3, a.OutageCalls)
	return a
}

func (w walker) walk(r *recording) {
	const longest = 120
	faultRate := oneOf(w, 0.05, 0.15, 0.4)
	patience := oneOf(w, 0, 0.5, 0.9) // how often time passes, if it can
	for len(r.moves) > 0 && len(r.points) < longest {
		m := w.choose(r, w.Float64() < faultRate)
		if i := slices.IndexFunc(r.moves, func(m rules.Move) bool { return m.Kind == rules.Wait }); i >= 0 && !m.Kind.IsFault() && w.Float64() < patience {
			m = r.moves[i]
		}
		switch m.Kind {
		case rules.Wait:
			m.Span = w.span(r, r.state.Pause.Length)
		case rules.Answer:
			m.Span = oneOf(w, rules.Span{}, rules.Span{}, rules.Moment)
		case rules.Stall:
			m.Span = w.span(r, 0)
			m.Span.WakeUps = oneOf(w, 0, 0, 1, 2)
		}
		if !r.make(m) {
			return
		}
	}
}

// choose returns a fault or another move, if there is one. Each kind is as likely as any other, except some rare ones.
func (w walker) choose(r *recording, wantsFault bool) rules.Move {
	byKind := map[reference.Kind][]rules.Move{}
	var kinds []reference.Kind
	for i, m := range r.moves {
		kind := r.points[len(r.points)-1].possible[i].Kind
		isRare := kind == reference.LoseSession || r.state.IsInOutage(m) || wantsFault && r.rules.IsRare(r.state, m) && w.IntN(4) == 0
		if isRare && w.IntN(3) == 0 {
			return m
		}
		if m.Kind.IsFault() != wantsFault {
			continue
		}
		if byKind[kind] == nil {
			kinds = append(kinds, kind)
		}
		byKind[kind] = append(byKind[kind], m)
	}
	if kinds == nil {
		return oneOf(w, r.moves...)
	}
	return oneOf(w, byKind[oneOf(w, kinds...)]...)
}

// span returns the longest span, one that ends at a number of the rules, or any that is longer than a pause.
func (w walker) span(r *recording, pause time.Duration) rules.Span {
	settle := r.rules.Assume.Settle
	span := rules.Span{Exact: w.IntN(2) == 0}
	switch w.IntN(3) {
	case 0:
		span.Length = oneOf(w, time.Second, time.Minute, time.Hour, settle) - oneOf(w, 0, 0, time.Millisecond)
	case 1:
		milliseconds := math.Pow(float64(2*settle/time.Millisecond), w.Float64())
		span.Length = pause + time.Duration(milliseconds)*time.Millisecond
	}
	return span
}
