package graphviz

import (
	"context"
	"io"
	"regexp"
	"strconv"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/digraph"
	"github.com/caulk-go/caulk/internal/show/layout"
	"github.com/caulk-go/caulk/internal/show/raster"
)

// SVG draws the diagram as an SVG element, which can be a file or a part of an HTML page. The
// output is deterministic.
//
// If a diagram is too large for a screen, SVG draws only a part that a page of 1400 by 900
// pixels can contain: the violating path, and what is near it. A long path exceeds the page; only
// above 1,000 nodes is its beginning left out. The drawing describes what is missing.
// Moves between the same two nodes share an arrow. Long, narrow diagrams can lead
// down the page.
//
// The first call takes about a second and 50 MB, to compile Graphviz, and later ones a few
// hundredths of a second. SVG returns the error of the context or the writer, and writes to w only
// after the drawing is complete. It is safe for concurrent use.
func SVG(ctx context.Context, w io.Writer, d *explorer.Diagram) error {
	return drawSVG(ctx, w, digraph.Fit(d))
}

// PNG draws the diagram as a PNG picture, at 144 pixels per inch, or fewer if it would exceed 16
// million pixels. Content and errors are the same as with SVG. But letters other than Latin, Greek
// and Cyrillic ones are shown as empty boxes, and pixels can differ between processors because of
// rounding.
func PNG(ctx context.Context, w io.Writer, d *explorer.Diagram) error {
	return drawPNG(ctx, w, digraph.Fit(d))
}

// WholeSVG draws like SVG, but always the complete diagram, with an arrow for each move. With several
// hundred nodes, it takes seconds.
func WholeSVG(ctx context.Context, w io.Writer, d *explorer.Diagram) error {
	return drawSVG(ctx, w, digraph.Whole(d))
}

func drawSVG(ctx context.Context, w io.Writer, drawing digraph.Drawing) error {
	svg, err := render(ctx, drawing)
	if err != nil {
		return err
	}
	_, err = w.Write(svg)
	return err
}

func drawPNG(ctx context.Context, w io.Writer, drawing digraph.Drawing) error {
	svg, err := render(ctx, drawing)
	if err != nil {
		return err
	}
	return raster.PNG(w, svg, "black")
}

// render returns the SVG that a drawing settles on.
func render(ctx context.Context, drawing digraph.Drawing) (svg []byte, err error) {
	err = drawing(func(dot []byte) (width, height int, err error) {
		svg, err = layout.SVG(ctx, dot)
		width, height = measure(svg)
		return width, height, err
	})
	return svg, err
}

var measures = regexp.MustCompile(`<svg width="(\d+)" height="(\d+)"`)

// measure returns the size of a drawing in pixels.
func measure(svg []byte) (width, height int) {
	if m := measures.FindSubmatch(svg); m != nil {
		width, _ = strconv.Atoi(string(m[1]))
		height, _ = strconv.Atoi(string(m[2]))
	}
	return width, height
}
