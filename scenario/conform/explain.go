package conform

import (
	"fmt"
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// finding is a difference, or a violation of the model.
type finding struct {
	headline  string
	details   string // whole lines
	diff      string // the part of these about the last step
	hasFailed bool   // see bubbles.hasFailed
	story     *story.Story
	command   string // runs only the sequence; empty for a violation
}

// matches reports whether a difference is the one that Options.WantDifference names.
func (f *finding) matches(wanted string) bool {
	return wanted != "" && !f.hasFailed && strings.Contains(printable.Squeeze(f.headline+" "+f.diff), printable.Squeeze(wanted))
}

// explain shortens a difference, and says whether it repeats.
func (c *checker) explain(d *difference) (*finding, error) {
	switch d.err {
	case errSkips:
		return nil, fmt.Errorf("%w\n%s", d.err, d.evidence)
	case errNoCleanup, errEndlessWrites:
		return nil, fmt.Errorf("%w\n%sto run only this sequence:\n%s", d.err, d.evidence, c.command(d.sequence))
	}
	p, err := c.replayer.repeat(d.run)
	if err != nil {
		return nil, err
	}
	if len(p.moves) != len(d.moves) {
		return nil, errNoRun
	}
	p, err = c.shorten(p, func(p path) (int, bool) {
		shorter := c.differenceIn(p.run, d)
		if !d.isLike(shorter) {
			return 0, false
		}
		if shorter.clock.hasStrayTimer() && !d.clock.hasStrayTimer() { // it lacks an event that has reset the timer
			return 0, false
		}
		d = shorter
		return len(d.moves), true
	})
	if err != nil {
		return nil, err
	}
	f := c.findingOf(d, p)
	howOften := c.howOften(d)
	f.details += howOften
	if !f.matches(c.wanted) { // a pause can fail a test that would pass, as with a data race in its adapter
		f.details += c.timeHint(d, howOften == "")
	}
	return f, nil
}

// differenceIn returns a difference in another run, of the same agent as a known one, or nil.
func (c *checker) differenceIn(r run, d *difference) *difference {
	s := c.partOf(r, d.agent)
	s = s.upTo(len(s.steps) - 1)
	if d.endsInProbe() && s.last().canTear() && c.canRestartAfter(s) {
		return c.tear(s)
	}
	_, other := c.compare(s)
	return other
}

// howOften returns a line if a difference does not always repeat.
func (c *checker) howOften(d *difference) string {
	const tries = 10
	repeats := 0
	for i := 0; i < tries && c.canRun(); i++ {
		_, again := c.compare(d.sequence)
		if again != nil {
			repeats++
		}
	}
	if repeats == tries || !c.canRun() {
		return ""
	}
	return fmt.Sprintf("it repeats in only %d of %d tries: the node depends on chance or on a race, or Do returns before it is idle\n", repeats, tries)
}

func (c *checker) findingOf(d *difference, p path) *finding {
	f := &finding{command: c.command(d.sequence), hasFailed: d.hasFailed}
	f.headline = printable.Line(fmt.Sprintf("%s differs from the model when it %s", c.sys.NameOf(d.agent), c.describe(d.last())))
	f.story = c.storyOf(p, "", f.headline)
	for i, s := range d.steps {
		f.details += c.lineOf(i, s) + "\n"
	}
	if len(d.steps) > 1 {
		f.details += "the state before that: " + canonical.BriefText(d.last().from.value) + "\n"
	}
	f.diff = d.diff
	if d.err != nil {
		f.diff = strings.TrimSpace(d.err.Error()) + "\n"
	}
	f.details += f.diff + d.evidence
	return f
}

func (c *checker) storyOf(p path, property, reason string) *story.Story {
	told := trace.Path{Property: property}
	for _, choice := range p.choices {
		told.Steps = append(told.Steps, trace.StepOf(c.replayer.Stepper, choice))
	}
	s := walk.Along(c.sys, c.sys.AllStarts()[p.start], told, reason)
	s.End.Reason = reason
	return s.Clean()
}

func (c *checker) lineOf(i int, s step) string {
	return printable.Line(fmt.Sprintf("%3d. %s", i, c.describe(s)))
}

// describe says what a node does in a step.
func (c *checker) describe(s step) (text string) {
	switch s.Kind {
	case model.Beginning:
		text = "begins"
		if s.Body != nil {
			text += fmt.Sprintf(" with %q", s.Body)
		}
	case model.Deliver:
		text = "receives " + canonical.BriefText(s.Body)
		if s.From != 0 {
			text += " from " + c.sys.NameOf(s.From)
		}
	case model.Act:
		text = fmt.Sprintf("takes the action %q", s.Action)
	case model.Notice:
		text = "loses its connection to " + c.sys.NameOf(s.From)
	default:
		text = s.taken.move.Does()
	}
	if s.taken != nil && s.taken.move.Choice != "" {
		text += ", where the run chooses " + s.taken.move.Choice
	}
	if s.isTorn {
		text += fmt.Sprintf(", crashes after %s, and restarts", printable.Plural(int64(s.writes), "write"))
	}
	return text
}
