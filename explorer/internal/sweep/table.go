package sweep

import (
	"cmp"
	"unsafe"

	"github.com/caulk-go/caulk/model"
)

// table contains all steps that can still happen, and maybe more. States and messages have their numbers in local.Table.
type table struct {
	keepsStates bool // see Options.NoMerging

	*lists
	steps [][]step // by agent
	links []link   // by message

	// class contains, by agent and state, a number that is equal only for states which no property can tell apart. The last state of
	// each agent is the one after a failure. It has a class of its own, and no steps.
	class [][]uint32
}

// link contains the agents of a message. from is 0 if its sender makes no difference.
type link struct{ from, to model.ID }

// step is a local transition, or several in a row.
type step struct {
	from, to uint32
	needs    list // a guard
	effect
}

// effect is what a step does, apart from changing the state of its agent.
type effect struct {
	sends  list
	marks  list   // see mark
	cost   uint16 // an index in sweep.costs
	clears bool   // the messages of the agent to itself are lost, before it sends any
}

func newTable(agents int, poll func(work int)) *table {
	return &table{lists: newLists(poll), steps: make([][]step, agents)}
}

// onlyTakes reports whether the effect adds nothing. A state after it is covered by the same state without it.
func (e effect) onlyTakes() bool { return e.sends == 0 && e.marks == 0 }

// compareButNeeds orders steps by all but their guards, first by the state before them.
func compareButNeeds(x, y step) int {
	if x.from != y.from {
		return cmp.Compare(x.from, y.from)
	}
	if x.clears != y.clears {
		if x.clears {
			return 1
		}
		return -1
	}
	return cmp.Or(cmp.Compare(x.to, y.to), cmp.Compare(x.sends, y.sends), cmp.Compare(x.marks, y.marks), cmp.Compare(x.cost, y.cost))
}

func (t *table) size() (steps int) {
	for _, own := range t.steps {
		steps += len(own)
	}
	return steps
}

// bytes estimates the memory of the table.
func (t *table) bytes() int64 {
	const ofList = 96
	return int64(t.size())*int64(unsafe.Sizeof(step{})) + int64(len(t.items))*ofList
}

// update calls a function for each step.
func (t *table) update(change func(s *step)) {
	for _, steps := range t.steps {
		for i := range steps {
			t.spend(1)
			change(&steps[i])
		}
	}
}

// presence marks local states, by agent, and messages.
type presence struct {
	states   [][]bool
	messages []bool
}

func (t *table) nothing() presence {
	p := presence{messages: make([]bool, len(t.links))}
	for _, classes := range t.class {
		t.spend(len(classes))
		p.states = append(p.states, make([]bool, len(classes)))
	}
	return p
}
