package bfs

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/explorer/internal/store"
)

// onePartition has all states in its first partition.
type onePartition struct{ store.Numbers }

func (onePartition) Locate(i uint32) (p int, index uint32) { return 0, i }

func TestEdgeTable(t *testing.T) {
	const few, many = 1 << 10, 1<<31 - 3
	for _, states := range []int{few, many} {
		last := uint32(states - 1)
		want := map[uint32][]edge{1: {{to: last, set: few}, {to: 1, set: 3, isPostponed: true}}, 2: {}, 5: {{to: 0}}}
		table := &edgeTable{targetBits: stateset.BitsFor(states), isWide: states == many}
		f := filler{table: table, statuses: slices.Repeat([]status{isTaken | isDoubtful | isPending}, 8)}
		f.add(1, want[1])
		f.add(2, want[2])
		f.add(3, []edge{{to: 1}, {to: stateset.NotFound}})
		f.add(5, want[5])
		table.parts[0] = f.part
		for n := range uint32(8) {
			got, isStored := table.get(onePartition{}, n, nil)
			if isStored != (want[n] != nil) || !slices.Equal(got, want[n]) {
				t.Errorf("state %d of %d has the edges %v (%t), and not %v", n, states, got, isStored, want[n])
			}
		}
		if f.statuses[3] != 0 || f.statuses[5] != isTaken|isPending {
			t.Errorf("the statuses are %v", f.statuses)
		}
	}
}
