package advice

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
)

type tenant struct{ ticks int }

type lease struct{ Lease model.Countdown }

func (tenant) Fresh(model.ID, []model.ID, int) (lease, []model.Message[int])       { return lease{}, nil }
func (tenant) Receive(s lease, _ model.Message[int]) (lease, []model.Message[int]) { return s, nil }

func (h tenant) Actions() []model.Action[lease, int] {
	return []model.Action[lease, int]{model.Expiry[lease, int]("lease ends", h.ticks, func(s *lease) *model.Countdown { return &s.Lease }, nil)}
}

func TestMillisecondsAsTicksAreNamed(t *testing.T) {
	for ticks, isNamed := range map[int]bool{10: false, 500: true} {
		note := longCountdown(&model.System{Agents: []model.Node{model.Of(tenant{ticks})}})
		if strings.Contains(note, `"lease ends" of agent 1 lasts 500 ticks`) != isNamed {
			t.Errorf("for %d ticks, the note is %q", ticks, note)
		}
	}
}
