package sweep

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/model"
)

// A set keeps its messages, apart from those of an agent to itself when it restarts. So a guard need not ask for a message that every
// start has, and it changes nothing to send a message again. That matters, because an agent often repeats its answer to an old request.
// Such a step would seem to produce an early message, and would tie all rounds together.

// dropCertain removes such labels and such sendings. It also removes the loss of messages that an agent never sends to itself.
func (w *sweep) dropCertain() {
	canLose := make([]bool, len(w.steps))
	for a, steps := range w.steps {
		id := model.ID(a + 1)
		canLose[a] = slices.Contains(w.links, link{id, id}) && slices.ContainsFunc(steps, func(s step) bool { return s.clears })
		for i := range steps {
			steps[i].clears = steps[i].clears && canLose[a]
		}
	}
	stays := func(m uint32) bool { return w.links[m].from != w.links[m].to || !canLose[w.links[m].to-1] }
	isCertain := func(m uint32) bool {
		return stays(m) && !slices.ContainsFunc(w.starts, func(f global.State) bool { return f.Net.Count(m) == 0 })
	}
	uncertain := w.remover(func(label list) bool { return slices.ContainsFunc(w.items[label], isCertain) })
	for a, steps := range w.steps {
		sent := w.sentBefore(a)
		for i := range steps {
			s := &steps[i]
			isRepeated := func(m uint32) bool { return stays(m) && contains(sent[s.from], m) }
			if slices.ContainsFunc(w.items[s.sends], isRepeated) {
				s.sends = w.of(slices.DeleteFunc(slices.Clone(w.items[s.sends]), isRepeated)...)
			}
			s.needs = uncertain(s.needs)
		}
	}
}

// sentBefore returns, by state, the sorted messages that an agent sends on each of its paths to that state.
func (w *sweep) sentBefore(agent int) [][]uint32 {
	sent := make([][]uint32, len(w.class[agent]))
	hasPath := make([]bool, len(sent))
	for _, f := range w.starts {
		hasPath[f.Agents[agent]] = true
	}
	for hasChanged := true; hasChanged; {
		hasChanged = false
		for _, s := range w.steps[agent] {
			w.spend(1 + len(sent[s.to]))
			isAvoided := func(m uint32) bool { return !contains(sent[s.from], m) && !contains(w.items[s.sends], m) }
			switch {
			case !hasPath[s.from]:
			case !hasPath[s.to]:
				sent[s.to] = slices.Concat(sent[s.from], w.items[s.sends])
				slices.Sort(sent[s.to])
				sent[s.to] = slices.Compact(sent[s.to])
				hasPath[s.to], hasChanged = true, true
			case slices.ContainsFunc(sent[s.to], isAvoided):
				sent[s.to] = slices.DeleteFunc(sent[s.to], isAvoided)
				hasChanged = true
			}
		}
	}
	return sent
}

func contains(sorted []uint32, item uint32) bool {
	_, isThere := slices.BinarySearch(sorted, item)
	return isThere
}
