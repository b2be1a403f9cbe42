package chart

import "strings"

// stub is a short arrow for a message that never arrives, below the row that sends it. Equal messages to several agents share one.
type stub struct {
	stubKey
	isMissed  bool // by one of the receivers
	receivers []string
	lines     []string
	offset    int // of its arrow, from the line of its row
}

type stubKey struct {
	obstacle string
	at       side
	sent     int
	label    string
	isLost   bool
}

// reserveStubs makes the stubs, and reserves space for them.
func (l *layout) reserveStubs(c *Chart) {
	indexes := map[stubKey]int{}
	for i, a := range c.Sends {
		if a.End() >= 0 {
			continue
		}
		var known fate
		if c.fates != nil {
			known = c.fates[i]
		}
		key := stubKey{obstacle: known.obstacle, at: c.departureSide(a), sent: a.Sent, label: a.Label, isLost: a.Gone}
		if _, isKnown := indexes[key]; !isKnown {
			indexes[key] = len(l.stubs)
			l.stubs = append(l.stubs, stub{stubKey: key})
		}
		s := &l.stubs[indexes[key]]
		s.isMissed = s.isMissed || known.isMissed
		s.receivers = append(s.receivers, l.names[a.To-1])
	}
	type place struct{ row, space int }
	used := map[place]int{}
	for i := range l.stubs {
		s := &l.stubs[i]
		s.lines = c.wrap(s.label, s.remarks()...)
		l.fit(s.at, s.lines, stubLength)
		at := place{s.sent + 1, s.at.space()}
		s.offset = used[at] + lineHeight + stubGap + 4
		used[at] += len(s.lines)*lineHeight + stubGap
		l.rows[at.row].below = max(l.rows[at.row].below, used[at])
	}
}

// remarks names the receivers of a stub, and says why it does not arrive.
func (s stub) remarks() []string {
	to := "to " + strings.Join(s.receivers, ", ")
	switch {
	case s.obstacle != "":
		return []string{to + ":", s.obstacle}
	case s.isLost:
		return []string{to + ": lost"}
	case s.isMissed:
		return []string{"(not delivered", to + ")"}
	}
	return []string{to}
}

// stub draws a stub. It is pale unless a fault has lost it.
func (d *drawing) stub(s stub) {
	x, y := d.x(s.at.of), d.y(s.sent)+s.offset
	beside := d.spaces[s.at.space()]
	to, forward, anchor := beside.from+stubLength-6, 1, "start"
	if !s.at.right {
		to, forward, anchor = beside.to-stubLength+6, -1, "end"
	}
	stroke, style := `stroke="currentColor" stroke-opacity="0.6"`, pale
	if s.isLost {
		stroke, style = `stroke="`+red+`" stroke-width="2"`, ""
	}
	d.draw(`<g fill="none" %s><path d="M%d %dH%d" stroke-dasharray="4 3"/><path d="M%d %dl%d 4l%d 4"/></g>`, stroke, x, y, to, to-5*forward, y-4, 5*forward, -5*forward)
	d.lines(to+6*forward, y+4, anchor, style, s.lines)
}
