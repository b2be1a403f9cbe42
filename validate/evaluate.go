package validate

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

const notJudged = "not judged"

// transition is a durable step as properties see it.
type transition struct {
	*record
	before, after views
	isChange      bool // it changes a state or the observer
}

// answer is the result of one evaluation.
type answer struct {
	applies      bool
	failure, err error
	unknown      string // why it is not judged; empty if it is
	guess        string // the first in what it has read; see world
	reads        reads
}

// decides reports whether the answer makes its property violated, or reached.
func (a answer) decides(p model.Property) bool {
	switch {
	case a.err != nil:
		return true
	case p.Kind == model.KindSometimes:
		return a.applies && a.failure == nil
	}
	return a.failure != nil
}

func isOfWholeRuns(p model.Property) bool { return p.Kind == model.KindAtEnd || p.Kind.Liveness() }

// evaluate evaluates the properties, except those of ends and of whole runs. Those over moves are
// evaluated only after a change.
func (c *propertyChecker) evaluate(t transition) {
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
			if atStart, ok := p.AtStart(c.Sys); ok {
				p = atStart
			}
		}
		isIdle := p.Kind == model.KindStep && !t.isChange
		if c.result.NotJudged == "" && !isIdle {
			c.accept(q, t.record, sometimes, c.judge(p, q, t))
		}
	}
}

// judge evaluates a property by the rule in silence.go. q is its result so far.
func (c *propertyChecker) judge(p model.Property, q *Property, t transition) answer {
	traced := c.answer(p, t.before.traced, t.after.traced)
	if t.after.lapsed == nil || traced.unknown != "" {
		return traced
	}
	if !traced.decides(p) {
		if q.NotJudged == "" { // a reading of many delayed messages is slow
			traced.unknown = c.whyAliveDiffers(p, t)
		}
		return traced
	}
	lapsed := c.answer(p, *t.before.lapsed, *t.after.lapsed)
	if !lapsed.decides(p) && !c.isDecidedAtPresent(p, t) && !c.isDecidedWithoutWork(p, t) {
		c.excuse(p.Name, t.record, traced.reads.and(lapsed.reads))
		unknown := cmp.Or(lapsed.unknown, lapsed.guess, c.whyAliveDiffers(p, t))
		return answer{applies: traced.applies && p.Kind != model.KindSometimes, unknown: unknown}
	}
	if t.after.crashed != nil && !c.answer(p, t.before.crashed, t.after.crashed).decides(p) {
		id, _ := c.firstMaybeAlive()
		traced.unknown = whenDead(id)
	}
	return traced
}

// isDecidedAtPresent reports whether the present world counts for a property, and decides it.
func (c *propertyChecker) isDecidedAtPresent(p model.Property, t transition) bool {
	return c.excused[p.Name] == nil && c.answer(p, t.before.present, t.after.present).decides(p)
}

// whyAliveDiffers returns why a property is not judged although nothing has decided it: a node whose
// trace just ends may have gone on, and decided it. The result is empty if there is no reason.
func (c *propertyChecker) whyAliveDiffers(p model.Property, t transition) string {
	id, exists := c.firstMaybeAlive()
	if !exists {
		return ""
	}
	return c.answer(p, t.before.alive, t.after.alive).whyOpen(p, id)
}

// whyOpen returns why an answer of the alive world leaves a property undecided, or "".
func (a answer) whyOpen(p model.Property, silent model.ID) string {
	if a.decides(p) {
		return cmp.Or(a.unknown, a.guess, whenDead(silent))
	}
	return cmp.Or(a.unknown, a.guess)
}

// firstMaybeAlive returns the first silent node whose trace just ends.
func (c *propertyChecker) firstMaybeAlive() (id model.ID, ok bool) {
	for _, id := range slices.Sorted(maps.Keys(c.silent)) {
		if c.silent[id].mayBeAlive {
			return id, true
		}
	}
	return 0, false
}

// judgeExpiry follows an expiry of a node that may be alive. Whatever it decides is not judged.
func (c *propertyChecker) judgeExpiry(id model.ID, before, after model.View) {
	if c.result.Violation != nil {
		return
	}
	for i, p := range c.Sys.Properties {
		if q := &c.result.Properties[i]; !isOfWholeRuns(p) && q.NotJudged == "" {
			q.NotJudged = c.answer(p, before, after).whyOpen(p, id)
		}
	}
}

func (c *propertyChecker) answer(p model.Property, before, after model.View) (a answer) {
	c.unknown, c.guess = "", ""
	c.reads = reads{}
	a.applies, a.failure, a.err = c.prober.Evaluate(p.Name, before, after, func(before, after model.View) (bool, error, error) {
		return stepper.Evaluate(p, before, after, machine.Limit)
	})
	a.unknown, a.guess = c.unknown, c.guess
	a.reads = c.reads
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
		case q.Verdict == notJudged:
			q.NotJudged = cmp.Or(c.result.NotJudged, "the agents have only begun")
		}
	}
}
