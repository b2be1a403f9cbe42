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
	Size string // a clause about what the search has met, or ""

	// Of its attempt; see Spurious and Proof.
	Relaxations []string
	IsOfSystem  bool
}

// ObstacleKind says what an Obstacle is about.
type ObstacleKind int

// The kinds. A later one says more.
const (
	TooLarge       ObstacleKind = iota
	Uncovered                   // by the proof that would cope with the size
	SeemsUnbounded              // to random walks
	Unbounded                   // a path raises a value again and again
)

// WhyOpen returns a clause that says what has stopped the most promising proof of a property that an effort has not decided.
// It has an Obstacle.Size only if nothing better explains the size.
func WhyOpen(p model.Property, f *Findings, needsSize bool) string {
	needsAll := func(what string) string {
		return fmt.Sprintf("only a search of all states covers %s, and that has ended at a depth of %s", what, printable.Plural(int64(f.Depth), "move"))
	}
	found := f.Properties[p.Name]
	isOfRuns := p.Kind.Liveness() || p.Kind == model.KindAtEnd
	ofSystem := slices.DeleteFunc(slices.Clone(f.Obstacles), func(o Obstacle) bool { return !o.IsOfSystem })
	switch {
	case f.IsUnrepeated(p.Name):
		return "a proof has met a violation, which no search has repeated"
	case f.Fails():
		return "the rest of the effort has gone into the path to a violation of another property"
	case found.AwaitsAtHalt:
		return "it is still pending where an agent halts"
	case f.IsExhausted && f.HasCrossed:
		return "nothing beyond the boundary is explored"
	case f.HasGivenUp && (f.Proof == nil || !slices.Contains(f.Proof.Covers, p.Name)):
		return "connections can break without end, and no search covers an agent that is any number of them behind its peer"
	case p.Kind == model.KindSometimes:
		return "no search has reached it, and none has shown that it cannot be reached"
	case isOfRuns && p.Stop == nil && !found.ReadsNetwork && len(ofSystem) > 0:
		return ofRunsText(p.Kind) + " needs all states, and " + mostTelling(ofSystem).text(needsSize)
	case isOfRuns:
		return needsAll(ofRunsText(p.Kind))
	case found.ReadsNetwork:
		return needsAll("a property that reads the messages in flight")
	case f.Proof != nil && slices.Contains(f.Proof.Covers, p.Name):
		return "nothing violates it, but no search has reached a state to which it applies, or a move that has an effect"
	}
	failure, obstacles := "", slices.Clone(f.Obstacles)
	for _, s := range f.Spurious {
		if s.Property != p.Name && s.Property != search.NoPanic {
			continue
		}
		failure = s.text() + "; without that, " // the last is the closest to the system
		obstacles = slices.DeleteFunc(obstacles, s.dooms)
	}
	if len(obstacles) == 0 {
		return failure + needsAll("this setting")
	}
	return failure + mostTelling(obstacles).text(needsSize)
}

// dooms reports whether the attempt of an obstacle has all relaxations of a counterexample.
func (s Spurious) dooms(o Obstacle) bool {
	return !slices.ContainsFunc(s.Relaxations, func(clause string) bool { return !slices.Contains(o.Relaxations, clause) })
}

// mostTelling returns the first obstacle of the highest kind. The first attempt is the
// most relaxed one, and so the smallest. But a relaxation can make a finite system endless.
func mostTelling(obstacles []Obstacle) Obstacle {
	if slices.ContainsFunc(obstacles, func(o Obstacle) bool { return o.Relaxations == nil }) {
		obstacles = slices.DeleteFunc(obstacles, func(o Obstacle) bool { return o.Kind == SeemsUnbounded && o.Relaxations != nil })
	}
	return slices.MaxFunc(obstacles, func(a, b Obstacle) int { return int(a.Kind - b.Kind) })
}

func (o Obstacle) text(needsSize bool) string {
	if needsSize && o.Size != "" {
		return o.Text + ": " + o.Size
	}
	return o.Text
}

// pathText names a path by its length and its last moves, if they are known.
func pathText(moves []string) string {
	if len(moves) == 0 {
		return "a path"
	}
	const mostNamed = 3
	last := strings.Join(moves[max(0, len(moves)-mostNamed):], ", ")
	return fmt.Sprintf("a path of %s (at its end: %s)", printable.Plural(int64(len(moves)), "move"), last)
}

func (s Spurious) text() string {
	path := pathText(s.Moves)
	return fmt.Sprintf("the cheapest proof fails on %s that is impossible here, because it needs that %s", path, printable.Enumerate(s.Relaxations, "or"))
}

func ofRunsText(k model.PropertyKind) string {
	if k == model.KindAtEnd {
		return "a property of ends"
	}
	return "a property of infinite runs"
}
