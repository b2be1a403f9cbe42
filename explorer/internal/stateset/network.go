package stateset

import (
	"encoding/json"
	"slices"
)

// Copies is a message with a number of copies, at least one. Such values are ordered by their messages.
type Copies uint64

// CopiesOf returns n copies of a message.
func CopiesOf(message uint32, n int) Copies { return Copies(message)<<32 | Copies(uint32(n)) }

// Message returns the number of the message.
func (c Copies) Message() uint32 { return uint32(c >> 32) }

// Count returns the number of copies.
func (c Copies) Count() int { return int(uint32(c)) }

// With returns as many copies of another message.
func (c Copies) With(message uint32) Copies { return CopiesOf(message, c.Count()) }

// Network is a list of messages in which adjacent copies are counted, so that its size does not grow when they
// pile up. In a State, it is ascending, and so has one element for each distinct message.
type Network []Copies

// AppendList appends messages, and counts adjacent copies.
func (n Network) AppendList(messages []uint32) Network {
	for _, m := range messages {
		if last := len(n) - 1; last >= 0 && n[last].Message() == m {
			n[last]++
		} else {
			n = append(n, CopiesOf(m, 1))
		}
	}
	return n
}

// List appends the messages to a list, and repeats copies.
func (n Network) List(list []uint32) []uint32 {
	for _, c := range n {
		for range c.Count() {
			list = append(list, c.Message())
		}
	}
	return list
}

// Total returns the number of messages, with their copies.
func (n Network) Total() (total int) {
	for _, c := range n {
		total += c.Count()
	}
	return total
}

// Without removes all copies of the messages that a function selects, in place.
func (n Network) Without(selects func(message uint32) bool) Network {
	return slices.DeleteFunc(n, func(c Copies) bool { return selects(c.Message()) })
}

// find returns the index that a message has or would have in an ascending network.
func (n Network) find(message uint32) (i int, found bool) {
	i, _ = slices.BinarySearch(n, CopiesOf(message, 0))
	return i, i < len(n) && n[i].Message() == message
}

// Count returns the number of copies of a message in an ascending network.
func (n Network) Count(message uint32) int {
	if i, found := n.find(message); found {
		return n[i].Count()
	}
	return 0
}

// Add adds a copy of a message to an ascending network, in place.
func (n Network) Add(message uint32) Network {
	i, found := n.find(message)
	if !found {
		return slices.Insert(n, i, CopiesOf(message, 1))
	}
	n[i]++
	return n
}

// Take removes a copy of a message from an ascending network that has one, in place.
func (n Network) Take(message uint32) Network {
	i, _ := n.find(message)
	if n[i].Count() == 1 {
		return slices.Delete(n, i, i+1)
	}
	n[i]--
	return n
}

// MarshalJSON writes the list of the messages, as checkpoints contain it.
func (n Network) MarshalJSON() ([]byte, error) {
	if n == nil {
		return []byte("null"), nil
	}
	return json.Marshal(n.List([]uint32{}))
}

// UnmarshalJSON is the inverse of MarshalJSON.
func (n *Network) UnmarshalJSON(text []byte) error {
	var list []uint32
	if err := json.Unmarshal(text, &list); err != nil {
		return err
	}
	*n = nil
	if list != nil {
		*n = Network{}.AppendList(list)
	}
	return nil
}
