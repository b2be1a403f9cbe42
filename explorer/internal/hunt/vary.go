package hunt

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// Vary searches the paths that resemble a script. It serves another setting, in which the script itself
// is impossible: a parameter changes the bodies of messages, an agent is missing, or the path has a
// needless round that no longer fits.
//
// Each cue is played by the move that resembles it most. A deviation takes another such move, leaves
// the cue out, or leaves out all cues of its agent. The paths with the fewest deviations come first. As
// with Follow, whatever it finds is true of this system.
func Vary(s *search.Search, script Script, shifts bool) error {
	return run(s, func(h *hunter) (err error) {
		if script.lasso != nil || script.keptNames != nil {
			if h.runs, err = newFairRuns(h, Options{Shift: shifts}); err != nil {
				return err
			}
		}
		v := &varier{hunter: h, script: script, casting: casting{script.roles, rolesOf(s.Sys.Model)}}
		v.mostLeft, v.terms = map[uint64]int{}, map[moveText]terms{}
		for i := range h.starts {
			start := h.start((script.start + i) % len(h.starts))
			v.queue = append(v.queue, deviation{from: start.trail, cues: script.cues, cast: make(cast, len(script.roles))})
		}
		for len(v.queue) > 0 {
			next := v.queue[0]
			v.queue = v.queue[1:]
			h.Walks++
			path, err := v.play(next)
			if err == nil && path != nil {
				err = h.continueFrom(path, script.property)
			}
			if err != nil {
				return err
			}
		}
		return h.poll()
	})
}

// varier is the state of Vary.
type varier struct {
	*hunter
	script   Script
	casting  casting
	queue    []deviation
	mostLeft map[uint64]int // by the hash of a state and a cast, the most cues that a path has had left there
	terms    map[moveText]terms
}

// deviation is a way to go on from a path.
type deviation struct {
	from *trail
	move global.Move // the next one; it lacks an Effect if a cue is left out
	cues []cue       // after that
	cast cast

	distance int // from its cue
}

// play makes a deviation, and then the best move for each cue. It queues the deviations that it passes.
// It returns the path, unless that has run into an earlier one or cannot go on.
func (v *varier) play(d deviation) (*trail, error) {
	const ofDeviation = 200 // bytes, with its share of the paths
	v.StoredBytes = ofDeviation * int64(len(v.queue))
	p := v.positionAfter(d.from)
	for {
		if d.move.Effect != nil {
			v.advance(p, d.move)
		}
		if !v.isNew(p, d) || !v.visit(p) {
			return nil, v.poll()
		}
		all, _, err := v.movesAt(p)
		if err != nil {
			return nil, err
		}
		if isEnd(all) {
			v.judgeEnd(p)
		}
		ways := v.waysFrom(p, all, d)
		if err := v.poll(); err != nil || len(ways) == 0 {
			return p.trail, err
		}
		d = ways[0]
		v.queue = append(v.queue, ways[1:]...)
	}
}

// isNew notes a position, and reports whether to go on from there. A path that has been there with
// more cues can leave some out, so it does all that this one can.
func (v *varier) isNew(p *position, d deviation) bool {
	if d.move.Effect == nil {
		return true
	}
	key := mix(hashOf(&p.State), d.cast.hash())
	if most, isKnown := v.mostLeft[key]; isKnown && most >= len(d.cues) {
		return false
	}
	v.mostLeft[key] = len(d.cues)
	return true
}

// waysFrom returns the ways to play the first cue that some move resembles, the best first.
func (v *varier) waysFrom(p *position, all []global.Move, d deviation) (ways []deviation) {
	v.Charge(search.Lookup, len(all))
	likenesses := make([]likeness, len(all))
	for i, m := range all {
		likenesses[i] = likenessOf(v.Sys, m)
	}
	for n, c := range d.cues {
		rest := deviation{from: p.trail, cues: d.cues[n+1:], cast: d.cast}
		for i, m := range slices.Backward(all) { // the newest messages come first
			if way, isSimilar := v.withMove(rest, m, likenesses[i], c); isSimilar {
				ways = append(ways, way)
			}
		}
		if ways == nil {
			continue
		}
		slices.SortStableFunc(ways, func(a, b deviation) int { return cmp.Compare(a.distance, b.distance) })
		ways = append(ways, rest)
		if part := c.like.agent; part != 0 && d.cast[part-1] == undecided && v.script.keptNames == nil {
			rest.cast = d.cast.with(part, nobody)
			ways = append(ways, rest)
		}
		return ways
	}
	return nil
}

// withMove returns the deviation in which a move with some likeness plays a cue, if it can.
func (v *varier) withMove(d deviation, m global.Move, like likeness, c cue) (_ deviation, isSimilar bool) {
	if v.script.keptNames != nil { // each agent plays its own part
		d.move = m
		d.distance, isSimilar = v.distanceToKept(m, like, c)
		return d, isSimilar
	}
	if like.kind != c.like.kind || like.name != c.like.name {
		return d, false
	}
	withAgent, ofAgent, hasAgent := v.casting.play(d.cast, c.like.agent, like.agent)
	withBoth, ofSender, hasSender := v.casting.play(withAgent, c.like.from, like.from)
	if !hasAgent || !hasSender {
		return d, false
	}
	d.move, d.cast, d.distance = m, withBoth, 2*(ofAgent+ofSender)
	if other := cueOf(v.Sys, m); other.action != c.action || other.choice != c.choice || other.body != c.body {
		d.distance++
	}
	return d, true
}
