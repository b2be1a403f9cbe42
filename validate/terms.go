package validate

import (
	"bytes"
	"maps"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// A node that is down has not reached the next term, but its role has ended. An expiry can store both,
// and no type tells them apart. So a leaf of the state is a term only with this evidence:
//
//   - The expiry raises the leaf, and raises the result again. A role can rise too, but only to the
//     last of its few constants.
//   - The leaf never falls in the traced steps of a process. A restart or a wipe can lower it.

// leastRises is how often in a row an expiry must raise a term. A role would need six stages, through
// which one expiry leads it in the order of their constants.
const leastRises = 5

// noteRises examines the leaves that an expiry raises for the first time, from the alive state.
func (l *lapse) noteRises(action string, after []byte) {
	var raised []string
	eachChangedLeaf("", func(path string, v []reflect.Value) {
		if _, isKnown := l.keepsRising[path]; !isKnown && isLess(v[0], v[1]) {
			raised = append(raised, path)
		}
	}, l.decode(l.alive), l.decode(after))

	// The next term can come from another leaf that rises with it, such as the highest known term.
	// But if the role rises with it, the expiry may leave the term alone, so each leaf also has its own try.
	together := l.repeatRises(action, raised)
	for _, path := range raised {
		l.keepsRising[path] = slices.Contains(together, path) || len(l.repeatRises(action, []string{path})) > 0
	}
}

// repeatRises repeats an expiry in the alive state, of which only some leaves take their new values.
// It returns the paths of the leaves that have risen every time.
func (l *lapse) repeatRises(action string, paths []string) []string {
	step, _ := l.expiry(action)
	state := l.alive
	for i := 0; i < leastRises && len(paths) > 0; i++ {
		o, _, err := l.execute(step, state)
		if err != nil {
			return nil
		}
		var risen []string
		next := l.decode(state)
		eachChangedLeaf("", func(path string, v []reflect.Value) {
			if slices.Contains(paths, path) && isLess(v[0], v[1]) {
				v[0].Set(v[1])
				risen = append(risen, path)
			}
		}, next, l.decode(o.After))
		state = l.encode(next)
		paths = risen
	}
	return paths
}

// leafID names a leaf in the states of all agents.
type leafID struct {
	state reflect.Type
	path  string
}

// hasFallen reports whether a traced step of any process lowers a leaf, be it an earlier or a later
// step. Few runs need to know, so only the first call looks, by executing all steps once more.
func (c *propertyChecker) hasFallen(leaf leafID) bool {
	if c.fallen == nil {
		c.fallen = map[leafID]bool{}
		for _, id := range slices.Sorted(maps.Keys(c.network.cursors)) {
			for _, s := range c.network.cursors[id].segments {
				c.noteFalls(s)
			}
		}
	}
	return c.fallen[leaf]
}

// noteFalls executes a segment, up to a step that is not possible.
func (c *propertyChecker) noteFalls(s *segment) {
	state := s.head.State
	if s.head.Seq == 0 {
		state = s.head.Kept
	}
	for _, r := range s.steps {
		if r.defect != "" {
			return
		}
		o, err := r.machine.Execute(&r.Step, state)
		if err != nil {
			return
		}
		if state != nil && !tracelog.First(r.Move) && !bytes.Equal(state, o.After) {
			before, after := decodeState(r.machine, r.Agent, state), decodeState(r.machine, r.Agent, o.After)
			eachChangedLeaf("", func(path string, v []reflect.Value) {
				if isLess(v[1], v[0]) {
					c.fallen[leafID{before.Type(), path}] = true
				}
			}, before, after)
		}
		state = o.After
	}
}

// isTerm reports whether a leaf of a silent node has all the evidence for a term.
func (c *propertyChecker) isTerm(s *silence, path string) bool {
	stateType := s.m.States[s.last.Agent-1].Type()
	return s.keepsRising[path] && !c.hasFallen(leafID{stateType, path})
}

// asAliveInOldTerms is the reading in which the expiries have changed everything but the terms.
func (c *propertyChecker) asAliveInOldTerms(s *silence) ([]byte, model.Move) {
	state := s.decode(s.alive)
	eachChangedLeaf("", func(path string, v []reflect.Value) {
		if c.isTerm(s, path) {
			v[0].Set(v[1])
		}
	}, state, s.decode(s.lapsed))
	return s.encode(state), s.move
}

// selection chooses among the leaves in which the expiries of a silent node would store something new.
// A leaf is shared if the stepping node has its old value too.
type selection struct{ onlyTerms, onlyShared bool }

var (
	allTerms     = selection{onlyTerms: true}
	sharedTerms  = selection{onlyTerms: true, onlyShared: true}
	sharedValues = selection{onlyShared: true}
)

// needs reports whether a step passes if some leaves of one silent node are as in a new agent, or as
// after the expiries.
func (c *propertyChecker) needs(leaves selection, t *transition, passes func(reading) bool) bool {
	for _, s := range c.silences() {
		if len(s.work) == 0 {
			continue
		}
		stored := s.stored()
		for _, source := range [][]byte{s.fresh, stored} {
			state := c.moved(s, leaves, stored, source, t.event.After)
			if !bytes.Equal(state, s.lapsed) && passes(only(s, state)) {
				return true
			}
		}
	}
	return false
}

// moved returns the lapsed state of a silent node, in which some leaves that differ in the stored state
// have their values from a source. So do the copies of the shared leaves, such as the term of the last
// victory. stepping is the state of the stepping node.
func (c *propertyChecker) moved(s *silence, leaves selection, stored, source []byte, stepping any) []byte {
	type move struct{ from, to reflect.Value }
	var shared []move
	state := s.decode(s.lapsed)
	isComparable := reflect.TypeOf(stepping) == state.Type()
	other := copyOrZero(reflect.ValueOf(stepping), state.Type())
	eachChangedLeaf("", func(path string, v []reflect.Value) {
		leaf, value, ofOther := v[0], v[2], v[3]
		isShared := isComparable && isSame(leaf, ofOther)
		if leaves.onlyShared && !isShared {
			return
		}
		if leaves.onlyTerms && !c.isTerm(s, path) {
			return
		}
		if isShared && !leaf.IsZero() {
			shared = append(shared, move{copyOrZero(leaf, leaf.Type()), value})
		}
		leaf.Set(value)
	}, state, s.decode(stored), s.decode(source), other)

	eachField(func(f []reflect.Value) {
		field, old, alive, ofOther := f[0], f[1], f[2], f[3]
		// A field that the expiries change can be a role whose constant happens to equal the term.
		canBeRole := leaves.onlyTerms && !isSame(old, alive)
		if canBeRole || !isSame(old, ofOther) {
			return
		}
		for _, m := range shared {
			if isSame(old, m.from) && field.Type() == m.to.Type() {
				field.Set(m.to)
			}
		}
	}, state, s.decode(s.lapsed), s.decode(s.alive), other)
	return s.encode(state)
}
