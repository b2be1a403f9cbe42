package chart

import (
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/story"
)

const footLine = 17 // the height of a line

// footer draws the texts below the rows, from y on, and returns the height of the drawing.
func (d *drawing) footer(y int) int {
	y = d.verdict(y)
	for _, section := range d.sections {
		y = d.section(section, y)
	}
	return d.legend(y)
}

// room returns the number of characters from x to the right margin.
func (d *drawing) room(x int) int { return int(float64(d.width-margin-x) / charWidth) }

func (d *drawing) verdict(y int) int {
	const most = 12 // lines
	if d.End == "" {
		return y
	}
	colour := red
	if d.Fine {
		colour = "currentColor"
	}
	lines := printable.Pack(strings.Fields(d.End), d.room(margin+20), most)
	height := len(lines)*footLine + 14
	d.draw(`<rect x="%d" y="%d" width="%d" height="%d" fill="%s" fill-opacity="0.12"/>`, margin, y, d.width-2*margin, height, colour)
	d.draw(`<rect x="%d" y="%d" width="4" height="%d" fill="%s"/>`, margin, y, height, colour)
	for i, line := range lines {
		d.text(margin+14, y+20+footLine*i, "start", bold, line)
	}
	return y + height + margin
}

// section writes a part of the end of a story, such as the last state of each agent.
func (d *drawing) section(s story.Section, y int) int {
	if len(s.Entries) == 0 {
		return y
	}
	d.text(margin, y+12, "start", bold, s.Title)
	y += footLine
	who := 0.0
	for _, e := range s.Entries {
		who = max(who, textWidth(nameText(e.Who)))
	}
	x := margin + 2*columnGap + int(who)
	for _, e := range s.Entries {
		lines := printable.Pack(printable.Commas(e.Parts), d.room(x), mostFieldLines)
		d.text(margin+columnGap, y+12, "start", pale, nameText(e.Who))
		d.lines(x, y+12, "start", "", lines)
		y += footLine + max(len(lines)-1, 0)*lineHeight
	}
	return y + margin/2
}

// legend explains the stubs, the colours and the notes, and names the setting.
func (d *drawing) legend(y int) int {
	hasRed := slices.ContainsFunc(d.stubs, func(s stub) bool { return s.isLost }) || slices.ContainsFunc(d.moves, func(m move) bool { return m.isUnusual })
	hasNotes := slices.ContainsFunc(d.notes, func(row []note) bool { return len(row) > 0 })
	var sentences []string
	explain := func(isDrawn bool, sentence string) {
		if isDrawn {
			sentences = append(sentences, sentence)
		}
	}
	explain(slices.ContainsFunc(d.Sends, func(a Arrow) bool { return a.Sent < 0 && a.End() >= 0 }), "Hollow circle: sent at the start.")
	explain(len(d.stubs) > 0, "Dashed arrow: sent, and not received up to here.")
	explain(hasRed, "Red: a fault, or a message that is lost, a duplicate, or overtaken by a later one of its sender.")
	explain(hasNotes && d.Start != "", "The column that begins with "+stateText(d.Start)+" joins the labels of all agents.")
	explain(hasNotes, "On the right: what a move changes (bold), and other fields after the move (pale).")
	lines := printable.Pack(sentences, d.room(margin), 2*mostLines)
	if d.setting != "" {
		lines = append(lines, printable.Pack([]string{"Setting: " + d.setting}, d.room(margin), mostLines)...)
	}
	if len(lines) == 0 {
		return y
	}
	d.lines(margin, y+12, "start", pale, lines)
	return y + len(lines)*lineHeight + margin
}
