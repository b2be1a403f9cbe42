package store

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/judge"
	"github.com/caulk-go/caulk/explorer/internal/packed"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/reduce"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// sized implements Sized for keys of one size.
type sized[K stateset.Words] struct {
	sys      global.System
	checker  *property.Checker
	set      *stateset.Set[K]
	rel      *packed.Relation[K]
	judge    *judge.Judge[K]
	outboxes []*stateset.Outbox[K]

	// Buffers of EvaluateInParallel.
	keys    []K
	answers []*property.Answer
	results []uint8
}

func newSized[K stateset.Words](sys global.System, c *property.Checker, l *stateset.Layout, dead *reduce.Dead) *Store {
	s := &sized[K]{sys: sys, checker: c, set: stateset.New[K](), rel: packed.NewRelation[K](sys, l, dead)}
	s.judge = judge.New(sys, c, s.rel)
	return &Store{Sized: s, Layout: l, Levels: &s.set.Levels, Set: s.set, Relation: s.rel}
}

func (s *sized[K]) pack(f global.State) K {
	k, ok := s.rel.Codec.Pack(f)
	if !ok {
		panic("store: a layout does not hold a state that it was made for")
	}
	return k
}

func (s *sized[K]) Pack(f global.State) Key {
	k := s.pack(f)
	return stateset.KeyOf(&k)
}

func (s *sized[K]) CanPack(f global.State) bool {
	_, ok := s.rel.Codec.Pack(f)
	return ok
}

func (s *sized[K]) Unpack(k Key, f *global.State) { s.rel.Codec.Unpack(stateset.WordsOf[K](k), f) }

func (s *sized[K]) CountInFlight(key Key) (n int, ok bool) {
	k, c := stateset.WordsOf[K](key), s.rel.Codec
	if c.Sparse() || stateset.Intersects(k, &c.Counted) {
		return 0, false
	}
	return stateset.CountBits(k, &c.MessageBits), true
}

func (s *sized[K]) IsHalted(k Key) bool {
	return s.sys.AnyHalted && s.rel.Halted(stateset.WordsOf[K](k))
}

func (s *sized[K]) Owner(k Key, processes int) int {
	return stateset.Owner(stateset.WordsOf[K](k), processes)
}

func (s *sized[K]) Freeze(frozen bool) { s.judge.Frozen = frozen }

func (s *sized[K]) Evaluate(i int, k Key) property.Answer {
	return s.judge.Evaluate(i, stateset.WordsOf[K](k))
}

func (s *sized[K]) Step(i int, k, next Key) property.Answer {
	return s.judge.Step(i, stateset.WordsOf[K](k), stateset.WordsOf[K](next))
}

func (s *sized[K]) Within(k Key) property.Answer { return s.judge.Within(stateset.WordsOf[K](k)) }

func (s *sized[K]) Legacy() judge.Legacy { return s.judge.Legacy() }

func (s *sized[K]) Inherit(l judge.Legacy) { s.judge.Inherit(l) }

func (s *sized[K]) Recall(i int, states stateset.Range, answers []uint8) {
	var doubts [group]property.Doubts
	s.set.EachRun([]stateset.Range{states}, func(run, _ []K) {
		for keys := range slices.Chunk(run, group) {
			if s.checker.Parts.Has(i) {
				s.judge.Doubt(keys, doubts[:])
			}
			s.judge.Recall(i, keys, doubts[:], answers)
			answers = answers[len(keys):]
		}
	})
}

func (s *sized[K]) UnpackFields(k Key, f *global.State) {
	s.rel.Codec.UnpackFields(stateset.WordsOf[K](k), f)
}

func (s *sized[K]) LearnedAt(agent int, state uint32) { packed.LearnedAt(s.rel, agent, state) }

func (s *sized[K]) Update() {
	s.rel.Update()
	s.judge.Learned()
}

func (s *sized[K]) NewOutbox() Outbox {
	o := &stateset.Outbox[K]{}
	s.outboxes = append(s.outboxes, o)
	return o
}

func (s *sized[K]) Insert(goroutines int, visit func(int, stateset.Range)) int64 {
	return s.set.Insert(s.outboxes, goroutines, visit)
}

func (s *sized[K]) Number() Numbers { return s.set.Number() }

func (s *sized[K]) Need(fresh, states int64) int64 {
	return s.set.Need(fresh) + s.judge.Need(fresh, states)
}

func (s *sized[K]) ReleaseOutboxes() {
	s.outboxes = nil
	s.set.KeepSleepSets(false)
}

func (s *sized[K]) Release() {
	s.judge, s.outboxes = nil, nil
	s.keys, s.answers = nil, nil
	s.set.Release()
}
