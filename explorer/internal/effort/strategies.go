package effort

// Kind identifies what a strategy does.
type Kind int

// The kinds. The last three are those of package twins.
const (
	BreadthFirst Kind = iota
	Hunting
	LongWalks
	DirectWalks
	WithoutFaults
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
		SmallerFixes: "smaller settings", DirectWalks: "direct walks", WithoutFaults: "without faults",
	}[k]
}

// proves reports whether the strategy can prove the system of its effort.
func (k Kind) proves() bool { return k == BreadthFirst || (k >= SymbolicSearch && k <= OnSet) }

// Strategy is a way to spend work.
type Strategy struct {
	Kind    Kind
	Weights Weights

	// After is the work of all strategies before it begins, in multiples of Question.HeadStart.
	After int

	// IsNeeded lets it begin earlier, once the head start is over. It can be nil.
	IsNeeded func(*Effort) bool

	// IsExtra marks a strategy whose work the others get back, if it is unfinished at the end of
	// the effort. A diagram of queues or of all runs can be much slower than a list.
	IsExtra bool

	// Run ends if it has nothing more to add. Any error but ErrStopped ends the effort.
	Run func(*Effort, *Turn) error
}

// NewStrategy returns one with the weights of its kind, which begins after the head start.
func NewStrategy(kind Kind, run func(*Effort, *Turn) error) Strategy {
	return Strategy{Kind: kind, Weights: weights[kind], After: 1, Run: run}
}

// Strategies returns those of an effort.
//
// The symbolic search has further rows, because the most relaxed system can be too large where a
// less relaxed one is not.
func Strategies() []Strategy {
	return []Strategy{
		{Kind: BreadthFirst, Weights: weights[BreadthFirst], Run: (*Effort).searchBreadthFirst},
		NewStrategy(Hunting, (*Effort).hunt),
		NewStrategy(LongWalks, (*Effort).walkLong),
		NewStrategy(SymbolicSearch, (*Effort).proveSymbolically),
		{Kind: SymbolicSearch, Weights: secondSymbolic, Run: (*Effort).proveSymbolically, After: late},
		{Kind: SymbolicSearch, Weights: secondSymbolic, Run: (*Effort).proveWithClocks, After: 1},
		{Kind: Skipping, Weights: weights[Skipping], Run: (*Effort).proveBySkipping, After: late, IsNeeded: (*Effort).needsSkips, IsExtra: true},
		{Kind: InOrder, Weights: weights[InOrder], Run: (*Effort).proveInOrder, After: late, IsNeeded: (*Effort).needsOrder, IsExtra: true},
		{Kind: Sweep, Weights: weights[Sweep], Run: (*Effort).proveBySweep, After: beforeSweep},
		NewStrategy(OnSet, (*Effort).proveExplicitly),
		NewStrategy(SmallerSearch, (*Effort).searchSmaller),
		NewStrategy(DirectWalks, (*Effort).walkDirectly),
		NewStrategy(WithoutFaults, (*Effort).searchWithoutFaults),
	}
}
