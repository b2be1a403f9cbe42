package judge

import (
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/model"
)

// A property that is nothing but a model.AllAgents has one result for each combination of classes of local states; see
// property.Projection. Where its check holds, the result is stored under these classes. So the memo stays in the cache, and
// does not get an entry for each combination of local states.

// projectionOf returns the projection that decides an invariant, or nil. With symmetry, a result is that of a whole orbit.
func (j *Judge[K]) projectionOf(i int) *property.Projection {
	p := j.checker.Projection(i)
	if p == nil || p.Alone() == property.Unknown || j.checker.UsesSymmetry() || j.checker.Properties[i].Kind != model.KindAlways {
		return nil
	}
	return p
}

// classesOf returns a key that has only the classes of the projected agents, if all are known. A class is the number of
// a local state, so it has the field of its agent.
func (j *Judge[K]) classesOf(p *property.Projection, k *K) (classes K, areKnown bool) {
	for _, a := range p.Agents {
		field := j.rel.Codec.Agents[a]
		class, isKnown := p.KnownClass(a, stateset.Get(k, field))
		if !isKnown || uint64(class) > field.Max {
			return classes, false
		}
		stateset.Put(&classes, field, class)
	}
	return classes, true
}

// recallByClasses is Recall for a property with a projection.
func (j *Judge[K]) recallByClasses(i int, p *property.Projection, keys []K, answers []uint8) {
	for n := range keys {
		answers[n] = uint8(property.Unknown)
		if classes, areKnown := j.classesOf(p, &keys[n]); areKnown {
			answers[n] = j.byClasses[i].Get(&classes)
		}
		if answers[n] == uint8(property.Unknown) {
			answers[n] = j.results[i].states.Get(&keys[n])
		}
	}
}

// evaluateByClasses returns and stores the result of a property, if the check of its projection holds. Otherwise it returns Unknown.
func (j *Judge[K]) evaluateByClasses(i int, k *K) property.Answer {
	p := j.projectionOf(i)
	if p == nil || j.Frozen || !p.Holds(j.unpack(k, &j.at).Agents) {
		return property.Unknown
	}
	if classes, areKnown := j.classesOf(p, k); areKnown {
		var whole K
		for w := range len(whole) {
			whole[w] = ^uint64(0)
		}
		j.byClasses[i].Put(&classes, &whole, uint8(p.Alone()))
	}
	return p.Alone()
}
