package explorer_test

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// gossip is an agent that follows tables drawn at random, like a robot. It remembers and passes on IDs, but compares
// them only for equality, unless it has a flaw.
type gossip struct {
	classes [][]model.ID   // of all agents
	receive [3][3][2]habit // by state, kind of message, and whether the sender is the friend
	own     [][3]habit     // by action and state
	begin   habit
	expiry  *habit // nil without a countdown
	timers  bool   // its actions are timers
	named   bool   // the name of each action contains the ID of the friend
	haltsAt int
	refuses int // the state in which it does not accept the first kind of message

	flaw    flaw
	culprit model.ID // that has the flaw
	flawAt  int      // the state in which it shows
}

// flaw is a way in which a system tells interchangeable agents apart.
type flaw int

const (
	noFlaw flaw = iota
	reactsOtherwise
	wakesUp // it reacts to a message that the others ignore
	comparesIDs
	hidesID
	sendsToLowest
	lacksAction
	haltsOtherwise
	startsOtherwise
	restartsOtherwise
	acceptsOtherwise
	keepsCountdown
	observerDiffers
	boundaryDiffers
	assumptionDiffers
	flaws
)

// habit is what a gossip does. The zero habit is to ignore a message, or a disabled action.
type habit struct {
	enabled bool
	next    int
	friend  whom // the next one
	hears   whom // is added to those that it has heard of
	alarm   int  // 1 starts the countdown, 2 stops it
	tells   []tale
}

type tale struct {
	to, about whom
	kind      int
	anonymous bool
}

// whom selects agents.
type whom int

const (
	nobody whom = iota
	itself
	theFriend
	theSender
	theNamed
	thoseHeard
	firstClass
	lastClass
)

// mind is the state of a gossip.
type mind struct {
	self, friend model.ID
	heard        model.IDSet
	at, left     int
	hidden       int // an ID that renaming does not find
	alarm        model.Countdown
}

type rumour struct {
	kind, hops int
	about      model.ID
}

func (r rumour) said() (kind, hops int) { return r.kind, r.hops }
func (r rumour) Kind() string           { return fmt.Sprint("rumour", r.about) }

func (g *gossip) has(f flaw, s mind) bool {
	return g.flaw == f && s.self == g.culprit && s.at == g.flawAt
}

func (g *gossip) Fresh(self model.ID, _ []model.ID, _ int) (mind, []model.Message[speech]) {
	s := mind{self: self, left: 1, heard: model.IDSet{}} // not nil, or the reference explorer would take its first copy for a change
	if g.flaw == startsOtherwise && self == g.culprit {
		s.at = 1
	}
	return s, nil
}

func (g *gossip) Start(s mind, _ string) (mind, []model.Message[speech]) {
	return g.follow(g.begin, s, 0, 0, 2)
}

func (g *gossip) Receive(s mind, m model.Message[speech]) (mind, []model.Message[speech]) {
	kind, hops := m.Body.said()
	r, _ := m.Body.(rumour)
	known := 0
	if m.From == s.friend || g.flaw == comparesIDs && m.From < s.self || g.flaw == hidesID && int(m.From) == s.hidden {
		known = 1
	}
	h := g.receive[s.at][kind][known]
	switch {
	case h.enabled && g.has(reactsOtherwise, s), !h.enabled && g.has(wakesUp, s):
		h.enabled, h.next = true, min(2, s.at+1)
	case g.flaw == hidesID && h.enabled:
		s.hidden = int(m.From)
	}
	return g.follow(h, s, m.From, r.about, hops)
}

// follow follows a habit. So that the system is finite, it sends only if some hops are left.
func (g *gossip) follow(h habit, s mind, sender, named model.ID, hops int) (next mind, sent []model.Message[speech]) {
	if !h.enabled {
		return s, nil
	}
	all := func(w whom) []model.ID {
		ids := [...][]model.ID{nil, {s.self}, {s.friend}, {sender}, {named}, slices.Sorted(maps.Keys(s.heard)), g.classes[0], g.classes[len(g.classes)-1]}[w]
		return slices.DeleteFunc(slices.Clone(ids), func(id model.ID) bool { return id == 0 || w >= firstClass && id == s.self })
	}
	one := func(w whom) model.ID { return append(all(w), 0)[0] }
	for _, t := range h.tells {
		for _, to := range all(t.to) {
			var body speech = rumour{t.kind, hops - 1, one(t.about)}
			if t.anonymous {
				body = unsigned{t.kind, hops - 1}
			}
			if hops > 0 {
				sent = append(sent, model.Message[speech]{To: to, Body: body})
			}
		}
	}
	if g.flaw == sendsToLowest && s.at == g.flawAt {
		sent = sent[:min(1, len(sent))]
	}
	next = s
	next.at, next.friend = h.next, one(h.friend)
	if id := one(h.hears); id != 0 {
		next.heard = s.heard.With(id)
	}
	if g.expiry != nil && h.alarm == 1 && !g.has(keepsCountdown, s) {
		next.alarm.Start()
	} else if h.alarm == 2 {
		next.alarm.Stop()
	}
	return next, sent
}

func (g *gossip) Actions() (actions []model.Action[mind, speech]) {
	for i, table := range g.own {
		a := model.Action[mind, speech]{Name: fmt.Sprint("act", i), Do: func(s mind) (mind, []model.Message[speech], bool) {
			next, sent := g.follow(table[s.at], s, 0, 0, 2*s.left)
			if len(sent) > 0 {
				next.left--
			}
			return next, sent, table[s.at].enabled && !g.has(lacksAction, s)
		}}
		if g.timers {
			a.Kind = model.Timer
		}
		actions = append(actions, g.variantsOf(a)...)
	}
	if g.expiry != nil {
		actions = append(actions, model.Expiry("alarm", 1, func(s *mind) *model.Countdown { return &s.alarm }, func(s mind) (mind, []model.Message[speech]) {
			return g.follow(*g.expiry, s, 0, 0, 0)
		}))
	}
	return actions
}

// variantsOf returns an action for each friend if the gossip is named, and otherwise the action.
// A search with symmetry makes only some of them.
func (g *gossip) variantsOf(a model.Action[mind, speech]) (variants []model.Action[mind, speech]) {
	if !g.named {
		return []model.Action[mind, speech]{a}
	}
	for friend := range model.ID(1 + len(slices.Concat(g.classes...))) {
		variant := a
		variant.Name = fmt.Sprint(a.Name, " with ", friend)
		variant.Do = func(s mind) (mind, []model.Message[speech], bool) {
			next, sent, isEnabled := a.Do(s)
			return next, sent, isEnabled && s.friend == friend
		}
		variants = append(variants, variant)
	}
	return variants
}

func (g *gossip) Accepts(s mind, m model.Message[speech]) bool {
	kind, _ := m.Body.said()
	return (kind > 0 || s.at != g.refuses) != g.has(acceptsOtherwise, s)
}

func (g *gossip) Halted(s mind) bool  { return s.at == g.haltsAt != g.has(haltsOtherwise, s) }
func (g *gossip) Label(s mind) string { return fmt.Sprintf("%c%d", 'A'+s.at, s.friend) }

func (g *gossip) Persist(s mind) mind {
	if g.has(restartsOtherwise, s) {
		s.at = 0
	}
	return mind{self: s.self, friend: s.friend, at: s.at}
}

func (g *gossip) Restart(_ model.ID, _ []model.ID, _ int, kept mind) (mind, []model.Message[speech]) {
	return kept, nil
}

// gossips is a system of gossips.
type gossips struct {
	model.System
	flaw   flaw
	biased bool // a property can be about a certain agent
}

// drawGossips draws a system with one or two classes, of which two fifths have a flaw.
func drawGossips(seed uint64) gossips { return drawNamedGossips(seed, false) }

// drawNamedGossips is drawGossips, with or without IDs in the names of actions.
func drawNamedGossips(seed uint64, named bool) gossips {
	return drawGossipsOf(seed, named, func(g *gossip) model.Node { return model.Of(g) })
}

func drawGossipsOf(seed uint64, named bool, nodeOf func(*gossip) model.Node) gossips {
	r := rand.New(rand.NewPCG(seed, 11))
	g := gossips{System: model.System{Name: "gossips", Network: model.Network(r.IntN(6) % 4), Starts: map[model.ID]string{}}, biased: r.IntN(2) == 0}
	if r.IntN(5) < 2 {
		g.flaw = 1 + flaw(r.IntN(int(flaws)-1))
	}
	g.Symmetric = [][][]model.ID{
		{{1, 2}}, {{1, 2, 3}}, {{1, 2, 3}}, {{1, 2}, {3}}, {{2, 3}, {1}}, {{1, 3, 4}, {2}}, {{1, 2, 3, 4}}, {{1, 3}, {2, 4}},
	}[r.IntN(8)]
	g.Agents = make([]model.Node, len(slices.Concat(g.Symmetric...)))
	g.Bodies = []any{unsigned{}}
	for about := range model.ID(1 + len(g.Agents)) {
		g.Bodies = append(g.Bodies, rumour{about: about})
	}
	culprit, timed := g.Symmetric[0][r.IntN(len(g.Symmetric[0]))], r.IntN(6) == 0 || g.flaw == keepsCountdown
	timers := r.IntN(4) == 0
	for _, class := range g.Symmetric {
		agent := drawGossip(r, timed)
		agent.classes, agent.timers, agent.flaw, agent.culprit, agent.flawAt = g.Symmetric, timers, g.flaw, culprit, r.IntN(5)/2
		agent.named = named
		started := r.IntN(3) > 0
		for _, id := range class {
			g.Agents[id-1] = nodeOf(agent)
			if started {
				g.Starts[id] = "x"
			}
		}
	}
	if r.IntN(4) == 0 { // any one of the first class starts
		for _, id := range g.Symmetric[0] {
			g.OtherStarts = append(g.OtherStarts, map[model.ID]string{id: "x"})
		}
		g.Starts, g.OtherStarts = g.OtherStarts[0], g.OtherStarts[1:]
	}
	g.drawFaults(r, timers)
	g.SlowRestarts = len(g.Restart) > 0 && seed%3 == 0
	g.drawJudges(r, culprit)
	return g
}

func drawGossip(r *rand.Rand, timed bool) *gossip {
	rising := r.IntN(3) > 0 // then many messages die
	draw := func(at int) habit {
		h := habit{enabled: r.IntN(7) > 2*at, next: r.IntN(3), friend: theFriend, alarm: r.IntN(4)}
		if rising {
			h.next = max(h.next, at)
			h.enabled = h.enabled && at < 2
		}
		if r.IntN(2) == 0 {
			h.friend = whom(r.IntN(int(thoseHeard)))
		}
		if r.IntN(4) == 0 {
			h.hears = theSender + whom(r.IntN(2))
		}
		for range (1 + r.IntN(4)) / 2 {
			h.tells = append(h.tells, tale{min(lastClass, itself+whom(r.IntN(8))), whom(r.IntN(int(thoseHeard))), r.IntN(3), r.IntN(6) == 0})
		}
		return h
	}
	g := &gossip{begin: draw(0), haltsAt: 2 - r.IntN(8)*3, refuses: r.IntN(12)}
	for at := range g.receive {
		for kind := range g.receive[at] {
			g.receive[at][kind] = [2]habit{draw(at), draw(at)}
		}
	}
	for range 1 + r.IntN(4)/3 {
		g.own = append(g.own, [3]habit{draw(0), draw(1), draw(2)})
	}
	if first := &g.own[0][0]; r.IntN(4) > 0 { // otherwise, often nothing happens
		first.enabled, first.tells = true, []tale{{to: firstClass + whom(r.IntN(2)), about: whom(r.IntN(3)), kind: r.IntN(3)}}
	}
	if timed {
		g.expiry = new(draw(0))
	}
	return g
}

// drawFaults allows faults, mostly for whole classes.
func (g *gossips) drawFaults(r *rand.Rand, timers bool) {
	one := func(in int) bool { return r.IntN(in) == 0 }
	some := func() []model.ID {
		return [][]model.ID{g.Population(), g.Symmetric[0], g.Symmetric[0], {1}}[r.IntN(4)]
	}
	g.Budgets = map[model.Budget]int{}
	if one(6) {
		g.Crash, g.Budgets[model.Crashes] = some(), 1
	}
	if one(6) || g.flaw == restartsOtherwise {
		g.Restart, g.Budgets[model.Restarts] = some(), 1
	}
	if one(10) {
		g.Wipe, g.Budgets[model.Wipes] = some(), 1
	}
	if one(8) || g.flaw == assumptionDiffers {
		g.Lossy, g.Budgets[model.Drops] = true, 1
	}
	if g.Network == model.Bag && one(6) {
		g.Budgets[model.Duplicates] = 1
	}
	if g.Network == model.TCP && one(3) {
		g.Budgets[model.Disconnects] = 1
	}
	if timers && one(2) {
		g.Budgets[model.Timeouts] = 1 + r.IntN(2)
	}
	g.TimersLast = timers && one(3)
	if one(8) {
		g.Budgets[model.Partitions] = 1 + r.IntN(4)/3
		switch r.IntN(3) {
		case 0:
			g.Cuts = []model.Cut{{From: []model.ID{1}, To: []model.ID{2}, OneWay: one(2)}}
		case 1:
			for i, id := range g.Population() {
				g.Cuts = append(g.Cuts, model.Cut{From: []model.ID{id}, To: slices.Delete(g.Population(), i, i+1)})
			}
		}
	}
}

// witnessed is the state of an observer of gossips.
type witnessed struct {
	last  model.ID // that has changed its state
	count int
}

// drawJudges adds an observer, a boundary, an assumption and properties.
func (g *gossips) drawJudges(r *rand.Rand, culprit model.ID) {
	if r.IntN(5) == 0 || g.flaw == observerDiffers {
		counts, differs := r.IntN(3) == 0, g.flaw == observerDiffers
		g.Observer = model.Observe(witnessed{}, func(w witnessed, e model.Event) witnessed {
			before, begun := e.Before.(mind)
			if begun && before.at != e.After.(mind).at {
				w.last = e.Agent
			} else if begun && (counts || differs && e.Agent == culprit) {
				w.count = 1
			}
			return w
		}, [][]model.ID{nil, g.Symmetric[0], {1}}[r.IntN(3)]...)
	}
	if r.IntN(8) == 0 || g.flaw == boundaryDiffers {
		beyond := g.drawFact(r, g.flaw == boundaryDiffers)
		g.Boundary = func(v model.View) bool { return !beyond(v) }
	}
	if r.IntN(10) == 0 || g.flaw == assumptionDiffers {
		broken := g.drawFact(r, g.flaw == assumptionDiffers)
		g.Assumptions = []model.Assumption{{Name: "no fault does this", Holds: func(v model.View) bool { return !broken(v) }}}
	}
	for i := range 1 + r.IntN(3) {
		name, is, was := fmt.Sprint("property ", i), g.drawFact(r, g.biased), g.drawFact(r, g.biased)
		when := func(so bool) error {
			if so {
				return errors.New("it is so")
			}
			return nil
		}
		if r.IntN(2) == 0 {
			was = func(model.View) bool { return true }
		}
		both := func(v model.View) bool { return is(v) && was(v) }
		p := model.Sometimes(name, both)
		switch r.IntN(8) {
		case 0, 1, 4:
			p = model.Always(name, func(v model.View) error { return when(both(v)) })
		case 2, 5:
			p = model.EveryStep(name, func(before, after model.View) error { return when(was(before) && is(after)) })
		case 3:
			p = model.AtEnd(name, func(v model.View) error { return when(is(v)) })
		}
		if r.IntN(4) == 0 {
			p = g.drawLocal(r, fmt.Sprint("part ", i), when)
		}
		if r.IntN(5) == 0 {
			p = p.When(g.drawFact(r, g.biased))
		}
		g.Properties = append(g.Properties, p)
	}
}

// drawLocal draws a property of each agent, pair or change. If it is biased, it spares all but one agent.
func (g *gossips) drawLocal(r *rand.Rand, name string, when func(so bool) error) model.Property {
	x, y, only := 1+r.IntN(2), r.IntN(3), model.ID(1+r.IntN(len(g.Agents)))
	counts := func(id model.ID) bool { return id == only || !g.biased }
	switch r.IntN(3) {
	case 0:
		return model.EachAgent(name, func(_ model.ID, s mind) error { return when(s.at == x && s.friend != 0 && counts(s.friend)) })
	case 1:
		return model.EachPair(name, func(a model.ID, s mind, b model.ID, t mind) error {
			return when(s.at == x && (t.at == y || s.friend == b) && counts(a))
		})
	}
	return model.EachChange(name, func(id model.ID, s, t mind) error {
		changes := encode(s) != encode(t) // the reference explorer has both nil and empty maps, which EachChange tells apart
		return when(changes && s.at == y && t.at == x && counts(id))
	})
}

// drawFact draws a statement about two agents: certain ones if it is biased, and otherwise any.
func (g *gossips) drawFact(r *rand.Rand, biased bool) func(v model.View) bool {
	x, y, kind := r.IntN(3), r.IntN(3), r.IntN(12)
	observed := g.Observer != nil
	about := func(v model.View, a, b model.ID) bool {
		switch of := func(id model.ID) mind { return model.StateOf[mind](v, id) }; {
		case kind == 0:
			return slices.ContainsFunc(v.InFlight(), func(m model.Message[any]) bool { return m.From == a && m.To == b })
		case kind == 1:
			return of(a).at == x && !model.Reaches(v, a, b)
		case kind == 2:
			return of(a).at == x && v.Crashed(b)
		case kind < 5 && observed:
			return model.ObserverOf[witnessed](v) == witnessed{a, y % 2} && (x == 0 || of(b).at == x)
		case kind < 7:
			return of(a).friend == b
		case kind == 7:
			return of(a).heard[b]
		default:
			return of(a).at == max(1, x) && of(b).at == y
		}
	}
	a, b := model.ID(1+r.IntN(len(g.Agents))), model.ID(1+r.IntN(len(g.Agents)))
	return func(v model.View) bool {
		if biased {
			return about(v, a, b)
		}
		return slices.ContainsFunc(v.Population(), func(a model.ID) bool {
			return slices.ContainsFunc(v.Population(), func(b model.ID) bool { return a != b && about(v, a, b) })
		})
	}
}
