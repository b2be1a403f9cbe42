package reported_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/reported"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// adder adds a number when its message to itself arrives.
type adder struct{ amount int }

func (adder) Fresh(self model.ID, _ []model.ID, _ int) (int, []model.Message[string]) {
	return 0, []model.Message[string]{{To: self, Body: "add"}}
}

func (a adder) Receive(sum int, _ model.Message[string]) (int, []model.Message[string]) {
	return sum + a.amount, []model.Message[string]{{To: 1, Body: "add"}}
}

func system(amount int) *model.System {
	return &model.System{Agents: []model.Node{model.Of(adder{amount})}}
}

func violation() *explorer.Violation {
	return &explorer.Violation{Path: []trace.Step{{Label: model.Move{From: 1, To: 1, Body: "add"}.Label()}}}
}

func TestAStoryIsMadeOnce(t *testing.T) {
	v := violation()
	for _, amount := range []int{5, 7} {
		if got := reported.Story(system(amount), v).Steps[0].Changes; !slices.Equal(got, []string{"0 → 5"}) {
			t.Errorf("with code that adds %d, the story has %q", amount, got)
		}
	}
}

func TestThePageGrowsLinearly(t *testing.T) {
	size := func(moves int) int {
		v, sys := violation(), system(1)
		v.Path = slices.Repeat(v.Path, moves)
		page, err := reported.Page{Story: reported.Story(sys, v), System: sys}.HTML()
		if err != nil || bytes.Count(page, []byte("return sum + a.amount")) != 1 {
			t.Fatalf("the page does not have the handler once: %v", err)
		}
		return len(page)
	}
	first, second := size(200)-size(100), size(400)-size(300)
	if second > first*11/10 {
		t.Errorf("a hundred more moves take %d bytes at first, and then %d", first, second)
	}
}

// capped wraps an agent. shadowing has one too, but does not call it.
type (
	capped struct {
		adder
	}
	shadowing struct {
		adder
	}
)

func (c capped) Receive(sum int, m model.Message[string]) (int, []model.Message[string]) {
	sum, sent := c.adder.Receive(sum, m)
	return min(sum, 3), sent
}

func (shadowing) Receive(int, model.Message[string]) (int, []model.Message[string]) { return 1, nil }

func TestThePageHasAWrappedHandler(t *testing.T) {
	for want, agent := range map[bool]model.Node{true: model.Of(capped{}), false: model.Of(shadowing{})} {
		sys := &model.System{Agents: []model.Node{agent}}
		page, err := reported.Page{Story: reported.Story(sys, violation()), System: sys}.HTML()
		if got := bytes.Contains(page, []byte("return sum + a.amount")); err != nil || got != want {
			t.Errorf("the page has the inner handler: %t, want %t; the error is %v", got, want, err)
		}
	}
}
