// Package baseline is a plain, untuned random simulation of a system: the yardstick for an effort.
//
// A walk tries one random move at a time, and copies no state. Package stepper must repeat its path before a violation
// counts, so a shortcut can lose a violation, but not invent one. It checks only invariants and properties of moves, and
// leaves out OtherStarts, partitions, and breaks of idle connections. A connection breaks at both ends at once.
// A panic, such as a write to a nil map, ends a walk.
// A system with countdowns, TimersLast, SlowRestarts or a Boundary is refused.
package baseline

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

const ( // These are first guesses, and must not be fitted to the corpus.
	endOdds      = 0.005 // so a walk has 200 tries on average, and no depth is out of reach
	faultOdds    = 0.02
	deliveryOdds = 0.7 // of the tries that are no faults; the rest are own actions
	repeatOdds   = 0.1 // that a set keeps a message which it has delivered
)

// Result describes the walks so far.
type Result struct {
	Violation   string // the property with its error; empty if none is found
	Moves       int    // without the tries that fail, such as that of an action which is not enabled
	Unconfirmed int    // walks that have ended in a panic, or in a violation that the stepper has not repeated
}

// Run makes the walks of a seed until one finds a violation, or until stop, which it calls before each, returns true.
func Run(sys model.System, seed uint64, stop func(Result) bool) (Result, error) {
	sys.MaxBehind = new(0)
	s, err := stepper.New(&sys, 0)
	if err != nil {
		return Result{}, err
	}
	start, err := s.Start()
	if err != nil || sys.HasCountdowns() || sys.TimersLast || sys.SlowRestarts || sys.Boundary != nil {
		return Result{}, cmp.Or(err, fmt.Errorf("the baseline refuses countdowns, TimersLast, SlowRestarts and Boundary"))
	}
	w := &walker{sys: &sys, ids: sys.Population(), rng: rand.New(rand.NewPCG(seed, 1)), before: &walker{sys: &sys, ids: sys.Population()}}
	first, err := s.Moves(start)
	for _, c := range slices.DeleteFunc(first, func(c stepper.Choice) bool { return !c.Move.Kind.Fault() || c.Panic != nil }) {
		next, _ := s.Moves(c.Next) // only the stepper gives out the body of a notice, which follows a fault
		if i := slices.IndexFunc(next, func(c stepper.Choice) bool { return c.Move.Kind == model.Notice }); i >= 0 {
			w.notice = next[i].Move.Body
		}
	}
	w.faults = slices.DeleteFunc(model.MoveKinds(), func(k model.MoveKind) bool {
		return !k.Fault() || !slices.ContainsFunc(w.ids, func(id model.ID) bool { return k.Concerns(&sys, id) })
	})
	for err == nil && w.Violation == "" && !stop(w.Result) {
		if w.walk(s, start) && !w.confirm(s, start) {
			w.Unconfirmed++
		}
	}
	return w.Result, err
}

type message = model.Message[any]

// walker is also the model.View of its current state.
type walker struct {
	Result
	sys            *model.System
	ids            []model.ID
	rng            *rand.Rand
	faults         []model.MoveKind
	locals         []model.Local
	network        []message // in the order of sending; a notice waits here like a message from the peer
	memory, notice any       // the state of the observer, and the body of a notice
	used           map[model.Budget]int
	path           []model.Move
	before         *walker // the view before the last move
}

func (w *walker) Population() []model.ID             { return w.ids }
func (w *walker) StateType(id model.ID) reflect.Type { return w.sys.Node(id).StateType() }
func (w *walker) State(id model.ID) any              { return w.locals[id-1].State }
func (w *walker) Crashed(id model.ID) bool           { return w.locals[id-1].Crashed }
func (w *walker) Observer() any                      { return w.memory }
func (w *walker) InFlight() []message                { return w.network }

// walk makes one walk, and reports whether it seems to end in a violation.
func (w *walker) walk(s *stepper.Stepper, start stepper.State) (fails bool) {
	defer func() { fails = recover() != nil || fails }()
	w.locals, w.network, w.memory = nil, s.Network(start), s.Memory(start)
	w.path, w.used = w.path[:0], map[model.Budget]int{}
	for _, id := range w.ids {
		w.locals = append(w.locals, s.Local(start, id))
	}
	for !fails && w.rng.Float64() >= endOdds {
		fails = w.try() && slices.ContainsFunc(w.sys.Properties, w.violates)
	}
	return fails
}

// try draws a move, and makes it if it is possible. It reports whether an agent or the observer may have changed.
func (w *walker) try() bool {
	kind, m, index := model.Act, message{To: w.ids[w.rng.IntN(len(w.ids))]}, 0
	if len(w.faults) > 0 && w.rng.Float64() < faultOdds {
		kind = w.faults[w.rng.IntN(len(w.faults))]
	} else if len(w.network) > 0 && w.rng.Float64() < deliveryOdds {
		kind = model.Deliver
	}
	if kind.OfMessage() && len(w.network) > 0 {
		index = w.rng.IntN(len(w.network))
		if drawn := w.network[index]; w.sys.Network.Ordered() {
			index = slices.IndexFunc(w.network, func(m message) bool { return m.From == drawn.From && m.To == drawn.To })
		}
		m = w.network[index]
	}
	if kind == model.Deliver && w.notice != nil && m.Body == w.notice {
		kind = model.Notice
	}
	if kind.OfMessage() && len(w.network) == 0 || !kind.Concerns(w.sys, m.To) {
		return false
	}
	at := model.Site{Node: w.sys.Node(m.To), Self: m.To, Agents: len(w.ids)}
	if kind == model.Act {
		at.Actions = at.Node.Actions()[w.rng.IntN(len(at.Node.Actions())):][:1]
	}
	outcomes := kind.Outcomes(at, w.locals[m.To-1], m)
	if len(outcomes) == 0 {
		return false
	}
	o := &outcomes[w.rng.IntN(len(outcomes))]
	for _, b := range o.Spends {
		w.used[b]++
		if limit, isLimited := w.sys.Budgets[b]; isLimited && w.used[b] > limit {
			return false
		}
	}
	w.path, w.Moves = append(w.path, o.Move), w.Moves+1
	w.apply(o, index)
	return w.sys.Observer != nil || !reflect.DeepEqual(&w.before.locals[m.To-1], &o.Next)
}

// apply makes a move. index is that of its message, if it has one.
func (w *walker) apply(o *model.Outcome, index int) {
	id, kind, fate := o.Move.To, o.Move.Kind, o.Move.Kind.Fate(w.sys.Network)
	w.before.locals, w.before.memory = append(w.before.locals[:0], w.locals...), w.memory
	if observer := w.sys.Observer; observer != nil && observer.Sees(id) {
		w.memory = observer.See(w.memory, model.Event{Move: o.Move, Agent: id, Before: w.State(id), After: o.Next.State, Sent: o.Sent})
	}
	w.locals[id-1] = o.Next
	if fate.Takes() || kind == model.Notice || kind == model.Deliver && w.rng.Float64() >= repeatOdds {
		w.network = slices.Delete(w.network, index, index+1)
	} else if fate == engine.Doubles {
		w.network = append(w.network, w.network[index])
	}
	w.network = slices.DeleteFunc(w.network, func(m message) bool { return fate.Loses(o.Move.From, o.Move.To, m.From, m.To) || w.Crashed(m.To) })
	for _, peer := range w.ids {
		for _, m := range []message{{From: id, To: peer, Body: w.notice}, {From: peer, To: id, Body: w.notice}} {
			isOldProcess := m.To == peer || fate == engine.Breaks
			if w.notice != nil && peer != id && isOldProcess && fate.Loses(o.Move.From, o.Move.To, id, peer) && model.Notice.Concerns(w.sys, m.To) {
				w.network = append(w.network, m)
			}
		}
	}
	for _, m := range o.Sent { // what an agent sends before it is told of a break is lost
		if w.notice == nil || !slices.Contains(w.network, message{From: m.To, To: id, Body: w.notice}) {
			w.network = append(w.network, m)
		}
	}
}

func (w *walker) violates(p model.Property) bool {
	if p.Kind == model.KindStep {
		return (p.Applies == nil || p.Applies(w.before)) && p.CheckStep(w.before, w) != nil
	}
	return p.Kind == model.KindAlways && (p.Applies == nil || p.Applies(w)) && p.Check(w) != nil
}

// confirm repeats the last path by caulk's own rules, and records its violation, if it has one. A halt is none.
func (w *walker) confirm(s *stepper.Stepper, now stepper.State) bool {
	text := func(m model.Move) string { // the stepper does not tell nil from empty, nor the senders of anonymous messages
		m.From = w.sys.DistinctSender(message{From: m.From, To: m.To, Body: m.Body})
		return strings.ReplaceAll(fmt.Sprintf("%#v", m), "(nil)", "{}")
	}
	before := now
	for _, m := range w.path {
		choices, _ := s.Moves(now) // after an error, there are none
		i := slices.IndexFunc(choices, func(c stepper.Choice) bool { return c.Panic == nil && c.Move.To == m.To && text(c.Move) == text(m) })
		if i < 0 {
			return false
		}
		before, now = now, choices[i].Next
	}
	for _, f := range append(s.Failures(now), s.StepFailures(before, now)...) {
		if f.Property != "" {
			w.Violation = f.String()
		}
	}
	return w.Violation != ""
}
