package symbolic

import (
	"encoding/binary"
	"errors"
	"slices"
)

// content is the number of a list of messages, which can have copies. The list is sorted, unless it
// is a queue. 0 is the empty list.
type content = uint32

// The value of a link is a content with these flags. So no move of an agent has to read the cuts,
// or the state of another agent.
const (
	severed   = 1 << 31 // a partition has cut the link
	deaf      = 1 << 30 // its receiver has crashed for good, so it stays empty
	linkFlags = severed | deaf
)

// contents numbers lists of messages.
type contents struct {
	lists   [][]uint32
	numbers map[string]content
	key     []byte
	flags   uint32 // the linkFlags, and any connectionFlags

	// sketches has a bit for each message of a list. Messages can share a bit, so it only shows quickly that a list is not within another.
	sketches []uint64
}

var errTooManyLists = errors.New("the flags leave no room for another list")

func newContents() *contents {
	c := &contents{numbers: map[string]content{}, flags: linkFlags}
	c.of(nil)
	return c
}

// of returns the number of a list, which it sorts and can keep.
func (c *contents) of(messages []uint32) content {
	slices.Sort(messages)
	return c.inOrder(messages)
}

// inOrder returns the number of a list as it is. It can keep the list.
func (c *contents) inOrder(messages []uint32) content {
	c.key = c.key[:0]
	var sketch uint64
	for _, m := range messages {
		c.key = binary.AppendUvarint(c.key, uint64(m))
		sketch |= 1 << (mix(uint64(m)) >> 58)
	}
	if n, isKnown := c.numbers[string(c.key)]; isKnown {
		return n
	}
	n := content(len(c.lists))
	if n&c.flags != 0 {
		StopAt(errTooManyLists)
	}
	c.numbers[string(c.key)] = n
	c.lists = append(c.lists, messages)
	c.sketches = append(c.sketches, sketch)
	return n
}

// on returns the messages of a link with a value.
func (c *contents) on(value uint32) []uint32 { return c.lists[value&^c.flags] }

// has reports whether a sorted content has a message.
func (c *contents) has(v content, message uint32) bool {
	_, isThere := slices.BinarySearch(c.lists[v], message)
	return isThere
}

// meetsAll reports whether a content has a message of each content in a list.
func (c *contents) meetsAll(v, labels content) bool {
	for _, label := range c.lists[labels] {
		if !slices.ContainsFunc(c.lists[v], func(m uint32) bool { return c.has(label, m) }) {
			return false
		}
	}
	return true
}

// isBelow reports whether the link w has all messages of v, with as many copies and in the same
// order, and more. It ignores the flags, because the levels above a link decide them.
func (c *contents) isBelow(v, w uint32) bool {
	v, w = v&^linkFlags, w&^linkFlags
	if v == w || c.sketches[v]&^c.sketches[w] != 0 {
		return false
	}
	missing := c.lists[v]
	if len(missing) >= len(c.lists[w]) {
		return false
	}
	for _, m := range c.lists[w] {
		if len(missing) > 0 && missing[0] == m {
			missing = missing[1:]
		}
	}
	return len(missing) == 0
}

// renamed returns a content without copies, in which each message has its new name, unless that is Forgotten.
func (c *contents) renamed(v content, names []uint32) content {
	var messages []uint32
	for _, m := range c.lists[v] {
		if names[m] != Forgotten {
			messages = append(messages, names[m])
		}
	}
	slices.Sort(messages)
	return c.of(slices.Compact(messages))
}
