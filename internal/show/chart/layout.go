package chart

import (
	"strconv"

	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/model"
)

// Lengths in pixels.
const (
	charWidth  = 7.3 // the maximum width of a character in common browser fonts
	margin     = 12
	headHeight = 24 // of the boxes with the names of agents
	rowHeight  = 36
	stubHeight = 17 // the height that a row needs for each line of stubs
	stubLength = 26
	trackGap   = 8  // between an agent's line and its first track, and between tracks
	labelGap   = 12 // between an agent's line, or its last track, and a label
	laneGap    = 110
	loopHeight = 22  // of the text above the loop
	minWidth   = 440 // the minimum width, for the sentence at the end
)

// layout contains the positions of everything, so that texts do not overlap, and no line crosses a
// text:
//
//   - A row has one horizontal arrow. Its label is above it, next to the line of the receiver.
//   - A message sent in an earlier row descends on a track next to the line of its sender. Labels
//     do not cover tracks.
//   - A message that never arrives is a stub below the row that sends it, which becomes higher.
type layout struct {
	rows   []int // y of the start and of each row
	bottom int   // y of the end of the agents' lines
	lanes  []int // x of each agent's line
	spaces []space
	states int // x of the states' labels
	width  int

	tracks map[track]int
	stubs  []int  // the line of each stub below its row, from 1
	drawn  []bool // the rows with the end of an arrow, which has the row's label
}

// space is the area between two agents' lines, or left or right of all lines.
type space struct {
	text        float64 // the width of the widest label
	left, right int     // the widths of the tracks
	from, to    int     // the minimum and maximum x of labels
}

func (c *Chart) layout() *layout {
	l := &layout{spaces: make([]space, len(c.Agents)+1), drawn: make([]bool, len(c.Rows)), tracks: c.tracks()}
	for t, place := range l.tracks { //tidy:unordered the widest counts
		s := &l.spaces[t.at.space()]
		if t.at.right {
			s.left = max(s.left, (place+1)*trackGap)
		} else {
			s.right = max(s.right, (place+1)*trackGap)
		}
	}
	grown := l.reserveLabels(c)
	for i, r := range c.Rows {
		if !l.drawn[i] {
			l.fit(c.labelSide(r.Agent), r.Label, 0)
		}
	}
	l.placeColumns(c)
	l.placeRows(c, grown)
	return l
}

// fit reserves space for a label next to a line.
func (l *layout) fit(at side, label string, more float64) {
	s := &l.spaces[at.space()]
	s.text = max(s.text, textWidth(label)+more)
}

func textWidth(s string) float64 {
	width := 0.0
	for _, r := range s {
		width += charWidth
		if r >= 0x1100 { // most of these characters are twice as wide
			width += charWidth
		}
	}
	return width
}

// reserveLabels reserves space for the labels of messages. It returns the number of lines of stubs
// below the start and below each row.
func (l *layout) reserveLabels(c *Chart) (grown []int) {
	type place struct{ row, space int }
	lines := map[place]int{}
	grown = make([]int, len(c.Rows)+1)
	l.stubs = make([]int, len(c.Sends))
	for i, a := range c.Sends {
		if end := a.End(); end >= 0 {
			l.drawn[end] = true
			l.fit(c.arrivalSide(a), c.Rows[end].Label, 0)
			continue
		}
		l.fit(c.departureSide(a), a.Label, stubLength)
		at := place{a.Sent + 1, c.departureSide(a).space()}
		lines[at]++
		l.stubs[i] = lines[at]
		grown[at.row] = max(grown[at.row], lines[at])
	}
	return grown
}

// placeColumns computes the columns: row numbers, agents and states.
func (l *layout) placeColumns(c *Chart) {
	x := margin + int(textWidth(strconv.Itoa(len(c.Rows)))) + 10
	before := 0 // half the width of the previous agent's box
	for i := range l.spaces {
		s := &l.spaces[i]
		half := 0
		if i < len(c.Agents) {
			half = c.headWidth(i) / 2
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
	l.states = x + 10
	states := textWidth(c.Start)
	if c.LoopFrom != nil {
		states = max(states, textWidth(story.Loop))
	}
	for _, r := range c.Rows {
		states = max(states, textWidth(r.State))
	}
	l.width = max(l.states+int(states)+margin, minWidth)
}

func (c *Chart) headWidth(agent int) int { return int(textWidth(c.Agents[agent])) + 20 }

// placeRows computes the rows.
func (l *layout) placeRows(c *Chart, grown []int) {
	y := margin + headHeight + 24
	for row, lines := range grown {
		if c.loopsFrom(row - 1) {
			y += loopHeight
		}
		l.rows = append(l.rows, y)
		y += rowHeight + lines*stubHeight
	}
	l.bottom = y - rowHeight/2
}

// x returns the position of an agent's line.
func (l *layout) x(id model.ID) int { return l.lanes[id-1] }

// y returns the position of a row; -1 is the start.
func (l *layout) y(row int) int { return l.rows[row+1] }

// top returns the upper edge of a row.
func (l *layout) top(row int) int { return l.y(row) - rowHeight/2 - 3 }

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
