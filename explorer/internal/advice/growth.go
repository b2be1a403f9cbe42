// Package advice explains why a search is large or endless, or why a run does not reach its goal. No verdict depends on it.
package advice

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/model"
)

// An infinite system usually has a counter without a limit, or a message that is sent again and again. Where the search has found no
// loop that shows this (see pile.go), the quantities that grow from level to level are suspects. If a limit ends a search, the report names
// them. So does the progress of a long search.

const (
	steady  = 6       // how often in a row a quantity must grow
	scanned = 1 << 17 // maximum number of states to read in each level

	// Until a search has run for long, only piles of messages in a deep search are worth a warning:
	// counters grow in most finite searches, too, and the levels of a shallow one are too large to read that often.
	deepSearch = 64 // levels
)

// holder is the part of a state that has a quantity.
type holder int

// The holders. If several have growing fields, only the first is named: the others usually copy its values.
const (
	inAgent holder = iota
	inMessage
	inObserver
	inNetwork // the number of copies of a message
)

// quantity is a number in a value, the length of a list, map or string in it, or the number of copies of a message.
type quantity struct {
	holder  holder
	name    string // of the field
	agent   int    // inAgent
	message uint32 // inNetwork

	isCounter bool // its type is model.Counter
}

// peak is the maximum of a quantity in a level.
type peak struct {
	n          int
	hasCrashed bool // for copies: their receiver has crashed in a state with so many
}

// peaks contains the peak of each quantity that occurs.
type peaks map[quantity]peak

// of returns the quantities of a holder, in no order.
func (p peaks) of(h holder) []quantity {
	return slices.DeleteFunc(slices.Collect(maps.Keys(p)), func(q quantity) bool { return q.holder != h }) //tidy:unordered the callers sort
}

// Growth returns sentences about what was still growing when a limit ended a search. It can set the search's Pile.
func Growth(s *search.Search) []string {
	if s.Found != nil && s.Cut.IsCounted() { // its last level does not depend on when the search has looked
		s.Pile = cmp.Or(s.Found.FindPile(), s.Pile)
	}
	growing := growingQuantities(s, true)
	if s.Pile != nil {
		return append(Pile(s), fieldNotes(s, growing)...)
	}
	return append(copyNotes(s, growing), fieldNotes(s, growing)...)
}

// Warnings returns sentences about what keeps growing in a search that is still running, and has no Pile.
func Warnings(s *search.Search, isLong bool) []string {
	if !isLong && s.Deepest < deepSearch {
		return nil
	}
	if note := longCountdown(s.Sys.Model); note != "" {
		return []string{note}
	}
	growing := growingQuantities(s, false)
	if isLong && len(growing) == 0 { // a wide search has few levels, and a counter can need several for each step
		growing = growingInSteps(s, (s.Deepest-1)/steady, false)
	}
	piles := growing.of(inNetwork)
	if !isLong && len(piles) == 0 {
		return nil
	}
	notes := append(copyNotes(s, growing), fieldNotes(s, growing)...)
	if slices.ContainsFunc(piles, func(q quantity) bool { return growing[q].hasCrashed }) {
		notes = append(notes, whyKeptAtCrashed(s)...)
	}
	return notes
}

// growingQuantities returns the quantities that keep growing in the second half of the levels.
func growingQuantities(s *search.Search, isReport bool) peaks {
	return growingInSteps(s, s.Deepest/2/steady, isReport)
}

// growingInSteps returns the quantities that grow in each of the last steps of so many levels: for the report in the states of
// all processes, and during the search in those of this one.
func growingInSteps(s *search.Search, step int, isReport bool) peaks {
	if s.Found == nil || s.Cut.IsAtDepth() || step < 1 {
		return nil
	}
	growing := growingOf(s, step, isReport, inAgent, inNetwork)
	if len(growing.of(inAgent)) == 0 {
		maps.Copy(growing, growingOf(s, step, isReport, inMessage, inObserver))
	}
	return growing
}

// growingOf is growingInSteps for some holders.
func growingOf(s *search.Search, step int, isReport bool, holders ...holder) peaks {
	g := newGauge(s.Sys)
	level := func(i int, holders []holder) peaks {
		return g.peaksIn(s, s.Deepest-1-(steady-i)*step, isReport, holders)
	}
	growing := level(0, holders)
	for i := 0; i < steady && len(growing) > 0; i++ { // the last level is not complete, and not read
		holders = slices.DeleteFunc(holders, func(h holder) bool { return len(growing.of(h)) == 0 })
		next := level(i+1, holders)
		for q, before := range growing { //tidy:unordered each one is on its own
			growing[q] = next[q]
			if next[q].n <= before.n {
				delete(growing, q)
			}
		}
	}
	return growing
}

// copyNotes returns a sentence for each message whose copies keep growing.
func copyNotes(s *search.Search, growing peaks) (notes []string) {
	cure := "limit how often it is sent" + otherCure(s, slices.ContainsFunc(s.Sys.Model.Agents, timeouts.HasTimer))
	for _, q := range growing.of(inNetwork) {
		notes = append(notes, fmt.Sprintf("the number of copies of %s keeps growing (%d so far): %s; %s", messageName(s.Sys, q.message), growing[q].n, suspicion, cure))
	}
	slices.Sort(notes)
	return notes
}

// fieldNotes returns one sentence for all fields that keep growing, or none.
func fieldNotes(s *search.Search, growing peaks) []string {
	const mostNamed = 3
	var fields []quantity
	for h := inAgent; h < inNetwork && len(fields) == 0; h++ {
		fields = growing.of(h)
	}
	if len(fields) == 0 {
		return nil
	}
	slices.SortFunc(fields, func(a, b quantity) int { return a.agent - b.agent })
	owners, most := map[string][]string{}, map[string]int{}
	for _, q := range fields {
		owners[q.name] = append(owners[q.name], q.owner(s.Sys.Model))
		most[q.name] = max(most[q.name], growing[q].n)
	}
	names := slices.SortedFunc(maps.Keys(owners), func(a, b string) int { return cmp.Or(most[b]-most[a], strings.Compare(a, b)) })
	var texts []string
	for _, name := range names {
		owner := printable.Enumerate(atMost(owners[name], mostNamed, "others"), "and")
		if n := len(owners[name]); fields[0].holder == inAgent && n == len(s.Sys.Agents) && n > 1 {
			owner = "every agent"
		}
		texts = append(texts, name+" of "+owner)
	}
	also := ""
	if len(texts) > 1 {
		also = ", like " + printable.Enumerate(atMost(texts[1:], mostNamed, "other fields"), "and")
	}
	return []string{fmt.Sprintf("%s keeps growing (%d so far)%s: %s", texts[0], most[names[0]], also, suspicion)}
}

// owner names what has a field.
func (q quantity) owner(sys *model.System) string {
	switch q.holder {
	case inMessage:
		return "a message"
	case inObserver:
		return "the observer"
	}
	return sys.NameOf(model.ID(q.agent + 1))
}
