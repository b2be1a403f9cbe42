package rows

import "slices"

// Versions counts the writes to rows, so that a transaction notices those that leave a value as it
// was. Counters multiply the states of a search, so they start with the first snapshot.
type Versions struct {
	Counting bool
	Writes   []ID // sorted, with a row once for each write
}

// Add counts a write.
func (v *Versions) Add(row ID) {
	if v.Counting {
		v.Writes = append(v.Writes, row)
		slices.Sort(v.Writes)
	}
}

// Of returns the number of writes to a row.
func (v Versions) Of(row ID) (n int) {
	for _, written := range v.Writes {
		if written == row {
			n++
		}
	}
	return n
}
