package digraph

import (
	"bytes"

	"github.com/caulk-go/caulk/explorer"
)

// Fit limits the nodes, the edges and the size in pixels, so that the diagram is readable on
// a screen.
const (
	maxNodes   = 40
	maxEdges   = 60
	pageWidth  = 1400
	pageHeight = 900
)

// maxPathNodes limits the time for the layout of a path, which can be longer than a page.
const maxPathNodes = 1000

// Layout lays out DOT, and returns its size in pixels.
type Layout func(dot []byte) (width, height int, err error)

// Drawing tries versions of a diagram with a Layout. The last one that it tries is its result.
type Drawing func(Layout) error

// Fit returns the drawing of as much of a diagram as fits on a page; see graphviz.SVG.
func Fit(d *explorer.Diagram) Drawing {
	if len(d.Figures) > 0 {
		return Whole(d)
	}
	return pictureOf(d).mergeArrows().fit
}

// FitDiff is Fit for a comparison.
func FitDiff(older, newer *explorer.Diagram) Drawing { return overlay(older, newer).mergeArrows().fit }

// Whole returns the drawing of a complete diagram, with an arrow for each move.
func Whole(d *explorer.Diagram) Drawing {
	if len(d.Figures) > 0 {
		return drawingOf(&d.Figures[0])
	}
	return func(layout Layout) error {
		_, _, err := layout(pictureOf(d).source(acrossPage))
		return err
	}
}

func (p *picture) fit(layout Layout) error {
	least := max(1, min(len(p.focus()), maxPathNodes)) // the minimum number of nodes
	if p.compared {
		least = min(least, maxNodes) // the edges of its path are not marked
	}
	part := p.part(max(least, maxNodes), maxEdges)
	for last := len(part.Nodes) <= least; ; {
		width, height, err := layout(part.source(acrossPage))
		if err == nil && width > pageWidth && (height <= pageHeight || last) {
			width, height, err = layout(part.source(downPage))
		}
		if err != nil || last || width <= pageWidth && height <= pageHeight {
			return err
		}
		nodes := max(least, len(part.Nodes)*3/4)
		last = nodes == least
		part = p.part(nodes, maxEdges)
	}
}

// source returns the DOT of the complete picture.
func (p *picture) source(to direction) []byte {
	var b bytes.Buffer
	_ = p.write(&b, to) // a buffer has no errors
	return b.Bytes()
}
