package hunt

import (
	"math/rand/v2"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/model"
)

// trouble says which messages of a walk are late or lost. It knows only their kinds, senders and receivers.
type trouble int

const (
	// lateKind makes many or all messages of one kind, such as the votes, arrive after the next timeout. The agents stay in step.
	lateKind trouble = iota

	// split has two sides in each phase, of which only one acts by itself. Messages between the sides are late or lost.
	// Compare Twins (Bano et al., OPODIS 2021).
	split

	// pauses stops a few agents in each phase. Messages to them are late or lost, and so are a few others.
	pauses
)

// plan is what stays the same during a walk. Each walk draws its own, as in swarm testing (Groce et al., ISSTA 2012).
type plan struct {
	trouble trouble
	kind    string // for lateKind
	loses   bool   // the troubled messages are lost, and not late
	length  int    // in moves
	span    int    // the longest phase, in periods

	period       instant // between two actions of an agent, on average
	skew         instant // by which that time can be shorter or longer
	resetsTimers bool    // a period also begins when the agent sends in reaction to a message, as a timeout does after progress

	faults     int // that are left
	faultOneIn int // moves
}

// phase is a part of a walk.
type phase struct {
	until  instant
	asleep uint64  // a set of agents that do not act by themselves
	share  int     // the percentage of messages that are troubled by chance
	lag    instant // of all late messages, so that they keep their order; 0: each draws its own
}

const (
	mostLag    = 8 // periods
	mostFaults = 3 // in a walk, besides the losses of troubled messages
)

// drawPlan returns a random plan. The walks of pauses are the shortest, so they are drawn most often. Its irregular timers and short
// phases suit races between a few messages. The other two suit protocols with rounds, whose bugs need the same trouble for long.
func (w *walker) drawPlan() plan {
	r := w.rng
	p := plan{trouble: oneOf(r, lateKind, split, pauses, pauses, pauses), resetsTimers: r.IntN(2) == 0}
	p.faults = r.IntN(mostFaults + 1)
	p.faultOneIn = oneOf(r, 8, 32)
	switch p.trouble {
	case lateKind:
		p.length = 400
		p.span = 32
		p.period = 12 * hop
		if messages := w.messages(); len(messages) > 0 {
			p.kind = kindOf(&messages[r.IntN(len(messages))]) // so a kind is as likely as it is frequent
		}
	case split:
		p.loses = r.IntN(3) == 0
		p.length = oneOf(r, 150, 300)
		p.span = oneOf(r, 4, 32, 32)
		p.period = 8 * hop
		p.skew = p.period / 2
	case pauses:
		p.loses = r.IntN(2) == 0
		p.length = oneOf(r, 40, 150) // near the start, most local transitions are known, so short walks are cheap
		p.span = oneOf(r, 1, 4)
		p.period = oneOf(r, hop, 4*hop, 16*hop)
		p.skew = oneOf(r, p.period/2, p.period)
	}
	return p
}

func (w *walker) drawPhase() phase {
	r, period := w.rng, w.plan.period
	p := phase{until: w.now + w.between(1, instant(w.plan.span)*period)}
	switch w.plan.trouble {
	case lateKind:
		p.share = oneOf(r, 50, 66, 100)
		p.lag = w.between(period, 2*period)
	case split:
		p.asleep = w.someAgents(2)
		p.lag = w.between(period, mostLag*period)
	case pauses:
		p.asleep = w.someAgents(oneOf(r, 3, 6))
		p.share = oneOf(r, 0, 15, 35)
	}
	return p
}

// someAgents returns a set that has each agent with the probability 1/oneIn.
func (w *walker) someAgents(oneIn int) (set uint64) {
	for a := range min(w.agents, 64) {
		if w.rng.IntN(oneIn) == 0 {
			set |= 1 << a
		}
	}
	return set
}

// isAsleep is false for the ID 0, which stands for the environment or an unknown sender.
func (p *phase) isAsleep(id model.ID) bool { return id > 0 && p.asleep>>((id-1)%64)&1 == 1 }

// nextWake returns the time at which an agent is due to act, if its period begins now.
func (w *walker) nextWake() instant {
	return w.now + w.between(w.plan.period-w.plan.skew, w.plan.period+w.plan.skew)
}

// arrivalOf returns the time at which a message that is sent now is due.
func (w *walker) arrivalOf(m *local.Message) instant {
	due := w.now + w.between(hop/2, hop+hop/2)
	switch {
	case !w.isTroubled(m):
		return due
	case w.plan.loses:
		return doomed
	case w.phase.lag > 0:
		return due + w.phase.lag
	}
	return due + w.between(0, hop<<(1+w.rng.IntN(7))) // all orders of magnitude are equally likely
}

func (w *walker) isTroubled(m *local.Message) bool {
	byChance := w.rng.IntN(100) < w.phase.share
	switch w.plan.trouble {
	case lateKind:
		return byChance && kindOf(m) == w.plan.kind
	case split:
		return w.phase.isAsleep(m.From) != w.phase.isAsleep(m.To)
	}
	return byChance || w.phase.isAsleep(m.To)
}

func kindOf(m *local.Message) string {
	kind, _, _ := strings.Cut(m.Label, " ")
	return kind
}

func (w *walker) between(least, most instant) instant {
	return least + instant(w.rng.IntN(int(most-least)+1))
}

func oneOf[T any](rng *rand.Rand, values ...T) T { return values[rng.IntN(len(values))] }
