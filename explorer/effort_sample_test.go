package explorer_test

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// The agent takes one of two stairs without end: that of the positive floors, or that of the negative ones.
func TestASampleSaysHowFarItsWalksGet(t *testing.T) {
	stairs := func(name string, step int) []model.Action[int, int] {
		return action(name, func(n int) (int, []model.Message[int], bool) { return n + step, nil, n*step >= 0 })
	}
	sys := systemOf(model.Of(scripted[int, int]{actions: slices.Concat(stairs("up", 1), stairs("down", -1))}))
	at := func(name string, floor int) model.Property {
		return model.Sometimes(name, func(v model.View) bool { return floorOf(v) == floor })
	}
	sys.Properties = []model.Property{at("ground", 0), at("up", 2), at("down", -2), at("top", 1<<40), always(func(v model.View) bool { return floorOf(v) < 1<<40 })}
	r := hunted(t, sys, explorer.Options{})
	all, reaching := r.Effort.SampledWalks, r.Effort.WalksReaching
	if len(reaching) != 4 || all < 20 || reaching["ground"] != all || reaching["top"] != 0 {
		t.Errorf("%d walks, of which these have reached the properties: %v", all, reaching)
	}
	if up, down := reaching["up"], reaching["down"]; up+down != all || min(up, down) < all/4 {
		t.Errorf("of %d walks, %d have gone up and %d down", all, up, down)
	}
	if len(r.Caveats) != 1 || r.Caveats[0].Kind != explorer.CaveatUnreached || r.Caveats[0].Property != "top" {
		t.Errorf("the caveats are %+v", r.Caveats)
	}
}
