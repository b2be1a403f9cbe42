package service

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/replay"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// story describes a path like the log of an incident: who calls what, with which result, and who
// crashes.
type story struct {
	w     *world
	s     *stepper.Stepper
	lines []walk.Line
	left  map[replay.CallID]int // for calls whose callers no longer wait: the line that says why
}

// describeViolation replays a violation, and describes each move.
func (w *world) describeViolation(sys *model.System, v *explorer.Violation) (string, error) {
	if err := w.output.Record(filepath.Join(w.t.TempDir(), "log")); err != nil {
		return "", err
	}
	o, err := trace.Replay(sys, trace.Path{Steps: v.Path, Property: v.Property, LoopFrom: v.LoopFrom})
	if err != nil {
		return "", err
	}
	o = w.reorder(sys, v, o)
	if o.Panic != nil && v.Property == "no panic" {
		v.Reason = fmt.Sprint(o.Panic.Value) // without caulk's stack trace
	}
	st := &story{w: w, s: o.Stepper, left: map[replay.CallID]int{}}
	if o.Start.IsZero() {
		return "", nil // a process panics before the first move; the reason says so
	}
	before := o.Start
	for id := len(w.Fakes) + 1; id <= len(sys.Agents); id++ {
		s := o.Stepper.Local(o.Start, model.ID(id)).State.(state)
		for _, j := range s.Jobs {
			st.addLog(s, j.Attempt.Delivery())
		}
	}
	var loopFrom *int
	for i, c := range o.Made {
		if v.LoopFrom != nil && *v.LoopFrom == i {
			loopFrom = new(len(st.lines))
		}
		st.addMove(before, c)
		before = c.Next
	}
	i := slices.IndexFunc(w.Properties, func(p model.Property) bool { return p.Name == v.Property })
	if i >= 0 && v.LoopFrom == nil && !before.IsZero() {
		if l, err := w.evaluate(w.Properties[i], o.Stepper.View(before)); err != nil {
			v.Reason, st.lines = err.Error(), append(st.lines, l.lines...)
		}
	}
	return strings.Join(walk.Text(st.lines, loopFrom, 0), "\n") + "\n", nil
}

// reorder moves the arrivals of calls before later events of their callers, as long as the path
// still leads to the violation. This path is the easiest to read.
func (w *world) reorder(sys *model.System, v *explorer.Violation, o trace.Outcome) trace.Outcome {
	for i := 1; i < len(o.Made) && v.LoopFrom == nil; i++ {
		m, _ := o.Made[i].Move.Body.(replay.Message)
		if m.Process == 0 || m.Answer != nil {
			continue
		}
		steps := o.Steps()
		for k := i; k > 0; k-- {
			steps[k], steps[k-1] = steps[k-1], steps[k]
			if steps[k].To != m.Process {
				continue // the moves are independent
			}
			earlier, err := trace.Replay(sys, trace.Path{Steps: slices.Clone(steps), Property: v.Property})
			if err != nil || earlier.Verdict != trace.StillFails || len(earlier.Made) != len(o.Made) {
				break
			}
			o = earlier
		}
	}
	return o
}

func (st *story) addLine(who, format string, args ...any) {
	st.lines = append(st.lines, walk.Line{Who: who, What: printable.Line(fmt.Sprintf(format, args...))})
}

func (st *story) addMove(before stepper.State, c stepper.Choice) {
	m, isMessage := c.Move.Body.(replay.Message)
	var answers []replay.Message // that the fake sends
	for _, e := range st.s.Messages(c.Sent) {
		answers = append(answers, e.Body.(replay.Message))
	}
	switch {
	case int(c.Move.To) > len(st.w.Fakes):
		st.addProcessMove(before, c)
		return
	case c.Panic != nil: // the reason of the violation describes it
		st.addLine(st.w.title(m.Attempt), "%s", m)
		return
	case !isMessage:
		st.addLine(st.w.Fakes[c.Move.To-1].any().name, "%s", c.Move.Action)
	case isCrash(m):
		st.addLine(st.w.Fakes[c.Move.To-1].any().name, "notices that the process has crashed")
	default:
		how := "has to wait"
		if i := slices.IndexFunc(answers, m.IsSame); i >= 0 {
			how = answers[i].Answer.Text
		}
		if p := st.s.Local(before, m.Process).State.(state); !p.waitsFor(m.CallID) {
			how += fmt.Sprintf(" (sent before line %d, arrives only now)", cmp.Or(st.left[m.CallID], len(st.lines)+1))
		}
		st.addLine(st.w.title(m.Attempt), "%s: %s", m, how)
	}
	for _, a := range answers {
		if !a.IsSame(m) {
			st.addLine(st.w.title(a.Attempt), "%s: %s, after a wait", a, a.Answer.Text)
		}
	}
}

// addProcessMove describes a move of a process.
func (st *story) addProcessMove(before stepper.State, c stepper.Choice) {
	was := st.s.Local(before, c.Move.To).State.(state)
	for _, o := range was.Open {
		if !o.Abandoned { // later moves overwrite the number while the caller waits
			st.left[o.CallID] = len(st.lines) + 1
		}
	}
	if m, ok := c.Move.Body.(replay.Message); ok {
		if who := st.w.title(m.Attempt); st.w.replayer.ModifiesMemory() && was.waitsFor(m.CallID) && st.lines[len(st.lines)-1].Who != who {
			st.addLine(who, "receives the answer of %s only now", m) // others can have changed the memory
		}
		st.addLog(was, m.Input())
	}
	for _, e := range st.w.processes[was.Process].events() {
		if e.name == c.Move.Action {
			in, what, _ := e.prepare(was)
			answers := func(e model.Message[any]) bool {
				return e.To == was.Process && e.Body.(replay.Message).CallID == in.CallID
			}
			if slices.ContainsFunc(st.s.Network(before), answers) {
				st.loseAnswer(st.w.title(in.Attempt), in.Call)
			} else {
				st.addLine(st.w.title(in.Attempt), "%s", what)
			}
			st.addLog(was, in)
		}
	}
	if c.Panic != nil {
		st.addLine(st.s.System().NameOf(c.Move.To), "panics")
		return
	}
	is, fails := st.s.Local(c.Next, c.Move.To).State.(state), "fails"
	if c.Move.Kind == model.Restart {
		fails = "crashes"
	}
	for i, j := range is.Jobs {
		switch before := was.Jobs[i]; {
		case !before.Runs:
		case j.Try > before.Try:
			st.addLine(st.w.title(j.Attempt), "%s, and starts again", fails)
			st.addLog(is, j.Attempt.Delivery())
		case c.Move.Kind == model.Restart:
			st.addLine(st.w.title(j.Attempt), "crashes, and is not repeated")
		case j.Ended != "":
			st.addLine(st.w.title(j.Attempt), "ends: %s", j.Ended)
		}
	}
}

// loseAnswer adds to the line of a call that its answer is lost.
func (st *story) loseAnswer(who, call string) {
	for i, l := range slices.Backward(st.lines) {
		if l.Who == who && strings.HasPrefix(l.What, printable.Line(call)) {
			st.lines[i].What += ", but the answer is lost"
			return
		}
	}
}

// addLog adds what a process logged after an input.
func (st *story) addLog(s state, in replay.Input) {
	for _, line := range st.w.output.Logs(s.Process, in) {
		st.addLine(st.w.title(in.Attempt), "  | %s", strings.ReplaceAll(line, "\t", " "))
	}
}
