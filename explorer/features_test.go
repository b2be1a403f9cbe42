package explorer_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// addFeatures gives half of the random systems some of what the plain ones do
// not have: queues, losses, faults, budgets, an observer, more starts, a
// boundary, properties of every kind.
func addFeatures(seed uint64, sys *model.System) {
	defer hideSenders(seed, sys)
	r := rand.New(rand.NewPCG(seed, 2))
	one := func(in int) bool { return r.IntN(in) == 0 }
	if one(2) {
		return
	}
	sys.Budgets = map[model.Budget]int{}
	limit := func(b model.Budget) { sys.Budgets[b] = r.IntN(3) }
	if one(3) {
		sys.Network = model.Fifo + model.Network(seed%2)
	}
	if sys.Network == model.TCP {
		limit(model.Disconnects)
	}
	if sys.Lossy = one(3); sys.Lossy && one(2) {
		limit(model.Drops)
	}
	if sys.Network == model.Bag && one(3) {
		limit(model.Duplicates)
	}
	addFaults(r, sys, limit)
	if one(3) {
		sys.Observer = drawObserver(r, len(sys.Agents))
	}
	for range r.IntN(3) {
		starts := map[model.ID]string{}
		for _, id := range sys.StartOrder() {
			if one(2) {
				starts[id] = "y"
			}
		}
		sys.OtherStarts = append(sys.OtherStarts, starts)
	}
	if one(4) {
		beyond := drawFact(r, sys)
		sys.Boundary = func(v model.View) bool { return !beyond(v) }
	}
	for i := range r.IntN(4) {
		sys.Properties = append(sys.Properties, drawFeature(r, i, sys))
	}
	if len(sys.Budgets) == 0 {
		sys.Budgets = nil
	}
	addRuns(rand.New(rand.NewPCG(seed, 4)), sys)
	addRefusals(rand.New(rand.NewPCG(seed, 3)), sys)
	addWrites(rand.New(rand.NewPCG(seed, 4)), sys)
	addPowerFailures(rand.New(rand.NewPCG(seed, 7)), sys)
	sys.SlowRestarts = len(sys.Restart) > 0 && rand.New(rand.NewPCG(seed, 8)).IntN(3) == 0
	if r := rand.New(rand.NewPCG(seed, 5)); r.IntN(4) == 0 {
		broken := drawFact(r, sys)
		sys.Assumptions = []model.Assumption{{Name: "no fault does this", Holds: func(v model.View) bool { return !broken(v) }}}
	}
}

// hideSenders has a fifth of the systems send some kinds of messages so that nobody reads the sender. In
// many of them, all agents are alike, and send the same.
func hideSenders(seed uint64, sys *model.System) {
	if seed%5 != 2 {
		return
	}
	r := rand.New(rand.NewPCG(seed, 6))
	kinds := []int{15, 15, 1 + r.IntN(15)}[r.IntN(3)]
	template := sys.Agents[slices.Concat(sys.Restart, sys.Wipe, []model.ID{1})[0]-1] // it may have the faults of all
	_, timeouts := sys.Budgets[model.Timeouts]
	alike := !timeouts && r.IntN(5) > 0
	if alike && len(sys.Agents) < 3 {
		sys.Agents = append(sys.Agents, template)
	}
	for i, node := range sys.Agents {
		if alike {
			node, sys.Starts[model.ID(i+1)] = template, "x"
		}
		sys.Agents[i] = hiding{node, kinds}
	}
}

// hiding sends messages of some kinds as unsigned.
type hiding struct {
	model.Node
	kinds int // bits
}

func (h hiding) hide(r model.Result) model.Result {
	for i, m := range r.Sent {
		if kind, hops := m.Body.(speech).said(); h.kinds>>kind&1 != 0 {
			r.Sent[i].Body = unsigned{kind, hops}
		}
	}
	return r
}

func (h hiding) Fresh(self model.ID, population []model.ID, incarnation int) model.Result {
	return h.hide(h.Node.Fresh(self, population, incarnation))
}

func (h hiding) Resume(self model.ID, population []model.ID, incarnation int, kept any) model.Result {
	return h.hide(h.Node.Resume(self, population, incarnation, kept))
}

func (h hiding) Start(state any, value string) model.Result {
	return h.hide(h.Node.Start(state, value))
}

func (h hiding) Receive(state any, m model.Message[any]) model.Result {
	return h.hide(h.Node.Receive(state, m))
}

func (h hiding) Actions() []model.NodeAction {
	actions := slices.Clone(h.Node.Actions())
	for i, a := range actions {
		actions[i].Do = func(state any) (model.Result, bool) {
			r, enabled := a.Do(state)
			return h.hide(r), enabled
		}
	}
	return actions
}

// addWrites has some agents that restart write to disk several times in a step.
func addWrites(r *rand.Rand, sys *model.System) {
	for _, id := range sys.Restart {
		if n := r.IntN(3); n > 0 {
			sys.Agents[id-1] = writing{sys.Agents[id-1], n, r.IntN(4)}
		}
	}
}

// writing writes one or two other states before the one after a step; if first is 0, also in a step that changes nothing.
type writing struct {
	model.Node
	writes, first int
}

func (writing) CanInterrupt() bool { return true }

func (w writing) Writes(before, after any) (disks []any) {
	b, a := before.(mood), after.(mood)
	for i := range w.writes {
		if a.at != b.at || w.first == 0 {
			disks = append(disks, w.Persist(mood{at: (w.first + i*b.at) % 4, left: a.left}))
		}
	}
	return disks
}

// addPowerFailures lets the first agent that restarts lose power, in a third of the systems.
func addPowerFailures(r *rand.Rand, sys *model.System) {
	if len(sys.Restart) > 0 && sys.Budgets != nil && r.IntN(3) == 0 {
		i := sys.Restart[0] - 1
		sys.Agents[i], sys.Budgets[model.PowerFailures] = buffering{sys.Agents[i]}, 1
		if r.IntN(3) == 0 { // only power failures interrupt its steps
			sys.Budgets[model.Restarts] = 0
		}
	}
}

// buffering can return to any lower state.
type buffering struct{ model.Node }

func (buffering) Buffers() bool { return true }

func (buffering) PowerFailure(disk any) (others []any) {
	for m := disk.(mood); m.at > 0; {
		m.at--
		others = append(others, m)
	}
	return others
}

// addRefusals has some agents refuse messages.
func addRefusals(r *rand.Rand, sys *model.System) {
	for i := range sys.Agents {
		if r.IntN(5) == 0 {
			refused := r.Uint64() & r.Uint64() // bits, by state and kind of message
			sys.Agents[i] = reluctant{sys.Agents[i], func(state, body any) bool {
				kind, _ := body.(speech).said()
				return refused>>(4*state.(mood).at+kind)&1 == 0
			}}
		}
	}
}

// addRuns adds properties about runs, and classes of what must happen on these.
func addRuns(r *rand.Rand, sys *model.System) {
	for i := range r.IntN(3) {
		is, name := drawFact(r, sys), fmt.Sprint("run ", i)
		sys.Properties = append(sys.Properties, []model.Property{model.Eventually(name, is), model.EventuallyAlways(name, is), model.AlwaysEventually(name, is)}[r.IntN(3)])
	}
	for range max(0, r.IntN(5)-2) {
		by, id := r.IntN(8), model.ID(1+r.IntN(len(sys.Agents)))
		sys.Fairness = append(sys.Fairness, model.Fairness{Strong: r.IntN(4) > 0, Class: func(m model.Move) string {
			switch {
			case by == 0:
				return "all"
			case by == 1:
				return fmt.Sprint(m.To)
			case by == 2 && m.Kind == model.Deliver:
				return fmt.Sprint(m.From, m.To)
			case by > 4 || by > 2 && m.To == id:
				return m.Name()
			}
			return ""
		}})
	}
}

func addFaults(r *rand.Rand, sys *model.System, limit func(model.Budget)) {
	timers, endless := false, r.IntN(3) == 0
	for i := range sys.Agents {
		id := model.ID(i + 1)
		bot := drawRobot(r, len(sys.Agents), 4, 4)
		fault := r.IntN(7)
		if bot.endless = endless; endless && fault > 3 {
			bot.quiet = slices.Contains(sys.Wipe, id)
			sys.Agents[i] = model.Of(bot)
		}
		switch fault {
		case 0:
			bot.quiet = sys.Network != model.Set // so that it has an end
			sys.Agents[i] = model.Of(durable{bot})
			sys.Restart = append(sys.Restart, id)
		case 1:
			sys.Agents[i] = model.Of(counting{bot})
			sys.Wipe = []model.ID{id}
			limit(model.Wipes)
		case 2:
			bot.quiet = sys.Network != model.Set
			sys.Agents[i] = model.Of(bot)
			sys.Crash = append(sys.Crash, id)
		case 3:
			sys.Agents[i] = model.Of(phoenix{counting{bot}})
			sys.Wipe = []model.ID{id}
			limit(model.Wipes)
			sys.Restart = append(sys.Restart, id)
			limit(model.Restarts)
			if r.IntN(2) == 0 {
				sys.Crash = append(sys.Crash, id)
			}
		}
		timers = timers || slices.ContainsFunc(sys.Agents[i].Actions(), func(a model.NodeAction) bool { return a.Kind == model.Timer })
	}
	for _, may := range []struct {
		be bool
		of model.Budget
	}{
		{len(sys.Wipe) > 0, model.Wipes}, {len(sys.Restart) > 0, model.Restarts}, {len(sys.Crash) > 0, model.Crashes}, {timers, model.Timeouts},
	} {
		if _, limited := sys.Budgets[may.of]; !limited && may.be && r.IntN(2) == 0 {
			limit(may.of)
		}
	}
}

// drawObserver draws one that counts, or one that follows a table; of all the
// agents, or of one.
func drawObserver(r *rand.Rand, agents int) model.Observer {
	var only []model.ID
	if r.IntN(3) == 0 {
		only = append(only, model.ID(1+r.IntN(agents)))
	}
	if r.IntN(2) == 0 {
		return model.Observe(r.IntN(3), func(n int, e model.Event) int { return (n + len(e.Sent) + int(e.Move.Kind)) % 3 }, only...)
	}
	var table [3][8]int
	for i := range table {
		for j := range table[i] {
			table[i][j] = r.IntN(3)
		}
	}
	return model.Observe(0, func(n int, e model.Event) int {
		before, begun := e.Before.(mood)
		if !begun {
			return table[n][int(e.Agent)%8]
		}
		return table[n][(before.at+3*e.After.(mood).at+int(e.Agent))%8]
	}, only...)
}

// drawFact draws what may be said of a state: of a robot, mostly, and at times
// of what else a property can read.
func drawFact(r *rand.Rand, sys *model.System) func(v model.View) bool {
	id, other := model.ID(1+r.IntN(len(sys.Agents))), model.ID(1+r.IntN(len(sys.Agents)))
	x, y := r.IntN(4), r.IntN(3)
	is := func(v model.View) bool { return model.StateOf[mood](v, id).at == x }
	switch r.IntN(9) {
	case 0:
		return func(v model.View) bool { return is(v) && !v.Crashed(other) }
	case 1:
		return func(v model.View) bool { return v.Crashed(id) && model.StateOf[mood](v, other).at != x }
	case 2:
		return func(v model.View) bool { return len(v.InFlight()) > y && is(v) }
	case 3, 8:
		return func(v model.View) bool {
			return slices.ContainsFunc(model.InFlightOf[speech](v), func(m model.Message[speech]) bool {
				kind, _ := m.Body.said()
				return m.To == id && kind == y
			})
		}
	case 4, 5:
		if sys.Observer != nil {
			return func(v model.View) bool { return model.ObserverOf[int](v) == y && (x > 1 || is(v)) }
		}
	}
	return is
}

// drawFeature draws a property of any kind.
func drawFeature(r *rand.Rand, number int, sys *model.System) model.Property {
	is, was := drawFact(r, sys), drawFact(r, sys)
	both := func(v model.View) bool { return is(v) && was(v) }
	name := fmt.Sprintf("feature %d", number)
	when := func(so bool) error {
		if so {
			return errors.New("it is so")
		}
		return nil
	}
	p := model.LeadsTo(name, was, is)
	switch r.IntN(8) {
	case 0, 1:
		p = model.EveryStep(name, func(before, after model.View) error { return when(was(before) && is(after)) })
	case 2:
		p = model.AtEnd(name, func(v model.View) error { return when(is(v)) })
	case 3:
		p = model.Eventually(name, is)
	case 4:
		p = model.Sometimes(name, both)
	case 5:
		p = model.Always(name, func(v model.View) error { return when(both(v)) })
	}
	if r.IntN(3) == 0 {
		p = p.When(drawFact(r, sys))
	}
	return p
}
