package conformance

import (
	"math/rand/v2"
	"time"

	"github.com/caulk-go/caulk/model"
)

// Nodes run the first agents. Some systems also have a stand-in, to which only the caller sends.
const (
	agents           = 3
	caller  model.ID = 1
	standIn model.ID = agents + 1
)

// The countdown of each agent lasts so many ticks.
const (
	ticks = 2
	tick  = 100 * time.Millisecond
)

const expires = "expire"

// randomSystem returns random agents on a random network, with random faults.
func randomSystem(hasCountdowns bool) model.System {
	sys := model.System{Name: "random", Network: pick(model.Bag, model.Set, model.Fifo, model.TCP), Lossy: oneIn(4), Budgets: map[model.Budget]int{}}
	allowsPlayer := sys.Lossy || sys.Network == model.Set || sys.Network == model.TCP
	isPlayed := oneIn(2)
	isPlayed = isPlayed && allowsPlayer
	for _, id := range model.IDs(agents) {
		agent := volatile{rand.Uint64(), hasCountdowns, isPlayed && id == caller}
		node := model.Of(durable{agent})
		if oneIn(8) {
			node = model.Of(agent)
		}
		sys.Agents = append(sys.Agents, node)
		if node.Persists() && !oneIn(10) {
			sys.Restart = append(sys.Restart, id)
		}
		if !oneIn(5) {
			sys.Wipe = append(sys.Wipe, id)
		}
	}
	if isPlayed {
		sys.Agents = append(sys.Agents, model.Named(role, model.Of(responder{})))
	}
	if sys.Lossy && oneIn(5) {
		sys.Budgets[model.Drops] = 1
	}
	if sys.Network == model.TCP && oneIn(3) {
		sys.Budgets[model.Disconnects] = 1
	}
	if len(sys.Restart) > 0 && oneIn(8) {
		sys.Budgets[model.Restarts] = 2
	}
	return sys
}

func oneIn(n int) bool { return rand.IntN(n) == 0 }

func pick[T any](values ...T) T { return values[rand.IntN(len(values))] }

// volatile is an agent whose handlers are random functions, which its seed determines.
type volatile struct {
	seed            uint64
	startsCountdown bool
	callsStandIn    bool
}

type state struct {
	Self     model.ID
	Kept     uint64 // a hash of some events; only it and Self are on disk
	Seen     uint64 // a hash of all events
	IsClosed bool   // the agent accepts no message until a timer expires

	Countdown model.Countdown
	Hops      int // of the message that its expiry sends
}

// note is a message. Its receiver can send others with one hop less.
type note struct {
	Hops int
	Mark uint64
}

type message = model.Message[note]

// react returns the result of an event. It often answers the agent that has caused it.
func (v volatile) react(s state, cause model.ID, event note) (state, []message) {
	rng := rand.New(rand.NewPCG(v.seed^s.Kept^s.Seen, event.Mark+uint64(cause)))
	s.Seen = rng.Uint64()
	if rng.IntN(2) == 0 {
		s.Kept = rng.Uint64()
	}
	s.IsClosed = s.IsClosed || rng.IntN(8) == 0
	switch rng.IntN(6) {
	case 0:
		s.Countdown.Stop()
	case 1, 2:
		if v.startsCountdown && event.Hops > 0 {
			s.Countdown.Start()
			s.Hops = event.Hops - 1
		}
	}
	var sent []message
	for count := rng.IntN(3); event.Hops > 0 && count > 0; count-- {
		to := model.ID(1 + rng.IntN(agents))
		if v.callsStandIn && rng.IntN(2) == 0 {
			to = standIn
		}
		if cause != s.Self && rng.IntN(2) == 0 {
			to = cause
		}
		sent = append(sent, message{To: to, Body: note{event.Hops - 1, rng.Uint64()}})
	}
	return s, sent
}

func (v volatile) Fresh(self model.ID, _ []model.ID, _ int) (state, []message) {
	s, sent := v.react(state{Self: self}, self, note{Hops: 1})
	s.Countdown.Stop() // the agents of the model begin at once, and real nodes do not
	return s, sent
}

func (volatile) Accepts(s state, _ message) bool { return !s.IsClosed }

func (v volatile) Receive(s state, m message) (state, []message) { return v.react(s, m.From, m.Body) }

func (v volatile) Actions() []model.Action[state, note] {
	return []model.Action[state, note]{
		{Name: "poke", Kind: model.Input, Do: func(s state) (state, []message, bool) {
			next, sent := v.react(s, s.Self, note{Hops: 3})
			return next, sent, true
		}},
		{Name: "open", Kind: model.Timer, Do: func(s state) (state, []message, bool) {
			wasClosed := s.IsClosed
			s.IsClosed = false
			return s, nil, wasClosed
		}},
		model.Expiry(expires, ticks, func(s *state) *model.Countdown { return &s.Countdown }, expire),
	}
}

// expire does only what a restart undoes. The model's restart takes no time, so its agent has an
// expiry while the real node is down.
func expire(s state) (state, []message) {
	s.Seen++
	sent := []message{{To: s.Self, Body: note{s.Hops, s.Seen}}}
	if s.Hops > 0 {
		s.Hops--
		s.Countdown.Start()
	}
	return s, sent
}

// durable is volatile with a disk.
type durable struct{ volatile }

func (durable) Persist(s state) state { return state{Self: s.Self, Kept: s.Kept} }

func (d durable) Restart(self model.ID, _ []model.ID, _ int, s state) (state, []message) {
	return d.react(s, self, note{Hops: 2, Mark: 1})
}
