package verdict

import (
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// Obstacle is what has stopped an attempt at a proof, other than a counterexample.
type Obstacle struct {
	Kind ObstacleKind
	Text string // a clause
}

// ObstacleKind says what an Obstacle is about.
type ObstacleKind int

// The kinds. A later one says more.
const (
	TooLarge  ObstacleKind = iota
	Uncovered              // by the proof that would cope with the size
	Unbounded
)

// WhyOpen returns a clause that says what has stopped the most promising proof of a property that an effort has not decided.
func WhyOpen(p model.Property, f *Findings) string {
	needsAll := func(what string) string {
		return fmt.Sprintf("only a search of all states covers %s, and that has ended at a depth of %s", what, printable.Plural(int64(f.Depth), "move"))
	}
	found := f.Properties[p.Name]
	switch {
	case found.AwaitsAtHalt:
		return "it is still pending where an agent halts"
	case f.IsExhausted && f.HasCrossed:
		return "nothing beyond the boundary is explored"
	case p.Kind == model.KindSometimes:
		return "no search has reached it, and none has shown that it cannot be reached"
	case p.Kind.Liveness():
		return needsAll("a property of infinite runs")
	case p.Kind == model.KindAtEnd:
		return needsAll("a property of ends")
	case found.ReadsNetwork:
		return needsAll("a property that reads the messages in flight")
	case f.Proof != nil && slices.Contains(f.Proof.Covers, p.Name):
		return "nothing violates it, but no search has reached a state to which it applies, or a move that has an effect"
	}
	text := needsAll("this setting")
	if len(f.Obstacles) > 0 {
		text = mostTelling(f.Obstacles)
	}
	for _, s := range slices.Backward(f.Spurious) { // the last is the closest to the system
		if s.Property == p.Name || s.Property == search.NoPanic {
			return s.text() + "; without that, " + text
		}
	}
	return text
}

// mostTelling returns the text of the first obstacle of the highest kind. The first attempt is the most relaxed one, and so the smallest.
func mostTelling(obstacles []Obstacle) string {
	return slices.MaxFunc(obstacles, func(a, b Obstacle) int { return int(a.Kind - b.Kind) }).Text
}

func (s Spurious) text() string {
	path := "a path"
	if moves := s.Path.Labels(); len(moves) > 0 {
		const mostNamed = 3
		path += fmt.Sprintf(" of %s (at its end: %s)", printable.Plural(int64(len(moves)), "move"), strings.Join(moves[max(0, len(moves)-mostNamed):], ", "))
	}
	if s.Relaxations == nil {
		return "a proof has met " + path + " to a violation, which no search has repeated"
	}
	return fmt.Sprintf("the cheapest proof fails on %s that is impossible here, because it needs that %s", path, printable.Enumerate(s.Relaxations, "or"))
}
