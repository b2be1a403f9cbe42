// Package figure decides what the pictures of a path and of the roles show. Package digraph writes them as DOT.
package figure

import "slices"

// Figure is a picture of boxes and arrows. All its texts are plain.
type Figure struct {
	Name    string // PathName or RolesName
	Caption string
	Legend  string
	Setting string // a sentence; can be empty
	Note    string // what is missing; can be empty
	Boxes   []Box
	Arrows  []Arrow
}

// has reports whether an arrow has a style.
func (f *Figure) has(style Style) bool {
	return slices.ContainsFunc(f.Arrows, func(a Arrow) bool { return a.Style == style })
}

// The names of the figures, and of their files.
const (
	PathName  = "path"
	RolesName = "roles"
)

// Box is a state of a path, or a phase of a role.
type Box struct {
	Name    string // unique; in a path, s0, s1 and so on, by the number of moves
	Title   string
	Cells   []Cell
	IsWrong bool

	IsHeading bool // it names a role, whose phases follow
}

// Cell is a field of an agent in a state of a path, or the moves that stay in a phase. All states of a path have the same cells,
// except one in which an agent panics.
type Cell struct {
	Name      string // of the agent
	Lines     []string
	IsChanged bool // by the move to this state
	IsMarked  bool // these are moves of the violation
}

// Arrow leads from one box to another, by their indexes.
type Arrow struct {
	From, To int
	Lines    []string // in a path: the move, and then the effects that no cell shows, the most important first
	Style    Style
	IsBack   bool // it closes the loop of a path, and has no words
}

// Style is the meaning of an arrow's look.
type Style int

// The styles.
const (
	Plain  Style = iota
	Fault        // a fault; in a path, any unusual step
	Marked       // a move of a loop or, between phases, of the violation
	Wrong        // the move that violates a property
	Fixed        // the first move that the fixed twin makes differently
)
