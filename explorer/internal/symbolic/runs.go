package symbolic

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/model"
)

// This file checks the properties of ends and of infinite runs, once all states are reached. Its
// sets are exact: no covered state is left out. Package fair defines which runs are fair.

func isOfRuns(p *property.Property) bool { return p.Kind.Liveness() }

func (s *space) checkEnds() {
	if !s.Checker.Any((*property.Property).ByEnd) {
		return
	}
	ends := s.stuck(s.reached, func(m *move) bool { return !m.Fault })
	for i := range s.Checker.Properties {
		if s.Checker.Properties[i].ByEnd() {
			s.judge(ends, i)
		}
	}
}

// judge evaluates a property in all states of a set, and fails if one of them alone violates it.
func (s *space) judge(n node, i int) *answers {
	p := &s.Checker.Properties[i]
	found := s.askProperty(n, i, false)
	hits := found.where(p.IsHit)
	if hits != empty {
		s.fail(suspect{property: p.Name, vector: s.first(hits)})
	}
	p.Tested = s.size(found.where(property.Answer.Applies))
	return found
}

// runs looks for fair cycles. A state in which a run can stay counts as a cycle.
type runs struct {
	*space
	fairness *global.Fairness
	cyclic   moveSet // those of the last call of markCyclic
}

func (s *space) checkRuns() {
	if !s.Checker.Any(isOfRuns) {
		return
	}
	defer s.BeginLiveness()()
	r := &runs{space: s, fairness: must(global.NewFairness(s.Sys))}
	for i := range s.Checker.Properties {
		if isOfRuns(&s.Checker.Properties[i]) {
			r.checkRun(i)
		}
	}
}

// checkRun fails if a fair run violates a property. It evaluates the property in all states, and
// not only on cycles, because a panic is a violation anywhere.
func (r *runs) checkRun(i int) {
	p := &r.Checker.Properties[i]
	found := r.judge(r.reached, i)
	pending := found.where(func(a property.Answer) bool { return !p.Meets(a) })
	due := found.with(property.Fails)
	defer r.hold(&pending, &due)()
	if p.Kind == model.KindEventuallyAlways {
		cycles := r.hull(r.reached, pending)
		if cycles != empty {
			r.failAt(p, cycles, pending)
		}
		return
	}
	cycles := r.hull(pending, pending) // usually there is none, whether the property is due or not
	if cycles == empty {
		return
	}
	if p.Kind == model.KindEventually {
		due = r.intersect(due, r.origins)
	}
	owed := r.roundsWithin(due, pending, r.newMoveSet(filter{has: func(*move) bool { return true }}))
	r.kept = append(r.kept, owed...)
	cycles = r.hull(r.intersect(cycles, owed[len(owed)-1]), pending)
	if cycles != empty {
		r.suspect.due, r.suspect.owed = due, owed
		r.failAt(p, cycles, pending)
	}
}

// hull returns a part of a zone that contains all its fair cycles through marked states. It is the
// fixpoint of Emerson and Lei (LICS 1986), computed forwards.
//
// The result is empty if there is no such cycle. To see that, take a strongly connected component of
// the result to which no other leads. Each of its states follows a marked state and, for each class
// that it enables, one of its witnesses. These are in the component, so a run through all of it is fair.
func (r *runs) hull(zone, marked node) node {
	before := empty
	defer r.hold(&zone, &before)()
	for zone != before && zone != empty {
		before = zone
		moves := r.markCyclic(zone)
		if !slices.ContainsFunc(moves, func(m *move) bool { return m.isCyclic }) {
			return r.stuck(r.intersect(marked, zone), func(m *move) bool { return len(r.classesOf(m)) > 0 })
		}
		zone = r.onward(r.intersect(marked, zone), zone)
		for _, class := range slices.Backward(r.classesIn(moves)) {
			r.collectIfDue()
			zone = r.fairTo(zone, class)
		}
	}
	return zone
}

// fairTo removes states from a zone that are on no cycle which is fair to a class. Such a cycle
// never enables the class, or it has a witness, which all its states follow.
func (r *runs) fairTo(zone node, class int32) node {
	disabled := r.stuck(zone, r.isIn(class))
	if disabled == zone {
		return zone
	}
	return r.union(0, disabled, r.onward(r.witnesses(zone, disabled, class), zone))
}

// witnesses returns the states after a move of a class within a zone. For a weak class, it adds
// those of the states in which that is disabled, and not postponed.
func (r *runs) witnesses(zone, disabled node, class int32) node {
	isIn := r.isIn(class)
	serving := r.newMoveSet(filter{has: func(m *move) bool { return m.isCyclic && isIn(m) }, onlyEdges: true})
	served := r.union(0, r.after(0, zone, zone, serving[0]), r.afterGates(zone, zone, serving))
	if r.fairness.Strong[class] {
		return served
	}
	return r.union(0, served, r.withoutPostponed(disabled, isIn))
}

// withoutPostponed returns the states of a set in which none of some moves waits for a message.
func (r *runs) withoutPostponed(n node, has func(*move) bool) node {
	if !r.Sys.Model.TimersLast {
		return n
	}
	quiet := r.intersect(n, r.quiet)
	timers := r.newMoveSet(filter{has: has})[waits]
	return r.union(0, quiet, r.withoutAny(r.minus(0, n, quiet), timers))
}

// onward returns the states that cyclic moves reach from a part of a zone, without leaving it.
func (r *runs) onward(from, zone node) node {
	rounds := r.roundsWithin(from, zone, r.cyclic)
	return rounds[len(rounds)-1]
}

func (r *runs) classesOf(m *move) []int32 { return r.fairness.Of(m.Message, m.Agent, &m.Transition) }

func (r *runs) isIn(class int32) func(*move) bool {
	return func(m *move) bool { return slices.Contains(r.classesOf(m), class) }
}

// classesIn returns the sorted classes of some moves, and of the tick.
func (r *runs) classesIn(moves []*move) []int32 {
	classes := slices.Clone(r.classesOf(r.tick))
	for _, m := range moves {
		classes = append(classes, r.classesOf(m)...)
	}
	slices.Sort(classes)
	return slices.Compact(classes)
}
