package direct

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// juggler has some actions, and keeps some messages in flight. Each of its steps changes its state.
type juggler struct{ actions, messages int }

func (a juggler) Fresh(self model.ID, _ []model.ID, _ int) (steps int, sent []model.Message[int]) {
	for i := range a.messages {
		sent = append(sent, model.Message[int]{To: self, Body: i})
	}
	return 0, sent
}

func (juggler) Receive(steps int, m model.Message[int]) (int, []model.Message[int]) {
	return steps + 1, []model.Message[int]{{To: m.From, Body: m.Body}}
}

func (a juggler) Actions() (all []model.Action[int, int]) {
	count := func(steps int) (int, []model.Message[int], bool) { return steps + 1, nil, true }
	for i := range a.actions {
		all = append(all, model.Action[int, int]{Name: fmt.Sprint("count ", i), Do: count})
	}
	return all
}

// walk calls see after each of some steps.
func walk(t *testing.T, sys *model.System, o Options, steps int, see func(*Walker)) {
	t.Helper()
	err := call.Watched(time.Minute, func(watch *call.Watch) error {
		w, err := New(sys, sys.Properties, watch, o)
		if err != nil {
			return err
		}
		for range steps {
			w.Step()
			see(w)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestPlainWalksBalanceMessagesAndAgents(t *testing.T) {
	const steps = 20_000
	sys := model.System{Agents: []model.Node{model.Of(juggler{1, 5}), model.Of(juggler{30, 0})}}
	var plain, deliveries, actionsOfFirst float64
	walk(t, &sys, Options{}, steps, func(w *Walker) {
		if !w.variant.isPlain || w.Status == Walking {
			return
		}
		for _, n := range w.Moves {
			plain++
			switch m := w.Move(n); {
			case m.Kind == model.Deliver:
				deliveries++
			case m.To == 1:
				actionsOfFirst++
			}
		}
	})
	got := []float64{plain / steps, deliveries / plain, actionsOfFirst / plain}
	for i, want := range []float64{0.5, 0.7, 0.15} {
		if !(math.Abs(got[i]-want) < 0.03) {
			t.Errorf("share %d of %.2f should be %v", i, got, want)
		}
	}
}
