package direct

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/algos/raft"
	"github.com/caulk-go/caulk/model"
)

// relay passes a message on to the next agent, up to agent 3. Agent 1 begins.
type relay struct{}

func (relay) Fresh(self model.ID, _ []model.ID, _ int) (bool, []model.Message[int]) {
	if self == 1 {
		return false, []model.Message[int]{{To: 2}, {To: 4}}
	}
	return false, nil
}

func (relay) Receive(_ bool, m model.Message[int]) (bool, []model.Message[int]) {
	if m.To == 2 {
		return true, model.Send(3, 0)
	}
	return true, nil
}

// The message to agent 2 is relayed to agent 3. The message to agent 4 is independent of both deliveries.
func TestTheArchiveHasTheCheapestPastOfEachPair(t *testing.T) {
	sys := model.System{Agents: slices.Repeat([]model.Node{model.Of(relay{})}, 4)}
	var got [][]model.ID
	walk(t, &sys, Options{}, 2000, func(w *Walker) {
		got = nil
		for _, e := range w.archive.entries {
			var receivers []model.ID
			for _, move := range e.events {
				receivers = append(receivers, move.source().to)
			}
			got = append(got, receivers)
		}
	})
	for _, want := range [][]model.ID{{2}, {4}, {2, 3}, {2, 4}, {4, 2}} {
		if !slices.ContainsFunc(got, func(past []model.ID) bool { return slices.Equal(past, want) }) {
			t.Errorf("no past has the receivers %v: %v", want, got)
		}
	}
}

func TestTheArchiveKeepsItsLimit(t *testing.T) {
	const limit = 15_000
	sys, err := raft.Algorithms()[0].System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	largest := map[int]int{}
	for _, bytes := range []int{limit, 100 * limit} {
		hasEnded := false
		walk(t, &sys, Options{ArchiveBytes: bytes}, 5000, func(w *Walker) {
			if hasEnded { // a walk has just begun
				largest[bytes] = max(largest[bytes], w.archive.limitedBytes())
			}
			hasEnded = w.Status != Walking
		})
	}
	if largest[limit] > limit || largest[100*limit] < 2*limit {
		t.Errorf("by their limits, the archives have had %v bytes", largest)
	}
}

func TestAnArchiveWithoutPastsTakesNoMemory(t *testing.T) {
	sys, err := raft.Algorithms()[0].System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	var last *Walker
	walk(t, &sys, Options{}, 5000, func(w *Walker) { last = w })
	for len(last.archive.entries) > 0 {
		last.remove(last.archive.entries[0])
	}
	if bytes := last.archive.limitedBytes(); bytes != 0 {
		t.Errorf("it still has %d bytes", bytes)
	}
}
