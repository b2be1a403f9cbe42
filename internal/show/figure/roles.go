package figure

import (
	"fmt"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/model"
)

// Agent is what a search knows about an agent. Its states have numbers from 0.
type Agent struct {
	Role        string
	Local       func(state int) story.Local
	Starts      []Transition         // only their To and Sends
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

// longestName limits users' names of roles, phases, actions and messages, in characters.
const longestName = 60

// rule contains the transitions between two phases that have one trigger.
type rule struct {
	sends   map[string]int // the number of transitions that send each kind
	count   int
	steps   []int
	isFault bool
}

// OfRoles returns a state machine for each role. The agents are those of a system, in order, and the setting is as in a story.
func OfRoles(setting string, agents []Agent) Figure {
	f := Figure{Name: RolesName}
	members := map[string][]int{}
	for a, agent := range agents {
		members[agent.Role] = append(members[agent.Role], a)
	}
	for _, role := range slices.Sorted(maps.Keys(members)) {
		f.addRole(role, members[role], agents)
	}
	f.Legend = "A box is a phase, and lists the moves that stay in it. Ignored messages are left out."
	if f.has(Fault) {
		f.Legend += " Orange: only faults."
	}
	if slices.ContainsFunc(agents, Agent.isOnPath) {
		f.Legend += " Blue: the moves of the violation, with their numbers."
	}
	f.Setting = "Another setting can have other moves."
	if setting != "" {
		f.Setting += " This one is " + setting
	}
	return f
}

// RolesOfPath returns the state machines that the steps of one story make.
func RolesOfPath(s *story.Story) Figure {
	if s.Start == nil {
		return Figure{Name: RolesName}
	}
	// The state of an agent has the number of its own steps before it.
	locals, moves := make([][]story.Local, len(s.Agents)), make([][]Transition, len(s.Agents))
	for n, states := range s.States() {
		if n == 0 {
			for a := range locals {
				locals[a] = []story.Local{states[a+1]}
			}
			continue
		}
		step := s.Step(n)
		kind, isKnown := engine.Named(model.MoveKinds(), step.Kind)
		if !isKnown || kind.Handler() == "" || step.Panics || step.Agent == 0 {
			continue
		}
		a := step.Agent - 1
		from := len(moves[a])
		locals[a] = append(locals[a], states[step.Agent])
		moves[a] = append(moves[a], Transition{From: from, To: from + 1, Trigger: Trigger(kind, step.Receives, step.Action), Sends: step.Sends, IsFault: step.Fault, Step: n})
	}
	agents := make([]Agent, len(s.Agents))
	for a, agent := range s.Agents {
		local := func(state int) story.Local { return locals[a][state] }
		agents[a] = Agent{Role: agent.Role, Local: local, Starts: []Transition{{}}, Transitions: slices.Values(moves[a])}
	}
	for _, m := range s.Messages {
		if start := &agents[m.From-1].Starts[0]; m.Sent == 0 {
			start.Sends = append(start.Sends, m.Kind)
		}
	}
	f := OfRoles(s.Setting, agents)
	f.Legend = "Only the moves of one path are drawn, with their numbers. A box is a phase, and lists the moves that stay in it."
	return f
}

// Trigger returns Transition.Trigger for a move, given the kind of its message or the name of its action.
func Trigger(kind model.MoveKind, message, action string) string {
	switch kind {
	case model.Deliver:
		return "on " + message
	case model.Notice:
		return "on a break"
	case model.Act:
		return model.Move{Kind: kind, Action: action}.Does()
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

func (f *Figure) addRole(role string, members []int, agents []Agent) {
	phases := phasesOf(members, agents)
	rules := map[[2]string]map[string]*rule{}
	starts, used := map[string]*rule{}, map[string]bool{}
	for _, a := range members {
		for _, t := range agents[a].Starts {
			phase := phases.of(a, t.To)
			used[phase] = true
			if starts[phase] == nil {
				starts[phase] = &rule{sends: map[string]int{}}
			}
			starts[phase].add(t)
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
	head := len(f.Boxes)
	about := Cell{Lines: []string{"phases " + printable.Shorten(phases.source.text, 2*longestName)}}
	f.Boxes = append(f.Boxes, Box{Name: fmt.Sprintf("role%d", head), Title: "role " + printable.Shorten(role, longestName), Cells: []Cell{about}, IsHeading: true})
	names := slices.Sorted(maps.Keys(used))
	for i, from := range names {
		box := Box{Name: fmt.Sprintf("phase%d", head+1+i), Title: printable.Shorten(from, longestName)}
		if start := starts[from]; start != nil {
			f.Arrows = append(f.Arrows, Arrow{From: head, To: head + 1 + i, Lines: []string{"start" + start.sendsText()}})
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
			all = append(all, printable.Shorten(kind, longestName))
		} else {
			some = append(some, printable.Shorten(kind, longestName))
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

// stepsText returns the numbers of the moves on the path: "[1, 4]". Of very many, it leaves out the middle.
func (r *rule) stepsText() string {
	const atEachEnd = 20
	var numbers []string
	for _, step := range slices.Sorted(slices.Values(r.steps)) {
		numbers = append(numbers, strconv.Itoa(step))
	}
	if len(numbers) > 2*atEachEnd {
		numbers = slices.Replace(numbers, atEachEnd, len(numbers)-atEachEnd, "…")
	}
	return "[" + strings.Join(numbers, ", ") + "]"
}

// describe returns a line for each trigger between two phases, those of the violation apart, and the style of their arrow.
func describe(rules map[string]*rule) (marked, others []string, style Style) {
	style = Fault
	for _, trigger := range slices.Sorted(maps.Keys(rules)) {
		r := rules[trigger]
		line := printable.Shorten(trigger, longestName) + r.sendsText()
		if len(r.steps) > 0 {
			marked = append(marked, line+" "+r.stepsText())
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
