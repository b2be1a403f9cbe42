package effort

// Aim is the verdict that an effort is expected to reach. It chooses the weights of the strategies.
type Aim int

// The aims. The first four are those of explorer.Aim.
const (
	AtAnything Aim = iota
	AtProof
	AtViolation
	AtNoViolation

	atSmallerProof // a proof of a smaller setting, whose little work the other strategies must not dilute
	atStableCounts // it replaces any other, with Session.StableCounts
	aims
)

// Strategy is a way to spend work.
type Strategy struct {
	Name string // of its step in the progress

	// Weights contains its share of the work for each aim, relative to the others. With 0, it does not run.
	Weights [aims]float64

	// After is the work of all strategies before it begins, in multiples of Question.HeadStart.
	After int

	// Run ends if it has nothing more to add. Any error but ErrStopped ends the effort.
	Run func(*Effort, *Turn) error
}

// The names of the strategies.
const (
	BreadthFirst   = "breadth first"
	Hunting        = "hunting"
	LongWalks      = "long walks"
	SymbolicSearch = "symbolic search"
	Sweep          = "sweep"
	OnSet          = "on a set"
	SmallerSearch  = "smaller settings"
)

// Strategies returns those of an effort. The weights were fitted to bench/effort/corpus.
//
// The symbolic search has a second row, because the most relaxed system can be too large where a less relaxed one is not.
func Strategies() []Strategy {
	return []Strategy{
		{BreadthFirst, [aims]float64{4, 4, 1, 2, 2, 8}, 0, (*Effort).searchBreadthFirst},
		{Hunting, [aims]float64{6, 1, 12, 8, 0.5, 6}, 1, (*Effort).hunt},
		{LongWalks, [aims]float64{0.25, 0.1, 0.5, 0.25, 0.05, 0.25}, 1, (*Effort).walkLong},
		{SymbolicSearch, [aims]float64{3, 4, 1, 4, 4, 0}, 1, (*Effort).proveSymbolically},
		{SymbolicSearch, [aims]float64{2, 2, 1, 2, 1, 0}, 15, (*Effort).proveSymbolically},
		{Sweep, [aims]float64{4, 3, 0.5, 2, 1, 0}, 3, (*Effort).proveBySweep},
		{OnSet, [aims]float64{4, 4, 1, 2, 4, 0}, 1, (*Effort).proveExplicitly},
		{SmallerSearch, [aims]float64{3, 1, 3, 2.5, 0, 2}, 1, (*Effort).searchSmaller},
	}
}
