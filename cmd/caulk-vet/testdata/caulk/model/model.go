// Package model stands in for caulk's.
package model

type Counter int

func Always(name string, check func() error) int { return 0 }

type ID int

type Message[M any] struct{ Body M }

type Action[S, M any] struct{}

type Actor[S, M any] interface{ Actions() []Action[S, M] }

type Accepter[S, M any] interface{ Accepts(S, Message[M]) bool }

type Halter[S any] interface{ Halted(S) bool }

type Incarnated interface{ AsksIncarnation() }

type Persister[S, M any] interface {
	Persist(S) S
	Restart(ID, []ID, int, S) (S, []Message[M])
}

type System struct{ Properties []Property }

func (s System) WithFaults() System     { return s }
func (s *System) AllowConcurrentCalls() {}
func (s *System) Check() error          { return nil }

type Property struct{}

func (p Property) When(func() bool) Property { return p }
