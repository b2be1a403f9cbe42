package graphviz

import (
	"bytes"
	"context"
	"io"
	"regexp"
	"strconv"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/graphviz/internal/layout"
	"github.com/caulk-go/caulk/graphviz/internal/raster"
)

// SVG and PNG limit the nodes, the edges and the size in pixels, so that the diagram is readable on
// a screen.
const (
	maxNodes   = 40
	maxEdges   = 60
	pageWidth  = 1400
	pageHeight = 900
)

// maxPathNodes limits the time for the layout of a path, which can be longer than a page.
const maxPathNodes = 1000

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
	return pictureOf(d).draw(ctx, w, false)
}

// PNG draws the diagram as a PNG picture, at 144 pixels per inch, or fewer if it would exceed 16
// million pixels. Content and errors are the same as with SVG. But letters other than Latin, Greek
// and Cyrillic ones are shown as empty boxes, and pixels can differ between processors because of
// rounding.
func PNG(ctx context.Context, w io.Writer, d *explorer.Diagram) error {
	return pictureOf(d).draw(ctx, w, true)
}

// WholeSVG draws like SVG, but always the complete diagram, with an arrow for each move. With several
// hundred nodes, it takes seconds.
func WholeSVG(ctx context.Context, w io.Writer, d *explorer.Diagram) error {
	_, svg, err := pictureOf(d).render(ctx, acrossPage)
	if err != nil {
		return err
	}
	_, err = w.Write(svg)
	return err
}

// draw writes the result of fit as SVG or PNG.
func (p *picture) draw(ctx context.Context, w io.Writer, asPNG bool) error {
	dot, drawn, err := p.mergeArrows().fit(ctx)
	if err != nil {
		return err
	}
	if !asPNG {
		_, err = w.Write(drawn)
		return err
	}
	if drawn, err = layout.Render(ctx, dot, "json"); err != nil {
		return err
	}
	return raster.PNG(w, drawn)
}

// fit lays out as much of the picture as fits on a page. It returns DOT and SVG.
func (p *picture) fit(ctx context.Context) (dot, svg []byte, err error) {
	least := max(1, min(len(p.focus()), maxPathNodes)) // the minimum number of nodes
	if p.compared {
		least = min(least, maxNodes) // the edges of its path are not marked
	}
	part := p.part(max(least, maxNodes), maxEdges)
	for last := len(part.Nodes) <= least; ; {
		dot, svg, err = part.render(ctx, acrossPage)
		width, height := measure(svg)
		if err == nil && width > pageWidth && (height <= pageHeight || last) {
			dot, svg, err = part.render(ctx, downPage)
			width, height = measure(svg)
		}
		if err != nil || last || width <= pageWidth && height <= pageHeight {
			return dot, svg, err
		}
		nodes := max(least, len(part.Nodes)*3/4)
		last = nodes == least
		part = p.part(nodes, maxEdges)
	}
}

// render lays out the complete picture.
func (p *picture) render(ctx context.Context, to direction) (dot, svg []byte, err error) {
	var source bytes.Buffer
	if err := p.write(&source, to); err != nil {
		return nil, nil, err
	}
	svg, err = layout.Render(ctx, source.Bytes(), "svg")
	return source.Bytes(), cleanSVG(svg), err
}

var measures = regexp.MustCompile(`<svg width="(\d+)(?:pt)?" height="(\d+)(?:pt)?"`)

// measure returns the size of a drawing in pixels.
func measure(svg []byte) (width, height int) {
	if m := measures.FindSubmatch(svg); m != nil {
		width, _ = strconv.Atoi(string(m[1]))
		height, _ = strconv.Atoi(string(m[2]))
	}
	return width, height
}

var xmlComment = regexp.MustCompile(`(?s)<!--.*?-->\n?`)

// cleanSVG removes the XML header and the comments, which contain the version of Graphviz. It also
// changes the unit from points to pixels, because points are a third larger on a screen.
func cleanSVG(svg []byte) []byte {
	start := max(0, bytes.Index(svg, []byte("<svg")))
	return measures.ReplaceAll(xmlComment.ReplaceAll(svg[start:], nil), []byte(`<svg width="$1" height="$2"`))
}
