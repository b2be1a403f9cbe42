package stateset

import (
	"errors"
	"math/bits"
)

// Layout determines the bits of a key: a field for each agent and each extra component, and the
// network in one of two forms. No field crosses a word boundary.
//
// A dense layout has a bit for each known message, which is set if the message is in flight.
// Messages that were in flight more than once also have a counter of additional copies. A sparse
// layout lists the messages in flight (see list). It is for systems with many known messages, few
// of which are in flight at the same time.
type Layout struct {
	Words    int
	Agents   []Field
	Extra    []Field // see State.Extra
	Messages int     // number of known messages; 0 if they are in queues

	bag    bool    // copies of a message are counted
	bits   []int   // dense: the bit of each message
	spare  []int   // dense: the bits for new messages, in order
	copies []Field // dense: by message, the counter of additional copies, which can have no bits

	list list // sparse: the messages in flight
}

// Sparse reports whether the layout lists the messages in flight.
func (l *Layout) Sparse() bool { return l.list.lows != nil }

// MostInFlight returns how many messages a sparse layout can list; 0 if it is dense.
func (l *Layout) MostInFlight() int { return len(l.list.lows) }

// Field is a number within a key.
type Field struct {
	Word  int
	Shift uint
	Max   uint64 // the maximum value; 0 if the field has no bits
}

// Width returns the number of bits of the field.
func (f Field) Width() int { return bits.Len64(f.Max) }

// Mask returns the bits of the field within its word.
func (f Field) Mask() uint64 { return f.Max << (f.Shift & 63) }

// Bit returns the position in a key of the i-th bit of the field.
func (f Field) Bit(i int) int { return f.Word<<6 + int(f.Shift) + i }

// Get returns the number in a field.
func Get[K Words](k *K, f Field) uint32 {
	if len(*k) == 1 {
		f.Word = 0 // saves a load and a bounds check
	}
	return uint32((*k)[f.Word] >> (f.Shift & 63) & f.Max)
}

// Put sets the number in a field.
func Put[K Words](k *K, f Field, v uint32) {
	(*k)[f.Word] = (*k)[f.Word]&^f.Mask() | uint64(v)<<(f.Shift&63)
}

// Demand describes what a layout must be able to represent.
type Demand struct {
	Agents   []int // the number of known states of each agent
	Fixed    []int // the maximum values of the first extra components, which never grow
	Extra    []int // the number of known values of each further extra component
	Messages int   // number of known messages; 0 if they are in queues

	Bag      bool           // copies of a message are counted
	Copies   map[uint32]int // the size of the counter in bits, for messages that were in flight more than once
	InFlight int            // the maximum number of messages in flight; 0 if unknown, which excludes sparse layouts
}

var errTooWide = errors.New("a state of this system needs more than 4096 bits: use fewer agents, or bound the number of distinct messages")

// BitsFor returns the number of bits needed to represent n.
func BitsFor(n int) int { return bits.Len(uint(n)) }

// NewLayout returns a layout with the minimum number of words. If the words have unused bits, it
// has room for growth, because a new layout means packing all states again. If tight is set, the
// layout can have no room at all.
func NewLayout(d Demand, tight bool) (*Layout, error) {
	for _, w := range Sizes {
		for _, r := range rooms {
			if r == (room{}) && !tight {
				continue
			}
			if l := newDense(w, d, r); l != nil {
				return l, nil
			}
		}
		if l := newSparse(w, d, false); l != nil {
			return l, nil
		}
		if tight {
			if l := newSparse(w, d, true); l != nil {
				return l, nil
			}
		}
	}
	if !tight { // a layout without room for growth is better than none
		return NewLayout(d, true)
	}
	return nil, errTooWide
}

// room is the additional space for growth.
type room struct {
	many     int // bits for each agent with many states, which usually grow most
	few      int // bits for each other agent
	messages int // for new messages, in quarters of the known messages
}

// rooms contains the options, best first.
var rooms = [...]room{{3, 1, 4}, {2, 1, 3}, {2, 0, 3}, {2, 0, 2}, {1, 0, 1}, {0, 0, 0}}

// widths returns the widths of all fields: first the agents, and then the extra components.
func (d Demand) widths(r room) (widths []int) {
	const many = 16
	growing := func(n int) int {
		if n >= many {
			return BitsFor(n-1) + r.many
		}
		return BitsFor(n-1) + r.few
	}
	for _, n := range d.Agents {
		widths = append(widths, growing(n))
	}
	for _, n := range d.Fixed {
		widths = append(widths, BitsFor(n))
	}
	for _, n := range d.Extra {
		widths = append(widths, growing(n))
	}
	return widths
}

// placer assigns fields to words, first fit.
type placer struct{ used []int }

func (p *placer) put(width int) (Field, bool) {
	for i := range p.used {
		if p.used[i]+width <= 64 {
			f := Field{i, uint(p.used[i]), 1<<width - 1}
			p.used[i] += width
			return f, true
		}
	}
	return Field{}, false
}

// putAll assigns several fields. ok is false if they do not fit.
func (p *placer) putAll(widths []int) (fields []Field, ok bool) {
	for _, width := range widths {
		f, ok := p.put(width)
		if !ok {
			return nil, false
		}
		fields = append(fields, f)
	}
	return fields, true
}

// newDense returns a dense layout of w words, or nil if the demand does not fit. All remaining bits
// are available for messages.
func newDense(w int, d Demand, r room) *Layout {
	p := placer{make([]int, w)}
	fields, ok := p.putAll(d.widths(r))
	if !ok || d.Messages > 64*w {
		return nil
	}
	n := len(d.Agents)
	l := &Layout{Words: w, Agents: fields[:n], Extra: fields[n:], Messages: d.Messages, bag: d.Bag, copies: make([]Field, 64*w)}
	for m := range uint32(d.Messages) {
		if width := d.Copies[m]; width > 0 {
			if l.copies[m], ok = p.put(width); !ok {
				return nil
			}
		}
	}
	for i, used := range p.used {
		for b := used; b < 64; b++ {
			l.spare = append(l.spare, i<<6|b)
		}
	}
	if len(l.spare) < d.Messages+d.Messages*r.messages/4 {
		return nil
	}
	l.bits, l.spare = l.spare[:d.Messages:d.Messages], l.spare[d.Messages:]
	return l
}

// Fits reports whether the layout satisfies the demand.
func (l *Layout) Fits(d Demand) bool {
	for a, n := range d.Agents {
		if uint64(n-1) > l.Agents[a].Max {
			return false
		}
	}
	for i, n := range d.Extra {
		if i += len(d.Fixed); i >= len(l.Extra) && n > 1 || i < len(l.Extra) && uint64(n-1) > l.Extra[i].Max {
			return false
		}
	}
	if l.Sparse() {
		return d.Messages <= l.list.messages() && d.InFlight <= len(l.list.lows)
	}
	for m, width := range d.Copies {
		if int(m) >= len(l.copies) || l.copies[m].Width() < width {
			return false
		}
	}
	return d.Messages <= len(l.bits)+len(l.spare)
}

// Learn adds new messages, up to this number of messages.
func (l *Layout) Learn(messages int) {
	if !l.Sparse() {
		n := messages - l.Messages
		l.bits, l.spare = append(l.bits, l.spare[:n]...), l.spare[n:]
	}
	l.Messages = messages
}
