package search

import (
	"encoding/json"
	"fmt"
	"slices"
)

// Several processes can run one search together. They call user code in the same order, so all have
// the same tables, layouts, counts and results, and make the same decisions. But each process stores
// and expands only its own states, which are selected by their hash. The others are sent to their owners
// after each batch.
//
// So all processes must call the functions in this file in the same order. A search in one process
// uses them, too: it is a group with one member.

// Group connects the processes of a search. See explorer.Group.
type Group interface {
	Members() (all, self int)
	Exchange(to [][]byte) (from [][]byte, err error)
}

// Peers are the processes of a search, as one of them sees them.
type Peers struct {
	Members int // the number of processes
	Self    int // the index of this one
	group   Group
}

func newPeers(g Group) Peers {
	if g == nil {
		g = alone{}
	}
	members, self := g.Members()
	return Peers{members, self, g}
}

// alone is the group of a search in one process.
type alone struct{}

func (alone) Members() (all, self int)                        { return 1, 0 }
func (alone) Exchange(to [][]byte) (from [][]byte, err error) { return to, nil }

// LostError is the value of the panic that ends a search if an exchange fails.
type LostError struct{ Err error }

func (e *LostError) Error() string { return e.Err.Error() }
func (e *LostError) Unwrap() error { return e.Err }

// Exchange sends data to each process, and returns what each has sent to this one.
func (p Peers) Exchange(to [][]byte) (from [][]byte) {
	from, err := p.group.Exchange(to)
	if err != nil {
		panic(&LostError{err})
	}
	return from
}

// Broadcast sends the same data to all processes, and returns what each has sent.
func (p Peers) Broadcast(own []byte) (all [][]byte) {
	to := make([][]byte, p.Members)
	for i := range to {
		to[i] = own
	}
	return p.Exchange(to)
}

// Gather returns the values of all processes, in order.
func Gather[T any](p Peers, own T) []T {
	if p.Members == 1 {
		return []T{own}
	}
	text, err := json.Marshal(own)
	if err != nil {
		panic(err) // impossible: all types are plain
	}
	all := make([]T, p.Members)
	for i, text := range p.Broadcast(text) {
		if err := json.Unmarshal(text, &all[i]); err != nil {
			panic(&LostError{fmt.Errorf("process %d does not do the same as the others: %w", i+1, err)})
		}
	}
	return all
}

// Sum returns the sum of a number over all processes.
func (p Peers) Sum(own int64) (sum int64) {
	for _, n := range Gather(p, own) {
		sum += n
	}
	return sum
}

// Agree must be called after a check of the limits. It returns ErrCut if any process must end the
// search. All processes then give the reason of the first one that has one.
func (s *Search) Agree() error {
	own := ""
	if s.Cut != nil {
		own = s.Cut.Name
	}
	names := Gather(s.Peers, own)
	i := slices.IndexFunc(names, func(name string) bool { return name != "" })
	if i < 0 {
		return nil
	}
	if own != names[i] {
		s.cut(names[i])
	}
	return ErrCut
}
