package store

import (
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/packed"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// Move is a move of a packed state.
type Move struct {
	local.Transition
	Agent, Message int  // the message of the move, or -1
	Observable     bool // the state of an agent or the observer changes
	Leaves         bool // see packed.Made
}

// Moves contains moves, and the state after each.
type Moves struct {
	List []Move
	Next stateset.Keys
}

// Truncate keeps the first n moves.
func (m *Moves) Truncate(n int) {
	m.List = m.List[:n]
	m.Next.Words = m.Next.Words[:n*m.Next.Width]
}

// Append appends a copy of move i of other moves.
func (m *Moves) Append(from *Moves, i int) {
	m.List = append(m.List, from.List[i])
	m.Next.Width = from.Next.Width
	m.Next.Append(from.Next.At(i))
}

// Lister lists the moves of packed states. Each goroutine needs its own.
type Lister interface {
	// List replaces moves by those of a state; see packed.Expander.Moves.
	List(k Key, moves *Moves) (known bool)

	// HasDelivery reports whether a state certainly has a move with a message. It is much faster than List.
	HasDelivery(k Key) bool
}

type lister[K stateset.Words] struct {
	x     *packed.Expander[K]
	moves *Moves
	add   func(m *packed.Made[K])
}

func (s *sized[K]) NewLister() Lister {
	l := &lister[K]{x: s.judge.NewExpander(nil)}
	l.add = func(m *packed.Made[K]) {
		l.moves.List = append(l.moves.List, Move{m.Transition, m.Agent, m.Message, m.Observable, m.Leaves})
		words := l.moves.Next.Words
		for i := 0; i < len(m.Next); i++ { // faster than a call of memmove
			words = append(words, m.Next[i])
		}
		l.moves.Next.Words = words
	}
	return l
}

func (l *lister[K]) List(key Key, moves *Moves) (known bool) {
	k := stateset.WordsOf[K](key)
	moves.Next.Width = len(*k)
	moves.Truncate(0)
	l.moves = moves
	return l.x.Moves(k, l.add)
}

func (l *lister[K]) HasDelivery(k Key) bool { return l.x.HasDelivery(stateset.WordsOf[K](k)) }
