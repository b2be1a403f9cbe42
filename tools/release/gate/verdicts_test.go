package gate

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// changedVerdicts returns today's runs of the tests that have passed before, and no longer do. A test
// that logs the same verdicts as before is not among them: it fails at a wording or a count. Nor is
// one whose subtests tell what has changed.
func changedVerdicts(before, today map[string]testRun) map[string]testRun {
	var lost []string
	for name, old := range before {
		if old.action == "pass" && today[name].action != "pass" {
			lost = append(lost, name)
		}
	}
	changed := map[string]testRun{}
	for _, name := range lost {
		verdicts := verdictsIn(before[name].output)
		isSame := today[name].action == "fail" && len(verdicts) > 0 && slices.Equal(verdicts, verdictsIn(today[name].output))
		isParent := slices.ContainsFunc(lost, func(other string) bool { return strings.HasPrefix(other, name+"/") })
		if !isSame && !isParent {
			changed[name] = today[name]
		}
	}
	return changed
}

// loggedVerdict matches what the tests in service/internal/testonly/cases log for each search.
var loggedVerdict = regexp.MustCompile(`\.go:\d+: ((?:holds|incomplete), |violates ".*?": )`)

func verdictsIn(output string) (verdicts []string) {
	for _, match := range loggedVerdict.FindAllStringSubmatch(output, -1) {
		verdicts = append(verdicts, match[1])
	}
	return verdicts
}

// unexplained describes the changed tests that have no reason, and the reasons that have no such test.
func unexplained(changed map[string]testRun, reasons facts) (problems []string) {
	for _, name := range slices.Sorted(maps.Keys(changed)) {
		if reasons[name] == "" {
			problems = append(problems, fmt.Sprintf("%s no longer passes: fix that, or give the reason in verdicts.txt\n%s", name, changed[name].output))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(reasons)) {
		if _, isChanged := changed[name]; !isChanged {
			problems = append(problems, name+" has not changed: remove it from verdicts.txt")
		}
	}
	return problems
}

func TestChangedVerdicts(t *testing.T) {
	const holds, violated = "a_test.go:1: holds, 5 states", `a_test.go:1: violates "once": twice`
	before, today := map[string]testRun{}, map[string]testRun{}
	for name, runs := range map[string][2]testRun{
		"Same":           {{"pass", ""}, {"pass", ""}},
		"NeverPassed":    {{"fail", ""}, {"fail", ""}},
		"Reworded":       {{"pass", holds}, {"fail", "a_test.go:1: holds, 7 states"}},
		"Violated":       {{"pass", holds}, {"fail", violated}},
		"OtherProperty":  {{"pass", violated}, {"fail", `a_test.go:1: violates "paid": no`}},
		"Refused":        {{"pass", holds}, {"fail", "the service dials"}},
		"Silent":         {{"pass", ""}, {"fail", ""}},
		"Skipped":        {{"pass", ""}, {"skip", ""}},
		"Parent":         {{"pass", ""}, {"fail", ""}},
		"Parent/changed": {{"pass", ""}, {"fail", ""}},
		"Parent/not_run": {{"pass", ""}, {}},
	} {
		before[name] = runs[0]
		today[name] = runs[1]
	}
	got := slices.Sorted(maps.Keys(changedVerdicts(before, today)))
	want := []string{"OtherProperty", "Parent/changed", "Parent/not_run", "Refused", "Silent", "Skipped", "Violated"}
	if !slices.Equal(got, want) {
		t.Errorf("the changed tests are %q, want %q", got, want)
	}
}

func TestUnexplained(t *testing.T) {
	changed := map[string]testRun{"Listed": {}, "NoReason": {}, "Unlisted": {}}
	var got []string
	for _, problem := range unexplained(changed, facts{"Listed": "corrected", "NoReason": "", "Needless": "corrected"}) {
		got = append(got, strings.Fields(problem)[0])
	}
	if want := []string{"NoReason", "Unlisted", "Needless"}; !slices.Equal(got, want) {
		t.Errorf("the problems are about %q, want %q", got, want)
	}
}
