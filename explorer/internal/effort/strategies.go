package effort

// Aim is the verdict that an effort is expected to reach. It chooses the weights of the strategies.
type Aim int

// The aims. The first four are those of explorer.Aim.
const (
	AtAnything Aim = iota
	AtProof
	AtViolation
	AtNoViolation

	// A smaller setting gets little work, which the other strategies must not dilute. A search
	// breadth first finds most of its bugs; see the rows "smaller/" of the corpus.
	AtSmallerProof
	atSmallerBug
)

// Weights contains the share of the work that a strategy gets for each aim, relative to the other
// strategies. With 0, it does not run.
type Weights struct {
	Anything, Proof, Violation, NoViolation float64
	SmallerProof, SmallerBug                float64

	Stable float64 // with Session.StableCounts, whatever the aim is
}

// Always returns the same weight for all aims.
func Always(weight float64) Weights {
	return Weights{weight, weight, weight, weight, weight, weight, weight}
}

func (w Weights) of(aim Aim) float64 {
	return [...]float64{
		AtAnything: w.Anything, AtProof: w.Proof, AtViolation: w.Violation, AtNoViolation: w.NoViolation,
		AtSmallerProof: w.SmallerProof, atSmallerBug: w.SmallerBug,
	}[aim]
}

// Strategy is a way to spend work.
type Strategy struct {
	Name    string // of its step in the progress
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

// The names of the strategies.
const (
	BreadthFirst   = "breadth first"
	Hunting        = "hunting"
	LongWalks      = "long walks"
	SymbolicSearch = "symbolic search"
	Skipping       = "skipping messages"
	InOrder        = "symbolic search in order"
	Sweep          = "sweep"
	OnSet          = "on a set"
	SmallerSearch  = "smaller settings"
)

// Strategies returns those of an effort. The weights were fitted to bench/effort/corpus.
//
// The symbolic search has a second row, because the most relaxed system can be too large where a less relaxed one is not.
func Strategies() []Strategy {
	return []Strategy{
		{
			Name: BreadthFirst, Run: (*Effort).searchBreadthFirst,
			Weights: Weights{Anything: 4, Proof: 4, Violation: 1, NoViolation: 2, SmallerProof: 2, SmallerBug: 16, Stable: 8},
		},
		{
			Name: Hunting, Run: (*Effort).hunt, After: 1,
			Weights: Weights{Anything: 6, Proof: 1, Violation: 12, NoViolation: 8, SmallerProof: 0.5, SmallerBug: 1, Stable: 6},
		},
		{
			Name: LongWalks, Run: (*Effort).walkLong, After: 1,
			Weights: Weights{Anything: 0.25, Proof: 0.1, Violation: 0.5, NoViolation: 0.25, SmallerProof: 0.05, SmallerBug: 0.05, Stable: 0.25},
		},
		{
			Name: SymbolicSearch, Run: (*Effort).proveSymbolically, After: 1,
			Weights: Weights{Anything: 3, Proof: 4, Violation: 1, NoViolation: 4, SmallerProof: 4, SmallerBug: 4},
		},
		{
			Name: SymbolicSearch, Run: (*Effort).proveSymbolically, After: 15, IsNeeded: (*Effort).hasClocks,
			Weights: Weights{Anything: 2, Proof: 2, Violation: 1, NoViolation: 2, SmallerProof: 1, SmallerBug: 1},
		},
		{
			Name: Skipping, Run: (*Effort).proveBySkipping, After: 15, IsNeeded: (*Effort).needsSkips, IsExtra: true,
			Weights: Weights{Anything: 3, Proof: 8, Violation: 0.5, NoViolation: 3, SmallerProof: 2, SmallerBug: 2},
		},
		{
			Name: InOrder, Run: (*Effort).proveInOrder, After: 15, IsNeeded: (*Effort).needsOrder, IsExtra: true,
			Weights: Weights{Anything: 3, Proof: 8, Violation: 0.5, NoViolation: 3, SmallerProof: 2, SmallerBug: 2},
		},
		{
			Name: Sweep, Run: (*Effort).proveBySweep, After: 3,
			Weights: Weights{Anything: 4, Proof: 3, Violation: 0.5, NoViolation: 2, SmallerProof: 1, SmallerBug: 1},
		},
		{
			Name: OnSet, Run: (*Effort).proveExplicitly, After: 1,
			Weights: Weights{Anything: 4, Proof: 4, Violation: 1, NoViolation: 2, SmallerProof: 4, SmallerBug: 2},
		},
		{
			Name: SmallerSearch, Run: (*Effort).searchSmaller, After: 1,
			Weights: Weights{Anything: 4, Proof: 1, Violation: 3, NoViolation: 2.5, Stable: 2},
		},
	}
}
