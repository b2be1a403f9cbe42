package chart

import (
	"fmt"
	"html"
	"math"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/story"
)

// The colours are visible on light and dark backgrounds. Text has the colour of its environment.
const (
	blue  = "#3b82f6" // messages
	red   = "#e5484d" // faults and violations
	amber = "#d97706" // loops
)

// Ink is the colour of text on a light background.
const Ink = "#1f2328"

// ownStyle applies if the drawing is a separate file, or an image. Inside an HTML page, the colour
// of the page applies.
const ownStyle = "<style>svg:root{color-scheme:light dark;color:" + Ink + "}@media(prefers-color-scheme:dark){svg:root{color:#e6e6e6}}</style>\n"

// SVG returns the chart as an SVG element.
func (c *Chart) SVG() string {
	d := drawing{Chart: c, layout: c.layout()}
	d.bands()
	d.agents()
	d.messages()
	d.number(-1)
	d.text(d.states, d.y(-1)+4, "start", "", c.Start)
	for i, r := range c.Rows {
		d.number(i)
		d.row(i, r)
	}
	if c.LoopFrom != nil {
		d.loop()
	}
	height := d.drawFooter(d.bottom + margin)
	return fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d" font-family="ui-monospace, Menlo, Consolas, monospace" font-size="12" fill="currentColor" role="img">`+"\n", d.width, height) +
		fmt.Sprintf("<title>sequence diagram of %d moves of %d agents</title>\n", len(c.Rows), len(c.Agents)) + ownStyle + d.b.String() + "</svg>\n"
}

type drawing struct {
	*Chart
	*layout
	b strings.Builder
}

func (d *drawing) draw(format string, args ...any) { fmt.Fprintf(&d.b, format+"\n", args...) }

func (d *drawing) text(x, y int, anchor, attributes, s string) {
	if s != "" {
		d.draw(`<text x="%d" y="%d" text-anchor="%s"%s>%s</text>`, x, y, anchor, attributes, html.EscapeString(s))
	}
}

// bands draws the backgrounds of the rows. They are red if a process ends.
func (d *drawing) bands() {
	for i, r := range d.Rows {
		top, bottom := d.top(i), d.bottom
		if i+1 < len(d.Rows) {
			bottom = d.top(i + 1)
		}
		if d.loopsFrom(i + 1) {
			bottom -= loopHeight
		}
		switch {
		case r.Breaks:
			d.draw(`<rect x="0" y="%d" width="%d" height="%d" fill="%s" fill-opacity="0.14"/>`, top, d.width, bottom-top-1, red)
		case i%2 == 0:
			d.draw(`<rect x="0" y="%d" width="%d" height="%d" fill-opacity="0.04"/>`, top, d.width, bottom-top)
		}
	}
}

// agents draws the names and lines of the agents. A line is interrupted when the process ends.
func (d *drawing) agents() {
	for i, x := range d.lanes {
		width := d.headWidth(i)
		d.draw(`<rect x="%d" y="%d" width="%d" height="%d" rx="5" fill-opacity="0.08" stroke="currentColor" stroke-opacity="0.35"/>`, x-width/2, margin, width, headHeight)
		d.text(x, margin+headHeight/2+4, "middle", ` font-weight="bold"`, d.Agents[i])
		from, gone := margin+headHeight, false
		for row, r := range d.Rows {
			if r.Breaks && int(r.Agent) == i+1 {
				d.lifeline(x, from, d.y(row)-8)
				from, gone = d.y(row)+8, r.Gone
			}
		}
		if !gone {
			d.lifeline(x, from, d.bottom)
		}
	}
}

func (d *drawing) lifeline(x, from, to int) {
	d.draw(`<path d="M%d %dV%d" stroke="currentColor" stroke-opacity="0.35"/>`, x, from, to)
}

// number writes the number of a row, as in reports: 0 is the start.
func (d *drawing) number(row int) {
	d.text(margin+int(textWidth(fmt.Sprint(len(d.Rows)))), d.y(row)+4, "end", ` opacity="0.6"`, fmt.Sprint(row+1))
}

// row marks the agent that moves, and writes the labels of the move and the next state.
func (d *drawing) row(i int, r Row) {
	x, y := d.x(r.Agent), d.y(i)
	if i == len(d.Rows)-1 && d.End != "" && !d.Fine && d.LoopFrom == nil && r.State != "" {
		d.draw(`<rect x="%d" y="%d" width="%d" height="20" rx="4" fill="%s" fill-opacity="0.3"/>`, d.states-5, y-10, int(textWidth(r.State))+10, red)
	}
	d.text(d.states, y+4, "start", "", r.State)
	switch {
	case r.Breaks:
		d.cross(x, y, 5)
	case !r.Fault:
		d.draw(`<circle cx="%d" cy="%d" r="4" fill="%s"/>`, x, y, blue)
	case !d.drawn[i]:
		d.draw(`<circle cx="%d" cy="%d" r="4" fill="%s"/>`, x, y, red)
	}
	if d.drawn[i] {
		return
	}
	at := d.labelSide(r.Agent)
	if beside := d.spaces[at.space()]; at.right {
		d.text(beside.from, y+4, "start", ` font-weight="bold"`, r.Label)
	} else {
		d.text(beside.to, y+4, "end", ` font-weight="bold"`, r.Label)
	}
}

func (d *drawing) cross(x, y, half int) {
	d.draw(`<path d="M%d %dL%d %dM%[1]d %[4]dL%[3]d %[2]d" stroke="%[5]s" stroke-width="2.5"/>`, x-half, y-half, x+half, y+half, red)
}

// loop frames the rows that repeat.
func (d *drawing) loop() {
	top := d.top(*d.LoopFrom)
	d.draw(`<rect x="2" y="%d" width="%d" height="%d" rx="6" fill="none" stroke="%s" stroke-width="2"/>`, top, d.width-4, d.bottom-top, amber)
	d.text(d.states, top-7, "start", ` font-weight="bold"`, story.Loop)
}

const footLine = 17 // the height of a line

// drawFooter draws the text below the rows, and returns the height of the drawing.
func (d *drawing) drawFooter(y int) int {
	if slices.ContainsFunc(d.Sends, func(a Arrow) bool { return a.End() < 0 }) {
		d.draw(`<path d="M%d %dh24" stroke="currentColor" stroke-opacity="0.6" stroke-dasharray="4 3"/>`, margin, y+8)
		d.text(margin+32, y+12, "start", ` opacity="0.7"`, "sent, and not received up to here")
		y += 26
	}
	if d.End == "" {
		return y
	}
	colour := red
	if d.Fine {
		colour = "currentColor"
	}
	lines := printable.Fill(strings.Fields(d.End), " ", int(float64(d.width-2*margin-20)/charWidth))
	height := len(lines)*footLine + 14
	d.draw(`<rect x="%d" y="%d" width="%d" height="%d" fill="%s" fill-opacity="0.12"/>`, margin, y, d.width-2*margin, height, colour)
	d.draw(`<rect x="%d" y="%d" width="4" height="%d" fill="%s"/>`, margin, y, height, colour)
	for i, line := range lines {
		d.text(margin+14, y+20+footLine*i, "start", ` font-weight="bold"`, line)
	}
	return y + height + margin
}

// messages draws the messages: first the tracks, and then the arrows on top.
func (d *drawing) messages() {
	d.draw(`<g fill="none" stroke="%s" opacity="0.5">`, blue)
	for _, a := range d.Sends {
		if a.End() > a.Sent {
			x, y, track := d.x(a.From), d.y(a.Sent), d.track(d.Chart, a)
			if a.Sent < 0 {
				d.draw(`<circle cx="%d" cy="%d" r="3.5"/>`, x, y)
			}
			d.draw(`<path d="M%d %dC%d %d %d %d %d %dV%d"/>`, x, y, x, y+12, track, y+6, track, y+18, d.y(a.End())-6)
		}
	}
	d.draw("</g>")
	for i, a := range d.Sends {
		if a.End() < 0 {
			d.stub(a, d.stubs[i])
		} else {
			d.arrow(a)
		}
	}
}

// arrow draws the last part of a message, in the row of its arrival.
func (d *drawing) arrow(a Arrow) {
	from, to, y := d.track(d.Chart, a), d.x(a.To), d.y(a.End())
	bend := 6
	if a.Sent == a.End() { // a call that takes no time
		from, bend = d.x(a.From), 0
	}
	forward := int(math.Copysign(1, float64(to-from)))
	class, colour, dashes := "arrow", blue, ""
	if a.End() == len(d.Rows)-1 {
		class = "arrow last"
	}
	at := d.spaces[d.arrivalSide(a).space()]
	if a.Lost >= 0 {
		colour, dashes = red, ` stroke-dasharray="4 3"`
		if to = at.to + 3; forward < 0 {
			to = at.from - 3
		}
		d.cross(to, y, 4)
	} else {
		to -= 5 * forward
		d.draw(`<path d="M%d %dl%d -4v8z" fill="%s"/>`, to, y, -9*forward, colour)
		to -= 6 * forward
	}
	d.draw(`<path class="%s" d="M%d %dQ%d %d %d %dH%d" fill="none" stroke="%s" stroke-width="1.5"%s/>`, class, from, y-bend, from, y, from+6*forward, y, to, colour, dashes)
	d.text((at.from+at.to)/2, y-7, "middle", "", d.Rows[a.End()].Label)
}

// stub draws a message that never arrives, on a line below the row that sends it.
func (d *drawing) stub(a Arrow, line int) {
	at := d.departureSide(a)
	x, y := d.x(a.From), d.y(a.Sent)+4+line*stubHeight
	s := d.spaces[at.space()]
	to, forward, anchor := s.from+stubLength-6, 1, "start"
	if !at.right {
		to, forward, anchor = s.to-stubLength+6, -1, "end"
	}
	d.draw(`<g fill="none" stroke="currentColor" stroke-opacity="0.6"><path d="M%d %dH%d" stroke-dasharray="4 3"/><path d="M%d %dl%d 4l%d 4"/></g>`, x, y, to, to-5*forward, y-4, 5*forward, -5*forward)
	d.text(to+6*forward, y+4, anchor, ` opacity="0.7"`, a.Label)
}
