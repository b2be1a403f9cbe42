package stateset

// Converter packs keys again for a larger layout, without unpacking them: it moves runs of bits. Without it, the model "dbft" of
// bench/users takes 1.2 times as long.
type Converter []run

// run is a sequence of bits that are adjacent in both layouts.
type run struct{ from, to Field }

// NewConverter returns the converter between two layouts of the same system. The second must hold all states of the first.
// ok is false if they list their messages differently.
func NewConverter(from, to *Layout) (c Converter, ok bool) {
	if from.Sparse() != to.Sparse() || from.list.low != to.list.low {
		return nil, false
	}
	c.addAll(from.Agents, to.Agents)
	c.addAll(from.Extra, to.Extra)
	c.add(from.list.high, to.list.high)
	c.addAll(from.list.lows, to.list.lows)
	c.addAll(from.copies, to.copies)
	for m, b := range from.bits {
		c.add(bitField(b), bitField(to.bits[m]))
	}
	return c, true
}

func bitField(b int) Field { return Field{Word: b >> 6, Shift: uint(b & 63), Max: 1} }

// addAll adds the fields that both layouts have. The others are 0 in all states.
func (c *Converter) addAll(from, to []Field) {
	for i := range min(len(from), len(to)) {
		c.add(from[i], to[i])
	}
}

// add adds a field. If it becomes narrower, its high bits are 0 in all states.
func (c *Converter) add(from, to Field) {
	from.Max = min(from.Max, to.Max)
	if from.Max == 0 {
		return
	}
	if n := len(*c); n > 0 {
		last := &(*c)[n-1]
		width := uint(last.from.Width())
		follows := func(f, g Field) bool { return f.Word == g.Word && f.Shift == g.Shift+width }
		if follows(from, last.from) && follows(to, last.to) {
			last.from.Max |= from.Max << width
			return
		}
	}
	*c = append(*c, run{from, to})
}

// Convert sets the bits of a key, which must be zero, to the state of another.
func (c Converter) Convert(to, from Key) {
	for i := range c {
		r := &c[i]
		to[r.to.Word] |= from[r.from.Word] >> (r.from.Shift & 63) & r.from.Max << (r.to.Shift & 63)
	}
}
