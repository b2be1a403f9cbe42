package ship

import (
	"fmt"
	"math"

	"github.com/caulk-go/caulk/model"
)

func oneLease(a model.ID, x Worker, b model.ID, y Worker) error {
	if x.HoldsLease() && y.HoldsLease() {
		return fmt.Errorf("workers %d and %d both hold the lease", a, b)
	}
	return nil
}

func neverBack(before, after model.View) error {
	old, now := model.StateOf[shown](before, SiteID).Page, model.StateOf[shown](after, SiteID).Page
	if now.Version < old.Version {
		return fmt.Errorf("version %d replaces version %d", now.Version, old.Version)
	}
	return nil
}

// Algorithm makes the systems of the tests and of the program.
var Algorithm = model.Algorithm{
	Name:    "publisher",
	Summary: "two workers upload a page under a lease",
	Params: []model.Param{
		{Name: "tokens", Doc: "the number of offers", Default: 2, Min: 1, Max: math.MaxInt},
		{Name: "fenced", Doc: "1 if the site refuses old tokens", Default: 1, Max: 1},
	},
	Deployed: map[string]int{"tokens": math.MaxInt},
	Make: func(c model.Config) model.System {
		w := model.Named("worker", model.Of(worker{}))
		return model.System{
			Agents: []model.Node{
				model.Named("desk", model.Of(desk{lastToken: c.Params["tokens"], leaseTicks: 4})), w, w,
				model.Named("site", model.Of(site{isFenced: c.Params["fenced"] == 1})),
				model.Named("editor", model.Of(editor{})),
			},
			Lossy: true, Drift: 1, Restart: []model.ID{DeskID}, Wipe: []model.ID{2, 3},
			Properties: []model.Property{
				model.EachPair("one lease", oneLease),
				model.EveryStep("the site never goes back", neverBack),
			},
		}
	},
}
