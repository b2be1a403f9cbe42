package explorer_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// flushing returns a system whose first agent has a map. It sends two tickets to the second agent,
// but other tickets in its fifth call, as a range over that map could. Before that, it makes some
// broadcasts of different sizes.
func flushing(network model.Network, broadcasts int, rarely ...ticket) model.System {
	type outbox struct {
		Pending map[int]bool
		Steps   int
	}
	calls := 0
	flush := action("flush", func(s outbox) (_ outbox, sent []model.Message[ticket], _ bool) {
		if s.Steps != broadcasts {
			for range 2 + s.Steps {
				sent = append(sent, send(3, ticket{})...)
			}
			return outbox{Steps: s.Steps + 1}, sent, s.Steps < broadcasts
		}
		calls++
		tickets := []ticket{{1}, {2}}
		if calls == 5 {
			tickets = rarely
		}
		for _, body := range tickets {
			sent = append(sent, send(2, body)...)
		}
		return outbox{Steps: s.Steps + 1}, sent, true
	})
	sink := model.Of(scripted[int, ticket]{})
	sys := systemOf(model.Of(scripted[outbox, ticket]{actions: flush}), sink, sink)
	sys.Network = network
	return sys
}

func TestARareResultOfARepeatedCallCounts(t *testing.T) {
	const reordered = "to one receiver in another order"
	for name, c := range map[string]struct {
		sys  model.System
		says string
	}{
		"another order on a bag":         {flushing(model.Bag, 0, ticket{2}, ticket{1}), ""},
		"the same order on fifo":         {flushing(model.Fifo, 0, ticket{1}, ticket{2}), ""},
		"another order on fifo":          {flushing(model.Fifo, 0, ticket{2}, ticket{1}), reordered},
		"another order on tcp":           {flushing(model.TCP, 0, ticket{2}, ticket{1}), reordered},
		"after many harmless broadcasts": {flushing(model.Fifo, 33, ticket{2}, ticket{1}), reordered},
		"another message":                {flushing(model.Bag, 0, ticket{1}, ticket{3}), "a different result"},
	} {
		_, err := explorer.ExploreCopies(t.Context(), c.sys, explorer.Options{Depth: new(35), CheapLabels: true})
		isRight := err == nil
		if c.says != "" {
			isRight = err != nil && strings.Contains(err.Error(), c.says)
		}
		if !isRight {
			t.Errorf("%s: the error is %v, want %q", name, err, c.says)
		}
	}
}
