package unchecked

import (
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
)

type tenant struct{}

type tenancy struct{ Lease model.Countdown }

func (tenant) Fresh(model.ID, []model.ID, int) (tenancy, []model.Message[int]) { return tenancy{}, nil }

func (tenant) Receive(s tenancy, _ model.Message[int]) (tenancy, []model.Message[int]) { return s, nil }

func (tenant) Actions() []model.Action[tenancy, int] {
	return []model.Action[tenancy, int]{model.Expiry[tenancy, int]("ends", 4, func(s *tenancy) *model.Countdown { return &s.Lease }, nil)}
}

func expect(t *testing.T, input any, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) || (got == "") != (want == "") {
		t.Errorf("for %v, it says %q, and not %q", input, got, want)
	}
}

func TestDrift(t *testing.T) {
	sys := &model.System{Agents: []model.Node{model.Of(tenant{}), model.Of(tenant{})}, Drift: 1}
	for tick, want := range map[time.Duration]string{0: "", 100: "", 125: "", 80: "", 126: "a drift of 2 ticks", 50: "a drift of 4 ticks"} {
		expect(t, tick, Drift(sys, Clock{1, 100}, Clock{2, tick}), want)
	}
}

func TestProposal(t *testing.T) {
	first, second := map[model.ID]string{1: "a"}, map[model.ID]string{2: "b"}
	for i, c := range []struct {
		sys     model.System
		isFresh bool
		want    string
	}{
		{model.System{}, true, ""},
		{model.System{}, false, "after its beginning"},
		{model.System{Starts: first}, true, "--start 2=VALUE"},
		{model.System{Starts: first, OtherStarts: []map[model.ID]string{second}}, true, "--start 2=VALUE"},
		{model.System{Starts: first, OtherStarts: []map[model.ID]string{{1: "a", 2: "b"}}}, true, ""},
		{model.System{OtherStarts: []map[model.ID]string{first, second}}, true, ""},
	} {
		expect(t, i, Proposal(&c.sys, 2, c.isFresh), c.want)
	}
}
