package twins

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// comparison collects what else than a fix can have removed a violation.
type comparison struct {
	decision verdict.Decision // about the fixed twin
	proof    *Proof           // or nil
	caveats  []verdict.Caveat
}

// add adds a caveat that a real fix can cause, too.
func (found *comparison) add(kind verdict.Kind, property, format string, args ...any) {
	found.caveats = append(found.caveats, verdict.Caveat{Kind: kind, Property: property, Text: fmt.Sprintf(format, args...)})
}

// addCause adds a caveat with which the twin only may be fixed.
func (found *comparison) addCause(kind verdict.Kind, property, cause, cure string) {
	found.add(kind, property, "%s: %s", cause, cure)
	if found.proof != nil {
		found.proof.Causes = append(found.proof.Causes, cause)
	}
}

// addDifferences adds the caveat for the clauses that say how the settings of the twins differ, if there are any.
func (found *comparison) addDifferences(differences []string) {
	if len(differences) > 0 {
		found.addCause(verdict.OtherSetting, "", "the settings differ: "+strings.Join(differences, "; "), "give both twins the same setting")
	}
}

// CheckUnprovable is CheckFix for a broken twin that violates a property only as plain Go. passes reports whether a variant of the broken
// twin lacks the violation on its path.
func CheckUnprovable(x *effort.Session, broken, fixed Twin, property string, passes func(*model.System) bool) (*effort.Answer, error) {
	fixed.IsFix, fixed.Aim, fixed.Limit = true, effort.AtNoViolation, fixed.Work
	answer, err := x.Answer(fixed.Question)
	if err != nil || answer.Findings.IsViolated() {
		return answer, err
	}
	c := &check{broken: broken, fixed: fixed, property: property}
	found := &comparison{decision: verdict.Decide(fixed.System, fixed.Properties, answer.Findings)}
	neverFails := func(sys *model.System) (bool, error) { return passes(sys), nil }
	err = found.compare(c.differencesIn(nil), newPair(*broken.System, *fixed.System, property, neverFails))
	answer.Findings.Caveats = found.caveats
	return answer, err
}

// compareSettings compares the settings of the twins: the whole ones, and those of the proof.
func (c *check) compareSettings(t *effort.Turn, found *comparison) error {
	differences := c.differencesIn(nil)
	if differences == nil && found.proof != nil && found.proof.Smaller != nil {
		differences = c.differencesIn(found.proof.Smaller.Lowered)
	}
	first := c.failures[0]
	broken, fixed, ok := c.twinsIn(first.lowered)
	if !ok { // the fixed twin refuses the smaller size in which the broken twin fails
		found.addDifferences(differences)
		return nil
	}
	// A variant passes if the path is impossible or does no harm. One that cannot be searched does not.
	passes := func(variant *model.System) (bool, error) {
		s, err := t.Follow(variant, c.checkedIn(c.broken), first.script)
		_, hasFailed := c.failureIn(s, first.lowered)
		return err == nil && !hasFailed, hang(err)
	}
	return found.compare(differences, newPair(broken, fixed, c.property, passes))
}

// twinsIn returns the twins in a setting. They can be made in every one in which both were searched.
func (c *check) twinsIn(setting smaller.Setting) (broken, fixed model.System, ok bool) {
	broken, errBroken := c.broken.Space.System(setting)
	fixed, errFixed := c.fixed.Space.System(setting)
	return broken, fixed, errBroken == nil && errFixed == nil
}

// differencesIn returns a clause for each part of a setting that is not the same for both twins.
func (c *check) differencesIn(setting smaller.Setting) (differences []string) {
	broken, fixed, ok := c.twinsIn(setting)
	if !ok {
		return nil
	}
	before, after := partsOf(&broken, c.broken.Algorithm, c.property), partsOf(&fixed, c.fixed.Algorithm, c.property)
	for i := range before {
		if before[i] != after[i] {
			differences = append(differences, fmt.Sprintf("the broken twin has %s, and the fixed twin has %s", before[i], after[i]))
		}
	}
	isComparable := hasSameTypes(&broken, &fixed) || broken.Snapshot == nil || fixed.Snapshot == nil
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
