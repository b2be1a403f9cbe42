package runner

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/timers"
)

// vandal modifies its maps in each handler whose result a node can discard. It answers with their sizes.
type vandal struct {
	size   int
	probes *atomic.Int64
}

type shelves struct{ Kept, Cache map[int]int }

func (v vandal) Fresh(model.ID, []model.ID, int) (shelves, []model.Message[string]) {
	s := shelves{map[int]int{}, map[int]int{0: 0}}
	for i := range v.size {
		s.Kept[i] = i
	}
	return s, nil
}

func (vandal) Accepts(shelves, model.Message[string]) bool { return true }

func (vandal) Receive(s shelves, m model.Message[string]) (shelves, []model.Message[string]) {
	s.Cache[0]++
	return s, []model.Message[string]{{To: m.From, Body: fmt.Sprint(len(s.Kept), s.Cache[0])}}
}

func (vandal) Persist(s shelves) shelves {
	clear(s.Cache)
	return s
}

func (vandal) Restart(_ model.ID, _ []model.ID, _ int, s shelves) (shelves, []model.Message[string]) {
	return s, nil
}

func (v vandal) Actions() []model.Action[shelves, string] {
	return []model.Action[shelves, string]{
		{Name: "expire", Kind: model.Timer, Do: func(s shelves) (shelves, []model.Message[string], bool) {
			v.probes.Add(1)
			clear(s.Kept)
			return s, nil, s.Cache[0] >= 20
		}},
		{Name: "decline", Kind: model.Input, Do: func(s shelves) (shelves, []model.Message[string], bool) {
			clear(s.Kept)
			return s, nil, false
		}},
	}
}

// Only the steps that are made change the state. A large one is not copied for each of them, and its timer still expires.
func TestDiscardedResultsChangeNothing(t *testing.T) {
	for _, size := range []int{1, 2 * smallCopy} {
		v := vandal{size, new(atomic.Int64)}
		synctest.Test(t, func(t *testing.T) {
			n, err := Start(Config{System: model.System{Agents: []model.Node{model.Of(v)}}, Self: 1, Storage: noStorage{}})
			if err != nil {
				t.Fatal(err)
			}
			defer func() {
				n.Kill()
				<-n.Ended()
			}()
			expect := func(kept, calls int) {
				if reply, err := n.Call(t.Context(), ""); reply != fmt.Sprint(kept, calls) {
					t.Fatalf("with %d entries, call %d gives %v, %v", size, calls, reply, err)
				}
			}
			if err := n.Input(t.Context(), "decline"); err == nil {
				t.Error("an impossible action is taken")
			}
			before := v.probes.Load()
			for i := range 20 {
				expect(size, i+1)
			}
			if probes := v.probes.Load() - before; size > smallCopy && probes > 1 {
				t.Errorf("the large state is copied for %d probes", probes)
			}
			timers.Sleep(t.Context(), 2*DefaultTimer+10*time.Millisecond, nil)
			expect(0, 21)
		})
	}
}
