// Auction has a loop whose counters grow. Stored files belong to this program: do not change it.
package main

import (
	"os"

	"github.com/caulk-go/caulk/cli"
	"github.com/caulk-go/caulk/model"
)

func main() { os.Exit(cli.Main(auction)) }

// A bidder answers each bid with a higher one, so the auction never ends.
type bidder struct{}

type bid struct{ Amount model.Counter }

func (bidder) Fresh(self model.ID, _ []model.ID, _ int) (model.Counter, []model.Message[bid]) {
	if self == 1 {
		return 1, []model.Message[bid]{{To: 2, Body: bid{1}}}
	}
	return 0, nil
}

func (bidder) Receive(_ model.Counter, m model.Message[bid]) (model.Counter, []model.Message[bid]) {
	return m.Body.Amount + 1, []model.Message[bid]{{To: m.From, Body: bid{m.Body.Amount + 1}}}
}

var auction = []model.Algorithm{{Name: "auction", Make: func(model.Config) model.System {
	return model.System{
		Agents: []model.Node{model.Of(bidder{}), model.Of(bidder{})},
		Properties: []model.Property{model.AlwaysEventually("they agree", func(v model.View) bool {
			return model.StateOf[model.Counter](v, 1) == model.StateOf[model.Counter](v, 2)
		})},
	}
}}}
