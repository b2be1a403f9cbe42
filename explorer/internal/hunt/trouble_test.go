package hunt

import (
	"errors"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// beat is a message that an agent sends to all when its timer expires.
type beat struct {
	Type  string
	Round int
}

func (b beat) Kind() string { return b.Type }

// pulse is the state of a drummer.
type pulse struct {
	Round int
	Heard model.IDSet // the senders of all beats so far

	// The numbers of beats that have arrived in their own round, and in one of the next two.
	Timely, Late map[string]int
}

// drummer sends two kinds of beats in each round.
type drummer struct{ agents int }

func (drummer) Fresh(model.ID, []model.ID, int) (pulse, []model.Message[beat]) { return pulse{}, nil }

func (drummer) Receive(s pulse, m model.Message[beat]) (pulse, []model.Message[beat]) {
	count := func(counts map[string]int) map[string]int {
		more := map[string]int{"ping": counts["ping"], "vote": counts["vote"]}
		more[m.Body.Type]++
		return more
	}
	s.Heard = s.Heard.With(m.From)
	switch s.Round - m.Body.Round {
	case 0:
		s.Timely = count(s.Timely)
	case 1, 2:
		s.Late = count(s.Late)
	}
	return s, nil
}

func (d drummer) Actions() []model.Action[pulse, beat] {
	return []model.Action[pulse, beat]{{Name: "beat", Kind: model.Timer, Do: func(s pulse) (pulse, []model.Message[beat], bool) {
		s.Round++
		all := model.IDs(d.agents)
		return s, append(model.ToAll(all, beat{"ping", s.Round}), model.ToAll(all, beat{"vote", s.Round})...), s.Round <= 16
	}}}
}

func TestTroubleLasts(t *testing.T) {
	longtest.Require(t)
	for _, c := range []struct {
		name    string
		agents  int
		isShown func(s []pulse) bool
	}{
		{"in each round, the vote is late and the ping is not", 1, func(s []pulse) bool {
			return s[0].Timely["ping"] == 16 && s[0].Late["vote"] >= 15
		}},
		{"one side times out again and again, and the other hears nothing", 4, func(s []pulse) bool {
			isActive := func(p pulse) bool { return p.Round >= 12 && len(p.Heard) == 2 }
			isCutOff := func(p pulse) bool { return p.Round == 0 && len(p.Heard) == 0 }
			return isActive(s[0]) && isActive(s[1]) && isCutOff(s[2]) && isCutOff(s[3])
		}},
	} {
		never := model.Always("never", func(v model.View) error {
			var states []pulse
			for _, s := range model.StatesOf[pulse](v) {
				states = append(states, s)
			}
			if c.isShown(states) {
				return errors.New(c.name)
			}
			return nil
		})
		sys := model.System{Agents: slices.Repeat([]model.Node{model.Of(drummer{c.agents})}, c.agents), Properties: []model.Property{never}}
		s := newSearch(t, sys)
		s.MaxWork = 2_000_000_000
		if huntBy(t, s, walksWithTroubles) < 0 {
			t.Errorf("no walk shows that %s", c.name)
		}
	}
}
