package stateset

import "math/bits"

// Codec packs states into keys of one size.
type Codec[K Words] struct {
	*Layout
	MessageBits K // the bits that represent the messages in flight
	NetworkBits K // MessageBits, the counters of copies, and the queues
	Counted     K // dense: the bits of messages with a counter
	Counters    K // dense: the bits of these counters

	messageAt []uint32 // dense: the message of each bit
}

// NewCodec returns the codec of a layout. The extra components from index queues on are queues.
func NewCodec[K Words](l *Layout, queues int) *Codec[K] {
	c := &Codec[K]{Layout: l}
	if l.Sparse() {
		c.MessageBits[l.list.high.Word] |= l.list.high.Mask()
		for _, f := range l.list.lows {
			c.MessageBits[f.Word] |= f.Mask()
		}
	} else {
		var k K
		c.messageAt = make([]uint32, len(k)*64)
		for m, f := range l.copies {
			if f.Max > 0 {
				SetBit(&c.Counted, l.bits[m])
				c.Counters[f.Word] |= f.Mask()
			}
		}
	}
	c.NetworkBits = c.Counters
	for _, f := range c.Extra[min(queues, len(c.Extra)):] {
		c.NetworkBits[f.Word] |= f.Mask()
	}
	c.learned(0)
	return c
}

// Learn adds new messages, up to this number of messages.
func (c *Codec[K]) Learn(messages int) {
	from := c.Messages
	c.Layout.Learn(messages)
	c.learned(from)
}

func (c *Codec[K]) learned(from int) {
	for m := from; m < len(c.bits); m++ {
		c.messageAt[c.bits[m]] = uint32(m)
		SetBit(&c.MessageBits, c.bits[m])
	}
	c.NetworkBits = Or(&c.NetworkBits, &c.MessageBits)
}

// Bit returns the bit of a message in a dense layout.
func (c *Codec[K]) Bit(m uint32) int { return c.bits[m] }

// MessageMask returns all bits of a message in a dense layout, including its counter.
func (c *Codec[K]) MessageMask(m uint32) (mask K) {
	SetBit(&mask, c.bits[m])
	mask[c.copies[m].Word] |= c.copies[m].Mask()
	return mask
}

// Unpack unpacks a state, and reuses the slices of scratch.
func (c *Codec[K]) Unpack(k *K, scratch *State) {
	c.UnpackFields(k, scratch)
	c.UnpackNet(k, scratch)
}

// UnpackFields is Unpack for all but State.Net.
func (c *Codec[K]) UnpackFields(k *K, scratch *State) {
	scratch.Agents = getAll(k, c.Agents, scratch.Agents[:0])
	scratch.Extra = getAll(k, c.Extra, scratch.Extra[:0])
}

func getAll[K Words](k *K, fields []Field, numbers []uint32) []uint32 {
	for _, f := range fields {
		numbers = append(numbers, Get(k, f))
	}
	return numbers
}

// UnpackNet is Unpack for State.Net.
func (c *Codec[K]) UnpackNet(k *K, scratch *State) {
	scratch.Net = scratch.Net[:0]
	if c.Sparse() {
		var list [64]uint32 // a sparse layout has no room for more
		scratch.Net = scratch.Net.AppendList(c.InFlight(k, list[:0]))
		return
	}
	net := scratch.Net
	for i := 0; i < len(*k); i++ {
		for b := (*k)[i] & c.MessageBits[i]; b != 0; b &= b - 1 {
			m := c.messageAt[i<<6|bits.TrailingZeros64(b)]
			copies := CopiesOf(m, 1)
			if c.Counted[i]&b&-b != 0 {
				copies += Copies(Get(k, c.copies[m]))
			}
			net = append(net, copies)
		}
	}
	scratch.Net = net
}

// Pack packs a state. ok is false if the layout is too small.
func (c *Codec[K]) Pack(s State) (k K, ok bool) {
	for a, state := range s.Agents {
		if uint64(state) > c.Agents[a].Max {
			return k, false
		}
		Put(&k, c.Agents[a], state)
	}
	for i, v := range trim(s.Extra) {
		if i >= len(c.Extra) || uint64(v) > c.Extra[i].Max {
			return k, false
		}
		Put(&k, c.Extra[i], v)
	}
	if c.Sparse() {
		if s.Net.Total() > c.MostInFlight() {
			return k, false
		}
		var list [64]uint32
		c.putList(&k, s.Net.List(list[:0]))
		return k, true
	}
	for _, copies := range s.Net {
		m, more := copies.Message(), copies.Count()-1
		SetBit(&k, c.bits[m])
		if more == 0 || !c.bag {
			continue
		}
		if uint64(more) > c.copies[m].Max {
			return k, false
		}
		Put(&k, c.copies[m], uint32(more))
	}
	return k, true
}

// Add adds a copy of a message to a dense key. ok is false if its counter is too small. If copies
// do not count, a message in flight does not change.
func (c *Codec[K]) Add(k *K, m uint32) (ok bool) {
	b := c.bits[m]
	if !HasBit(k, b) {
		SetBit(k, b)
		return true
	}
	if !c.bag {
		return true
	}
	f := c.copies[m]
	n := Get(k, f)
	if uint64(n) == f.Max {
		return false
	}
	Put(k, f, n+1)
	return true
}

// Take removes one copy of a message from a dense key.
func (c *Codec[K]) Take(k *K, m uint32) {
	if f := &c.copies[m]; (*k)[f.Word]&f.Mask() != 0 {
		(*k)[f.Word] -= 1 << f.Shift
	} else {
		ClearBit(k, c.bits[m])
	}
}
