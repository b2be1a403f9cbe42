package reduce

import "math/bits"

// Set is a set of messages to one agent, identified by rank (see local.Message).
type Set []uint64

// Has reports whether a message is in the set.
func (s Set) Has(rank int) bool { return s.count(rank) != 0 }

// count returns 1 if a message is in the set, and otherwise 0.
func (s Set) count(rank int) int {
	if rank>>6 >= len(s) {
		return 0
	}
	return int(s[rank>>6] >> (rank & 63) & 1)
}

// add adds a message. It returns false if it was already in the set.
func (s *Set) add(rank int) bool {
	if s.Has(rank) {
		return false
	}
	for len(*s) <= rank>>6 {
		*s = append(*s, 0)
	}
	(*s)[rank>>6] |= 1 << (rank & 63)
	return true
}

// addRange adds the messages with ranks in [from, to).
func (s *Set) addRange(from, to int) {
	if missing := (to+63)>>6 - len(*s); missing > 0 {
		*s = append(*s, make(Set, missing)...)
	}
	for rank := from; rank < to; rank = rank&^63 + 64 {
		n := min(64-rank&63, to-rank)
		(*s)[rank>>6] |= (1<<n - 1) << (rank & 63)
	}
}

// addAll adds the messages of another set. It returns false if all were in the set already.
func (s *Set) addAll(other Set) (grown bool) {
	for i, word := range other {
		if i == len(*s) {
			*s = append(*s, 0)
		}
		grown = grown || word&^(*s)[i] != 0
		(*s)[i] |= word
	}
	return grown
}

// remove removes a message. It returns false if it was not in the set.
func (s Set) remove(rank int) bool {
	if !s.Has(rank) {
		return false
	}
	s[rank>>6] &^= 1 << (rank & 63)
	return true
}

// Each calls f for each message, in ascending order.
func (s Set) Each(f func(rank int)) {
	for i, word := range s {
		for ; word != 0; word &= word - 1 {
			f(i<<6 | bits.TrailingZeros64(word))
		}
	}
}
