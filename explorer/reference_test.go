package explorer_test

import (
	"cmp"
	"maps"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/model"
)

// The reference explorer: a map of keys, a queue, every move made anew in every
// state, and nothing but package model. The engine must agree with it.

// world is a system state, as plainly as can be.
type world struct {
	agents   []model.Local
	inFlight []model.Message[any] // in the order of sending
	left     map[model.Budget]int
	memory   any // the observer's
	moves    int // from the nearest start

	cuts      map[int]bool      // the active ones, by their index in AllCuts
	deadlines map[[2]int]int    // by agent and running countdown: the ticks until its nominal end, negative after that
	broken    map[pairEnd][]int // for each broken connection that an end has not left, how many messages it has for that end

	hasGivenUp bool // the move to it has made an end give up a connection, by a limit that the user has not set

	known *string // its key, once that is computed
}

// moved is a move, and what comes of it.
type moved struct {
	model.Outcome
	id    model.ID            // that makes it, or suffers it
	about *model.Message[any] // nil for a move that is not about a message
	by    model.ID            // that sent the message, also if nobody reads it
	next  world
}

// traverse visits every state once, the nearest first. Visit gives the moves
// that lead on.
func traverse(s *model.System, visit func(w world) []moved) {
	known := set{}
	var queue []world
	add := func(w world) {
		if known.add(w.key(s)) {
			queue = append(queue, w)
		}
	}
	for _, starts := range s.AllStarts() {
		add(start(s, starts))
	}
	for ; len(queue) > 0; queue = queue[1:] {
		for _, m := range visit(queue[0]) {
			add(m.next)
		}
	}
}

func start(s *model.System, starts map[model.ID]string) world {
	one := *s
	one.Starts = starts
	w := world{left: maps.Clone(s.Budgets), known: new("")}
	if s.Observer != nil {
		w.memory = private(s.Observer.Start())
	}
	for _, id := range s.Population() {
		o := model.Begin(&one, id)
		w.agents = append(w.agents, o.Next)
		w.inFlight = append(w.inFlight, o.Sent...)
		w.wind(s, id, o.Timing)
		w.observe(s, model.Event{
			Move: model.Move{Kind: model.Beginning, From: id, To: id}, Agent: id, After: o.Next.State, Sent: o.Sent,
		})
	}
	return w
}

func (w *world) observe(s *model.System, e model.Event) {
	if s.Observer != nil && s.Observer.Sees(e.Agent) && e.Move.Kind != model.Reconnect {
		w.memory = s.Observer.See(private(w.memory), private(e))
	}
}

// allMoves makes every move of a state. Copies of a message are one move.
func (w world) allMoves(s *model.System) []moved {
	moves, _ := w.movesAndPostponed(s)
	return moves
}

// agentMoves makes the moves that concern an agent, whether or not timers must wait for messages.
func (w world) agentMoves(s *model.System) []moved {
	var all []moved
	for _, kind := range model.MoveKinds() {
		for _, id := range s.Population() {
			switch {
			case !kind.Concerns(s, id):
			case !kind.OfMessage():
				all = append(all, w.outcomes(s, kind, id, nil, w.inFlight)...)
			default:
				all = append(all, w.messageMoves(s, kind, id)...)
				all = append(all, w.connectionMoves(s, kind, id)...)
			}
		}
	}
	return all
}

// messageMoves makes the moves of a kind about messages to one agent.
func (w world) messageMoves(s *model.System, kind model.MoveKind, to model.ID) []moved {
	var all []moved
	tried := set{}
	for i, m := range w.inFlight {
		told := distinct(s, m)
		about := encode(told)
		if s.Network >= model.Fifo {
			about = encode(m.From) // the first of its queue alone
		}
		if m.To != to || w.isBlocked(s, kind, m) || !tried.add(about) {
			continue
		}
		rest := w.inFlight
		switch kind.Fate(s.Network) {
		case engine.Leaves, engine.LeavesEnds:
			rest = slices.Concat(rest[:i], rest[i+1:])
			if s.Network == model.Set {
				rest = slices.DeleteFunc(rest, func(n model.Message[any]) bool { return encode(distinct(s, n)) == about })
			}
		case engine.Doubles:
			rest = append(slices.Clone(rest), m)
		}
		for _, o := range w.outcomes(s, kind, to, &told, rest) {
			o.by = m.From // the first of those that sent it
			all = append(all, o)
		}
	}
	return all
}

// distinct is a message as it is told apart from others: without a sender that nobody
// reads, unless it is lost with the process that sent it to itself.
func distinct(s *model.System, m model.Message[any]) model.Message[any] {
	ends := slices.Contains(slices.Concat(s.Wipe, s.Restart, s.Crash), m.To) || s.Budgets[model.PowerFailures] > 0 && s.Node(m.To).Buffers()
	if _, hidden := m.Body.(model.Anonymous); hidden && s.Network < model.Fifo && s.Budgets[model.Partitions] == 0 && (m.From != m.To || !ends) {
		m.From = 0
	}
	return m
}

// outcomes makes the moves of a kind that an agent has, about a message or
// none, after which the rest is in flight and what they send.
func (w world) outcomes(s *model.System, kind model.MoveKind, id model.ID, about *model.Message[any], rest []model.Message[any]) []moved {
	at := model.SiteOf(s, id, s.Node(id), nil)
	var m model.Message[any]
	if about != nil {
		m = *about
	}
	var all []moved
	for _, o := range kind.Outcomes(at, private(w.agents[id-1]), private(m)) {
		spends := slices.DeleteFunc(slices.Clone(o.Spends), func(b model.Budget) bool { _, limited := w.left[b]; return !limited })
		left := maps.Clone(w.left)
		for _, b := range spends {
			left[b]--
		}
		if slices.ContainsFunc(spends, func(b model.Budget) bool { return left[b] < 0 }) || w.isEarly(s, id, o) {
			continue
		}
		survive := slices.DeleteFunc(slices.Clone(rest), func(n model.Message[any]) bool { return lost(o.Move, n) })
		next := world{slices.Clone(w.agents), survive, left, w.memory, w.moves + 1, w.cuts, w.deadlines, w.broken, false, new("")}
		next.agents[id-1] = o.Next
		next.reconnect(s, o.Move)
		sent := slices.DeleteFunc(slices.Clone(o.Sent), func(m model.Message[any]) bool { return !next.canSend(s, pairEnd{id, m.To}) })
		next.inFlight = slices.Concat(next.inFlight, sent)
		next.wind(s, id, o.Timing)
		next.loseOnCuts(s)
		next.observe(s, model.Event{
			Move: o.Move, Agent: id, Before: w.agents[id-1].State, After: o.Next.State, Sent: o.Sent,
		})
		if kind.Fault() && !s.Assumed(view{s: s, w: next}) {
			continue
		}
		all = append(all, moved{Outcome: o, id: id, about: about, next: next})
	}
	return all
}

// lost says whether a move loses a message beyond its own, other than by breaking a connection.
func lost(by model.Move, m model.Message[any]) bool {
	switch by.Kind {
	case model.Wipe, model.Restart, model.Crash, model.Interrupt, model.InterruptAct, model.PowerFailure, model.PowerInterrupt, model.PowerInterruptAct:
		return m.From == by.To && m.To == by.To
	}
	return false
}

// key is equal for two states if and only if they are one: on a set, messages
// count once; on fifo only their order in each queue does.
func (w world) key(s *model.System) string {
	if *w.known == "" {
		*w.known = encode(w.agents) + encode(w.held(s)) + encode(w.left) + encode(w.memory) + encode(w.cuts) + encode(w.deadlines) + encode(w.broken)
	}
	return *w.known
}

// held is what the network holds by sender, receiver and, but on fifo, body.
func (w world) held(s *model.System) (held []model.Message[any]) {
	type entry struct {
		model.Message[any]
		body string
	}
	all := make([]entry, len(w.inFlight))
	for i, m := range w.inFlight {
		all[i].Message = distinct(s, m)
		if s.Network < model.Fifo {
			all[i].body = encode(m.Body)
		}
	}
	compare := func(a, b entry) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To), cmp.Compare(a.body, b.body))
	}
	slices.SortStableFunc(all, compare)
	for i, e := range all {
		if s.Network != model.Set || i == 0 || compare(all[i-1], e) != 0 {
			held = append(held, e.Message)
		}
	}
	return held
}

// view is a world as a property sees it.
type view struct {
	s           *model.System
	w           world
	readNetwork *bool  // set when it is; may be nil
	audit       *audit // may be nil
}

// audit contains what package model has said about one evaluation.
type audit struct {
	reads        int // that have found something to check
	foundNothing bool
}

func (v view) ReadsSoFar() int {
	if v.audit == nil {
		return 0
	}
	return v.audit.reads
}

func (v view) FoundNothing(_ any, since int) {
	if v.audit != nil {
		*v.audit = audit{since, true}
	}
}

func (v view) LoopsOver(reflect.Type) {}

func (v view) read() world {
	if v.audit != nil {
		v.audit.reads++
	}
	return v.w
}

func (v view) Population() []model.ID             { return v.s.Population() }
func (v view) StateType(id model.ID) reflect.Type { return v.s.Node(id).StateType() }
func (v view) State(id model.ID) any              { return v.read().agents[id-1].State }
func (v view) Crashed(id model.ID) bool           { return v.read().agents[id-1].Crashed }
func (v view) Observer() any                      { return v.read().memory }

func (v view) InFlight() []model.Message[any] {
	if v.readNetwork != nil {
		*v.readNetwork = true
	}
	all := v.read().held(v.s)
	for i, m := range all {
		if _, hidden := m.Body.(model.Anonymous); hidden {
			all[i].From = 0
		}
	}
	return all
}
