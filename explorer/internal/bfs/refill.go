package bfs

import (
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/explorer/internal/store"
)

// copySpace copies all states to an empty space with another layout, after a change to
// each, which can be nil or remove messages. The old space must have been surveyed. The levels stay the same, and so do the states that have been expanded. The order
// within a level changes, because it depends on the hash. The old space cannot be searched afterwards.
//
// It returns search.ErrCut if an interrupt or the time limit ends it; the report is then made from the old space.
// That does not happen if there is a checkpoint to write, which needs the new one, and takes as long.
func copySpace(to, from *space, change func(*global.State)) error {
	to.Inherit(from.Legacy())
	from.release()
	sections := from.Levels.Sections()
	c := &copier{to: to, from: from, change: change, buffers: make([]stateBuffer, len(to.workers))}
	if change == nil {
		c.converter, c.converts = stateset.NewConverter(from.Layout, to.Layout)
	}
	addAll := func() { to.Levels.Rebuild(from.Levels.Depth(), func(i int) { c.copy(sections[i]) }) }
	rebuild := addAll
	if change == nil && to.Symmetry == nil { // no two states can become one
		rebuild = func() { to.Set.Fill(len(to.workers), addAll) }
	}
	if search.Gather(to.Peers, to.keeper != nil)[0] {
		rebuild()
	} else if ending := to.Pass(0, rebuild); ending != search.Completed {
		to.CutBy(ending)
		return search.ErrCut
	}
	to.Charge(search.Unpacked, int(to.States)*(len(to.Sys.Agents)+to.Layout.Words))
	to.Charge(search.CopiedLevel, narrowLevels(to.depth()))
	deferred := from.deferredStates()
	for i := 0; change != nil && i < len(deferred); i++ {
		change(&deferred[i])
	}
	to.deferAll(deferred)
	to.surveyed = len(to.Levels.All())
	return nil
}

// refilled is the number of states that are copied at a time.
const refilled = 1 << 16

// copier copies states from one space to another.
type copier struct {
	to, from *space
	change   func(*global.State) // or nil
	buffers  []stateBuffer       // by worker

	converter stateset.Converter
	converts  bool // the states need not be unpacked
}

type stateBuffer struct {
	global.State
	_ [128]byte // prevents false sharing with the next buffer
}

// copy adds the states in some ranges to the growing level.
func (c *copier) copy(ranges []stateset.Range) {
	to, from := c.to, c.from
	for batch := range to.portions(ranges, refilled) {
		const each = 32 // the work for a state
		if !to.Spend(each * int(to.Sum(int64(stateset.Total(batch))))) {
			return
		}
		stateset.Share(batch, len(to.workers), func(i int, part []stateset.Range) {
			f := &c.buffers[i].State
			from.Set.Each(part, func(k store.Key) {
				if c.converts {
					to.workers[i].PutConverted(c.converter, k, from.Set.Excluded(k))
					return
				}
				from.Unpack(k, f)
				if c.change != nil {
					c.change(f)
				}
				to.workers[i].Put(f, from.Set.Excluded(k))
			})
			to.workers[i].Out.Flush()
		})
		to.insert()
		to.trim()
	}
}

// put adds a state to the growing level, at the next call of insert.
func (s *space) put(f *global.State, inconsistent bool) { s.workers[0].Put(f, inconsistent) }

func (s *space) insert() {
	s.workers[0].Out.Flush()
	inconsistent := s.takeInconsistent()
	s.pool(&inconsistent)
	for i := range inconsistent.Len() {
		if k := inconsistent.At(i); s.owns(k) {
			s.Set.Exclude(k)
		}
	}
	s.distribute()
	s.Insert(len(s.workers), nil)
}

func (s *states) deferAll(states []global.State) {
	awake := make(store.Key, s.Layout.Words)
	for i := range states {
		s.deferred.Append(s.Pack(states[i]))
		s.deferred.Append(awake)
	}
}
