package story

import (
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// drawer draws an execution.
type drawer struct {
	walk.Drawing
	rules  *rules.Rules
	open   map[openCall]int // the arrow of each open call, or of its answer
	strays map[int]int      // the arrow of each stray, by its number
	clock  model.ID         // 0 until it has moved
}

// Draw returns moves from the start with a lifeline for each fake and each process, and an arrow for each
// call and each answer.
func Draw(r *rules.Rules, moves []rules.Move) walk.Drawing {
	d := &drawer{rules: r, open: map[openCall]int{}, strays: map[int]int{}}
	host := r.Table.Host
	for _, f := range host.Fakes {
		d.Lifelines = append(d.Lifelines, printable.Line(f.Name))
	}
	for i := range host.Jobs {
		d.Lifelines = append(d.Lifelines, printable.Line(ProcessName(host, i)))
	}
	s := r.Start()
	d.sendCalls(s)
	for _, m := range moves {
		next := r.Apply(s, m)
		d.Events = append(d.Events, walk.Event{
			Lifeline: d.lifeline(s, m), Text: printable.Line(d.text(s, m, next)), Fault: m.Kind.IsFault(), Restarts: m.Kind == rules.Crash,
		})
		d.endArrows(s, m, next)
		d.sendCalls(next)
		s = next
	}
	return d.Drawing
}

func fakeLifeline(i int) model.ID { return model.ID(i + 1) }

func (d *drawer) processLifeline(i int) model.ID {
	return model.ID(len(d.rules.Table.Host.Fakes) + i + 1)
}

func (d *drawer) lifeline(s *rules.State, m rules.Move) model.ID {
	switch {
	case m.Kind == rules.Effect:
		return fakeLifeline(s.Call(m).Fake)
	case m.Kind == rules.Land:
		return fakeLifeline(s.Stray(m).Call.Fake)
	case m.Kind == rules.Tick:
		return fakeLifeline(m.Fake)
	case m.Process >= 0:
		return d.processLifeline(m.Process)
	case d.clock == 0:
		d.Lifelines = append(d.Lifelines, clock)
		d.clock = model.ID(len(d.Lifelines))
	}
	return d.clock
}

func (d *drawer) text(s *rules.State, m rules.Move, next *rules.State) string {
	text := what(d.rules, s, m, next)
	switch m.Kind {
	case rules.Effect, rules.Answer:
		text = d.Arrows[d.open[openCall{m.Process, s.Call(m).Call}]].Label
	case rules.End:
		text += ": " + d.rules.Attempt(s, m.Job).Result.Text
	}
	if m.Process >= 0 && m.Kind != rules.Crash && len(s.Processes) < len(s.Jobs) {
		text = Who(d.rules, s, m) + ": " + text
	}
	return text
}

// endArrows ends the arrows that arrive in the last event, or that lose their caller.
func (d *drawer) endArrows(s *rules.State, m rules.Move, next *rules.State) {
	now := len(d.Events) - 1
	for _, stray := range next.Strays {
		if stray.Number >= s.Abandoned {
			c := openCall{m.Process, stray.Call}
			d.strays[stray.Number] = d.open[c]
			delete(d.open, c)
		}
	}
	switch m.Kind {
	case rules.Land:
		d.Arrows[d.strays[m.Call]].Arrives = now
	case rules.Effect:
		c := openCall{m.Process, s.Call(m).Call}
		d.Arrows[d.open[c]].Arrives = now
		if answer := next.Processes[m.Process].Mark(c.call).Answer; answer != nil {
			d.send(c, fakeLifeline(c.call.Fake), d.processLifeline(m.Process), answer.String())
		}
	case rules.Answer:
		c := openCall{m.Process, s.Call(m).Call}
		d.Arrows[d.open[c]].Arrives = now
		delete(d.open, c)
	case rules.Timeout, rules.Error, rules.GiveUp:
		d.lose(m.Process, s.Call(m))
	case rules.Crash:
		d.lose(m.Process, s.Processes[m.Process].Calls...)
	}
}

func (d *drawer) lose(process int, calls ...process.Open) {
	for _, c := range calls {
		if arrow, isOpen := d.open[openCall{process, c.Call}]; isOpen {
			d.Arrows[arrow].Gone = true
			delete(d.open, openCall{process, c.Call})
		}
	}
}

// sendCalls starts an arrow for each new call.
func (d *drawer) sendCalls(s *rules.State) {
	if s.Failure != nil {
		return
	}
	for i, p := range s.Processes {
		for _, c := range p.Calls {
			if _, known := d.open[openCall{i, c.Call}]; !known {
				text := strings.TrimPrefix(c.Text, d.Lifelines[c.Fake]+".")
				d.send(openCall{i, c.Call}, d.processLifeline(i), fakeLifeline(c.Fake), text)
			}
		}
	}
}

func (d *drawer) send(c openCall, from, to model.ID, text string) {
	d.open[c] = len(d.Arrows)
	d.Arrows = append(d.Arrows, walk.Arrow{From: from, To: to, Label: printable.Line(text), Sent: len(d.Events) - 1, Arrives: -1, Lost: -1})
}
