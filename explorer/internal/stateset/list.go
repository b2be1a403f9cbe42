package stateset

import (
	"math/bits"
	"slices"
)

// list describes how a sparse layout stores the numbers of the messages in flight, in ascending
// order. It uses the Elias-Fano encoding, which is nearly optimal in size. Each number is split in
// two parts. Each low part has its own field. The high parts share a field: the i-th high part h,
// counted from 0, is represented by bit h+i. So each list has only one encoding, and the field has
// one bit set for each message.
type list struct {
	high Field
	lows []Field // one for each message that can be in flight; nil if the layout is dense
	low  uint    // the number of bits in a low part
}

// messages returns the number of messages that can be represented.
func (l *list) messages() int { return (l.high.Width() - len(l.lows)) << l.low }

// newSparse returns a sparse layout of w words for as many messages in flight as possible, or nil
// if it cannot satisfy the demand. If tight is set, it needs no room for growth.
func newSparse(w int, d Demand, tight bool) (widest *Layout) {
	if d.InFlight == 0 || d.Messages == 0 {
		return nil
	}
	r, messages, inFlight := room{many: 2, few: 1}, d.Messages+d.Messages/2, d.InFlight+d.InFlight/4+1
	if tight {
		r, messages, inFlight = room{}, d.Messages, d.InFlight
	}
	for ; ; inFlight++ {
		l := newListing(w, d, d.widths(r), messages, inFlight)
		if l == nil {
			return widest
		}
		widest = l
	}
}

// newListing returns a sparse layout of w words for the given numbers of known messages and
// messages in flight, or nil if they do not fit.
func newListing(w int, d Demand, widths []int, messages, inFlight int) *Layout {
	for low := range uint(BitsFor(messages-1) + 1) {
		width := inFlight + (messages-1)>>low + 1
		if width > 64 {
			continue
		}
		p := placer{make([]int, w)}
		high, _ := p.put(width)
		fields, ok := p.putAll(widths)
		if !ok {
			continue
		}
		if lows, ok := p.putAll(slices.Repeat([]int{int(low)}, inFlight)); ok {
			n := len(d.Agents)
			return &Layout{Words: w, Agents: fields[:n], Extra: fields[n:], Messages: d.Messages, bag: d.Bag, list: list{high, lows, low}}
		}
	}
	return nil
}

// InFlight appends the messages in flight of a key, in ascending order. It repeats copies only if the
// layout is sparse.
func (c *Codec[K]) InFlight(k *K, net []uint32) []uint32 {
	if !c.Sparse() {
		for i := 0; i < len(*k); i++ {
			for b := (*k)[i] & c.MessageBits[i]; b != 0; b &= b - 1 {
				net = append(net, c.messageAt[i<<6|bits.TrailingZeros64(b)])
			}
		}
		return net
	}
	l := &c.list
	for i, high := 0, (*k)[l.high.Word]>>l.high.Shift&l.high.Max; high != 0; i, high = i+1, high&(high-1) {
		net = append(net, uint32(bits.TrailingZeros64(high)-i)<<(l.low&31)|Get(k, l.lows[i]))
	}
	return net
}

// Relist replaces the messages of a sparse key by those of net, which is sorted, and those of sent,
// which it sorts. It leaves out net[i] if bit i of gone is set. Bit i of marks also belongs to net[i];
// Relist returns these bits at the new indexes. ok is false if the layout is too small.
func (c *Codec[K]) Relist(k *K, net []uint32, gone uint64, sent []uint32, marks uint64) (moved uint64, ok bool) {
	if len(sent) > 1 {
		if slices.Sort(sent); !c.bag {
			sent = slices.Compact(sent)
		}
	}
	if len(sent) > 0 && int(sent[len(sent)-1]) >= c.Messages {
		return 0, false
	}
	var merged [64]uint32 // a field has no more bits
	n := 0
	for b := (1<<len(net) - 1) &^ gone; b != 0; b &= b - 1 {
		i := bits.TrailingZeros64(b)
		m := net[i]
		for ; len(sent) > 0 && sent[0] <= m; sent = sent[1:] {
			if sent[0] == m && c.bag {
				break // the first copy keeps its mark
			}
			if merged[n&63] = sent[0]; sent[0] < m {
				n++
			}
		}
		moved |= marks >> (i & 63) & 1 << (n & 63)
		merged[n&63] = m
		n++
	}
	if n+len(sent) > len(c.list.lows) {
		return 0, false
	}
	c.putList(k, append(merged[:n], sent...))
	return moved, true
}

// putList replaces the messages of a sparse key. They must be sorted, and fit.
func (c *Codec[K]) putList(k *K, net []uint32) {
	for i := 0; i < len(*k); i++ {
		(*k)[i] &^= c.MessageBits[i]
	}
	high, width, lows := uint64(0), c.list.low&63, c.list.lows[:len(net)]
	for i, m := range net {
		high |= 1 << ((uint64(m)>>width + uint64(i)) & 63)
		low := &lows[i]
		(*k)[low.Word] |= uint64(m) & low.Max << (low.Shift & 63)
	}
	(*k)[c.list.high.Word] |= high << c.list.high.Shift
}
