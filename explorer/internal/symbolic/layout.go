package symbolic

import (
	"cmp"
	"errors"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/model"
)

// A state is a vector with a level for the cuts, each agent, each countdown, each link, each budget,
// and the observer. A countdown is below its agent, a link is below all agents that use it, and the
// budgets and the observer are last. So all that a move of an agent changes is at its level, or below.

type levelKind int

const (
	ofAgent     levelKind = iota // a local state
	ofLink                       // a content
	ofBudget                     // what is left
	ofObserver                   // its state
	ofCountdown                  // its slot; see local.Environment
	ofCuts                       // the number of the list of their slots; it is the first level
)

type level struct {
	kind  levelKind
	index int // of the agent, the budget or the slot
	link  link
}

// link contains the messages from one agent to another. from is 0 for those whose sender makes no difference.
type link struct{ from, to model.ID }

// route says that agents of one type send to agents of another. If one has done so, others usually will, so all get their links at once.
type route struct {
	sender, receiver    reflect.Type
	isToSelf, isUnnamed bool
}

// errNewRoute makes the search start again, with more links.
var errNewRoute = errors.New("a message has no link")

// routes contains the routes that messages have taken so far.
type routes struct {
	sys         global.System
	seen        map[route]bool
	connections *local.Connections // or nil
}

func (r routes) of(sender int, l link) route {
	agents := r.sys.Model.Agents
	return route{agents[sender].StateType(), agents[l.to-1].StateType(), sender == int(l.to-1), l.from == 0}
}

// linksTo returns the links on which one agent can send to another.
func (r routes) linksTo(sender, receiver int) (links []link) {
	for _, from := range []model.ID{model.ID(sender + 1), 0} {
		l := link{from, model.ID(receiver + 1)}
		if r.seen[r.of(sender, l)] {
			links = append(links, l)
		}
	}
	return links
}

// between returns the links on which two agents can send to each other.
func (r routes) between(a, b int) []link { return append(r.linksTo(a, b), r.linksTo(b, a)...) }

// order returns the agents from the top.
//
// A level must remember all about the levels above it that matters below. A coordinator at the bottom makes that the states of all
// its participants. At the top, its state decides most about each participant, and these are nearly independent. So the agents with the
// most partners come first. Among equals, those that begin the work do, because the others depend on them.
func (r routes) order(begins []bool) []int {
	agents := make([]int, len(r.sys.Agents))
	rank := make([]int, len(agents))
	for a := range agents {
		agents[a] = a
		for b := range agents {
			if a != b && r.between(a, b) != nil {
				rank[a] += 2
			}
		}
		if begins[a] {
			rank[a]++
		}
	}
	slices.SortStableFunc(agents, func(a, b int) int { return cmp.Compare(rank[b], rank[a]) })
	return agents
}

// layout says what each level stands for.
type layout struct {
	levels     []level
	agentLevel []int
	linkLevel  map[link]int
	lastInbox  []int // by agent, the level of the last link to it, or 0

	top, lastAgent int // the levels of the first and of the last agent
}

func newLayout(r routes, order []int) *layout {
	l := &layout{agentLevel: make([]int, len(order)), linkLevel: map[link]int{}, lastInbox: make([]int, len(order))}
	env := r.sys.Env
	if env != nil && env.Overlap() > 0 {
		l.levels = append(l.levels, level{kind: ofCuts})
	}
	l.top = len(l.levels)
	for i, a := range order {
		l.levels = append(l.levels, level{kind: ofAgent, index: a})
		for k := range model.Countdowns(r.sys.Model.Agents[a]) {
			l.levels = append(l.levels, level{kind: ofCountdown, index: env.FirstSlot(a) + k})
		}
		for _, b := range slices.Backward(order[:i+1]) {
			links, down := r.between(b, a), link{model.ID(b + 1), model.ID(a + 1)}
			if r.endOf(down) != nil { // even an unused connection can break
				links = []link{down, {down.to, down.from}}
			}
			for _, used := range links {
				next := level{kind: ofLink, link: used}
				// A link without a sender can have several users, and must follow the last.
				l.levels = slices.DeleteFunc(l.levels, func(earlier level) bool { return earlier == next })
				l.levels = append(l.levels, next)
			}
		}
	}
	for i := range r.sys.Budgets {
		l.levels = append(l.levels, level{kind: ofBudget, index: i})
	}
	if r.sys.Observer != nil {
		l.levels = append(l.levels, level{kind: ofObserver})
	}
	for at, lv := range l.levels {
		switch lv.kind {
		case ofAgent:
			l.agentLevel[lv.index] = at
			l.lastAgent = at
		case ofLink:
			l.linkLevel[lv.link] = at
			l.lastInbox[lv.link.to-1] = at
		}
	}
	return l
}

func linkOf(sys global.System, message uint32) link {
	return link{sys.Messages[message].From, sys.Messages[message].To}
}

// levelOf returns the level of a message that an agent sends. If the layout has no place for it, it stops with errNewRoute.
func (s *saturator) levelOf(sender int, message uint32) int {
	l := linkOf(s.Sys, message)
	taken := s.routes.of(sender, l)
	if !s.routes.seen[taken] {
		s.routes.seen[taken] = true
		StopAt(errNewRoute)
	}
	return s.linkLevel[l]
}

// vectorOf returns the vector of a start state, which has no cuts.
func (s *saturator) vectorOf(f global.State) []uint32 {
	inFlight := make([][]uint32, len(s.levels))
	for _, m := range s.Sys.InFlight(f) {
		l := linkOf(s.Sys, m)
		at := s.levelOf(int(cmp.Or(l.from, l.to))-1, m)
		inFlight[at] = append(inFlight[at], m)
	}
	vector := make([]uint32, len(s.levels))
	for at, lv := range s.levels {
		switch lv.kind {
		case ofAgent:
			vector[at] = f.Agents[lv.index]
		case ofLink:
			vector[at] = s.contentOf(inFlight[at]) | s.flagsAtStart(f, lv.link)
		case ofCountdown:
			vector[at] = f.Component(len(s.Sys.Budgets) + lv.index)
		case ofCuts:
			vector[at] = s.contents.inOrder(make([]uint32, s.Sys.Env.Overlap()))
		case ofBudget:
			vector[at] = f.Component(lv.index)
		case ofObserver:
			vector[at] = f.Component(s.Sys.ObserverAt())
		}
	}
	return vector
}

// set gives a state the value of a level, if a property may read that.
func (s *space) set(f *global.State, at int, value uint32) {
	switch lv := s.levels[at]; lv.kind {
	case ofAgent:
		f.Agents[lv.index] = value
	case ofObserver:
		f.SetComponent(s.Sys.ObserverAt(), value)
	case ofCuts:
		for i, cut := range s.contents.lists[value] {
			f.SetComponent(len(s.Sys.Budgets)+i, cut)
		}
	}
}

// stateOf returns those parts of a vector that a property may read.
func (s *space) stateOf(vector []uint32) *global.State {
	f := &global.State{Agents: make([]uint32, len(s.Sys.Agents))}
	for at, value := range vector {
		s.set(f, at, value)
	}
	return f
}

// unsetState returns a state of which a property can read nothing. Any value for the levels that are not selected could mix states
// that never occur together, such as parents in a cycle, and a property need not even return for those.
func (s *space) unsetState() global.State {
	f := s.starts[0].Clone()
	for at, lv := range s.levels {
		if lv.kind == ofCuts {
			f.SetComponent(len(s.Sys.Budgets), global.Unset)
		} else {
			s.set(&f, at, global.Unset)
		}
	}
	return f
}

// levelsOf returns the levels that user code has read.
func (s *space) levelsOf(reads global.Reads) (levels []int) {
	if reads.Network {
		StopAt(errReadsNetwork)
	}
	if reads.Cuts && s.levels[0].kind == ofCuts {
		levels = append(levels, 0)
	}
	for a, isRead := range reads.Agents {
		if isRead {
			levels = append(levels, s.agentLevel[a])
		}
	}
	if reads.Observer && s.Sys.Observer != nil {
		levels = append(levels, len(s.levels)-1)
	}
	return levels
}
