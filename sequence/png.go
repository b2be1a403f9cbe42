package sequence

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"image/color"
	"io"
	"maps"
	"math"
	"regexp"
	"strconv"
	"strings"

	"git.sr.ht/~sbinet/gg"
	"golang.org/x/image/font"
	"golang.org/x/image/font/gofont/gomono"
	"golang.org/x/image/font/gofont/gomonobold"
	"golang.org/x/image/font/opentype"

	"github.com/caulk-go/caulk/internal/show/chart"
)

// maxPixels limits the memory for the picture of a long path.
const maxPixels = 16e6

// PNG writes the drawing of SVG as a PNG picture on a white background, at twice its size, or less
// if it would exceed 16 million pixels. Letters other than Latin, Greek and Cyrillic ones are shown
// as empty boxes. It returns errors of the writer.
func (c *Chart) PNG(w io.Writer) error {
	var svg element
	if err := xml.Unmarshal([]byte(c.SVG()), &svg); err != nil {
		return fmt.Errorf("cannot draw the sequence diagram: %w", err)
	}
	p, err := newPainter(svg.attributes(nil))
	if err != nil {
		return err
	}
	p.paint(svg, attributes{"stroke": "none", "stroke-width": "1", "opacity": "1", "fill-opacity": "1", "stroke-opacity": "1"})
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
	rgb, _ := strconv.ParseUint(strings.Replace(a[of], "currentColor", chart.Ink, 1)[1:], 16, 24)
	alpha := a.number("opacity") * a.number(of+"-opacity")
	return color.NRGBA{R: uint8(rgb >> 16), G: uint8(rgb >> 8), B: uint8(rgb), A: uint8(255 * alpha)}
}

// painter paints the few elements that Chart.SVG uses, so that both formats share one drawing.
type painter struct {
	*gg.Context
	scale float64
	faces map[string]font.Face // by font-weight
}

func newPainter(svg attributes) (*painter, error) {
	width, height := svg.number("width"), svg.number("height")
	scale := min(2, math.Sqrt(maxPixels/(width*height)))
	regular, regularErr := newFace(gomono.TTF, scale*svg.number("font-size"))
	bold, boldErr := newFace(gomonobold.TTF, scale*svg.number("font-size"))
	picture := gg.NewContext(int(scale*width), int(scale*height))
	picture.SetColor(color.White)
	picture.Clear()
	picture.SetLineCapButt()
	return &painter{picture, scale, map[string]font.Face{"": regular, "bold": bold}}, cmp.Or(regularErr, boldErr)
}

func newFace(ttf []byte, pixels float64) (font.Face, error) {
	f, err := opentype.Parse(ttf)
	if err != nil {
		return nil, err
	}
	return opentype.NewFace(f, &opentype.FaceOptions{Size: pixels, DPI: 72})
}

func (p *painter) paint(e element, inherited attributes) {
	a := e.attributes(inherited)
	length := func(name string) float64 { return p.scale * a.number(name) }
	switch e.XMLName.Local {
	case "title", "style":
	case "svg", "g":
		for _, child := range e.Children {
			p.paint(child, a)
		}
	case "text":
		p.SetFontFace(p.faces[a["font-weight"]])
		p.SetColor(a.colour("fill"))
		anchor := map[string]float64{"start": 0, "middle": 0.5, "end": 1}[a["text-anchor"]]
		p.DrawStringAnchored(e.Text, length("x"), length("y"), anchor, 0)
	case "rect":
		p.DrawRoundedRectangle(length("x"), length("y"), length("width"), length("height"), length("rx"))
		p.fillAndStroke(a)
	case "circle":
		p.DrawCircle(length("cx"), length("cy"), length("r"))
		p.fillAndStroke(a)
	case "path":
		p.path(a["d"])
		p.fillAndStroke(a)
	default:
		panic("sequence: PNG cannot paint the element " + e.XMLName.Local)
	}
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
	for word := range strings.FieldsSeq(list) {
		n, _ := strconv.ParseFloat(word, 64)
		pixels = append(pixels, p.scale*n)
	}
	return pixels
}

var pathCommand = regexp.MustCompile(`[A-Za-z][^A-Za-z]*`)

// path adds the outline that the attribute d of a path describes.
func (p *painter) path(d string) {
	for _, command := range pathCommand.FindAllString(d, -1) {
		n := p.lengths(command[1:])
		at, _ := p.GetCurrentPoint()
		switch command[0] {
		case 'M':
			p.MoveTo(n[0], n[1])
		case 'L':
			p.LineTo(n[0], n[1])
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
			p.CubicTo(n[0], n[1], n[2], n[3], n[4], n[5])
		case 'z':
			p.ClosePath()
		default:
			panic("sequence: PNG cannot paint the path " + d)
		}
	}
}
