// Package rolling opens paths and checkpoints of rolling upgrades, which v0.1.8 has stored.
package rolling

import (
	"fmt"
	"os"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
	"github.com/caulk-go/caulk/trace"
)

type priced interface{ total() int }

type (
	plain  struct{ Amount int }
	tipped struct {
		Amount int
		Tip    int `caulk:"optional"`
	}
	taxed struct{ Amount, Tax int }
)

func (p plain) total() int  { return p.Amount }
func (p tipped) total() int { return p.Amount + p.Tip }
func (p taxed) total() int  { return p.Amount + p.Tax }

// till keeps the total of the last payment.
type till[M priced] struct{}

func (till[M]) Fresh(model.ID, []model.ID, int) (int, []model.Message[M]) { return 0, nil }
func (till[M]) Receive(_ int, m model.Message[M]) (int, []model.Message[M]) {
	return m.Body.total(), nil
}

// client pays once.
type client[M priced] struct {
	till[M]
	payment M
}

func (c client[M]) Actions() []model.Action[int, M] {
	pay := func(paid int) (int, []model.Message[M], bool) {
		return 1, []model.Message[M]{{To: 1, Body: c.payment}}, paid == 0
	}
	return []model.Action[int, M]{{Name: "pay", Do: pay}}
}

func shop[M priced](payment M, forbidden int) model.System {
	allowed := model.Always("the total is allowed", func(v model.View) error {
		if total := model.StateOf[int](v, 1); total == forbidden {
			return fmt.Errorf("it is %d", total)
		}
		return nil
	})
	agents := []model.Node{model.Named("till", model.Of(till[M]{})), model.Named("client", model.Of(client[M]{payment: payment}))}
	return model.System{Name: "shop", Agents: agents, Properties: []model.Property{allowed}}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// upgrades returns two systems in which an old till can get a total of 7: if it skips an optional
// tip, and if the older stand-in supplies a tax.
func upgrades(t *testing.T, forbidden int) map[string]model.System {
	optional, err := scenario.Rolling(shop(plain{9}, forbidden), shop(tipped{7, 2}, forbidden), scenario.Rollout{})
	check(t, err)
	standIn, err := scenario.Rolling(shop(taxed{5, 2}, forbidden), shop(plain{5}, forbidden), scenario.Rollout{Outside: []string{"client"}})
	check(t, err)
	return map[string]model.System{"optional": optional, "stand-in": standIn}
}

func TestStoredPaths(t *testing.T) {
	moves := map[string]int{"optional": 3, "stand-in": 2}
	for name, sys := range upgrades(t, 7) {
		file, err := os.Open("testdata/" + name + ".json")
		check(t, err)
		defer file.Close()
		path, err := trace.Read(file)
		check(t, err)
		check(t, path.Setting.Apply(&sys))
		o, err := trace.Replay(&sys, path)
		if err != nil || o.Verdict != trace.StillFails || len(o.Made) != moves[name] || o.Panic != nil {
			t.Errorf("%s: %v (error: %v), want a failure at move %d", name, o, err, moves[name])
		}
	}
}

func TestStoredCheckpoints(t *testing.T) {
	states := map[string]int64{"optional": 336, "stand-in": 15}
	for name, sys := range upgrades(t, -1) {
		r, err := explorer.Explore(t.Context(), sys, explorer.Options{Resume: "testdata/" + name + ".checkpoint"})
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if r.Verdict != explorer.Holds || r.States != states[name] {
			t.Errorf("%s: %s in %d states", name, r.Verdict, r.States)
		}
	}
}
