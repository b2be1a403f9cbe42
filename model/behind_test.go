package model_test

import (
	"math"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
)

type unaware struct{}

func (unaware) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (unaware) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) { return n, nil }

type aware struct{ unaware }

func (aware) Disconnected(n int, _ model.Break) (int, []model.Message[int]) { return n, nil }

func TestBehind(t *testing.T) {
	type budgets = map[model.Budget]int
	const unbounded = -1
	both := model.IDs(2)
	for name, c := range map[string]struct {
		sys           model.System
		without, with int // the most breaks, without and with the method Disconnected
	}{
		"no fault":           {model.System{}, 0, 0},
		"disconnects":        {model.System{Budgets: budgets{model.Disconnects: 3}}, 3, 3},
		"restarts and wipes": {model.System{Restart: both, Wipe: both, Budgets: budgets{model.Restarts: 1, model.Wipes: 2}}, 3, 3},
		"any restarts":       {model.System{Restart: both}, unbounded, unbounded},
		"any wipes":          {model.System{Wipe: both, Budgets: budgets{model.Disconnects: 5}}, unbounded, unbounded},
		"no wipes":           {model.System{Wipe: both, Budgets: budgets{model.Wipes: 0}}, 0, 0},
		"any crashes":        {model.System{Crash: both}, 1, 1},
		"slow restarts":      {model.System{Restart: both, SlowRestarts: true, Budgets: budgets{model.Restarts: 2}}, 2, 4},
		"power failures":     {model.System{SlowRestarts: true, Budgets: budgets{model.PowerFailures: 1}}, 1, 2},
		"drops":              {model.System{Lossy: true, Budgets: budgets{model.Drops: 3}}, 0, 3},
		"any drops":          {model.System{Lossy: true}, 0, unbounded},
		"partitions":         {model.System{Budgets: budgets{model.Partitions: 2}}, 0, 4},
		"upgrades":           {model.System{Upgrade: both, Budgets: budgets{model.Rollbacks: 1}}, 4, 4},
		"a huge budget":      {model.System{Budgets: budgets{model.Disconnects: math.MaxInt, model.Partitions: math.MaxInt}}, 1 << 24, 3 << 24},
	} {
		for i, most := range []int{c.without, c.with} {
			sys := c.sys
			sys.Agents = []model.Node{model.Of(unaware{}), []model.Node{model.Of(unaware{}), model.Of(aware{})}[i]}
			check := func(want int, wantsAssumed bool) {
				t.Helper()
				if got, isAssumed := sys.Behind(); got != want || isAssumed != wantsAssumed {
					t.Errorf("%s, with %d listeners: %d, %t; want %d, %t", name, i, got, isAssumed, want, wantsAssumed)
				}
			}
			sys.Network = model.Fifo
			check(0, false)
			sys.Network = model.TCP
			if most == unbounded {
				check(2, true)
				sys.MaxBehind = new(7)
				check(7, true)
				continue
			}
			check(most, false)
			for limit := max(0, most-1); limit <= most+1; limit++ {
				sys.MaxBehind = new(limit)
				check(min(limit, most), limit < most)
			}
		}
	}
}

func TestANegativeMaxBehindIsAnError(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(unaware{})}, MaxBehind: new(-1)}
	if err := sys.Check(); err == nil || !strings.Contains(err.Error(), "MaxBehind") {
		t.Errorf("the error is %v", err)
	}
}
