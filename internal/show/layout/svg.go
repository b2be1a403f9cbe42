package layout

import (
	"bytes"
	"context"
	"regexp"
)

// SVG is Render for a picture that a browser shows, as a file or within a page.
func SVG(ctx context.Context, dot []byte) ([]byte, error) {
	svg, err := Render(ctx, dot, "svg")
	return cleanSVG(svg), err
}

var (
	xmlComment   = regexp.MustCompile(`(?s)<!--.*?-->\n?`)
	sizeInPoints = regexp.MustCompile(`<svg width="(\d+)pt" height="(\d+)pt"`)
)

// widthOfHelvetica lets a browser scale its font until a digit is as wide as in Helvetica, for
// which Graphviz has made the boxes. The usual substitute on Linux is a seventh wider.
const widthOfHelvetica = ` style="font-size-adjust:ch-width 0.556;text-rendering:geometricPrecision"`

// cleanSVG removes the XML header and the comments, which contain the version of Graphviz. It also
// changes the unit from points to pixels, because points are a third larger on a screen.
func cleanSVG(svg []byte) []byte {
	svg = bytes.Replace(svg, []byte(` xmlns=`), []byte(widthOfHelvetica+` xmlns=`), 1)
	start := max(0, bytes.Index(svg, []byte("<svg")))
	return sizeInPoints.ReplaceAll(xmlComment.ReplaceAll(svg[start:], nil), []byte(`<svg width="$1" height="$2"`))
}
