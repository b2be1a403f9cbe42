package validate

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

const notJudged = "not judged"

// transition is a durable step as properties see it.
type transition struct {
	*record
	event         model.Event
	from          *world   // the traced one before it
	traced, alive trial    // alive only if a node has been silent
	isChange      bool     // it changes a known state or the observer
	returned      *silence // that it ends, or nil
	excusing      *world   // the next lapsed world, if a property has needed unstored changes
}

// answer is the result of one evaluation.
type answer struct {
	applies      bool
	decides      bool // it makes its property violated, or reached
	failure, err error
	unknown      string // why it is not judged; empty if it is
	guess        string // the first in what it has read; see world
}

func isOfWholeRuns(p model.Property) bool { return p.Kind == model.KindAtEnd || p.Kind.Liveness() }

// evaluate evaluates the properties, except those of ends and of whole runs. Those over moves are
// evaluated only after a change.
func (c *propertyChecker) evaluate(t *transition) {
	c.result.Judged++
	for i, p := range c.Sys.Properties {
		if isOfWholeRuns(p) {
			continue
		}
		q, sometimes := &c.result.Properties[i], p.Kind == model.KindSometimes
		if c.result.Judged == 1 {
			q.Verdict = "holds"
			if sometimes {
				q.Verdict = "not reached"
			}
			if atStart, ok := p.AtStart(c.Sys); ok && c.result.NotJudged == "" {
				p = atStart
			}
		}
		isIdle := p.Kind == model.KindStep && !t.isChange
		if !c.isStopped && !isIdle {
			c.accept(q, t.record, sometimes, c.judge(p, q, t))
		}
	}
}

// judge evaluates a property in the worlds of silence.go. q is its result so far.
func (c *propertyChecker) judge(p model.Property, q *Property, t *transition) answer {
	c.reads = reads{}
	ask := func(in trial) answer { return c.answer(p, in.before, in.after) }
	a := ask(t.traced)
	if c.lapsed == nil || a.unknown != "" {
		return a
	}
	if a.decides {
		stands, doubt := c.review(p.Name, t, ask)
		if stands {
			a.unknown = c.whyCrashDiffers(t, ask)
			return a
		}
		c.excuse(p.Name, t)
		a = answer{applies: a.applies && p.Kind != model.KindSometimes, unknown: doubt}
	} else {
		delete(c.lasts, p.Name)
	}
	id, mayBeAlive := c.firstMaybeAlive()
	if mayBeAlive && cmp.Or(a.unknown, q.NotJudged) == "" { // a reading of many delayed messages is slow
		a.unknown = ask(t.alive).whyOpen(id)
	}
	return a
}

// judgeObserver treats a failure of the observer like that of a property.
func (c *propertyChecker) judgeObserver(t *transition) {
	if t.traced.err == nil || c.lapsed == nil {
		delete(c.lasts, noPanic)
		c.checkObserver(t.record, t.traced.err)
		return
	}
	c.reads = reads{agents: model.IDSet{t.Agent: true}, hasObserver: true}
	stands, doubt := c.review(noPanic, t, func(in trial) answer { return answer{decides: in.err != nil} })
	if stands {
		c.checkObserver(t.record, t.traced.err)
		return
	}
	if doubt != "" {
		c.leaseDoubt = fmt.Sprintf("%s: a panic of the observer is not judged: %s", t.place, doubt)
	}
	c.excuse(noPanic, t)
}

// whyCrashDiffers returns a reason if a failure needs a node to be alive whose trace just ends, and
// whose leases are over. Otherwise, it returns "".
func (c *propertyChecker) whyCrashDiffers(t *transition, ask question) string {
	var crashed model.IDSet
	for _, s := range c.silences() {
		if s.isOver && s.mayBeAlive {
			crashed = crashed.With(s.last.Agent)
		}
	}
	if len(crashed) == 0 || ask(c.try(t.from, t, crashed)).decides {
		return ""
	}
	id, _ := c.firstMaybeAlive()
	return whenDead(id)
}

// whyOpen returns why an answer of the alive world leaves a property undecided, or "".
func (a answer) whyOpen(silent model.ID) string {
	if a.decides {
		return cmp.Or(a.unknown, a.guess, whenDead(silent))
	}
	return cmp.Or(a.unknown, a.guess)
}

// firstMaybeAlive returns the first silent node whose trace just ends.
func (c *propertyChecker) firstMaybeAlive() (id model.ID, ok bool) {
	for _, s := range c.silences() {
		if s.mayBeAlive {
			return s.last.Agent, true
		}
	}
	return 0, false
}

// judgeExpiry follows an expiry of a node that may be alive. Whatever it decides is not judged.
func (c *propertyChecker) judgeExpiry(id model.ID, before, after model.View) {
	if c.result.Violation != nil || len(c.awaited) > 0 {
		return
	}
	for i, p := range c.Sys.Properties {
		if q := &c.result.Properties[i]; !isOfWholeRuns(p) && q.NotJudged == "" {
			q.NotJudged = c.answer(p, before, after).whyOpen(id)
		}
	}
}

func (c *propertyChecker) answer(p model.Property, before, after model.View) (a answer) {
	c.unknown, c.guess = "", ""
	a.applies, a.failure, a.err = c.prober.Evaluate(p.Name, before, after, func(before, after model.View) (bool, error, error) {
		return stepper.Evaluate(p, before, after, machine.Limit)
	})
	a.unknown, a.guess = c.unknown, c.guess
	a.decides = a.failure != nil
	if p.Kind == model.KindSometimes {
		a.decides = a.applies && a.failure == nil
	}
	a.decides = a.decides || a.err != nil
	return a
}

// accept adds an answer to the result of a property.
func (c *propertyChecker) accept(q *Property, r *record, sometimes bool, a answer) {
	if a.unknown != "" {
		q.NotJudged = cmp.Or(q.NotJudged, a.unknown)
		return
	}
	misuse, isMisuse := errors.AsType[*call.MisuseError](a.err)
	switch {
	case isMisuse:
		c.misuse = fmt.Errorf("the property %q: %s", q.Name, misuse.Why)
		c.stop(c.misuse.Error())
	case a.err != nil:
		c.failed(r, q.Name, a.err)
	case a.failure != nil && !sometimes:
		c.violated(r, q.Name, a.failure.Error())
	case a.failure == nil && sometimes && a.applies:
		q.Verdict = "reached"
	}
	if a.applies {
		q.Tested++
	}
	if v := c.result.Violation; v != nil && v.Property == q.Name {
		q.Verdict = "violated"
	}
}

// conclude gives each property that is not judged its verdict and its reason. One step decides
// "violated" and "reached", whatever is unknown after the others.
func (c *propertyChecker) conclude() {
	c.assume(noPanic)
	for i, p := range c.Sys.Properties {
		c.assume(p.Name)
		switch q := &c.result.Properties[i]; {
		case isOfWholeRuns(p):
			q.NotJudged = "a run can go on after the end of its traces"
		case q.Verdict == "violated", q.Verdict == "reached":
			q.NotJudged = ""
			delete(c.result.Assumes, p.Name)
		case q.NotJudged != "":
			q.Verdict = notJudged
		case q.Verdict == "not reached" && c.result.JudgedFrom != nil:
			q.Verdict, q.NotJudged = notJudged, "it can have been reached in a missing part of the traces"
		case q.Verdict == notJudged, q.Tested == 0 && c.result.JudgedFrom != nil:
			q.Verdict = notJudged
			q.NotJudged = cmp.Or(c.result.NotJudged, "the agents have only begun")
		}
	}
}
