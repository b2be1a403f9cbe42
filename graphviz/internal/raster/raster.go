// Package raster converts a diagram that Graphviz has laid out to PNG.
package raster

import (
	"cmp"
	"encoding/json"
	"fmt"
	"image/color"
	"io"
	"math"
	"slices"

	"git.sr.ht/~sbinet/gg"
	"golang.org/x/image/font/gofont/goregular"
	"golang.org/x/image/font/opentype"
)

// drawing is the part of Graphviz's json format that is needed to draw a diagram.
type drawing struct {
	Box   string  `json:"bb"` // left, bottom, right and top, in points
	Label []op    `json:"_ldraw_"`
	Nodes []shape `json:"objects"`
	Edges []shape `json:"edges"`
}

// shape is a node or an edge.
type shape struct {
	Outline []op `json:"_draw_"`
	Head    []op `json:"_hdraw_"` // of an arrow
	Label   []op `json:"_ldraw_"`
}

// op is a drawing instruction. Op determines which other fields are used.
type op struct {
	Op     string  `json:"op"`
	Color  string  `json:"color"`
	Style  string  `json:"style"`
	Points []point `json:"points"`
	Size   float64 `json:"size"`
	At     point   `json:"pt"`
	Align  string  `json:"align"`
	Width  float64 `json:"width"`
	Text   string  `json:"text"`
}

// point is a position in points (1/72 inch); y grows upwards.
type point [2]float64

// PNG draws a diagram in Graphviz's json format, at 144 pixels per inch, or fewer if the picture
// would exceed 16 million pixels.
//
// All text is in Go Regular, which has Latin, Greek and Cyrillic letters. Other letters are shown
// as empty boxes.
func PNG(w io.Writer, laidOut []byte) error {
	var d drawing
	if err := json.Unmarshal(laidOut, &d); err != nil {
		return fmt.Errorf("cannot read the output of Graphviz: %w", err)
	}
	var box [4]float64
	if _, err := fmt.Sscanf(d.Box, "%g,%g,%g,%g", &box[0], &box[1], &box[2], &box[3]); err != nil {
		return fmt.Errorf("cannot read the size of the diagram: %w", err)
	}
	c, err := newCanvas(box)
	if err != nil {
		return err
	}
	for _, s := range slices.Concat(d.Edges, d.Nodes, []shape{{Label: d.Label}}) { // nodes on top
		if err := cmp.Or(c.draw(s.Outline), c.draw(s.Head), c.draw(s.Label)); err != nil {
			return err
		}
	}
	return c.EncodePNG(w)
}

const (
	maxDots = 16e6
	padding = 4 // white space around the diagram, in points
)

// canvas is a picture being drawn.
type canvas struct {
	*gg.Context
	left, top float64 // the position of the upper left corner, in points
	scale     float64 // pixels per point
	letters   *opentype.Font
}

// newCanvas returns a white canvas. The box contains left, bottom, right and top, in points.
func newCanvas(box [4]float64) (*canvas, error) {
	letters, err := opentype.Parse(goregular.TTF)
	if err != nil {
		return nil, err
	}
	width, height := box[2]-box[0]+2*padding, box[3]-box[1]+2*padding
	scale := min(2, math.Sqrt(maxDots/(width*height)))
	picture := gg.NewContext(int(math.Ceil(width*scale)), int(math.Ceil(height*scale)))
	picture.SetColor(color.White)
	picture.Clear()
	return &canvas{picture, box[0] - padding, box[3] + padding, scale, letters}, nil
}

// pixel converts a position to pixels.
func (c *canvas) pixel(p point) (x, y float64) {
	return (p[0] - c.left) * c.scale, (c.top - p[1]) * c.scale
}

// draw executes instructions, starting with a thin black pen.
func (c *canvas) draw(ops []op) (err error) {
	line, fill := "#000000", "#000000"
	width, size := 1.0, 0.0 // of lines and of text, in points
	for _, o := range ops {
		c.SetHexColor(line)
		c.SetLineWidth(width * c.scale)
		switch o.Op {
		case "c":
			line = o.Color
		case "C":
			fill = o.Color
		case "S":
			fmt.Sscanf(o.Style, "setlinewidth(%g)", &width) // other styles are drawn as solid lines
		case "F":
			size = o.Size
		case "P", "p":
			c.lines(o.Points)
			c.ClosePath()
			if o.Op == "P" {
				c.SetHexColor(fill)
				c.FillPreserve()
				c.SetHexColor(line)
			}
			c.Stroke()
		case "L":
			c.lines(o.Points)
			c.Stroke()
		case "b":
			c.curve(o.Points)
			c.Stroke()
		case "T":
			err = c.text(o, size)
		default:
			err = fmt.Errorf("cannot draw Graphviz's instruction %q", o.Op)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *canvas) lines(points []point) {
	for _, p := range points {
		c.LineTo(c.pixel(p))
	}
}

// curve adds cubic Bézier segments, each of which starts at the end of the previous one.
func (c *canvas) curve(points []point) {
	c.MoveTo(c.pixel(points[0]))
	for i := 1; i+2 < len(points); i += 3 {
		x1, y1 := c.pixel(points[i])
		x2, y2 := c.pixel(points[i+1])
		x3, y3 := c.pixel(points[i+2])
		c.CubicTo(x1, y1, x2, y2, x3, y3)
	}
}

// text writes a line of text. If it is wider than Graphviz assumed, the font is slightly smaller.
func (c *canvas) text(o op, size float64) error {
	if err := c.setSize(size); err != nil {
		return err
	}
	const smallest = 0.8
	if wide, _ := c.MeasureString(o.Text); wide > o.Width*c.scale {
		if err := c.setSize(size * max(smallest, o.Width*c.scale/wide)); err != nil {
			return err
		}
	}
	x, y := c.pixel(o.At)
	c.DrawStringAnchored(o.Text, x, y, map[string]float64{"l": 0, "c": 0.5, "r": 1}[o.Align], 0)
	return nil
}

func (c *canvas) setSize(size float64) error {
	face, err := opentype.NewFace(c.letters, &opentype.FaceOptions{Size: size * c.scale, DPI: 72})
	c.SetFontFace(face)
	return err
}
