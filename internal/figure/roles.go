package figure

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/model"
)

// Agent is what a search knows about an agent. Its states have numbers from 0.
type Agent struct {
	States      int
	Local       func(state int) model.Local
	Starts      []int
	Transitions func(yield func(Transition))
}

// Transition is a move of an agent.
type Transition struct {
	From, To int
	Trigger  string   // "on Vote", or the name of an action or a fault
	Sends    []string // kinds of messages
	IsFault  bool
	Step     int // its number in the path to the violation, from 1, or 0
}

// rule contains the transitions between two phases that have one trigger.
type rule struct {
	sends   map[string]int // the number of transitions that send each kind
	count   int
	steps   []int
	isFault bool
}

// OfRoles returns a state machine for each role. The agents are those of the system, in order.
func OfRoles(sys *model.System, agents []Agent) Figure {
	f := Figure{Name: RolesName, Legend: "A box is a phase of a role, and stands for many states. It lists the moves that stay in the phase. " +
		"Ignored messages are left out. Orange arrow: only faults. Blue arrows and numbers in brackets: the moves of a violation."}
	members := map[string][]int{}
	for a, node := range sys.Agents {
		role := cmp.Or(node.Role(), model.StateName(node))
		members[role] = append(members[role], a)
	}
	for _, role := range slices.Sorted(maps.Keys(members)) {
		f.addRole(sys, role, members[role], agents)
	}
	return f
}

// phasesOf returns the phase of each state of some agents, and its source.
func phasesOf(sys *model.System, members []int, agents []Agent) (phases map[int][]string, source string) {
	all := sources{}
	for _, a := range members {
		for state := range agents[a].States {
			if l := agents[a].Local(state); outage(l) == "" {
				all.add(candidates(sys.Agents[a], l.State))
			}
		}
	}
	source = all.best()
	phases = map[int][]string{}
	for _, a := range members {
		for state := range agents[a].States {
			l := agents[a].Local(state)
			phases[a] = append(phases[a], cmp.Or(outage(l), candidates(sys.Agents[a], l.State)[source], "running"))
		}
	}
	return phases, source
}

func (f *Figure) addRole(sys *model.System, role string, members []int, agents []Agent) {
	phases, source := phasesOf(sys, members, agents)
	rules := map[[2]string]map[string]*rule{}
	starts, used := map[string]bool{}, map[string]bool{}
	for _, a := range members {
		for _, state := range agents[a].Starts {
			starts[phases[a][state]] = true
		}
		agents[a].Transitions(func(t Transition) {
			ends := [2]string{phases[a][t.From], phases[a][t.To]}
			isIdle := t.From == t.To && len(t.Sends) == 0
			if isIdle && t.Step == 0 {
				return
			}
			used[ends[0]], used[ends[1]] = true, true
			if rules[ends] == nil {
				rules[ends] = map[string]*rule{}
			}
			if rules[ends][t.Trigger] == nil {
				rules[ends][t.Trigger] = &rule{sends: map[string]int{}, isFault: t.IsFault}
			}
			rules[ends][t.Trigger].add(t)
		})
	}
	maps.Copy(used, starts)
	head := len(f.Boxes)
	about := Cell{Lines: []string{"phases " + cmp.Or(source, "not found: no field has few values")}}
	f.Boxes = append(f.Boxes, Box{Name: fmt.Sprintf("role%d", head), Title: "role " + role, Cells: []Cell{about}})
	names := slices.Sorted(maps.Keys(used))
	for i, from := range names {
		box := Box{Name: fmt.Sprintf("phase%d", head+1+i), Title: from}
		if starts[from] {
			f.Arrows = append(f.Arrows, Arrow{From: head, To: head + 1 + i, Lines: []string{"start"}})
		}
		for j, to := range names {
			lines, style := describe(rules[[2]string{from, to}])
			switch {
			case len(lines) == 0:
			case i == j:
				box.Cells = []Cell{{Lines: lines}}
			default:
				f.Arrows = append(f.Arrows, Arrow{From: head + 1 + i, To: head + 1 + j, Lines: lines, Style: style})
			}
		}
		f.Boxes = append(f.Boxes, box)
	}
}

func (r *rule) add(t Transition) {
	r.count++
	for _, kind := range slices.Compact(slices.Sorted(slices.Values(t.Sends))) {
		r.sends[kind]++
	}
	if t.Step > 0 {
		r.steps = append(r.steps, t.Step)
	}
}

// describe returns a line for each trigger between two phases, and the style of their arrow.
func describe(rules map[string]*rule) (lines []string, style Style) {
	style = Fault
	for _, trigger := range slices.Sorted(maps.Keys(rules)) {
		r, line := rules[trigger], trigger
		for _, kind := range slices.Sorted(maps.Keys(r.sends)) {
			if r.sends[kind] == r.count {
				line += ", sends " + kind
			} else {
				line += ", may send " + kind
			}
		}
		if len(r.steps) > 0 {
			line += " " + strings.ReplaceAll(fmt.Sprint(slices.Sorted(slices.Values(r.steps))), " ", ", ")
			style = Marked
		}
		if !r.isFault && style == Fault {
			style = Plain
		}
		lines = append(lines, line)
	}
	return lines, style
}
