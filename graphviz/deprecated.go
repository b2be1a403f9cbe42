package graphviz

import (
	"context"
	"fmt"
	"io"

	"github.com/caulk-go/caulk/explorer"
)

// The former limits of SVG and PNG.
//
// Deprecated: SVG and PNG accept any diagram, and draw a part of a large one.
const (
	MaxNodes = 300
	MaxEdges = 1000
)

// TooLargeError was the error for a diagram above the limits.
//
// Deprecated: No function returns it.
type TooLargeError struct {
	Nodes, Edges int
}

func (e *TooLargeError) Error() string {
	return fmt.Sprintf("the diagram is too large: it has %d nodes and %d edges", e.Nodes, e.Edges)
}

// Drawer draws diagrams.
//
// Deprecated: Use [SVG], which is as fast for many diagrams.
type Drawer struct{}

// SVG calls the function SVG.
func (*Drawer) SVG(ctx context.Context, w io.Writer, d *explorer.Diagram) error {
	return SVG(ctx, w, d)
}
