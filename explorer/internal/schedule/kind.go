package schedule

// Kind identifies what a strategy does.
type Kind int

// The kinds. The last three are those of twins.
const (
	BreadthFirst Kind = iota
	Hunting
	LongWalks
	DirectWalks
	SymbolicSearch
	Skipping
	InOrder
	Sweep
	OnSet
	SmallerSearch

	OtherTwin
	SmallerFailures
	SmallerFixes
)

// String returns the name of its step in the progress and in reports.
func (k Kind) String() string {
	return [...]string{
		BreadthFirst: "breadth first", Hunting: "hunting", LongWalks: "long walks", SymbolicSearch: "symbolic search",
		Skipping: "skipping messages", InOrder: "symbolic search in order", Sweep: "sweep", OnSet: "on a set",
		SmallerSearch: "smaller settings", OtherTwin: "a path of the other twin", SmallerFailures: "the bug in smaller settings",
		SmallerFixes: "smaller settings", DirectWalks: "direct walks",
	}[k]
}

// Proves reports whether the strategy is a prover: it can prove the system of its effort.
func (k Kind) Proves() bool { return k == BreadthFirst || (k >= SymbolicSearch && k <= OnSet) }

// isSlowDiagram reports whether the strategy builds a diagram of queues or of all runs, which can be
// much slower than a list.
func (k Kind) isSlowDiagram() bool { return k == Skipping || k == InOrder }

// samples reports whether the strategy is a sampler: it looks for a violation on some paths of the
// system of its effort.
func (k Kind) samples() bool { return k >= Hunting && k <= DirectWalks }

// Variant tells the symbolic searches of an effort apart.
type Variant int

// The variants.
const (
	MostRelaxed Variant = iota // also that of every other kind
	LessRelaxed
	WithClocks
)
