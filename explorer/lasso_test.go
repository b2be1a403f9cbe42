package explorer_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// The run that is shortest without its dead messages need not be the shortest with them.
func TestLassoCountsDeadMessages(t *testing.T) {
	const noise, end = 6, 100
	shout := func(s int) (_ int, sent []model.Message[ticket], _ bool) {
		for n := range noise {
			sent = append(sent, send(2, ticket{n})...)
		}
		return end, sent, s == 0
	}
	count := func(s int) (int, []model.Message[ticket], bool) { return s + 1, nil, s < 5 }
	for isEndless, moves := range map[bool]int{false: 5, true: 1 + noise} { // with all its messages, an endless system cannot be searched
		chat := func(s int) (int, []model.Message[ticket], bool) { return s, send(2, ticket{}), isEndless && s == end }
		actions := []model.Action[int, ticket]{{Name: "shout", Fair: true, Do: shout}, {Name: "count", Fair: true, Do: count}, {Name: "chat", Do: chat}}
		sys := systemOf(model.Of(scripted[int, ticket]{actions: actions}), model.Of(scripted[int, ticket]{}))
		sys.Properties = []model.Property{model.Eventually("never", func(model.View) bool { return false })}
		r := exploreReduced(t, sys, explorer.Options{}, 1)
		hasNote := strings.Contains(strings.Join(r.Notes, ""), "a shorter run may violate")
		if !r.Reduced || r.Violation == nil || r.Violation.Moves != moves || hasNote != isEndless {
			t.Errorf("endless: %t, reduced: %t, %+v, notes: %q; want %d moves", isEndless, r.Reduced, r.Violation, r.Notes, moves)
		}
	}
}
