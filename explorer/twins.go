package explorer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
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

	// Proof is nil if the fixed twin is violated, or was proved in no setting in which the broken twin fails.
	Proof *Proof `json:"proof"`
}

// Proof is a setting in which the fixed twin satisfies the property that the broken twin violates there.
type Proof struct {
	Lowered     map[string]int `json:"lowered"` // as in a SmallerSetting; empty for the whole setting
	Flags       []string       `json:"flags"`   // of the command line, for the fixed twin
	States      int64          `json:"states"`
	Assumptions []string       `json:"assumptions,omitempty"`
	BrokenMoves int            `json:"broken_moves"` // the length of a path to the violation of the broken twin; it need not be the shortest

	// Caveats names what else than a fix can have removed the violation: another setting, or a halt. Its wording can change.
	Caveats []string `json:"caveats,omitempty"`
}

// ExploreTwins answers whether a bug is fixed. It looks for a violation of the broken twin, and for small settings in which the same property
// is still violated. It searches the fixed twin completely for this property in the smallest of them, and then in larger ones. With the rest of
// the work, it searches the fixed twin's whole setting, for all properties.
//
// Each twin gets the effort of the options, which must be at least 1. Options.Algorithm is not used. The errors are those of Explore. It is
// also an error if the fixed twin lacks the violated property.
func ExploreTwins(ctx context.Context, broken, fixed Twin, o Options) (*TwinsReport, error) {
	return exploreTwins(ctx, broken, fixed, o.withDefaults(), effort.Unit*search.Work(o.Effort))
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
	name := r.Broken.Violation.Property
	if name == noPanic {
		name = ""
	} else if !slices.ContainsFunc(ofFixed.question.Properties, func(p model.Property) bool { return p.Name == name }) {
		return nil, fmt.Errorf("the fixed twin has no property %q, which the broken twin violates: give both the same properties", name)
	}
	rest := ofBroken.question
	rest.Work = max(work-found.Spent, work/4)
	failures, err := effort.Descend(rest, ofFixed.question, found, name)
	if err != nil {
		return nil, err
	}
	ofFixed.begin()
	if err := ofFixed.searchFixed(r, failures, name); err != nil {
		return r, err
	}
	if r.Proof != nil {
		r.Proof.Caveats = append(r.Proof.Caveats, differences(broken, fixed)...)
	}
	return r, nil
}

// differences returns a caveat if the twins have other sizes, starts, networks or faults.
func differences(broken, fixed Twin) []string {
	before, after := broken.setting(), fixed.setting()
	if before == after {
		return nil
	}
	return []string{fmt.Sprintf("the settings differ: the broken twin has %s, and the fixed twin has %s", before, after)}
}

// setting returns the flags of a twin, without those that can choose the fix: its name, and the parameters that are no sizes.
func (t Twin) setting() string {
	s := trace.SettingOf(&t.System)
	sizes := map[string]int{}
	if t.Algorithm != nil {
		for _, p := range t.Algorithm.Params {
			if p.IsSize {
				sizes[p.Name] = s.Params[p.Name]
			}
		}
	}
	s.Params = sizes
	return strings.Join(s.Flags()[2:], " ") // the first two are --algo and its value
}

// proofOf returns the proof that a report is.
func proofOf(r *Report, sys *model.System, lowered map[string]int, brokenMoves int) *Proof {
	p := &Proof{Lowered: lowered, Flags: timeouts.Flags(sys), States: r.States, Assumptions: r.Assumptions, BrokenMoves: brokenMoves}
	if r.Halted > 0 {
		p.Caveats = []string{"an agent of the fixed twin halts, and nothing was explored from there"}
	}
	return p
}

// searchFixed adds the results for the fixed twin.
func (x *spender) searchFixed(r *TwinsReport, failures []effort.Failure, name string) error {
	q := x.question
	q.Work = x.work * 2 / 3
	proof, doubts, err := effort.Prove(q, failures, name)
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
	r.Fixed, err = x.report(whole)
	if err != nil || r.Fixed.Verdict == Violated {
		return err
	}
	holds := func(p PropertyReport) bool { return p.Name == name && p.Verdict == Holds }
	isProvedWhole := r.Fixed.Verdict == Holds || r.Fixed.Unexercised == nil && slices.ContainsFunc(r.Fixed.Properties, holds)
	switch {
	case isProvedWhole && len(failures[0].Lowered) == 0:
		r.Proof = proofOf(r.Fixed, x.sys, map[string]int{}, failures[0].Moves)
	case proof != nil:
		small, err := x.reportOf(cmp.Or(proof.Answer.Decisive, proof.Answer.OnSet))
		if err != nil {
			return err
		}
		r.Proof = proofOf(small, proof.System, proof.Lowered, proof.Moves)
	}
	return nil
}
