package chart

import (
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/model"
)

// Lengths in pixels.
const (
	charWidth  = 7.3 // the maximum width of a character in common browser fonts
	margin     = 12
	headHeight = 24 // of the boxes with the names of agents
	rowHeight  = 36
	lineHeight = 14 // of the further lines of a text
	stubGap    = 3  // between two stubs
	stubLength = 26
	trackGap   = 8  // between an agent's line and its first track, and between tracks
	labelGap   = 12 // between an agent's line, or its last track, and a label
	laneGap    = 110
	loopHeight = 22  // of the text above the loop
	loopGutter = 22  // left of the loop, for its arrow
	columnGap  = 14  // between the columns right of the agents
	minWidth   = 440 // the minimum width, for the sentence at the end
)

// layout contains the positions of everything, so that texts do not overlap, and no line crosses a
// text:
//
//   - A row has one horizontal arrow. Its label is above it, next to the line of the receiver.
//   - A message sent in an earlier row descends on a track next to the line of its sender. Labels
//     do not cover tracks.
//   - A message that never arrives is a stub below the row that sends it, which becomes higher.
//   - A long label has several lines, and so do the notes right of the agents. Their row becomes higher too.
type layout struct {
	rows   []rowPlace // of the start and of each row
	bottom int        // y of the end of the agents' lines
	lanes  []int      // x of each agent's line
	spaces []space
	width  int

	// The x of the columns that are not those of agents.
	numbersX, statesX, whoX, notesX int

	names  []string   // of the agents
	labels [][]string // the lines of each row's label
	tracks map[track]int
	stubs  []stub
	drawn  []bool // the rows with the end of an arrow, which has the row's label
}

// rowPlace is the position of a row's arrow, and the room that the row needs in addition to rowHeight.
type rowPlace struct{ y, above, below int }

// space is the area between two agents' lines, or left or right of all lines.
type space struct {
	text        float64 // the width of the widest label
	left, right int     // the widths of the tracks
	from, to    int     // the minimum and maximum x of labels
}

// The limits of texts, in characters and lines. Users' texts can have any length.
const (
	longestName  = 60
	longestState = 100
	mostLines    = 5 // of a label
)

// labelWidth returns the number of characters in a line of a label. Beside notes, it is less, so that all agents fit on a screen.
func (c *Chart) labelWidth() int {
	const allSpaces, least, most, alone = 100, 24, 44, 72
	if c.notes == nil {
		return alone
	}
	return min(max(allSpaces/max(len(c.Agents)-1, 1), least), most)
}

func (c *Chart) layout() *layout {
	l := &layout{spaces: make([]space, len(c.Agents)+1), rows: make([]rowPlace, len(c.Rows)+1), drawn: make([]bool, len(c.Rows)), tracks: c.tracks()}
	for _, name := range c.Agents {
		l.names = append(l.names, nameText(name))
	}
	for t, place := range l.tracks { //tidy:unordered the widest counts
		s := &l.spaces[t.at.space()]
		if t.at.right {
			s.left = max(s.left, (place+1)*trackGap)
		} else {
			s.right = max(s.right, (place+1)*trackGap)
		}
	}
	l.reserveLabels(c)
	l.reserveStubs(c)
	l.placeLanes(c)
	l.placeColumns(c)
	l.placeRows(c)
	return l
}

// fit reserves space for the lines of a label next to an agent's line.
func (l *layout) fit(at side, lines []string, more float64) {
	s := &l.spaces[at.space()]
	s.text = max(s.text, widest(lines)+more)
}

func widest(lines []string) (width float64) {
	for _, line := range lines {
		width = max(width, textWidth(line))
	}
	return width
}

func textWidth(s string) float64 {
	width := 0.0
	for _, r := range s {
		width += charWidth
		if r >= 0x1100 && r != '→' && r != '…' { // most of these characters are twice as wide
			width += charWidth
		}
	}
	return width
}

// reserveLabels breaks the labels of the rows into lines, and reserves space for them.
func (l *layout) reserveLabels(c *Chart) {
	arrows := make([]Arrow, len(c.Rows))
	for _, a := range c.Sends {
		if end := a.End(); end >= 0 {
			l.drawn[end], arrows[end] = true, a
		}
	}
	for i, r := range c.Rows {
		at, remarks := c.labelSide(r.Agent), []string{}
		if a := arrows[i]; l.drawn[i] {
			at = c.arrivalSide(a)
			if a.Lost >= 0 {
				remarks = append(remarks, "on its way to "+l.names[a.To-1])
			}
		}
		if c.moves != nil {
			sent, how, _ := strings.Cut(c.moves[i].remark, "; ")
			if how != "" {
				sent += ";"
			}
			remarks = append(remarks, sent, how)
		}
		lines := c.wrap(r.Label, remarks...)
		l.labels = append(l.labels, lines)
		l.fit(at, lines, 0)
		l.rows[i+1].above = max(len(lines)-1, 0) * lineHeight
	}
}

// wrap returns the lines of a label, and of remarks that are not left out however long the label is.
func (c *Chart) wrap(label string, remarks ...string) []string {
	fits := func(text string) bool {
		return len(printable.Pack([]string{text}, c.labelWidth(), mostLines+2)) <= mostLines+1
	}
	short, hasShort := c.short[label]
	if c.moves != nil { // other labels have no fields
		label = story.DropZeros(label, fits)
	}
	if !fits(label) && hasShort {
		label = story.DropZeros(short, fits)
	}
	if !fits(label) { // otherwise a cut would hardly save a line
		label = printable.ShortenClauses(label, mostLines*c.labelWidth())
	}
	lines := printable.Pack([]string{label}, c.labelWidth(), mostLines+2) // with room for the ends of its lines
	return printable.Pack(append(lines, remarks...), c.labelWidth(), 3*mostLines)
}

// placeLanes computes the columns of the row numbers and of the agents.
func (l *layout) placeLanes(c *Chart) {
	l.numbersX = margin + int(textWidth(strconv.Itoa(len(c.Rows))))
	if c.LoopFrom != nil {
		l.numbersX += loopGutter
	}
	x := l.numbersX + 10
	before := 0 // half the width of the previous agent's box
	for i := range l.spaces {
		s := &l.spaces[i]
		half := 0
		if i < len(c.Agents) {
			half = l.headWidth(i) / 2
		}
		s.from = x + s.left + labelGap
		need := s.left + int(s.text) + s.right + 2*labelGap
		if s.text == 0 {
			need = 0
		}
		if i > 0 && i < len(c.Agents) {
			need = max(need, laneGap)
		}
		x += max(need, before+half+10)
		s.to = x - s.right - labelGap
		before = half
		if i < len(c.Agents) {
			l.lanes = append(l.lanes, x)
		}
	}
	l.statesX = x + 10
}

// placeColumns computes the columns right of the agents: the labels of the states, and the notes.
func (l *layout) placeColumns(c *Chart) {
	states := stateWidth(c.Start)
	for _, r := range c.Rows {
		states = max(states, stateWidth(r.State))
	}
	var who, notes float64
	for _, row := range c.notes {
		for _, n := range row {
			who = max(who, textWidth(nameText(n.who)))
			notes = max(notes, widest(n.changes), widest(n.fields), widest(n.fix))
		}
	}
	next := func(x int, width float64) int {
		if width == 0 {
			return x
		}
		return x + int(width) + columnGap
	}
	l.whoX = next(l.statesX, states)
	l.notesX = next(l.whoX, who)
	l.width = max(next(l.notesX, notes), minWidth)
	if c.LoopFrom != nil {
		l.width = max(l.width, next(l.statesX, textWidth(story.Loop)))
	}
}

func nameText(name string) string     { return printable.Shorten(name, longestName) }
func stateText(state string) string   { return printable.Shorten(state, longestState) }
func stateWidth(state string) float64 { return textWidth(stateText(state)) }

func (l *layout) headWidth(agent int) int { return int(textWidth(l.names[agent])) + 20 }

// height returns the number of lines of a note.
func (n note) height() int { return max(len(n.changes)+len(n.fields)+len(n.fix), 1) }

// notesHeight returns the room that the notes of a row need in addition to one line; -1 is the start.
func (c *Chart) notesHeight(row int) int {
	lines := 0
	for _, n := range c.notesOf(row) {
		lines += n.height()
	}
	return max(lines-1, 0) * lineHeight
}

func (c *Chart) notesOf(row int) []note {
	if c.notes == nil {
		return nil
	}
	return c.notes[row+1]
}

// placeRows computes the rows.
func (l *layout) placeRows(c *Chart) {
	y := margin + headHeight + 24
	for i := range l.rows {
		r := &l.rows[i]
		if c.loopsFrom(i - 1) {
			y += loopHeight
		}
		r.y = y + r.above
		r.below = max(r.below, c.notesHeight(i-1)-r.above-lineHeight/2)
		y = r.y + r.below + rowHeight
	}
	l.bottom = y - rowHeight/2
}

// notesY returns the position of the first line of a row's notes. They use the room above the row's line if they need it.
func (l *layout) notesY(c *Chart, row int) int {
	r := l.rows[row+1]
	return r.y + 4 - min(c.notesHeight(row), r.above+lineHeight/2)
}

// x returns the position of an agent's line.
func (l *layout) x(id model.ID) int { return l.lanes[id-1] }

// y returns the position of a row; -1 is the start.
func (l *layout) y(row int) int { return l.rows[row+1].y }

// top returns the upper edge of a row.
func (l *layout) top(row int) int { return l.y(row) - l.rows[row+1].above - rowHeight/2 - 3 }

// track returns the position of a message's track.
func (l *layout) track(c *Chart, a Arrow) int {
	at := c.departureSide(a)
	away := (l.tracks[track{at, a.Sent}] + 1) * trackGap
	if at.right {
		return l.x(a.From) + away
	}
	return l.x(a.From) - away
}

// side is one side of an agent's line.
type side struct {
	of    model.ID
	right bool
}

// space returns the index of the space on this side; 0 is left of all lines.
func (s side) space() int {
	if s.right {
		return int(s.of)
	}
	return int(s.of) - 1
}

// labelSide returns the side of labels that concern only one agent: the right side, except for the
// last of several agents, because the labels of states are there.
func (c *Chart) labelSide(id model.ID) side {
	return side{id, int(id) < len(c.Agents) || id == 1}
}

// departureSide returns the side of the sender's line on which a message starts.
func (c *Chart) departureSide(a Arrow) side {
	if a.To == a.From {
		return c.labelSide(a.From)
	}
	return side{a.From, a.To > a.From}
}

// arrivalSide returns the side of the receiver's line on which a message arrives.
func (c *Chart) arrivalSide(a Arrow) side { return c.departureSide(Arrow{From: a.To, To: a.From}) }

// track is the vertical line for the messages that an agent sends in one row to one side. It ends
// in the last row in which one of them arrives.
type track struct {
	at   side
	sent int
}

// tracks assigns a place next to the line to each track, starting with 0. Tracks in the same place
// do not overlap, and the number of places is minimal.
func (c *Chart) tracks() map[track]int {
	until := map[track]int{}
	for _, a := range c.Sends {
		if a.End() > a.Sent {
			t := track{c.departureSide(a), a.Sent}
			until[t] = max(until[t], a.End())
		}
	}
	places := map[track]int{}
	busy := map[side][]int{} // the last row of each place
	for _, a := range c.Sends {
		t := track{c.departureSide(a), a.Sent}
		if _, placed := places[t]; placed || a.End() <= a.Sent {
			continue
		}
		free := 0
		for free < len(busy[t.at]) && busy[t.at][free] > t.sent {
			free++
		}
		if free == len(busy[t.at]) {
			busy[t.at] = append(busy[t.at], 0)
		}
		busy[t.at][free] = until[t]
		places[t] = free
	}
	return places
}
