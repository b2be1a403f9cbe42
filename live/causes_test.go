package live_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/live"
	"github.com/caulk-go/caulk/model"
)

// pinger has a field that depends on a clock, and an innocent counter.
type pinger struct {
	self    model.ID
	asked   bool
	heardAt int
	calls   int
}

// The first step that reads the clock is made to compare two histories, which differ only in the ignored counter.
func TestAClockIsNotBlamedOnIgnore(t *testing.T) {
	clock := 0
	for want, pong := range map[string]func(*pinger, live.Send[string]){
		"the same inputs lead to a different object": func(n *pinger, _ live.Send[string]) { n.heardAt = clock },
		"the same inputs lead to different messages": func(_ *pinger, send live.Send[string]) { send(2, strings.Repeat("x", clock)) },
	} {
		nodes := live.New(live.Adapter[pinger, string]{
			New: func(id model.ID, _ []model.ID) *pinger { return &pinger{self: id} },
			Receive: func(n *pinger, m model.Message[string], send live.Send[string]) {
				n.calls++
				switch m.Body {
				case "ping":
					send(m.From, "hello")
					send(m.From, "pong")
				case "pong":
					clock++
					pong(n, send)
				}
			},
			Actions: []live.Action[pinger, string]{{
				Name: "ask", Kind: model.Input,
				When: func(n *pinger) bool { return n.self == 1 && !n.asked },
				Do: func(n *pinger, send live.Send[string]) {
					n.asked = true
					send(2, "ping")
				},
			}},
			Ignore: []string{"pinger.calls"},
		})
		_, err := explorer.Explore(t.Context(), model.System{Agents: nodes.Agents(2)}, explorer.Options{})
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "clocks") {
			t.Errorf("the error is %v, want %q with advice on clocks", err, want)
		}
	}
}
