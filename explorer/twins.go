package explorer

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/model"
)

// Twin is a system with or without a bug.
type Twin struct {
	System    model.System
	Algorithm *model.Algorithm // as in Options; without it, only the budgets can be lowered
}

// TwinsReport is the result of ExploreTwins. Its JSON names are stable.
type TwinsReport struct {
	Schema string  `json:"schema"` // "caulk/twins/v1"
	Broken *Report `json:"broken"`
	Fixed  *Report `json:"fixed"` // in its whole setting; nil unless Broken has a Violation

	// Proof is nil if the fixed twin is violated, or was proved in no setting in which the broken twin fails. It is also nil if the
	// broken twin fails only as plain Go, because those runs are a sample.
	Proof *Proof `json:"proof"`
}

// Proof is a setting in which the fixed twin satisfies the property that the broken twin violates there.
type Proof struct {
	Lowered     map[string]int `json:"lowered"` // as in a SmallerSetting; empty for the whole setting
	Flags       []string       `json:"flags"`   // of the command line, for the fixed twin
	States      int64          `json:"states"`
	Assumptions []string       `json:"assumptions,omitempty"`
	BrokenMoves int            `json:"broken_moves"` // the length of a path to the violation of the broken twin; it need not be the shortest

	// Caveats names what else than a fix can have removed the violation: another setting, a halt, or a sometimes property that only the
	// broken twin reaches. Its wording can change. The report of the fixed twin has these as caveats, too, and also those that a real fix can cause.
	Caveats []string `json:"caveats,omitempty"`
}

// ExploreTwins answers whether a bug is fixed. It looks for a violation of the broken twin, and for small settings in which the same property
// is still violated. It searches the fixed twin completely for this property in the smallest of them, and then in larger ones. With the rest of
// the work, it searches the fixed twin's whole setting, for all properties. If that proves the property in a still larger setting, it tries the
// broken twin there. At last it compares what the twins do in the setting of the proof, which can take half an effort more.
//
// Each twin gets the effort of the options, which must be at least 1. Options.Algorithm is not used. The errors are those of Explore. It is
// also an error if the fixed twin lacks the violated property.
func ExploreTwins(ctx context.Context, broken, fixed Twin, o Options) (*TwinsReport, error) {
	r, err := exploreTwins(ctx, broken, fixed, o.withDefaults(), effort.Unit*search.Work(o.Effort))
	if err != nil {
		return r, err
	}
	if err := r.addPlainRuns(ctx, broken, fixed, o); err != nil {
		return nil, err
	}
	return r, nil
}

func exploreTwins(ctx context.Context, broken, fixed Twin, o Options, work search.Work) (*TwinsReport, error) {
	if o.Effort < 1 {
		return nil, fmt.Errorf("an effort of %d: twins need an effort of at least 1", o.Effort)
	}
	var spenders []*spender
	for _, twin := range []Twin{broken, fixed} {
		o.Algorithm = twin.Algorithm
		x, err := newSpender(ctx, &twin.System, withImplied(&twin.System, o), work)
		if err != nil {
			return nil, err
		}
		spenders = append(spenders, x)
	}
	ofBroken, ofFixed := spenders[0], spenders[1]
	found, err := effort.Spend(ofBroken.question)
	if err != nil {
		return nil, err
	}
	r := &TwinsReport{Schema: "caulk/twins/v1"}
	r.Broken, err = ofBroken.report(found)
	if err != nil || r.Broken.Violation == nil {
		return r, err
	}
	name, err := violatedIn(r.Broken, ofFixed.question.Properties)
	if err != nil {
		return nil, err
	}
	rest := ofBroken.question
	rest.Work = max(work-found.Spent, work/4)
	failures, err := effort.Descend(rest, ofFixed.question, found, name)
	if err != nil {
		return nil, err
	}
	ofFixed.begin()
	c := &comparison{TwinsReport: r, broken: ofBroken, fixed: ofFixed, property: name}
	return r, c.checkFix(found, failures)
}

// violatedIn returns the name of the property that a broken twin violates, or "" for a panic. It must be among those of the fixed twin.
func violatedIn(broken *Report, ofFixed []model.Property) (string, error) {
	name := broken.Violation.Property
	if name == noPanic {
		return "", nil
	}
	if !slices.ContainsFunc(ofFixed, func(p model.Property) bool { return p.Name == name }) {
		return "", fmt.Errorf("the fixed twin has no property %q, which the broken twin violates: give both the same properties", name)
	}
	return name, nil
}

// comparison checks a fixed twin, once the broken twin has failed.
type comparison struct {
	*TwinsReport
	broken, fixed *spender
	property      string // that the broken twin violates; "" for a panic
}

// checkFix adds the results for the fixed twin. found is the answer about the broken twin.
func (c *comparison) checkFix(found *effort.Answer, failures []effort.Failure) error {
	x := c.fixed
	q := x.question
	q.Work = x.work * 2 / 3
	proof, doubts, err := effort.Prove(q, failures, c.property)
	if err != nil {
		return err
	}
	before := x.spent
	q.Work = max(x.work-before, x.work/3)
	q.Hints = append([]hunt.Script{failures[0].Script}, doubts...)
	whole, err := effort.Spend(q)
	if err != nil {
		return err
	}
	whole.Spent += before
	c.Fixed, err = x.report(whole)
	if err != nil || c.Fixed.Verdict == Violated {
		return err
	}
	c.Fixed.excuseIdleFix()
	evidence := whole.AllEvidence()
	holds := func(p PropertyReport) bool { return p.Name == c.property && p.Verdict == Holds }
	propertyHolds := !evidence.PreventsAll() && slices.ContainsFunc(c.Fixed.Properties, holds)
	isProvedWhole := c.Fixed.Verdict == Holds || propertyHolds
	if isProvedWhole && len(failures[0].Lowered) == 0 {
		c.setProof(c.Fixed, x.sys, failures[0])
	} else {
		proof, err = effort.Widen(c.broken.question, x.question, proof, whole.Smaller, failures, c.property)
		if err == nil && proof != nil {
			evidence.Add(proof.Answer.AllEvidence())
			err = c.setSmallProof(proof)
		}
		if err != nil {
			return err
		}
	}
	if err := c.doubtSettings(failures[0]); err != nil || c.Proof == nil {
		return err
	}
	c.doubtAgents(found.Decisive.Checker.Evidence().Loops[c.property], evidence.Loops[c.property])
	return c.doubtLosses()
}

// setProof sets the proof that the report of a setting is.
func (c *comparison) setProof(r *Report, sys *model.System, f effort.Failure) {
	c.Proof = &Proof{Lowered: map[string]int{}, Flags: timeouts.Flags(sys), States: r.States, Assumptions: r.Assumptions, BrokenMoves: f.Moves}
	maps.Copy(c.Proof.Lowered, f.Lowered)
	c.Fixed.Caveats = slices.DeleteFunc(c.Fixed.Caveats, func(d Caveat) bool { return d.Kind == CaveatUnprovedLiveness && d.Property == c.property })
	if r.Halted > 0 {
		c.doubtFix(CaveatHalt, "", "an agent of the fixed twin halts, and nothing was explored from there", haltCure)
	}
}

// setSmallProof is setProof for a smaller setting. The report of the fixed twin gets the caveats that the property has there.
func (c *comparison) setSmallProof(proof *effort.Proof) error {
	small, err := c.fixed.reportOfAnswer(proof.Answer)
	if err != nil {
		return err
	}
	c.setProof(small, proof.System, proof.Failure)
	small.addCaveats(proof.System, proof.Answer.AllEvidence)
	for _, d := range small.Caveats {
		isKnown := slices.ContainsFunc(c.Fixed.Caveats, func(known Caveat) bool { return known.Kind == d.Kind && known.Property == d.Property })
		if d.Property != "" && d.Property == c.property && !isKnown {
			c.Fixed.addCaveat(d.Kind, d.Property, "%s%s", whereText(proof.Lowered), d.Text)
		}
	}
	return nil
}
