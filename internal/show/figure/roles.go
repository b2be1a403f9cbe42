package figure

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Agent is what a search knows about an agent. Its states have numbers from 0.
type Agent struct {
	Local       func(state int) model.Local
	Starts      []int
	Transitions iter.Seq[Transition] // those that the search has made, in any order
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
	f := Figure{Name: RolesName}
	members := map[string][]int{}
	for a, node := range sys.Agents {
		role := cmp.Or(node.Role(), model.StateName(node))
		members[role] = append(members[role], a)
	}
	for _, role := range slices.Sorted(maps.Keys(members)) {
		f.addRole(sys, role, members[role], agents)
	}
	f.Legend = "A box is a phase, and lists the moves that stay in it. Ignored messages are left out."
	if f.has(Fault) {
		f.Legend += " Orange: only faults."
	}
	if slices.ContainsFunc(agents, Agent.isOnPath) {
		f.Legend += " Blue: the moves of the violation, with their numbers."
	}
	return f
}

// RolesOfReplay returns the state machines that the moves of one path make.
func RolesOfReplay(sys *model.System, o trace.Outcome) Figure {
	if o.Start.IsZero() {
		return Figure{Name: RolesName}
	}
	agents := make([]Agent, len(sys.Agents))
	for a, id := range sys.Population() {
		var moves []Transition
		last := 0 // a state has the number of the moves before it
		for i, made := range o.Made {
			m := made.Move
			if m.To != id || m.Kind.Handler() == "" || made.Next.IsZero() {
				continue
			}
			t := Transition{From: last, To: i + 1, Trigger: Trigger(m.Kind, model.MessageKind(m.Body), m.Action), IsFault: m.Kind.Fault(), Step: i + 1}
			for _, sent := range o.Stepper.Messages(made.Sent) {
				t.Sends = append(t.Sends, model.MessageKind(sent.Body))
			}
			moves = append(moves, t)
			last = t.To
		}
		agents[a] = Agent{Local: func(state int) model.Local { return o.Stepper.Local(o.State(state), id) }, Starts: []int{0}, Transitions: slices.Values(moves)}
	}
	f := OfRoles(sys, agents)
	f.Legend = "Only the moves of one path are drawn, with their numbers. A box is a phase, and lists the moves that stay in it."
	return f
}

// Trigger returns Transition.Trigger for a move, given the kind of its message or the name of its action.
func Trigger(kind model.MoveKind, message, action string) string {
	switch kind {
	case model.Deliver:
		return "on " + message
	case model.Act:
		return action
	}
	return strings.ToLower(kind.String())
}

// isOnPath reports whether the agent makes a move of the violation.
func (a Agent) isOnPath() bool {
	for t := range a.Transitions {
		if t.Step > 0 {
			return true
		}
	}
	return false
}

func (f *Figure) addRole(sys *model.System, role string, members []int, agents []Agent) {
	phases := phasesOf(sys, members, agents)
	rules := map[[2]string]map[string]*rule{}
	starts, used := map[string]bool{}, map[string]bool{}
	for _, a := range members {
		for _, state := range agents[a].Starts {
			starts[phases.of(a, state)] = true
		}
		for t := range agents[a].Transitions {
			ends := [2]string{phases.of(a, t.From), phases.of(a, t.To)}
			used[ends[0]], used[ends[1]] = true, true
			if rules[ends] == nil {
				rules[ends] = map[string]*rule{}
			}
			if rules[ends][t.Trigger] == nil {
				rules[ends][t.Trigger] = &rule{sends: map[string]int{}, isFault: t.IsFault}
			}
			rules[ends][t.Trigger].add(t)
		}
	}
	maps.Copy(used, starts)
	head := len(f.Boxes)
	about := Cell{Lines: []string{"phases " + phases.source.text}}
	f.Boxes = append(f.Boxes, Box{Name: fmt.Sprintf("role%d", head), Title: "role " + role, Cells: []Cell{about}, IsHeading: true})
	names := slices.Sorted(maps.Keys(used))
	for i, from := range names {
		box := Box{Name: fmt.Sprintf("phase%d", head+1+i), Title: from}
		if starts[from] {
			f.Arrows = append(f.Arrows, Arrow{From: head, To: head + 1 + i, Lines: []string{"start"}})
		}
		for j, to := range names {
			marked, others, style := describe(rules[[2]string{from, to}])
			switch lines := slices.Concat(marked, others); {
			case len(lines) == 0:
			case i == j:
				box.Cells = slices.DeleteFunc([]Cell{{Lines: marked, IsMarked: true}, {Lines: others}}, func(c Cell) bool { return c.Lines == nil })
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

// sendsText returns what all transitions send, and then what only some do.
func (r *rule) sendsText() (text string) {
	var all, some []string
	for _, kind := range slices.Sorted(maps.Keys(r.sends)) {
		if r.sends[kind] == r.count {
			all = append(all, kind)
		} else {
			some = append(some, kind)
		}
	}
	if len(all) > 0 {
		text += ", sends " + printable.Enumerate(all, "and")
	}
	if len(some) > 0 {
		text += ", may send " + printable.Enumerate(some, "or")
	}
	return text
}

// describe returns a line for each trigger between two phases, those of the violation apart, and the style of their arrow.
func describe(rules map[string]*rule) (marked, others []string, style Style) {
	style = Fault
	for _, trigger := range slices.Sorted(maps.Keys(rules)) {
		r := rules[trigger]
		line := trigger + r.sendsText()
		if len(r.steps) > 0 {
			marked = append(marked, line+" "+strings.ReplaceAll(fmt.Sprint(slices.Sorted(slices.Values(r.steps))), " ", ", "))
			style = Marked
			continue
		}
		if !r.isFault && style == Fault {
			style = Plain
		}
		others = append(others, line)
	}
	return marked, others, style
}
