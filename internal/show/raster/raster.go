// Package raster paints caulk's diagrams as PNG. It reads their SVG, so both formats share one drawing. It knows only the
// few elements that package chart and Graphviz write.
package raster

import (
	"encoding/xml"
	"fmt"
	"image/color"
	"io"
	"maps"
	"math"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"git.sr.ht/~sbinet/gg"
	"golang.org/x/image/colornames"
	"golang.org/x/image/font"
	"golang.org/x/image/font/gofont/gomono"
	"golang.org/x/image/font/gofont/gomonobold"
	"golang.org/x/image/font/gofont/goregular"
	"golang.org/x/image/font/opentype"
)

// maxPixels limits the memory for a large diagram.
const maxPixels = 16e6

// PNG paints an SVG on a white background, at twice its size, or less if it would exceed 16 million pixels. ink is the value
// of currentColor. The fonts have only Latin, Greek and Cyrillic letters; others are shown as empty boxes.
func PNG(w io.Writer, svg []byte, ink string) error {
	var root element
	if err := xml.Unmarshal(svg, &root); err != nil {
		return fmt.Errorf("cannot read the SVG of the diagram: %w", err)
	}
	defaults := attributes{"color": ink, "fill": "black", "stroke": "none", "stroke-width": "1", "opacity": "1", "fill-opacity": "1", "stroke-opacity": "1"}
	own := root.attributes(nil)
	p := newPainter(own.number("width"), own.number("height"))
	if err := p.paint(root, defaults); err != nil {
		return err
	}
	return p.EncodePNG(w)
}

// element is an element of SVG.
type element struct {
	XMLName  xml.Name
	Attrs    []xml.Attr `xml:",any,attr"`
	Text     string     `xml:",chardata"`
	Children []element  `xml:",any"`
}

type attributes map[string]string

// attributes returns the element's own attributes, and those that it inherits.
func (e element) attributes(inherited attributes) attributes {
	a := attributes{}
	maps.Copy(a, inherited)
	delete(a, "transform") // the painter has applied it
	for _, attr := range e.Attrs {
		a[attr.Name.Local] = attr.Value
	}
	return a
}

// number returns a numeric attribute, or 0 if it is missing.
func (a attributes) number(name string) float64 {
	n, _ := strconv.ParseFloat(a[name], 64)
	return n
}

// colour returns the colour of "fill" or "stroke".
func (a attributes) colour(of string) color.Color {
	name := strings.Replace(a[of], "currentColor", a["color"], 1)
	c := colornames.Map[name]
	if hex, isHex := strings.CutPrefix(name, "#"); isHex {
		rgb, _ := strconv.ParseUint(hex, 16, 24)
		c = color.RGBA{R: uint8(rgb >> 16), G: uint8(rgb >> 8), B: uint8(rgb)}
	}
	alpha := a.number("opacity") * a.number(of+"-opacity")
	return color.NRGBA{R: c.R, G: c.G, B: c.B, A: uint8(255 * alpha)}
}

// painter is a picture that is being painted.
type painter struct {
	*gg.Context
	scale float64 // pixels for a unit of the SVG
	faces map[typeface]font.Face
}

type typeface struct {
	isMonospace, isBold bool
	size                float64
}

func newPainter(width, height float64) *painter {
	scale := min(2, math.Sqrt(maxPixels/(width*height)))
	picture := gg.NewContext(int(scale*width), int(scale*height))
	picture.SetColor(color.White)
	picture.Clear()
	picture.SetLineCapButt()
	return &painter{picture, scale, map[typeface]font.Face{}}
}

func (p *painter) paint(e element, inherited attributes) error {
	a := e.attributes(inherited)
	length := func(name string) float64 { return p.scale * a.number(name) }
	switch e.XMLName.Local {
	case "title", "style":
		return nil
	case "svg", "g", "a":
		return p.group(e, a)
	case "text":
		return p.text(e.Text, a)
	case "rect":
		p.DrawRoundedRectangle(length("x"), length("y"), length("width"), length("height"), length("rx"))
	case "circle":
		p.DrawCircle(length("cx"), length("cy"), length("r"))
	case "polygon":
		p.lines(p.lengths(a["points"]))
		p.ClosePath()
	case "polyline":
		p.lines(p.lengths(a["points"]))
	case "path":
		if err := p.path(a["d"]); err != nil {
			return err
		}
	default:
		return fmt.Errorf("cannot paint the element %q of SVG", e.XMLName.Local)
	}
	p.fillAndStroke(a)
	return nil
}

// Graphviz moves its drawing into the picture, and neither scales nor rotates it.
var translation = regexp.MustCompile(`translate\((\S+ \S+)\)`)

func (p *painter) group(e element, a attributes) error {
	if found := translation.FindStringSubmatch(a["transform"]); found != nil {
		by := p.lengths(found[1])
		p.Translate(by[0], by[1])
		defer p.Translate(-by[0], -by[1])
	}
	for _, child := range e.Children {
		if err := p.paint(child, a); err != nil {
			return err
		}
	}
	return nil
}

func (p *painter) text(text string, a attributes) error {
	face, err := p.face(typeface{strings.Contains(a["font-family"], "monospace"), a["font-weight"] == "bold", p.scale * a.number("font-size")})
	if err != nil {
		return err
	}
	p.SetFontFace(face)
	p.SetColor(a.colour("fill"))
	anchor := map[string]float64{"start": 0, "middle": 0.5, "end": 1}[a["text-anchor"]]
	p.DrawStringAnchored(withBoxes(text, face), p.scale*a.number("x"), p.scale*a.number("y"), anchor, 0)
	return nil
}

// withBoxes replaces each visible character that a font lacks, which would otherwise be left out without a trace.
func withBoxes(text string, face font.Face) string {
	return strings.Map(func(r rune) rune {
		_, hasGlyph := face.GlyphAdvance(r)
		switch {
		case hasGlyph:
			return r
		case unicode.IsSpace(r):
			return ' '
		case unicode.Is(unicode.Cf, r):
			return -1
		}
		return '□'
	}, text)
}

func (p *painter) face(t typeface) (font.Face, error) {
	if face, isKnown := p.faces[t]; isKnown {
		return face, nil
	}
	ttf, size := gomono.TTF, t.size
	switch {
	case !t.isMonospace: // Graphviz has left room for Helvetica, which is a little narrower
		ttf, size = goregular.TTF, 0.96*t.size
	case t.isBold:
		ttf = gomonobold.TTF
	}
	letters, err := opentype.Parse(ttf)
	if err != nil {
		return nil, err
	}
	p.faces[t], err = opentype.NewFace(letters, &opentype.FaceOptions{Size: size, DPI: 72})
	return p.faces[t], err
}

func (p *painter) fillAndStroke(a attributes) {
	if a["fill"] != "none" {
		p.SetColor(a.colour("fill"))
		p.FillPreserve()
	}
	if a["stroke"] != "none" {
		p.SetColor(a.colour("stroke"))
		p.SetLineWidth(p.scale * a.number("stroke-width"))
		p.SetDash(p.lengths(a["stroke-dasharray"])...)
		p.StrokePreserve()
	}
	p.ClearPath()
}

// lengths converts a list of lengths to pixels.
func (p *painter) lengths(list string) []float64 {
	var pixels []float64
	for word := range strings.FieldsSeq(strings.ReplaceAll(list, ",", " ")) {
		n, _ := strconv.ParseFloat(word, 64)
		pixels = append(pixels, p.scale*n)
	}
	return pixels
}

// lines adds the lines through some points, each of which is two numbers.
func (p *painter) lines(n []float64) {
	for ; len(n) >= 2; n = n[2:] {
		p.LineTo(n[0], n[1])
	}
}

var pathCommand = regexp.MustCompile(`[A-Za-z][^A-Za-z]*`)

// path adds the outline that the attribute d of a path describes.
func (p *painter) path(d string) error {
	for _, command := range pathCommand.FindAllString(d, -1) {
		n := p.lengths(command[1:])
		at, _ := p.GetCurrentPoint() // in the picture; only Graphviz translates, and it has no commands that need this point
		switch command[0] {
		case 'M':
			p.MoveTo(n[0], n[1])
		case 'L':
			p.lines(n)
		case 'l':
			p.LineTo(at.X+n[0], at.Y+n[1])
		case 'H':
			p.LineTo(n[0], at.Y)
		case 'h':
			p.LineTo(at.X+n[0], at.Y)
		case 'V':
			p.LineTo(at.X, n[0])
		case 'v':
			p.LineTo(at.X, at.Y+n[0])
		case 'Q':
			p.QuadraticTo(n[0], n[1], n[2], n[3])
		case 'C':
			for ; len(n) >= 6; n = n[6:] {
				p.CubicTo(n[0], n[1], n[2], n[3], n[4], n[5])
			}
		case 'z':
			p.ClosePath()
		default:
			return fmt.Errorf("cannot paint the path %q of SVG", d)
		}
	}
	return nil
}
