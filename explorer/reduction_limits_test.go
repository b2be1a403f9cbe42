package explorer_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/google/go-cmp/cmp"
)

// latecomer counts up to end. It reacts to its one ticket only at 0 and at 20, so a reduced search
// removes it in between. After the second reaction, it has many states.
type latecomer struct {
	end   int
	halts bool // at the end
}

func (latecomer) Fresh(self model.ID, _ []model.ID, _ int) (int, []model.Message[ticket]) {
	return 0, send(self, ticket{})
}

func (latecomer) Receive(s int, _ model.Message[ticket]) (int, []model.Message[ticket]) {
	switch s {
	case 0:
		return 1, nil
	case 20:
		return 1000, nil
	}
	return s, nil
}

func (l latecomer) Halted(s int) bool { return l.halts && s == l.end }

func (l latecomer) Actions() []model.Action[int, ticket] {
	actions := action("count", func(s int) (int, []model.Message[ticket], bool) {
		return s + 1, nil, s < l.end || s >= 2000 && s%10 < 3
	})
	for i := range 30 {
		actions = append(actions, action(fmt.Sprint("branch ", i), func(s int) (int, []model.Message[ticket], bool) { return 2000 + 10*i, nil, s == 1000 })...)
	}
	return actions
}

// Wherever a limit ends a reduced search that would have to start again, it reports nothing wrong, and
// can be resumed.
func TestReducedSearchAtEveryLimit(t *testing.T) {
	longtest.Require(t)
	for name, c := range map[string]struct {
		agent latecomer
		fails func(s int, v model.View) bool
	}{
		"the last state is halted":  {latecomer{22, true}, func(s int, _ model.View) bool { return s == 1000 }},
		"a longer path comes first": {latecomer{29, false}, func(s int, _ model.View) bool { return s == 29 || s == 2003 }},
		"the network is read late":  {latecomer{19, false}, func(s int, v model.View) bool { return s == 18 && len(v.InFlight()) == 0 }},
	} {
		sys := systemOf(model.Of(c.agent), model.Of(scripted[int, ticket]{}))
		sys.Network = model.Set
		sys.Properties = []model.Property{model.Always("fine", func(v model.View) error {
			if c.fails(model.StateOf[int](v, 1), v) {
				return errors.New("it is not")
			}
			return nil
		})}
		whole := explore(t, sys, explorer.Options{})
		for limit := range int64(50) {
			o := explorer.Options{MaxStates: limit}
			r, err := explorer.ExploreReduced(t.Context(), sys, o, 1)
			if err != nil {
				t.Fatalf("%s, %d states: %v", name, limit, err)
			}
			if r.Verdict != whole.Verdict && r.Verdict != explorer.Incomplete {
				t.Errorf("%s, %d states: %s; want %s", name, limit, r.Verdict, whole.Verdict)
			}
			if diff := cmp.Diff(findings(whole, whole), findings(resumeReduced(t, sys, o, 1), whole)); diff != "" {
				t.Errorf("%s (-whole +resumed at %d states):\n%s", name, limit, diff)
			}
		}
	}
}
