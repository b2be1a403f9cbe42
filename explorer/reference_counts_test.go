package explorer_test

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/model"
)

// counts is what a complete search finds, past violations.
type counts struct {
	States, Transitions, Depth, Halted, Inconsistent, Terminal, Deliveries int

	Cut int // states at a bound on depth that have moves, and states beyond the boundary

	GivesUp bool // see world.hasGivenUp

	LabelNodes, LabelEdges, LabelWipeEdges int

	ShortestHalt, ShortestViolation int             // moves; never if there is none
	HaltDepth                       int             // up to which a search that halts at it goes; never if it does not
	ViolatingLabels                 []string        // of the nearest violations, sorted
	Unhandled                       map[string]int  // agent label and message -> moves
	Sometimes                       map[string]int  // moves to the nearest state of each that is reached
	Violations                      map[string]int  // by property: moves of the shortest path to where it fails, but for whole runs
	Tested                          map[string]int  // by property, but for those about whole runs
	ReadNetwork                     map[string]bool // the properties that do
	Edges                           []string        // "R1I0I0 -> R1P1I0 {Prepare;1->2;n=1}", sorted
	Effects                         effects
	Activities                      activities
}

// isWhole reports whether no run of the system is missing.
func (c counts) isWhole() bool { return c.Cut == 0 && !c.GivesUp }

// effects say whether a message was delivered, whether one changed anything, and
// whether an own action did.
type effects struct {
	delivered, received, acted bool

	looked, foundNothing set // properties, by what an evaluation has done
	actions              set // see actionOf
	caveatsOfAll         set // see caveats
	possible, permitted  set // kinds of faults: without the assumptions, and with them
}

// prevents says whether the assumptions allow no fault at all, although one is possible.
func (e effects) prevents() bool { return len(e.permitted) == 0 && len(e.possible) > 0 }

// caveats returns those of a complete search without a violation that follow from the effects, as "kind property".
func (e effects) caveats(s *model.System) set {
	all := set{}
	for name := range e.foundNothing {
		if !e.looked[name] {
			all.add("nothing " + name)
		}
	}
	if len(e.permitted) > 0 && len(e.permitted) < len(e.possible) {
		all.add("prevented-fault")
	}
	limit, isLimited := s.Budgets[model.Timeouts]
	for _, node := range s.Agents {
		for _, a := range node.Actions() {
			if a.Kind == model.Timer && !e.actions[actionOf(node, a.Name)] && (!isLimited || limit > 0) {
				all.add("idle-timer")
			}
		}
	}
	return all
}

func actionOf(n model.Node, name string) string {
	return n.StateType().String() + " " + n.Role() + " " + name
}

// addFaultKinds adds the kinds of faults among some moves to a set. A fault during a step is of the same kind as one between two steps.
func addFaultKinds(to set, moves []moved) {
	for _, m := range moves {
		switch k := m.Move.Kind; k {
		case model.Interrupt, model.InterruptAct:
			to.add(model.Restart.String())
		case model.PowerInterrupt, model.PowerInterruptAct:
			to.add(model.PowerFailure.String())
		default:
			if k.Fault() && k != model.Heal {
				to.add(k.String())
			}
		}
	}
}

// none says whether nothing ever happened that could have violated a property.
func (e effects) none() bool { return !e.received && (e.delivered || !e.acted) }

const never = -1

func newCounts() counts {
	return counts{
		ShortestHalt: never, ShortestViolation: never, HaltDepth: never, Activities: activities{},
		Effects:   effects{actions: set{}, looked: set{}, foundNothing: set{}, possible: set{}, permitted: set{}},
		Unhandled: map[string]int{}, Sometimes: map[string]int{}, Violations: map[string]int{}, Tested: map[string]int{}, ReadNetwork: map[string]bool{},
	}
}

// tally counts what the reference explorer finds.
type tally struct {
	counts
	s                               *model.System
	depth                           int // from states at it no move is made; never for none
	nodes, edges, wipes, deliveries set
}

// reference explores a system with the reference explorer.
func reference(s model.System) counts { return referenceTo(s, never) }

// referenceTo makes no move from states at a depth.
func referenceTo(s model.System, depth int) counts {
	r := &tally{newCounts(), &s, depth, set{}, set{}, set{}, set{}}
	traverse(&s, r.visit)
	r.Effects.caveatsOfAll = r.Effects.caveats(&s)
	r.Deliveries = len(r.deliveries)
	r.LabelNodes, r.LabelEdges, r.LabelWipeEdges = len(r.nodes), len(r.edges), len(r.wipes)
	r.Edges = slices.Sorted(maps.Keys(r.edges))
	slices.Sort(r.ViolatingLabels)
	r.ViolatingLabels = slices.Compact(r.ViolatingLabels)
	return r.counts
}

// visit counts a state and its moves, and gives those that are made.
func (r *tally) visit(w world) []moved {
	r.States++
	r.Depth = w.moves
	r.nodes.add(w.label(r.s))
	if w.moves == 0 {
		r.judgeStart(r.s, w)
		r.Activities.addMessages(r.s, w.inFlight)
	}
	if r.judge(r.s, w) {
		return nil
	}
	if r.s.Boundary != nil && !r.s.Boundary(view{s: r.s, w: w}) {
		r.Cut++
		return nil
	}
	all := w.allMoves(r.s)
	moves := slices.Clone(all)
	if len(moves) == 0 {
		r.Terminal++
	} else if w.moves == r.depth {
		r.Cut++
		return nil
	}
	if len(r.s.Assumptions) > 0 {
		free := *r.s
		free.Assumptions = nil
		addFaultKinds(r.Effects.possible, w.allMoves(&free))
		addFaultKinds(r.Effects.permitted, all)
	}
	for _, m := range all {
		switch {
		case m.Move.Kind == model.Act:
			r.Effects.actions.add(actionOf(r.s.Node(m.id), m.Move.Action))
			r.Effects.acted = r.Effects.acted || len(m.Sent) > 0 || m.Timing.Started != 0 || encode(w.agents) != encode(m.next.agents)
		case m.isHandled() && w.moves != r.depth:
			r.Effects.delivered = r.Effects.delivered || m.Move.Kind == model.Deliver
			r.Effects.received = r.Effects.received || m.Timing.Started != 0 || !unnoticed(w, m)
			r.deliveries.add(encode(w.agents[m.id-1]) + encode(*m.about))
		}
	}
	for _, m := range moves {
		r.see(w, m)
		r.GivesUp = r.GivesUp || m.next.hasGivenUp
	}
	if w.ends(r.s, moves) {
		r.ask(r.s, w, w, func(p model.Property) bool { return p.Kind == model.KindAtEnd })
	}
	return moves
}

// unnoticed says whether a move is a delivery of which nothing remains.
func unnoticed(w world, m moved) bool {
	return m.isHandled() && len(m.Sent) == 0 &&
		encode(w.agents) == encode(m.next.agents) && encode(w.memory) == encode(m.next.memory)
}

// ends says whether no move but a fault leads elsewhere.
func (w world) ends(s *model.System, moves []moved) bool {
	return !slices.ContainsFunc(moves, func(m moved) bool {
		return !m.Move.Kind.Fault() && m.next.key(s) != w.key(s)
	})
}

// see counts a move, and asks the properties over moves if it changes what an
// agent or the observer knows.
func (r *tally) see(w world, m moved) {
	r.Transitions++
	r.Activities.addMove(r.s, m)
	if encode(w.agents)+encode(w.memory) != encode(m.next.agents)+encode(m.next.memory) {
		r.ask(r.s, w, m.next, func(p model.Property) bool { return p.Kind == model.KindStep })
	}
	if m.isHandled() && r.s.Node(m.id).Halted(m.Next.State) {
		pair := agentLabel(r.s, m.id, w.agents[m.id-1]) + " " + model.MessageLabel(m.about.Body)
		r.Unhandled[pair] = cmp.Or(r.Unhandled[pair], m.next.moves)
	}
	if from, to := w.label(r.s), m.next.label(r.s); from != to {
		edge := from + " -> " + to + " " + m.Move.Label()
		r.edges.add(edge)
		if m.Move.Kind == model.Wipe {
			r.wipes.add(edge)
		}
	}
}

// judge counts what is wrong with a state, and says whether anything is.
func (r *counts) judge(s *model.System, w world) (wrong bool) {
	halted := w.halted(s)
	if halted {
		r.Halted++
		if r.ShortestHalt == never {
			r.ShortestHalt = w.moves
		}
	}
	violated := r.ask(s, w, w, func(p model.Property) bool { return p.Kind == model.KindAlways })
	r.ask(s, w, w, func(p model.Property) bool { return p.Kind == model.KindSometimes })
	if violated {
		r.Inconsistent++
	}
	return halted || violated
}

// judgeStart notes the refinements that a start violates.
func (r *counts) judgeStart(s *model.System, w world) {
	for _, p := range s.Properties {
		atStart, ok := p.AtStart(s)
		if !ok {
			continue
		}
		if _, err, _ := answer(s, atStart, w, w, nil); err != nil {
			r.fail(s, p, w)
		}
	}
}

func (w world) halted(s *model.System) bool {
	for i, l := range w.agents {
		if s.Agents[i].Halted(l.State) {
			return true
		}
	}
	return false
}

// ask asks some of the properties about a state or a move; what fails is noted.
func (r *counts) ask(s *model.System, before, w world, which func(model.Property) bool) (failed bool) {
	for _, p := range s.Properties {
		if !which(p) {
			continue
		}
		var a audit
		applies, err, readNetwork := answer(s, p, before, w, &a)
		if readNetwork {
			r.ReadNetwork[p.Name] = true
		}
		if !applies {
			continue
		}
		r.Tested[p.Name]++
		if a.reads > 0 {
			r.Effects.looked.add(p.Name)
		}
		if a.foundNothing {
			r.Effects.foundNothing.add(p.Name)
		}
		if p.Kind == model.KindSometimes {
			if _, noted := r.Sometimes[p.Name]; !noted && err == nil {
				r.Sometimes[p.Name] = w.moves
			}
		} else if err != nil {
			failed = true
			r.fail(s, p, w)
		}
	}
	return failed
}

// answer is what a property says of a state, or of a move between two.
func answer(s *model.System, p model.Property, before, w world, a *audit) (applies bool, err error, readNetwork bool) {
	v := view{s, before, &readNetwork, nil}
	if p.Applies != nil && !p.Applies(v) {
		return false, nil, readNetwork
	}
	v.audit = a
	if p.Kind == model.KindStep {
		err = p.CheckStep(v, view{s, w, &readNetwork, a})
	} else {
		err = p.Check(v)
	}
	return true, err, readNetwork
}

// fail notes that a property fails in a state, or on the way into it.
func (r *counts) fail(s *model.System, p model.Property, w world) {
	if _, noted := r.Violations[p.Name]; !noted {
		r.Violations[p.Name] = w.moves
	}
	halts := w.moves
	if p.Kind == model.KindAtEnd {
		halts++ // the state must be expanded first
	}
	if r.HaltDepth == never || halts < r.HaltDepth {
		r.HaltDepth = halts
	}
	if r.ShortestViolation == never || w.moves < r.ShortestViolation {
		r.ShortestViolation, r.ViolatingLabels = w.moves, nil
	}
	if w.moves == r.ShortestViolation {
		r.ViolatingLabels = append(r.ViolatingLabels, w.label(s))
	}
}

func (w world) label(s *model.System) string {
	var b strings.Builder
	for i, l := range w.agents {
		b.WriteString(agentLabel(s, model.ID(i+1), l))
	}
	return b.String()
}

func agentLabel(s *model.System, id model.ID, l model.Local) string {
	label, ok := s.Node(id).Label(l.State)
	if !ok {
		return encode(l.State)
	}
	if l.Crashed || l.Down {
		label += "!"
	}
	return label
}
