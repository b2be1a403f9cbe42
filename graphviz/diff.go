package graphviz

import (
	"context"
	"io"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/digraph"
)

// DiffDOT writes a comparison of two diagrams as one digraph, for example of an algorithm before
// and after a fix. Unchanged boxes and arrows are black. A box is wrong if an agent is halted or
// the state is inconsistent; an arrow is wrong if it leads to such a box. Red means wrong only in
// the newer diagram, green wrong only in the older one, blue new, and gray removed. Everything that
// is missing in the newer diagram is dashed. A legend explains the colours. Boxes are filled as by
// DOT, for the newer diagram if it has the box. Arrows of faults have an empty head.
//
// Boxes are matched by name, and arrows by their ends and labels. DiffDOT is deterministic, panics
// if DOT does, and returns errors of the writer.
func DiffDOT(w io.Writer, older, newer *explorer.Diagram) error {
	return digraph.WriteDiff(w, older, newer)
}

// DiffSVG draws the output of DiffDOT as SVG does. If it is too large, DiffSVG draws the nearest
// box or arrow that is a new error or, if there is none, the nearest difference, with the path to
// it and its surroundings.
func DiffSVG(ctx context.Context, w io.Writer, older, newer *explorer.Diagram) error {
	return drawSVG(ctx, w, digraph.FitDiff(older, newer))
}

// DiffPNG draws the output of DiffDOT as PNG does.
func DiffPNG(ctx context.Context, w io.Writer, older, newer *explorer.Diagram) error {
	return drawPNG(ctx, w, digraph.FitDiff(older, newer))
}
