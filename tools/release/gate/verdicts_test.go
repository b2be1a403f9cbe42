package gate

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// comparison has the runs of some tests with their release, and with the checkout.
type comparison struct{ before, today map[string]testRun }

// failures returns the failure texts of each test that has passed before, and no longer does.
func (c comparison) failures() map[string][]string {
	all := map[string]testRun{}
	maps.Copy(all, c.before)
	maps.Copy(all, c.today)
	found := map[string][]string{}
	for name := range all {
		if !c.isLost(name) {
			continue
		}
		if texts := c.failureTexts(name); len(texts) > 0 {
			found[name] = texts
		}
	}
	return found
}

// functionOf returns the name of the test function to which a test or subtest belongs.
func functionOf(test string) string {
	function, _, _ := strings.Cut(test, "/")
	return function
}

// isLost reports whether a test no longer passes. A subtest that is new or was skipped is lost if
// it fails in a test function that has passed.
func (c comparison) isLost(name string) bool {
	action := c.today[name].action
	if c.before[name].action == "pass" {
		return action != "pass"
	}
	fails := !slices.Contains([]string{"", "pass", "skip"}, action)
	return fails && c.before[functionOf(name)].action == "pass"
}

// failureTexts returns the failures of a lost test, without those of its subtests.
func (c comparison) failureTexts(name string) []string {
	texts := newMessages(c.before[name].output, c.today[name].output)
	switch c.today[name].action {
	case "fail":
		if len(texts) == 0 && !c.hasFailingSubtest(name) {
			return []string{"(fails without a new message)"}
		}
		return texts
	case "skip":
		return append(texts, "(is skipped)")
	case "":
		return []string{"(does not run)"}
	default:
		return append(texts, "(does not end)")
	}
}

func (c comparison) hasFailingSubtest(name string) bool {
	for other, run := range c.today {
		if strings.HasPrefix(other, name+"/") && run.action == "fail" {
			return true
		}
	}
	return false
}

var (
	statusLine = regexp.MustCompile(`^(?:=== [A-Z]+|--- [A-Z]+:) `)
	position   = regexp.MustCompile(`^ *\S+\.go:\d+: ?`)
	number     = regexp.MustCompile(`\d[\d.,]*(?:[nµm]?s\b)?`)

	// skipFlag matches the gate's own flag in a command that caulk prints. It differs between runs.
	skipFlag = regexp.MustCompile(` -skip '[^']*'`)
)

// newMessages returns the messages that only today's output of a test has. The output of go test
// does not tell an error from a log, so each of them counts as a failure. A message is not new if
// the same line of code has logged it before, perhaps with other numbers.
func newMessages(before, today string) (texts []string) {
	key := func(message string) string {
		return position.FindString(message) + number.ReplaceAllString(message, "0")
	}
	logged := map[string]int{}
	for _, message := range messagesIn(before) {
		logged[key(message)]++
	}
	for _, message := range messagesIn(today) {
		if logged[key(message)] > 0 {
			logged[key(message)]--
			continue
		}
		texts = append(texts, position.ReplaceAllString(message, ""))
	}
	return texts
}

// messagesIn splits the output of a test into one line for each call of Log or Error. Other output
// between such calls, such as a panic, is a message of its own.
func messagesIn(output string) (messages []string) {
	const continuation = "        " // package testing indents the further lines of a call
	inOtherOutput := false
	for _, line := range slices.DeleteFunc(lines(output), statusLine.MatchString) {
		isIndented := strings.HasPrefix(line, continuation) && len(messages) > 0
		isCall := position.MatchString(line)
		isMoreOutput := inOtherOutput && !isCall
		if isIndented || isMoreOutput {
			messages[len(messages)-1] += " " + line
			continue
		}
		messages = append(messages, line)
		inOtherOutput = !isCall
	}
	for i, message := range messages {
		messages[i] = oneLine(skipFlag.ReplaceAllString(message, ""))
	}
	return messages
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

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
	got := slices.Sorted(maps.Keys(comparison{before, today}.failures()))
	want := []string{"OtherProperty", "Parent/changed", "Parent/not_run", "Refused", "Reworded", "Silent", "Skipped", "Violated"}
	if !slices.Equal(got, want) {
		t.Errorf("the changed tests are %q, want %q", got, want)
	}
}
