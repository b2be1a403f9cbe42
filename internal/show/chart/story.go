package chart

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/model"
)

// HasStatesUpTo reports whether no label of the system's states has more than so many characters.
func HasStatesUpTo(s *story.Story, longest int) bool {
	return !slices.ContainsFunc(s.Steps, func(step story.Step) bool { return utf8.RuneCountInString(step.State) > longest })
}

// readableState is the length up to which a reader can take apart the joined labels of the agents, such as L1I0P1.
const readableState = 12

// told is what a chart has only if it comes from a story of agents.
type told struct {
	notes    [][]note // of the start, and of each row
	moves    []move   // of each row
	fates    []fate   // of each message
	sections []story.Section
	setting  string
	short    map[string]string // see story.ShortTexts
}

// move is what a story adds to a Row.
type move struct {
	remark    string // see story.Story.Remark
	isUnusual bool
	isGlobal  bool
	heals     bool
}

// note is the text about an agent, beside a row.
type note struct {
	who     string
	changes []string // lines
	fields  []string // lines with the fields that keep their values
	fix     []string // see story.Step.FixLines
}

// fate is what is known about a message that never arrives.
type fate struct {
	obstacle string // can be empty
	isMissed bool   // the violation can be due to its absence
}

// The limits of a note, in characters and lines. The page of a path has all fields in full.
const (
	widestNote     = 72
	narrowestNote  = 34
	mostChanges    = 12
	mostFieldLines = 3
)

// screenWidth is the width in pixels that a chart tries to keep, so that a small screen shows its notes.
const screenWidth = 1340

// noteWidth is the number of characters in a line of a note.
type noteWidth int

// pack returns the lines of a list. Narrow notes get more lines for the same text.
func (w noteWidth) pack(items []string, wideLines int) []string {
	return printable.Pack(printable.Commas(items), int(w), wideLines*widestNote/int(w))
}

// Of returns the chart of a story of agents. The caller sets its End.
func Of(s *story.Story) *Chart {
	c := &Chart{LoopFrom: s.LoopFrom, told: told{setting: s.Setting, short: story.ShortTexts(s)}}
	for _, a := range s.Agents {
		c.Agents = append(c.Agents, a.Name)
	}
	missed, obstacle := s.Missed(), s.Obstacles()
	for i, m := range s.Messages {
		c.Sends = append(c.Sends, Arrow{From: m.From, To: m.To, Label: m.Text, Sent: m.Sent - 1, Arrives: m.Arrives - 1, Lost: m.Lost - 1, Gone: m.Gone > 0})
		c.fates = append(c.fates, fate{obstacle(m), missed[i]})
	}
	// Without labels of the agents' own, that of the system only repeats the fields.
	hasLabels := s.Start == nil || slices.ContainsFunc(s.Agents, func(a story.Agent) bool { return a.HasLabel })
	showsStates := hasLabels && HasStatesUpTo(s, readableState)
	if showsStates {
		c.Start = s.Step(0).State
	}
	c.Rows = slices.Grow(c.Rows, len(s.Steps))
	c.moves = slices.Grow(c.moves, len(s.Steps))
	for i, step := range s.Steps {
		row := Row{Agent: step.Agent, Label: step.What, Fault: step.Fault, Breaks: step.Breaks, Gone: step.Gone}
		if showsStates {
			row.State = step.State
		}
		c.Rows = append(c.Rows, row)
		c.moves = append(c.moves, move{remark: s.Remark(i), isUnusual: step.IsUnusual(), isGlobal: step.IsGlobal(), heals: step.Kind == model.Heal.String()})
	}
	c.notes = notesOf(s, widestNote)
	if l := c.layout(); l.width > screenWidth {
		room := int(float64(screenWidth-l.notesX-columnGap) / charWidth)
		c.notes = notesOf(s, noteWidth(max(room, narrowestNote)))
	}
	if s.End != (story.End{}) {
		c.sections = append([]story.Section{s.LastStates()}, s.Impasse()...)
	}
	return c
}

// notesOf returns the notes of the start, and of each step.
func notesOf(s *story.Story, w noteWidth) (all [][]note) {
	telling := s.Telling()
	for n, states := range s.States() {
		step := s.Step(n)
		switch {
		case s.Start == nil:
			all = append(all, nil)
		case n == 0:
			all = append(all, startNotes(s, states, telling, w))
		case step.IsGlobal() || step.Agent == 0:
			all = append(all, []note{{who: step.Who, changes: w.pack(step.Effects(), mostChanges)}})
		default:
			all = append(all, []note{noteOf(step, s.Agents[step.Agent-1], states[step.Agent], telling[step.Agent-1], w)})
		}
	}
	return all
}

// startNotes returns the telling fields of each agent at the start.
func startNotes(s *story.Story, states []story.Local, telling [][]string, w noteWidth) (notes []note) {
	for i, a := range s.Agents {
		lines := fieldLines(states[model.ID(i+1)].Select(telling[i]), a.Deciding, w)
		if len(lines) == 0 {
			continue
		}
		same := slices.IndexFunc(notes, func(n note) bool { return slices.Equal(n.fields, lines) })
		if same >= 0 && len(lines) > 1 {
			lines = printable.Pack([]string{"the same as " + notes[same].who}, int(w), 1)
		}
		notes = append(notes, note{who: a.Name, fields: lines})
	}
	return notes
}

// noteOf returns the changes of a step, and the deciding fields of its agent. If the step sends a message or changes a deciding field,
// it adds the other telling fields, because the agent has acted on them.
func noteOf(step story.Step, a story.Agent, after story.Local, telling []string, w noteWidth) note {
	decides := func(name string) bool { return slices.Contains(a.Deciding, name) }
	acts := len(step.Sends) > 0 || step.Fix != "" || slices.ContainsFunc(step.Changed, decides)
	fields := slices.DeleteFunc(after.Select(telling), func(f story.Field) bool {
		i := slices.Index(step.Changed, f.Name)
		isTold := i >= 0 && strings.HasSuffix(step.Changes[i], printable.Closed("→ "+f.Text)) // the change of an entry does not tell the whole value
		matters := acts || decides(f.Name)
		return isTold || !matters
	})
	if after.Outage != "" || step.Panics {
		fields = nil
	}
	return note{who: a.Name, changes: w.pack(step.Effects(), mostChanges), fields: fieldLines(fields, a.Deciding, w), fix: step.FixLines(int(w))}
}

// fieldLines returns the lines for some fields. Zero fields that do not decide get only the room that the others leave in their last line.
func fieldLines(fields []story.Field, deciding []string, w noteWidth) []string {
	var texts, zeros []string
	for _, f := range fields {
		if f.Zero && !slices.Contains(deciding, f.Name) {
			zeros = append(zeros, f.String())
		} else {
			texts = append(texts, f.String())
		}
	}
	lines := w.pack(texts, mostFieldLines)
	for _, zero := range zeros {
		texts = append(texts, zero)
		more := w.pack(texts, mostFieldLines+1)
		if len(more) > max(len(lines), 1) {
			break
		}
		lines = more
	}
	return lines
}
