package property

import (
	"cmp"
	"fmt"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/symmetry"
	"github.com/caulk-go/caulk/model"
)

// In a search with symmetry, a state stands for its orbit, all of which is reachable at the same distance. So a
// property is evaluated in all images, and can tell agents apart: it is violated or reached if it is in one of them.
// What decides which states are expanded must be the same in all images, or the search is refused.

// orbits is the part of a Checker for a search with symmetry.
type orbits struct {
	*symmetry.Permuter
	c             *Checker
	keepsGoing    bool
	locating      bool
	before, after global.Reads // by the last call of answersIn
}

// UseSymmetry makes the checker evaluate whole orbits, or single states again if the group is nil. keepsGoing
// reports whether the search continues after a violation.
func (c *Checker) UseSymmetry(g *symmetry.Group, keepsGoing bool) {
	c.orbits = nil
	if g != nil {
		c.orbits = &orbits{Permuter: g.NewPermuter(), c: c, keepsGoing: keepsGoing}
	}
}

// answersIn returns the answers in all images of a state or a move. It evaluates only those that differ in what has
// been read, and begins again if an evaluation reads more. The answers are incomplete if isAbandoned is true afterwards.
func (o *orbits) answersIn(f, g *global.State, evaluate func(f, g *global.State) (Answer, global.Reads, global.Reads)) (all Answers) {
	o.before = global.Reads{Agents: make([]bool, len(f.Agents))}
	o.after = global.Reads{Agents: make([]bool, len(f.Agents))}
	for again := true; again && !o.isAbandoned(); {
		o.Images(f, g, &o.before, &o.after, func(f, g *global.State) bool {
			a, before, after := evaluate(f, g)
			all |= 1 << a
			o.c.Images++
			o.Skip(before, after)
			moreBefore, moreAfter := o.Widen(&o.before, before), o.Widen(&o.after, after)
			again = moreBefore || moreAfter
			o.poll()
			return !again && !o.isAbandoned()
		})
	}
	return all
}

// poll abandons the evaluations if the search is overdue: one orbit can have more images than can ever be evaluated.
func (o *orbits) poll() {
	const every = 16 // images
	if c := o.c; c.Images%every == 0 && !o.locating && c.IsOverdue != nil && c.IsOverdue() {
		c.Abandoned = true
	}
}

// isAbandoned reports whether evaluations end at once. A hit must still be located, so that it has a path.
func (o *orbits) isAbandoned() bool { return o.c.Abandoned && !o.locating }

// evaluate is EvaluateStep for all images. It returns the answer that matters most.
func (o *orbits) evaluate(i int, f, g *global.State) (a Answer, before, after global.Reads) {
	c, p := o.c, &o.c.Properties[i]
	all := o.answersIn(f, g, func(f, g *global.State) (Answer, global.Reads, global.Reads) {
		if c.Err != nil { // each further image could take as long
			return Panics, global.Reads{}, global.Reads{}
		}
		return c.evaluateOne(i, f, g)
	})
	if o.isAbandoned() {
		return NotApplicable, o.before, o.after
	}
	ranking, excluding := [...]Answer{Panics, Fails, Holds, NotApplicable}, Answers(1<<Panics|1<<Fails)
	if p.Kind == model.KindSometimes {
		ranking, excluding = [...]Answer{Panics, Holds, Fails, NotApplicable}, 1<<Panics
	}
	if o.keepsGoing && p.ByState() && all&excluding != 0 && all&^excluding != 0 {
		c.Err = cmp.Or(c.Err, fmt.Errorf("the property %q tells interchangeable agents apart: it fails in only some permutations of %s; "+
			"stop at the first violation, or search without symmetry", p.Name, global.NewLabels(c.sys).State(f.Agents)))
	}
	for _, a = range ranking {
		if all>>a&1 != 0 {
			break
		}
	}
	return a, o.before, o.after
}

// test evaluates a condition that must be the same in all images.
func (o *orbits) test(what string, condition func(model.View) bool, f *global.State, readsNetwork *bool) (Answer, global.Reads) {
	c := o.c
	all := o.answersIn(f, nil, func(f, _ *global.State) (a Answer, reads, _ global.Reads) {
		if c.Err == nil {
			a, reads = c.testOne(what, condition, f, readsNetwork)
		}
		return a, reads, global.Reads{}
	})
	if o.isAbandoned() {
		return Fails, o.before
	}
	if all == 1<<Holds {
		return Holds, o.before
	}
	if all != 1<<Fails && c.Err == nil {
		c.Err = fmt.Errorf("%s tells interchangeable agents apart: it holds in only some permutations of %s; %s",
			what, global.NewLabels(c.sys).State(f.Agents), symmetry.Cure)
	}
	return Fails, o.before
}

// locate returns the image of a property's hit in which it has the answer of the whole orbit. Without symmetry,
// this is the hit itself.
func (o *orbits) locate(i int, h *Hit) *Hit {
	if o == nil {
		return h
	}
	o.locating = true
	want, before, after := o.evaluate(i, &h.At, h.To)
	o.locating = false
	found := *h
	o.Images(&h.At, h.To, &before, &after, func(f, g *global.State) bool {
		if a, _, _ := o.c.evaluateOne(i, f, g); a != want {
			return o.c.Err == nil
		}
		found.At = f.Clone()
		if g != nil {
			found.To = new(g.Clone())
		}
		return false
	})
	return &found
}
