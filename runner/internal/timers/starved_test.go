package timers

import (
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
)

func TestOneSlowWriteStarvesNoTimer(t *testing.T) {
	for messages, isStarved := range map[int]bool{1: false, 40: true} {
		synctest.Test(t, func(t *testing.T) {
			s := &Schedule{
				Durations: Durations{Timer: time.Second}, rng: rand.New(rand.NewPCG(1, 1)),
				timers: []string{"retry"}, due: map[string]time.Time{}, waits: map[string]wait{},
			}
			isPossible, awaits := func(string) bool { return true }, func(string) (string, bool) { return "", false }
			s.Review(isPossible, awaits)
			for range messages {
				Sleep(t.Context(), 20*time.Second/time.Duration(messages), nil)
				s.Received()
				s.Review(isPossible, awaits)
			}
			if s.IsStarved(model.NodeAction{Name: "retry", Fair: true}) != isStarved {
				t.Errorf("after %d messages, the timer is starved: %t", messages, !isStarved)
			}
		})
	}
}
