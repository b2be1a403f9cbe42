package sweep

import (
	"encoding/binary"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/symbolic"
)

// renaming contains what stands for each local state, by agent, and for each message. A message can be symbolic.Forgotten.
type renaming struct {
	states   [][]uint32
	messages []uint32
}

func identity(n int) []uint32 {
	all := make([]uint32, n)
	for i := range all {
		all[i] = uint32(i)
	}
	return all
}

// reduce makes the table as small as it can, for system states that have only some local states and messages. After the renaming, these
// system states lead to the same vectors of classes and the same marks as before. It modifies the presence.
func (t *table) reduce(p presence) renaming {
	names := renaming{messages: identity(len(t.links))}
	for _, classes := range t.class {
		names.states = append(names.states, identity(len(classes)))
	}
	t.trim(p)
	for size := -1; size != t.size(); {
		size = t.size()
		t.mergeMessages(names.messages)
		for a := range t.steps {
			if !t.keepsStates {
				t.mergeStates(a, p.states[a], names.states[a])
			}
			t.mergeSteps(a)
		}
	}
	t.mergeMessages(names.messages)
	return names
}

// trim adds to a presence all that the steps can produce from it, and removes the steps that can never happen.
func (t *table) trim(p presence) {
	isPresent := func(m uint32) bool { return p.messages[m] }
	isUnmet := func(label list) bool { return !slices.ContainsFunc(t.items[label], isPresent) }
	possible := make([]int, len(t.steps)) // these are moved to the front
	for hasGrown := true; hasGrown; {
		hasGrown = false
		for a, steps := range t.steps {
			t.spend(len(steps) - possible[a])
			for i := possible[a]; i < len(steps); i++ {
				s := steps[i]
				if !p.states[a][s.from] || slices.ContainsFunc(t.items[s.needs], isUnmet) {
					continue
				}
				steps[i], steps[possible[a]] = steps[possible[a]], s
				possible[a]++
				hasGrown = true
				p.states[a][s.to] = true
				for _, m := range t.items[s.sends] {
					p.messages[m] = true
				}
			}
		}
	}
	for a := range t.steps {
		t.steps[a] = t.steps[a][:possible[a]]
	}
	t.replaceMessages(t.remover(func(m uint32) bool { return !isPresent(m) }))
}

// replaceMessages applies a function to all labels, and to the messages that the steps send. No label may become empty.
func (t *table) replaceMessages(replace func(messages list) list) {
	ofGuard := t.mapper(replace)
	t.update(func(s *step) { s.needs, s.sends = ofGuard(s.needs), replace(s.sends) })
}

// mergeMessages forgets the messages that are in no label, and merges those that are in the same labels. It updates their names.
func (t *table) mergeMessages(names []uint32) {
	isSeen := make([]bool, len(t.items))
	labelsOf := make([][]byte, len(t.links))
	t.update(func(s *step) {
		for _, label := range t.items[s.needs] {
			if isSeen[label] {
				continue
			}
			isSeen[label] = true
			for _, m := range t.items[label] {
				labelsOf[m] = binary.AppendUvarint(labelsOf[m], uint64(label))
			}
		}
	})
	t.spend(ofLookup * len(labelsOf))
	first := firsts{"": symbolic.Forgotten}
	merged := make([]uint32, len(labelsOf))
	for m, labels := range labelsOf {
		merged[m] = first.with(labels, uint32(m))
	}
	t.replaceMessages(t.mapper(func(m uint32) uint32 { return merged[m] }))
	for m, name := range names {
		if name != symbolic.Forgotten {
			names[m] = merged[name]
		}
	}
}

// firsts contains the first number that has had each key.
type firsts map[string]uint32

// with returns the first number with a key, which can be this one.
func (f firsts) with(key []byte, number uint32) uint32 {
	if first, isKnown := f[string(key)]; isKnown {
		return first
	}
	f[string(key)] = number
	return number
}

// mergeStates merges the present states of an agent that have the same future, and updates their names and their presence.
func (t *table) mergeStates(agent int, isPresent []bool, names []uint32) {
	steps := t.steps[agent]
	t.spend(2 * ofLookup * len(steps))
	slices.SortFunc(steps, compareButNeeds)
	merged := t.bisimulation(agent, isPresent)
	kept := steps[:0]
	for _, s := range steps {
		if merged[s.from] == s.from {
			s.to = merged[s.to]
			kept = append(kept, s)
		}
	}
	t.steps[agent] = kept
	for state := range names {
		names[state] = merged[names[state]]
		isPresent[state] = isPresent[state] && merged[state] == uint32(state)
	}
}

// bisimulation returns, for each present state of an agent, the first one of its block. The states of a block are in one class, and have
// steps with the same guards and effects into the same blocks. A step that stays in its block and adds nothing does not count.
// The steps must be sorted by their first states.
func (t *table) bisimulation(agent int, isPresent []bool) []uint32 {
	steps := t.steps[agent]
	kinds, kindOf := map[step]uint64{}, make([]uint64, len(steps))
	for i, s := range steps {
		s.from, s.to = 0, 0
		if kinds[s] == 0 {
			kinds[s] = uint64(len(kinds)+1) << 32
		}
		kindOf[i] = kinds[s]
	}
	block, finer := slices.Clone(t.class[agent]), identity(len(isPresent))
	var signature []uint64
	var key []byte
	for blocks := -1; ; {
		first, i := firsts{}, 0
		for state := range uint32(len(isPresent)) {
			if !isPresent[state] {
				continue
			}
			signature = signature[:0]
			for ; i < len(steps) && steps[i].from == state; i++ {
				if s := &steps[i]; !s.onlyTakes() || block[s.to] != block[state] {
					signature = append(signature, kindOf[i]|uint64(block[s.to]))
				}
			}
			t.spend(ofLookup + len(signature))
			slices.Sort(signature)
			key = binary.LittleEndian.AppendUint32(key[:0], block[state])
			for _, x := range slices.Compact(signature) {
				key = binary.LittleEndian.AppendUint64(key, x)
			}
			finer[state] = first.with(key, state)
		}
		if len(first) == blocks {
			return finer
		}
		blocks = len(first)
		copy(block, finer)
	}
}

// mergeSteps removes the steps of an agent that do nothing, and unites the guards of steps that do the same.
func (t *table) mergeSteps(agent int) {
	steps := slices.DeleteFunc(t.steps[agent], func(s step) bool { return s.from == s.to && s.onlyTakes() })
	t.spend(ofLookup * len(steps))
	slices.SortFunc(steps, compareButNeeds)
	kept := steps[:0]
	alike := 0 // the kept steps from this index on differ only in their guards
	for _, s := range steps {
		if alike < len(kept) && compareButNeeds(kept[alike], s) != 0 {
			alike = len(kept)
		}
		for i := alike; i < len(kept); {
			either, ok := t.or(kept[i].needs, s.needs)
			if !ok {
				i++
				continue
			}
			s.needs = either
			kept = slices.Delete(kept, i, i+1)
			i = alike // the weaker guard can now be united with others
		}
		kept = append(kept, s)
	}
	t.steps[agent] = kept
}
