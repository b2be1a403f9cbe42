// Package verdict decides what searches have shown. Each search gives its Findings, which are plain data. Decide makes the verdict and the
// caveats from all of them. It is a pure function, and the only one that can say that something holds.
package verdict

import (
	"cmp"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
)

// Findings is what one or more searches have found out about a system. The zero value knows nothing.
type Findings struct {
	Direct // by searches of the system itself

	Unrepeated []Unrepeated

	Proof      *Proof          // of an over-approximation, or nil
	Refuted    map[string]bool // the sometimes properties that an over-approximation cannot reach
	Spurious   []Spurious
	Obstacles  []Obstacle
	Smaller    []Smaller // in the order of their searches
	Sample     Sample
	PlainGo    string   // the property that only runs as plain Go violate, or ""
	Caveats    []Caveat // that follow from no evidence: those of runs as plain Go, and those of a fixed twin
	EndedBy    string   // the name of the search.Cut that has left something undecided, or ""
	IsEffort   bool     // several searches have shared the work
	IsRandom   bool     // the only search has made random walks
	HasGivenUp bool     // a search lacks runs, because of a limit on late ends that the user has not set
	IsFix      bool     // the system is a fixed twin, whose broken twin has shown that the test can fail
}

// Direct is what searches of the system itself have found.
type Direct struct {
	Properties map[string]Property // by name
	Panic      *hunt.Script        // the path on which a handler panics, or nil
	Evidence   search.Evidence

	IsComplete  bool // a search has explored all states
	IsExhausted bool // a search has explored all states within the boundary, or more work would not change its result
	Depth       int  // a search breadth first has explored all paths up to this length

	HasMoved     bool // a move was made
	HasDelivered bool // a delivery has had an effect
	IsActive     bool // something has happened that could violate a property; see search.Search.IsIdle
	HasCrossed   bool // a state is beyond the boundary

	HasHaltedOnMessage bool // a delivery has halted its receiver

	Activities map[search.Activity]bool       // nil unless somebody has asked for them
	Fields     map[search.Field]search.Values // likewise; see search.Search.Fields
	Unused     search.Unused                  // by a complete search without a violation
}

// Property is what searches have found out about one property.
type Property struct {
	IsViolated bool
	IsReached  bool         // of a sometimes property
	Path       *hunt.Script // to the violation or the witness; nil without one, and while a search breadth first is paused

	Tested       int64 // the most states to which it has applied in one search
	ReadsNetwork bool

	// Of a property of infinite runs.
	IsUndecided  bool // too few states were expanded to prove it
	AwaitsAtHalt bool
	HasStall     bool
}

// Proof is a complete search of an over-approximation. effort/relax.go says why it is a proof for the system.
type Proof struct {
	Covers    []string       // the properties that are not violated there, and that carry over
	Unlimited []model.Budget // the faults with any number of which they hold
	Unchecked []model.Budget // the faults that no assumption restricts there, or that are left out

	Evidence   search.Evidence
	Activities map[search.Activity]bool       // as in Direct; nil if it has paths that the system lacks
	Fields     map[search.Field]search.Values // likewise
	Unused     search.Unused                  // the system has no more paths, so it does not use these either
	OnlyActs   bool                           // no message is ever delivered, and an action has an effect

	// What it rests on, besides the premises of the system.
	Assumptions  []string
	TimeoutLimit *int // the budget of timeouts, if that has disabled a timer or the proof IsBySweep

	// IsOfSystem says that the search was one of the system itself, with all its states. Only such a
	// proof covers ends and infinite runs. What it has tested is in the Direct findings.
	IsOfSystem bool

	IsWithoutClocks bool // a running countdown could expire at any moment
	IsWithoutLimit  bool // it covers ends that are any number of connections behind

	IsSymbolic, IsBySweep, IsOnSet bool
	Counts                         Counts
}

// Counts describes the size of a search.
type Counts struct {
	States, Transitions, Terminal, HandlerCalls int64
	Depth                                       int
	IsReduced                                   bool
	Symmetry                                    [][]model.ID
}

// Spurious is a counterexample in an over-approximation, whose moves are no violation in the system.
type Spurious struct {
	Property    string   // search.NoPanic for a panic
	Moves       []string // the result of MovesOf; nil if no path was found
	Relaxations []string // clauses; at least one
}

// MovesOf returns the moves of a path in words.
func MovesOf(sys *model.System, path hunt.Script) (moves []string) {
	for _, label := range path.Labels() {
		moves = append(moves, walk.InWords(sys, label))
	}
	return moves
}

// Smaller is the result of a smaller setting.
type Smaller struct {
	Lowered smaller.Setting
	System  *model.System
	States  int64

	Decision    Decision                       // about the properties of its last search, except for sometimes properties
	Activities  map[search.Activity]bool       // as in Direct
	Fields      map[search.Field]search.Values // likewise
	Assumptions []string

	Holds    []string // the properties that hold and have had something to check, except for sometimes properties
	Violated []string // those whose violations are none in the system

	// The properties that hold with any number of some faults; see Proof.
	Covered   []string
	Unlimited []model.Budget

	// What happens in the system, but not here.
	LacksFaults []model.Fault
	IdleTimers  []string // their names
	Unreached   []string // sometimes properties

	// The search that has won here, with its cost; zero if it has not ended, or only with violations.
	Winner string
	Work   search.Work
	Memory int64

	ShowsBug bool // the system is a fixed twin, and its broken twin fails here
}

// Sample describes the work of the samplers in the system.
type Sample struct {
	Moves   int64
	Deepest int

	// Walks is the number of the hunts' walks that have begun at a start. Reaching contains, by sometimes property, how many have reached it.
	Walks    int64
	Reaching map[string]int64

	Runs map[string]int64 // by property of infinite runs, the fair runs; no entry is 0
}

// Violation returns a property that a search of the system has found violated, with its path. ok is false if there is none.
func (d *Direct) Violation(properties []model.Property) (name string, path hunt.Script, ok bool) {
	for _, p := range properties {
		if found := d.Properties[p.Name]; found.IsViolated {
			return p.Name, *found.Path, true
		}
	}
	if d.Panic != nil {
		return search.NoPanic, *d.Panic, true
	}
	return "", hunt.Script{}, false
}

// WithViolationsOf returns the findings with the violations of others in place of their own.
func (f Findings) WithViolationsOf(other Findings) Findings {
	f.Panic = other.Panic
	f.Properties = maps.Clone(f.Properties)
	for name, p := range f.Properties { //tidy:unordered each has its own entry
		if q := other.Properties[name]; p.IsViolated || q.IsViolated {
			p.IsViolated, p.Path = q.IsViolated, q.Path
			f.Properties[name] = p
		}
	}
	return f
}

// IsViolated reports whether a search of the system has found a violation.
func (d *Direct) IsViolated() bool {
	isViolated := func(p Property) bool { return p.IsViolated }
	return d.Panic != nil || slices.ContainsFunc(slices.Collect(maps.Values(d.Properties)), isViolated) //tidy:unordered any one suffices
}

// With returns what two sets of findings show together. It modifies neither. Where only one of two findings can stay, the first does.
func (f Findings) With(other Findings) Findings {
	f.Direct = f.Direct.with(other.Direct)
	if f.Proof == nil || other.Proof.replaces(f.Proof) {
		f.Proof = other.Proof
	}
	f.Refuted = merged(f.Refuted, other.Refuted, or)
	f.Unrepeated = slices.Concat(f.Unrepeated, other.Unrepeated)
	f.Spurious = slices.Concat(f.Spurious, other.Spurious)
	f.Obstacles = slices.Concat(f.Obstacles, other.Obstacles)
	f.Smaller = slices.Concat(f.Smaller, other.Smaller)
	f.Caveats = slices.Concat(f.Caveats, other.Caveats)
	f.PlainGo = cmp.Or(f.PlainGo, other.PlainGo)
	f.HasGivenUp = f.HasGivenUp || other.HasGivenUp
	f.Sample = Sample{
		Moves: f.Sample.Moves + other.Sample.Moves, Deepest: max(f.Sample.Deepest, other.Sample.Deepest), Walks: f.Sample.Walks + other.Sample.Walks,
		Reaching: merged(f.Sample.Reaching, other.Sample.Reaching, sum), Runs: merged(f.Sample.Runs, other.Sample.Runs, sum),
	}
	return f
}

// replaces reports whether a report should tell of a proof, which can be nil, in place of an earlier
// one. A proof with clocks follows one without them only if that has left something open.
func (p *Proof) replaces(earlier *Proof) bool {
	if p == nil {
		return false
	}
	if earlier.IsWithoutClocks && !p.IsWithoutClocks {
		return len(p.Covers) >= len(earlier.Covers)
	}
	return len(p.Covers) > len(earlier.Covers)
}

// with is Findings.With. A search that has found a violation, or is exhausted, needs no other. So the report is that of this search alone.
func (d Direct) with(other Direct) Direct {
	depth := max(d.Depth, other.Depth)
	switch {
	case d.IsViolated():
	case other.IsViolated():
		d = other
	case d.IsExhausted:
	case other.IsExhausted:
		d = other
	default:
		d.Properties = merged(d.Properties, other.Properties, Property.with)
		d.Evidence = joined(d.Evidence, other.Evidence)
		d.IsComplete = d.IsComplete || other.IsComplete
		d.HasMoved = d.HasMoved || other.HasMoved
		d.HasCrossed = d.HasCrossed || other.HasCrossed
		d.HasDelivered = d.HasDelivered || other.HasDelivered
		d.HasHaltedOnMessage = d.HasHaltedOnMessage || other.HasHaltedOnMessage
		d.IsActive = d.IsActive || other.IsActive
	}
	d.Depth = depth
	return d
}

func (p Property) with(other Property) Property {
	if p.Path == nil || (other.Path != nil && other.Path.Len() < p.Path.Len()) {
		p.Path = other.Path
	}
	p.IsReached = p.IsReached || other.IsReached
	p.Tested = max(p.Tested, other.Tested)
	p.ReadsNetwork = p.ReadsNetwork || other.ReadsNetwork
	p.IsUndecided = p.IsUndecided || other.IsUndecided
	p.AwaitsAtHalt = p.AwaitsAtHalt || other.AwaitsAtHalt
	p.HasStall = p.HasStall || other.HasStall
	return p
}

// merged returns a new map with the entries of two. It combines the values of a key that both have.
func merged[V any](a, b map[string]V, combine func(V, V) V) map[string]V {
	if len(b) == 0 {
		return a
	}
	all := maps.Clone(b)
	for key, value := range a { //tidy:unordered each key is handled by itself
		if other, isInBoth := b[key]; isInBoth {
			value = combine(value, other)
		}
		all[key] = value
	}
	return all
}

func or(a, b bool) bool    { return a || b }
func sum(a, b int64) int64 { return a + b }

// joined returns new evidence, which is that of two searches.
func joined(a, b search.Evidence) (both search.Evidence) {
	both.Add(a)
	both.Add(b)
	return both
}
