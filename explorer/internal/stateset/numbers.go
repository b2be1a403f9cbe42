package stateset

import (
	"math"
	"slices"
)

// Numbers assigns numbers from 0 to the states of a set. The set must not change afterwards.
type Numbers[K Words] struct {
	s     *Set[K]
	first [Partitions + 1]uint32 // the number of the first state of each partition
	any   *partition[K]          // one that is not empty
}

// Number returns the numbers of the states.
func (s *Set[K]) Number() *Numbers[K] {
	n := &Numbers[K]{s: s}
	for p := range s.parts {
		n.first[p+1] = n.first[p] + s.parts[p].states
		if s.parts[p].states > 0 {
			n.any = &s.parts[p]
		}
	}
	return n
}

// Len returns the number of states.
func (n *Numbers[K]) Len() int { return int(n.first[Partitions]) }

// Find returns the number of a state, if it is in the set.
func (n *Numbers[K]) Find(key Key) (number uint32, found bool) {
	k := WordsOf[K](key)
	h := Hash(k)
	p := partitionOf(h)
	i, found := n.s.parts[p].find(k, h)
	return n.first[p] + i, found
}

// NotFound is the number of a state that is not in the set.
const NotFound = math.MaxUint32

// FindAll is Find for several states, whose cache misses overlap; see insertAll. It appends their numbers, or NotFound.
func (n *Numbers[K]) FindAll(keys Keys, numbers []uint32) []uint32 {
	var hashes [group]uint64
	var guesses [group]uint32
	var differs [group]uint64
	var parts [group]*partition[K]
	for some := range slices.Chunk(SliceOf[K](keys), group) {
		for i := range some {
			hashes[i] = Hash(&some[i])
			parts[i] = &n.s.parts[partitionOf(hashes[i])]
			if parts[i].states == 0 { // any other shows as well that the state is not found
				parts[i] = n.any
			}
		}
		for i := range some {
			guesses[i] = parts[i].table[hashes[i]&uint64(len(parts[i].table)-1)]
		}
		for i := range some {
			guesses[i] = candidate(parts[i].table, hashes[i], guesses[i], numberMask(parts[i].table))
		}
		for i := range some {
			differs[i] = differences(parts[i].at(guesses[i]), &some[i])
		}
		for i := range some {
			number, found := guesses[i], true
			if differs[i] != 0 {
				number, found = parts[i].find(&some[i], hashes[i])
			}
			number += n.first[partitionOf(hashes[i])]
			if !found {
				number = NotFound
			}
			numbers = append(numbers, number)
		}
	}
	return numbers
}

// First returns the number of the first state of a range. The others follow it.
func (n *Numbers[K]) First(r Range) uint32 { return n.first[r.Part] + r.start }

// Part returns the states of a partition.
func (n *Numbers[K]) Part(p int) Range { return Range{Part: uint32(p), end: n.s.parts[p].states} }

// Locate returns the partition of the state with a number, and its index there.
func (n *Numbers[K]) Locate(i uint32) (p int, index uint32) {
	for step := Partitions / 2; step > 0; step /= 2 { // without branches
		p += step &^ int((int64(i)-int64(n.first[p+step]))>>63)
	}
	return p, i - n.first[p]
}

// At returns the state with a number.
func (n *Numbers[K]) At(i uint32) Key {
	p, index := n.Locate(i)
	return KeyOf(n.s.parts[p].at(index))
}
