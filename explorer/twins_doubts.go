package explorer

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// This file finds what else than a fix can have removed a violation.

// doubtFix adds a caveat to the report of the fixed twin. If there is a proof, the twin then only may be fixed.
func (r *TwinsReport) doubtFix(kind CaveatKind, property, cause, cure string) {
	isSame := func(c Caveat) bool { return c.Kind == kind && c.Property == property }
	r.Fixed.Caveats = slices.DeleteFunc(r.Fixed.Caveats, isSame)
	r.Fixed.addCaveat(kind, property, "%s: %s", cause, cure)
	if r.Proof != nil {
		r.Proof.Caveats = append(r.Proof.Caveats, cause)
	}
}

// doubtDifferences adds the caveat for the clauses that say how the settings of the twins differ, if there are any.
func (r *TwinsReport) doubtDifferences(differences []string) {
	if len(differences) > 0 {
		r.doubtFix(CaveatOtherSetting, "", "the settings differ: "+strings.Join(differences, "; "), "give both twins the same setting")
	}
}

// excuseIdleFix lets a fixed twin hold, with a caveat, if it is untested only because no message changes anything. Its broken twin
// has shown that the test can fail, and a fix can consist of rejecting a message.
func (r *Report) excuseIdleFix() {
	isOpen := func(p PropertyReport) bool { return p.Verdict != Holds }
	preventsOnlySome := slices.ContainsFunc(r.Caveats, func(c Caveat) bool { return c.Kind == CaveatPreventedFault })
	isExercised := len(r.Unexercised) == 0 || preventsOnlySome
	if r.Verdict == Untested && isExercised && len(r.Properties) > 0 && !slices.ContainsFunc(r.Properties, isOpen) {
		r.Verdict = Holds
		r.addCaveat(CaveatIdleMessages, "", "%s: %s", idleText, idleCure)
	}
}

// doubtSettings compares the settings of the twins: the whole ones, and those of the proof.
func (c *comparison) doubtSettings(failure effort.Failure) error {
	differences := c.differencesIn(nil)
	if differences == nil && c.Proof != nil {
		differences = c.differencesIn(c.Proof.Lowered)
	}
	broken, fixed, ok := c.twinsIn(failure.Lowered)
	if !ok { // the fixed twin refuses the smaller size in which the broken twin fails
		c.doubtDifferences(differences)
		return nil
	}
	passes := func(sys *model.System) (bool, error) {
		return effort.Passes(c.broken.question, sys, failure, c.property)
	}
	return c.doubtPair(differences, newPair(broken.System, fixed.System, c.property, passes))
}

// twinsIn returns the twins in a setting. They can be made in every one in which both were searched.
func (c *comparison) twinsIn(setting smaller.Setting) (broken, fixed Twin, ok bool) {
	before, errBroken := c.broken.question.Space.System(setting)
	after, errFixed := c.fixed.question.Space.System(setting)
	return Twin{before, c.broken.opts.Algorithm}, Twin{after, c.fixed.opts.Algorithm}, errBroken == nil && errFixed == nil
}

// differencesIn is differencesOf for the twins in a setting.
func (c *comparison) differencesIn(setting smaller.Setting) []string {
	broken, fixed, ok := c.twinsIn(setting)
	if !ok {
		return nil
	}
	return differencesOf(broken, fixed, c.property)
}

// differencesOf returns a clause for each part of a setting that is not the same for both twins.
func differencesOf(brokenTwin, fixedTwin Twin, property string) (differences []string) {
	broken, fixed := &brokenTwin.System, &fixedTwin.System
	before, after := partsOf(broken, brokenTwin.Algorithm, property), partsOf(fixed, fixedTwin.Algorithm, property)
	for i := range before {
		if before[i] != after[i] {
			differences = append(differences, fmt.Sprintf("the broken twin has %s, and the fixed twin has %s", before[i], after[i]))
		}
	}
	isComparable := hasSameTypes(broken, fixed) || broken.Snapshot == nil || fixed.Snapshot == nil
	if isComparable && !reflect.DeepEqual(broken.Snapshot, fixed.Snapshot) {
		differences = append(differences, "they begin in different snapshots")
	}
	return differences
}

// partsOf describes the parts of a setting, for a property. It leaves out what can choose the fix: the name of the algorithm, and
// the parameters that are no sizes. The algorithm can be nil.
func partsOf(sys *model.System, algorithm *model.Algorithm, property string) []string {
	s := trace.SettingOf(sys)
	sizes := map[string]int{}
	if algorithm != nil {
		for _, p := range algorithm.Params {
			if p.IsSize {
				sizes[p.Name] = s.Params[p.Name]
			}
		}
	}
	s.Params = sizes
	var starts, cuts, assumptions []string
	for _, other := range s.OtherStarts {
		starts = append(starts, strings.Join(printable.Assignments(other), " "))
	}
	for _, cut := range sys.AllCuts() {
		cuts = append(cuts, cut.String())
	}
	for _, a := range sys.Assumptions {
		assumptions = append(assumptions, a.Name)
	}
	for _, p := range sys.Properties {
		if p.Name == property && p.Stop != nil && p.Stop.Name != "" {
			assumptions = append(assumptions, p.Stop.Name)
		}
	}
	fairness := map[string]int{}
	for _, f := range sys.Fairness {
		fairness[map[bool]string{false: "weak", true: "strong"}[f.Strong]]++
	}
	return []string{
		strings.Join(s.Flags()[2:], " "), // the first two are --algo and its value
		setText("other starts", starts), setText("cuts", cuts), setText("assumptions", assumptions),
		setText("rules of fairness", printable.Assignments(fairness)),
		"a drift of " + strconv.Itoa(sys.Drift),
	}
}

// setText describes some names, whatever their order.
func setText(what string, names []string) string {
	if len(names) == 0 {
		return "no " + what
	}
	slices.Sort(names)
	return fmt.Sprintf("the %s %q", what, slices.Compact(names))
}

// doubtLosses adds the caveats for what the broken twin does in the setting of the proof, and the fixed twin does not.
func (c *comparison) doubtLosses() error {
	lost, err := effort.FindLosses(c.broken.question, c.fixed.question, c.Proof.Lowered)
	if err != nil {
		return err
	}
	where := whereText(c.Proof.Lowered)
	for _, name := range lost.Sometimes {
		i := slices.IndexFunc(c.Fixed.Properties, func(p PropertyReport) bool { return p.Name == name })
		switch {
		case i < 0: // it can describe the bug, or a state that the fix has removed
			c.Fixed.addCaveat(CaveatUnreached, name, "only the broken twin has the property %q: give both twins the same properties", name)
		case len(c.Proof.Lowered) > 0 || c.Fixed.Properties[i].Witness == nil:
			c.doubtFix(CaveatUnreached, name, fmt.Sprintf("%sonly the broken twin reaches %q", where, name), "check that the fix still does its work, or give it a larger setting")
		}
	}
	if len(lost.Activities) == 0 {
		return nil
	}
	sys, err := c.broken.question.Space.System(c.Proof.Lowered)
	if err != nil {
		return err
	}
	c.Fixed.addCaveat(CaveatLostActivity, "", "%sonly the broken twin has %s: check that the fix still does its work", where, activitiesText(&sys, lost.Activities))
	return nil
}

// whereText returns the beginning of a sentence about a setting, which is empty for the whole one.
func whereText(lowered smaller.Setting) string {
	if len(lowered) == 0 {
		return ""
	}
	return "with " + lowered.String() + ", "
}

// activitiesText names the first of some activities.
func activitiesText(sys *model.System, activities []search.Activity) string {
	const mostNamed = 4
	var texts []string
	for _, a := range activities[:min(len(activities), mostNamed)] {
		if a.Action != "" {
			texts = append(texts, fmt.Sprintf("the action %q of %s", a.Action, sys.NameOf(a.Agent)))
		} else {
			texts = append(texts, fmt.Sprintf("a message %q from %s to %s", a.Kind, sys.NameOf(a.Agent), sys.NameOf(a.To)))
		}
	}
	if more := len(activities) - mostNamed; more > 0 {
		texts = append(texts, strconv.Itoa(more)+" more")
	}
	return printable.Enumerate(texts, "and")
}

// doubtAgents adds a caveat if the property loops over agents of the broken twin, but not over these agents of the fixed twin. before
// and after are the names of the types over which it loops.
func (c *comparison) doubtAgents(before, after []string) {
	lost := map[string]bool{}
	for i := range min(len(c.broken.sys.Agents), len(c.fixed.sys.Agents)) {
		was, is := c.broken.sys.Agents[i].StateType().String(), c.fixed.sys.Agents[i].StateType().String()
		if slices.Contains(before, was) && !slices.Contains(after, is) {
			lost[c.fixed.sys.NameOf(model.ID(i+1))] = true
		}
	}
	if len(lost) > 0 {
		c.Fixed.addCaveat(CaveatLostAgents, c.property, "%q looks at %s only in the broken twin: if the fix has another type of state, let the property loop over that",
			c.property, printable.Enumerate(slices.Sorted(maps.Keys(lost)), "and"))
	}
}
