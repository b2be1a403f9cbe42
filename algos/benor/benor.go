// Package benor is randomized consensus on one bit: Michael Ben-Or, "Another Advantage of Free Choice:
// Completely Asynchronous Agreement Protocols", PODC 1983, the protocol for crashes.
//
// Of n processes, t < n/2 can crash. In each round, a process reports its value, and waits for n-t reports. It
// proposes the value that more than n/2 have reported, if there is one, and waits for n-t proposals. If more than t
// of them have a value, it decides that. If any has, it adopts that value, and otherwise it flips a coin.
package benor

import (
	"fmt"
	"iter"
	"maps"

	"github.com/caulk-go/caulk/model"
)

// Algorithms lists the algorithm and its broken twin.
func Algorithms() []model.Algorithm {
	correct := model.Algorithm{
		Name:    "benor",
		Summary: "randomized consensus: processes that see no majority flip a coin",
		Doc:     doc,
		Source:  `Ben-Or, "Another Advantage of Free Choice" (1983)`,
		Twins:   []string{"benor-hasty"},
		Agents:  3, MinAgents: 2,
		Params:   []model.Param{{Name: "rounds", Doc: "the rounds after which a process stops", Default: 2, Min: 1, Max: 1000, IsSize: true}},
		Deployed: map[string]int{"rounds": 50},
		Make:     func(c model.Config) model.System { return system(c, false) },
	}
	hasty := correct
	hasty.Name = "benor-hasty"
	hasty.Summary = "randomized consensus whose processes decide on a single proposal"
	hasty.Doc = hastyDoc
	hasty.Bug = "a process decides on a single proposal: the others miss it, flip their coins, and decide otherwise"
	hasty.Twins = []string{"benor"}
	hasty.Make = func(c model.Config) model.System { return system(c, true) }
	return []model.Algorithm{correct, hasty}
}

const doc = `Ben-Or's consensus on one bit, for n processes of which t < n/2 can crash.

Each process begins with any value. In a round, it reports its value, and
proposes the one that a majority has reported, or ? if it sees none. With more
than t proposals of a value it decides, with one it adopts the value, and with
none it flips a coin. In both phases, it counts its own message and the first
n-t-1 of the others.

The search tries both sides of each coin. So it proves agreement and validity,
but not that all decide: that only has probability 1.

Labels: I before the beginning; then R or P for the phase, the round, and the
decision if there is one: P2=1.`

const hastyDoc = `Ben-Or's consensus whose processes decide as soon as one proposal has a value.

The others need not see that proposal. Their coins can give them the other
value, which they decide in the next round. With one round it holds:
--param rounds=1.`

// value is a bit, or none.
type value int

const (
	none value = iota
	zero
	one
)

func (v value) String() string { return "?01"[v : v+1] }

type phase string

const (
	report  phase = "Report"
	propose phase = "Propose"
)

type body struct {
	Phase phase
	Round int
	Value value
}

func (b body) Kind() string   { return string(b.Phase) }
func (b body) Detail() string { return fmt.Sprintf("r=%d %s", b.Round, b.Value) }

type message = model.Message[body]

type state struct {
	Self           model.ID
	Decided, Input value
	Round          int // 0 before the beginning
	Phase          phase
	Heard          map[model.ID]value // in this phase, with its own value
}

type process struct {
	coin         model.Chooser
	n, t, rounds int
	isHasty      bool // the bug of benor-hasty
}

func (process) Fresh(self model.ID, _ []model.ID, _ int) (state, []message) {
	return state{Self: self}, nil
}

func (p process) Actions() []model.Action[state, body] {
	return []model.Action[state, body]{{Name: "begin", Kind: model.Step, Fair: true, Do: p.begin}}
}

// begin takes any input, and reports it.
func (p process) begin(s state) (state, []message, bool) {
	if s.Round > 0 {
		return s, nil, false
	}
	s.Input = model.Choose(p.coin, zero, one)
	next, sent := p.enter(s, body{report, 1, s.Input})
	return next, sent, true
}

// enter begins the phase of a message, and sends it.
func (p process) enter(s state, b body) (state, []message) {
	s.Round, s.Phase = b.Round, b.Phase
	if s.Round > p.rounds {
		s.Heard = nil
		return s, nil
	}
	s.Heard = map[model.ID]value{s.Self: b.Value}
	return s, model.ToOthers(s.Self, model.IDs(p.n), b)
}

// Accepts lets the messages of later phases wait.
func (process) Accepts(s state, m message) bool {
	return m.Body.Round < s.Round || m.Body.Round == s.Round && (m.Body.Phase == report || s.Phase == propose)
}

func (p process) Receive(s state, m message) (state, []message) {
	if m.Body.Round != s.Round || m.Body.Phase != s.Phase {
		return s, nil
	}
	s.Heard = maps.Clone(s.Heard)
	s.Heard[m.From] = m.Body.Value
	if len(s.Heard) < p.n-p.t {
		return s, nil
	}
	if s.Phase == report {
		return p.enter(s, body{propose, s.Round, s.heardMoreThan(p.n / 2)})
	}
	v := s.heardMoreThan(0)
	if v == none {
		v = model.Choose(p.coin, zero, one)
	} else if s.Decided == none && (s.heardMoreThan(p.t) == v || p.isHasty) {
		s.Decided = v
	}
	return p.enter(s, body{report, s.Round + 1, v})
}

// heardMoreThan returns the bit that more than so many processes have sent in this phase, or none.
func (s state) heardMoreThan(processes int) value {
	var count [one + 1]int
	for _, v := range s.Heard { //tidy:unordered only counts
		count[v]++
	}
	for v := zero; v <= one; v++ {
		if count[v] > processes {
			return v
		}
	}
	return none
}

func (process) Label(s state) string {
	switch {
	case s.Round == 0:
		return "I"
	case s.Decided == none:
		return fmt.Sprintf("%.1s%d", s.Phase, s.Round)
	}
	return fmt.Sprintf("%.1s%d=%s", s.Phase, s.Round, s.Decided)
}

func system(c model.Config, isHasty bool) model.System {
	n, rounds := c.Agents, c.Params["rounds"]
	agent := model.Choosing(func(coin model.Chooser) model.Node {
		return model.Of(process{coin: coin, n: n, t: (n - 1) / 2, rounds: rounds, isHasty: isHasty})
	})
	s := model.System{
		Properties: []model.Property{agreement(), validity(), model.Sometimes("all decide", allDecide)},
		Bodies:     []any{body{Phase: report}, body{Phase: propose}},
		Symmetric:  [][]model.ID{model.IDs(n)},
	}
	for range n {
		s.Agents = append(s.Agents, model.Named("process", agent))
	}
	return s
}

// outcomeOf keeps what the invariants read of a process.
func outcomeOf(_ model.ID, s state) state { return state{Input: s.Input, Decided: s.Decided} }

func agreement() model.Property {
	p := model.AllAgents("agreement", outcomeOf, func(all iter.Seq2[model.ID, state]) error {
		for a, s := range all {
			for b, t := range all {
				if s.Decided == zero && t.Decided == one {
					return fmt.Errorf("process %d has decided 0, and process %d has decided 1", a, b)
				}
			}
		}
		return nil
	})
	p.Doc = "no two processes decide differently"
	return p
}

func validity() model.Property {
	p := model.AllAgents("validity", outcomeOf, func(all iter.Seq2[model.ID, state]) error {
		var isInput [one + 1]bool
		for _, s := range all {
			isInput[s.Input] = true
		}
		for id, s := range all {
			if s.Decided != none && !isInput[s.Decided] {
				return fmt.Errorf("process %d has decided %s, with which no process began", id, s.Decided)
			}
		}
		return nil
	})
	p.Doc = "a decision is the input of some process"
	return p
}

func allDecide(v model.View) bool {
	for _, s := range model.StatesOf[state](v) {
		if s.Decided == none {
			return false
		}
	}
	return true
}
