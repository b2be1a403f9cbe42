package canonical

import "bytes"

// Twice contains the results of two calls of a pure function, whose arguments share nothing but constants. So a pointer that both
// results have is a constant, too.
type Twice [2]any

// HasErrors reports whether a plain value contains a pointer that is an error.
func (c *Codec) HasErrors(v any) bool {
	if !c.HasIdentities() {
		return false
	}
	e := c.types.borrowQuietEncoder(nil)
	defer c.types.returnEncoder(e)
	return e.top(c.plan, v) == nil && e.hasErrors
}

// DifferInSentinels reports whether two plain values with equal encodings are equal only because different sentinel errors
// have the same content.
func (c *Codec) DifferInSentinels(a, b Twice) bool {
	plain, marked := NewIdentities(), NewIdentities()
	first := map[content]sighting{}
	for _, s := range append(c.sentinelsIn(a), c.sentinelsIn(b)...) {
		target, _, _ := plain.inspect(s)
		other, isKnown := first[target]
		switch {
		case !isKnown:
			first[target] = s
		case other.at != s.at:
			marked.learn(other, 0)
			marked.learn(s, 0)
		}
	}
	x, _ := c.With(marked).Append(nil, a[0]) // the values are plain
	y, _ := c.With(marked).Append(nil, b[0])
	return !bytes.Equal(x, y)
}

// sentinelsIn returns the errors that both results have, inner ones first.
func (c *Codec) sentinelsIn(results Twice) (sentinels []sighting) {
	ids := NewIdentities()
	ids.WatchOnlyErrors(true)
	errorsIn := func(v any) []sighting {
		_, _ = c.With(ids).Append(nil, v) // it is plain
		return ids.takeSeen()
	}
	inSecond := map[address]bool{}
	for _, s := range errorsIn(results[1]) {
		inSecond[s.address()] = true
	}
	for _, s := range errorsIn(results[0]) {
		if inSecond[s.address()] {
			sentinels = append(sentinels, s)
		}
	}
	return sentinels
}
