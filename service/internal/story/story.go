// Package story tells the moves of a service test: as names in path files and diagrams, and like the
// log of an incident, with who calls what, with which result, and who crashes.
package story

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// teller tells an execution.
type teller struct {
	rules     *rules.Rules
	showsTime bool
	lines     []walk.Line
	effects   map[openCall]int // the index of the line with a call's effect
	abandoned []int            // for each stray, the number of the line in which it lost its caller
	cited     int              // the highest number to which a line refers
	logged    map[*history.Node]bool
}

type openCall struct {
	process int
	call    *process.Call
}

// Tell returns numbered lines for moves from the start. It leaves out steps that go without saying.
func Tell(r *rules.Rules, moves []rules.Move, showsTime bool) string {
	telling := *r
	t := &teller{rules: &telling, showsTime: showsTime, effects: map[openCall]int{}, logged: map[*history.Node]bool{}}
	telling.Tell = t.add
	s := telling.Start()
	t.addLogs(s)
	for _, m := range moves {
		first := len(t.lines)
		next := telling.Apply(s, m)
		t.addTime(first, s, m, next)
		t.addMove(s, m, next)
		for len(t.abandoned) < next.Abandoned {
			t.abandoned = append(t.abandoned, len(t.lines))
		}
		t.addLogs(next)
		s = next
	}
	for i, p := range s.Processes {
		if p.Failure != nil && p.Failure.Property == process.NoPanic {
			who := ProcessName(r.Table.Host, i)
			if !p.Built {
				who = "New"
			}
			t.add(who, "panics")
		}
	}
	if len(t.lines) == 0 {
		return ""
	}
	return strings.Join(walk.Text(fold(t.lines, t.cited), nil, 0), "\n") + "\n"
}

func (t *teller) add(who, what string) {
	t.lines = append(t.lines, walk.Line{Who: printable.Line(who), What: printable.Line(what)})
}

// addTime inserts a line for the time that has passed in a move.
func (t *teller) addTime(at int, s *rules.State, m rules.Move, next *rules.State) {
	passed := next.Now - s.Now
	text := fmt.Sprint(rounded(passed), " later")
	if m.Kind == rules.Stall {
		text = fmt.Sprint("everything stalls for ", rounded(passed))
	} else if !t.showsTime || passed <= time.Microsecond || next.Rest.Over {
		return
	}
	t.lines = slices.Insert(t.lines, at, walk.Line{Who: clock, What: text})
}

// rounded hides the milliseconds that the clock adds.
func rounded(d time.Duration) time.Duration {
	if d < time.Second {
		return max(d-1, time.Millisecond).Truncate(time.Millisecond)
	}
	return d.Round(50 * time.Millisecond)
}

func (t *teller) addMove(s *rules.State, m rules.Move, next *rules.State) {
	r := t.rules
	who := Who(r, s, m)
	switch m.Kind {
	case rules.Wait, rules.Stall:
	case rules.Begin, rules.Repeat:
		if len(s.Processes) < len(s.Jobs) || t.showsTime && len(s.Jobs) > 1 {
			t.add(who, "begins")
		}
	case rules.End:
		if next.Jobs[m.Job].Phase == rules.Done {
			t.add(who, "ends: "+r.Attempt(s, m.Job).Result.Text)
		} else {
			t.add(who, "fails, and starts again")
		}
	case rules.Crash:
		t.addCrash(s, m, next)
	case rules.Land:
		stray := s.Stray(m)
		t.cited = max(t.cited, t.abandoned[stray.Number])
		answer := r.LateOutcome(stray, s.Data[stray.Call.Fake], s.Now).Answer
		t.add(who, fmt.Sprintf("%s (sent before line %d, arrives only now)", withAnswer(stray.Call, answer), t.abandoned[stray.Number]))
	case rules.Effect, rules.Answer, rules.Timeout, rules.Error:
		t.addCall(who, s, m, next)
	default:
		t.add(who, what(r, s, m, next))
	}
}

func withAnswer(c *process.Call, a *fake.Answer) string {
	if a == nil { // its function has panicked
		return c.Text
	}
	return c.Text + ": " + a.String()
}

func (t *teller) addCall(who string, s *rules.State, m rules.Move, next *rules.State) {
	c := s.Call(m).Call
	p := s.Processes[m.Process]
	line := t.effects[openCall{m.Process, c}]
	switch {
	case m.Kind == rules.Effect:
		t.effects[openCall{m.Process, c}] = len(t.lines)
		t.add(who, withAnswer(c, next.Processes[m.Process].Mark(c).Answer))
	case p.Mark(c).Answer == nil:
		t.add(who, what(t.rules, s, m, next))
	case m.Kind == rules.Timeout:
		t.lines[line].What += ", but the answer is lost"
	case m.Kind == rules.Error:
		t.lines[line].What += ", but the connection is reset before the answer"
	case line < len(t.lines)-1 && (len(p.Jobs) > 1 || len(p.Calls) > 1 || t.showsTime || s.Used.Cancels > 0): // memory, time or the context can have changed
		t.add(who, "receives the answer of "+c.Text+" only now")
	}
}

func (t *teller) addCrash(s *rules.State, m rules.Move, next *rules.State) {
	before := len(t.lines)
	for j, spec := range t.rules.Jobs {
		switch next.Jobs[j].Phase {
		case s.Jobs[j].Phase:
		case rules.Done:
			t.add(spec.Name, "crashes, and is not repeated")
		default:
			t.add(spec.Name, "crashes, and starts again")
		}
	}
	if len(t.lines) == before {
		t.add(Who(t.rules, s, m), "its process crashes, and loses its memory")
	}
}

// addLogs adds what the processes have written since the last call.
func (t *teller) addLogs(s *rules.State) {
	table := t.rules.Table
	for i, p := range s.Processes {
		for _, n := range p.Path() {
			if len(table.Logs[n]) == 0 || t.logged[n] {
				continue
			}
			t.logged[n] = true
			for _, line := range table.Logs[n] {
				t.add(ProcessName(table.Host, i), "  | "+strings.ReplaceAll(line, "\t", " "))
			}
		}
	}
}
