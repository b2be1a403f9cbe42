package stateset

import "slices"

// Range is a range of states of one partition.
type Range struct {
	Part       uint32 // the partition, from 0 to Partitions-1
	start, end uint32
}

// Len returns the number of states in the range.
func (r Range) Len() int { return int(r.end - r.start) }

// Levels orders the states of a set by their distance from the start, and within a level by
// discovery. While one level is expanded, the next one grows.
type Levels struct {
	ranges []Range
	starts []int  // the first range of each level; the last level is growing
	taken  int    // the ranges before this one have been taken
	offset uint32 // and this number of states of this range
}

// Advance completes the growing level, so that it can be expanded.
func (l *Levels) Advance() { l.starts = append(l.starts, len(l.ranges)) }

// Depth returns the level being expanded, or -1 before the first.
func (l *Levels) Depth() int { return len(l.starts) - 2 }

// Take returns the next states of the level being expanded, at most this number. At its end, it
// returns none.
func (l *Levels) Take(most int) []Range {
	var batch []Range
	for end := l.starts[len(l.starts)-1]; most > 0 && l.taken < end; {
		r := l.ranges[l.taken]
		r.start += l.offset
		if r.Len() > most {
			r.end = r.start + uint32(most)
			l.offset += uint32(most)
		} else {
			l.taken, l.offset = l.taken+1, 0
		}
		most -= r.Len()
		batch = append(batch, r)
	}
	return batch
}

// MarkTaken marks all states added so far as taken.
func (l *Levels) MarkTaken() { l.taken, l.offset = len(l.ranges), 0 }

// Level returns the states of a level.
func (l *Levels) Level(d int) []Range {
	if d+1 < len(l.starts) {
		return l.ranges[l.starts[d]:l.starts[d+1]]
	}
	return l.ranges[l.starts[d]:]
}

// Split returns the taken and the remaining states of the level being expanded.
func (l *Levels) Split() (taken, left []Range) {
	level := l.Level(l.Depth())
	n := int(l.offset) + Total(l.ranges[l.starts[l.Depth()]:l.taken])
	return Cut(level, 0, n), Cut(level, n, Total(level))
}

// Sections returns all states: each expanded level, the taken and the remaining states of the level being
// expanded, if there is one, and the growing level.
func (l *Levels) Sections() (sections [][]Range) {
	for d := range l.Depth() {
		sections = append(sections, l.Level(d))
	}
	if l.Depth() >= 0 {
		taken, left := l.Split()
		sections = append(sections, taken, left)
	}
	return append(sections, l.Growing())
}

// Rebuild is the inverse of Sections. l must be empty, and depth is the Depth of the original. It calls
// add for each section in order, which must add the states of that section.
func (l *Levels) Rebuild(depth int, add func(section int)) {
	i := 0
	for ; depth >= 0 && i <= depth+1; i++ {
		add(i)
		if i == depth {
			l.MarkTaken()
		} else {
			l.Advance()
		}
	}
	add(i)
}

// All returns all states.
func (l *Levels) All() []Range { return l.ranges }

// Left returns the number of remaining states of the level being expanded.
func (l *Levels) Left() int {
	if l.Depth() < 0 {
		return 0
	}
	return Total(l.ranges[l.taken:l.starts[len(l.starts)-1]]) - int(l.offset)
}

// Growing returns the growing level.
func (l *Levels) Growing() []Range { return l.ranges[l.starts[len(l.starts)-1]:] }

// Cut returns the states with indexes in [from, to). The result can share its memory with the ranges.
func Cut(ranges []Range, from, to int) []Range {
	if from == 0 && to >= Total(ranges) {
		return slices.Clip(ranges)
	}
	var part []Range
	at := 0
	for _, r := range ranges {
		lo, hi := max(from-at, 0), min(to-at, r.Len())
		if lo < hi {
			part = append(part, Range{r.Part, r.start + uint32(lo), r.start + uint32(hi)})
		}
		at += r.Len()
	}
	return part
}

// Total returns the number of states in the ranges.
func Total(ranges []Range) int {
	n := 0
	for _, r := range ranges {
		n += r.Len()
	}
	return n
}
