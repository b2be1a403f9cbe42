package timers

import (
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/model"
)

// sleeper has a timer, a step and a countdown of three ticks. The tests say when they are possible.
type sleeper struct{}

type (
	state    struct{ Lease model.Countdown }
	messages = []model.Message[int]
)

func (sleeper) Fresh(model.ID, []model.ID, int) (state, messages)       { return state{}, nil }
func (sleeper) Receive(s state, _ model.Message[int]) (state, messages) { return s, nil }

func (sleeper) Actions() []model.Action[state, int] {
	do := func(s state) (state, messages, bool) { return s, nil, true }
	lease := func(s *state) *model.Countdown { return &s.Lease }
	return []model.Action[state, int]{
		{Name: "retry", Kind: model.Timer, Do: do},
		{Name: "poll", Kind: model.Step, Do: do},
		model.Expiry("lease", 3, lease, func(s state) (state, messages) { return s, nil }),
	}
}

func newSchedule() *Schedule {
	return NewSchedule(model.Of(sleeper{}), Durations{Timer: time.Second}, rand.NewPCG(1, 1))
}

func TestWhatPostponesATimer(t *testing.T) {
	for name, c := range map[string]struct{ hasMessages, awaits, hasProgress, expires bool }{
		"silence":                   {expires: true},
		"messages":                  {hasMessages: true},
		"messages without progress": {hasMessages: true, awaits: true, expires: true},
		"progress":                  {awaits: true, hasProgress: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			s, progress := newSchedule(), ""
			for range 4 { // twice the duration, which is the longest that a timer runs
				if c.hasMessages {
					s.Received()
				}
				if c.hasProgress {
					progress += "."
				}
				s.Review(func(string) bool { return true }, func(string) (string, bool) { return progress, c.awaits })
				Sleep(t.Context(), time.Second/2, nil)
			}
			if _, expires := s.Expired(); expires != c.expires {
				t.Errorf("with %s, the timer expires: %t", name, expires)
			}
		})
	}
}

func TestARepeatedStepWaitsUntilARequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSchedule()
		steps := func() bool {
			s.StateChanged()
			did, err := s.Step(func() string { return "idle" }, func(string) (bool, error) { return true, nil })
			return did && err == nil
		}
		first := steps()
		second := steps()
		s.Requested()
		third := steps()
		if !first || second || !third {
			t.Errorf("the steps are made: %t, %t, and after a request %t", first, second, third)
		}
	})
}

func TestAPauseSkipsNoExpiry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := NewCountdowns(model.Of(sleeper{}), time.Second)
		c.Apply(engine.Timing{Started: 1})
		Sleep(t.Context(), 10*time.Second, nil)
		expiries := 0
		for _, isDue := c.Advance(); isDue; _, isDue = c.Advance() {
			c.Apply(engine.Timing{Started: 1})
			expiries++
		}
		if _, due, _ := c.Next(); expiries != 3 || time.Until(due) != 2*time.Second {
			t.Errorf("after %d expiries, the next is due in %s", expiries, time.Until(due))
		}
	})
}
