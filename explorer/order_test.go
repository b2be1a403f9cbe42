package explorer_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// flushing returns a system whose first agent has a map. It sends two tickets to the second agent,
// but other tickets in its fifth call, as a range over that map could. Before that, it sends some
// batches to the third agent, each in a fixed order.
func flushing(network model.Network, batches [][]ticket, rarely ...ticket) model.System {
	return flushingFrom[map[int]bool](network, batches, rarely...)
}

// flushingFrom is flushing with another type in place of the map.
func flushingFrom[P any](network model.Network, batches [][]ticket, rarely ...ticket) model.System {
	type outbox struct {
		Pending P
		Steps   int
	}
	calls := 0
	flush := action("flush", func(s outbox) (_ outbox, sent []model.Message[ticket], _ bool) {
		if s.Steps > len(batches) {
			return s, nil, false
		}
		if s.Steps < len(batches) {
			for _, body := range batches[s.Steps] {
				sent = append(sent, send(3, body)...)
			}
			return outbox{Steps: s.Steps + 1}, sent, true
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
	var sizes, contents [][]ticket
	for n := range 33 {
		sizes = append(sizes, make([]ticket, 2+n))
		contents = append(contents, []ticket{{1}, {2}, {n}})
	}
	for name, c := range map[string]struct {
		sys  model.System
		says string
	}{
		"another order on a bag":    {flushing(model.Bag, nil, ticket{2}, ticket{1}), ""},
		"the same order on fifo":    {flushing(model.Fifo, nil, ticket{1}, ticket{2}), ""},
		"another order on fifo":     {flushing(model.Fifo, nil, ticket{2}, ticket{1}), reordered},
		"another order on tcp":      {flushing(model.TCP, nil, ticket{2}, ticket{1}), reordered},
		"after many other sizes":    {flushing(model.Fifo, sizes, ticket{2}, ticket{1}), reordered},
		"after many other contents": {flushing(model.Fifo, contents, ticket{2}, ticket{1}), reordered},
		"after the same size":       {flushing(model.Fifo, [][]ticket{{{3}, {4}}}, ticket{2}, ticket{1}), reordered},
		"without a map in any type": {flushingFrom[[]int](model.Fifo, nil, ticket{2}, ticket{1}), reordered},
		"a sorted slice":            {flushingFrom[[]int](model.Fifo, nil, ticket{1}, ticket{2}), ""},
		"another message":           {flushing(model.Bag, nil, ticket{1}, ticket{3}), "a different result"},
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

func TestNoHandlerUsesUpTheOrderTestsOfAnother(t *testing.T) {
	// The batches differ in their sizes and contents. They keep the flush back until the end.
	type progress struct{ Batches int }
	const batches = 40
	batch := action("batch", func(s progress) (progress, []model.Message[ticket], bool) {
		sent := append(send(2, ticket{1}), slices.Repeat(send(2, ticket{2}), 1+s.Batches)...)
		return progress{s.Batches + 1}, sent, s.Batches < batches
	})
	calls := 0
	flush := action("flush", func(s progress) (progress, []model.Message[ticket], bool) {
		if s.Batches != batches {
			return s, nil, false
		}
		sent := append(send(2, ticket{1}), send(2, ticket{2})...)
		calls++
		if calls == 5 {
			slices.Reverse(sent)
		}
		return progress{batches + 1}, sent, true
	})
	sender := scripted[progress, ticket]{actions: append(batch, flush...)}
	sys := systemOf(model.Of(sender), model.Of(scripted[int, ticket]{}))
	sys.Network = model.Fifo
	o := explorer.Options{Depth: new(batches + 2), CheapLabels: true}
	_, err := explorer.ExploreCopies(t.Context(), sys, o)
	if err == nil || !strings.Contains(err.Error(), "to one receiver in another order") {
		t.Errorf("the error is %v", err)
	}
}
