package gate

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"
)

// excuses has the failure texts that a file accepts, by the name of their test. Each text
// covers one failure.
type excuses map[string][]string

// wildcard stands for any part of a failure text.
const wildcard = "..."

// readExcuses returns the excuses of a file, which need not exist.
func readExcuses(t *testing.T, file string) excuses {
	if !exists(file) {
		return excuses{}
	}
	listed, err := parseExcuses(read(t, file))
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	return listed
}

// parseExcuses reads lines "NAME => REASON", each with its failure texts indented below it.
func parseExcuses(content string) (excuses, error) {
	listed := excuses{}
	var name, reason string
	for _, line := range lines(content) {
		if unicode.IsSpace(rune(line[0])) {
			if name == "" || strings.Trim(line, ". \t") == "" {
				return nil, fmt.Errorf("%q must follow a test, and quote its failure", line)
			}
			listed[name] = append(listed[name], oneLine(line))
			continue
		}
		name, reason, _ = strings.Cut(line, separator)
		if oneLine(reason) == "" {
			return nil, fmt.Errorf("%s has no reason", name)
		}
		if _, isListed := listed[name]; isListed {
			return nil, fmt.Errorf("%s is listed twice", name)
		}
		listed[name] = nil
	}
	for _, name := range slices.Sorted(maps.Keys(listed)) {
		if len(listed[name]) == 0 && !strings.Contains(name, " skip ") {
			return nil, fmt.Errorf("%s names no failure text: add it in an indented line", name)
		}
	}
	return listed, nil
}

// take removes the excuses whose names have a prefix, and returns them without it.
func (e excuses) take(prefix string) excuses {
	taken := excuses{}
	for name, texts := range e {
		if rest, ok := strings.CutPrefix(name, prefix); ok {
			taken[rest] = texts
			delete(e, name)
		}
	}
	return taken
}

// problems describes the failures that have no excuse, and the excuses that have no failure. It
// prints them as entries of their file, whose names begin with prefix.
func (e excuses) problems(file, prefix string, failures map[string][]string) (problems []string) {
	add := func(advice, heading string, texts []string) {
		entry := []string{prefix + heading}
		for _, text := range texts {
			entry = append(entry, abridged(text))
		}
		problems = append(problems, advice+":\n"+strings.Join(entry, "\n\t"))
	}
	needless := "no such failure occurs; remove it from " + file
	for _, name := range slices.Sorted(maps.Keys(failures)) {
		unexcused, unused := matchFailures(failures[name], e[name])
		if len(unexcused) > 0 {
			add("fix this failure, or add it to "+file+" with a reason", name+separator, unexcused)
		}
		if len(unused) > 0 {
			add(needless, name, unused)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(e)) {
		if failures[name] == nil {
			add(needless, name, e[name])
		}
	}
	return problems
}

// abridged replaces the end of a long text by a wildcard. Some failures quote a whole web page.
func abridged(text string) string {
	start := fmt.Sprintf("%.3000s", text)
	if start == text {
		return text
	}
	return start + wildcard
}

// matchFailures pairs each failure with the first unused text that covers it, and returns the rest.
func matchFailures(failures, texts []string) (unexcused, unused []string) {
	unused = slices.Clone(texts)
	for _, failure := range failures {
		i := slices.IndexFunc(unused, func(text string) bool { return covers(text, failure) })
		if i < 0 {
			unexcused = append(unexcused, failure)
			continue
		}
		unused = slices.Delete(unused, i, i+1)
	}
	return unexcused, unused
}

// quotedChoice matches a choice of two numbers, such as (5|6), in the result of regexp.QuoteMeta.
var quotedChoice = regexp.MustCompile(`\\\((\d+)\\\|(\d+)\\\)`)

// covers reports whether a text with wildcards and choices matches the whole of a failure.
func covers(text, failure string) bool {
	pattern := strings.ReplaceAll(regexp.QuoteMeta(text), regexp.QuoteMeta(wildcard), ".*")
	pattern = quotedChoice.ReplaceAllString(pattern, "($1|$2)")
	return regexp.MustCompile("^" + pattern + "$").MatchString(failure)
}

func TestAChoiceCoversOnlyItsNumbers(t *testing.T) {
	const text = "in ...jsonl:(5|6) <nil>"
	for failure, want := range map[string]bool{
		"in a.jsonl:5 <nil>":  true,
		"in a.jsonl:6 <nil>":  true,
		"in a.jsonl:7 <nil>":  false,
		"in a.jsonl:56 <nil>": false,
		"in a.jsonl:5":        false,
	} {
		if got := covers(text, failure); got != want {
			t.Errorf("%q covers %q: %t, want %t", text, failure, got, want)
		}
	}
}

func TestAnExcuseCoversOnlyItsText(t *testing.T) {
	const (
		log   = "=== RUN   T/a\n    a_test.go:1: holds, 5 states in 900ms\n"
		known = "    a_test.go:2: the label\n        b.go:7: is new\n"
		other = "    a_test.go:3: data is lost\n"
		end   = "--- FAIL: T/a (0.01s)\n"
	)
	excused := excuses{"T/a": {"the label ... is new"}}
	before := map[string]testRun{
		"T": {"pass", ""}, "T/a": {"pass", log}, "T/a/deep": {"pass", ""},
		"T/b": {"pass", log}, "T/long": {"skip", ""},
	}
	for _, c := range []struct{ name, test, action, output, want string }{
		{"only the excused failure", "T/a", "fail", log + known + end, ""},
		{"other numbers in a log", "T/a", "fail", strings.Replace(log, "900ms", "1.2s", 1) + known, ""},
		{"the gate's flag in a log", "T/a", "fail", log + "         -skip '^(U)$'\n" + known, ""},
		{"another failure", "T/a", "fail", log + other, "pkg T/a => \n\tdata is lost"},
		{"a second failure", "T/a", "fail", log + known + other, "T/a => \n\tdata is lost"},
		{"the failure twice", "T/a", "fail", known + known, "T/a => \n\tthe label b.go:7: is new"},
		{"a longer text", "T/a", "fail", known + "        and wrong\n", "is new and wrong"},
		{"a log from another line", "T/a", "fail", strings.Replace(log, ":1:", ":9:", 1) + known, "holds"},
		{"a long failure", "T/a", "fail", known + strings.Repeat("x", 4000), "x" + wildcard},
		{"a panic", "T/a", "fail", known + end + "panic: nil\n\ta.go:4\n", "\tpanic: nil a.go:4"},
		{"an exit", "T/a", "output", known, "(does not end)"},
		{"a skip", "T/a", "skip", known, "(is skipped)"},
		{"the parent", "T", "fail", other, "T => \n\tdata is lost"},
		{"a subtest", "T/a/deep", "fail", known, "T/a/deep => \n\tthe label"},
		{"a silent subtest", "T/a/deep", "fail", "", "(fails without a new message)"},
		{"a missing subtest", "T/a/deep", "", "", "(does not run)"},
		{"a new subtest", "T/a/new", "fail", other, "T/a/new => \n\tdata is lost"},
		{"a subtest that was skipped", "T/long", "fail", other, "T/long => \n\tdata is lost"},
		{"a sibling with the same verdicts", "T/b", "fail", log + other, "T/b => \n\tdata is lost"},
		{"a needless excuse", "T/a", "pass", log, "remove it from verdicts.txt:\npkg T/a"},
		{"a needless text", "T/a", "fail", other, "remove it from verdicts.txt:\npkg T/a"},
	} {
		today := maps.Clone(before)
		today["T"] = testRun{"fail", ""}
		today["T/a"] = testRun{"fail", log + known + end}
		today[c.test] = testRun{c.action, c.output}
		failures := comparison{before, today}.failures()
		got := strings.Join(excused.problems("verdicts.txt", "pkg ", failures), "\n")
		isFalseAlarm := c.want == "" && got != ""
		if isFalseAlarm || !strings.Contains(got, c.want) {
			t.Errorf("%s: the problems are %q, want %q", c.name, got, c.want)
		}
	}
}

func TestParseExcuses(t *testing.T) {
	got, err := parseExcuses("p T => why\n\tone  => two\n  three\n\np skip U => why\n")
	check(t, err)
	want := excuses{"p T": {"one => two", "three"}, "p skip U": nil}
	if !maps.EqualFunc(got, want, slices.Equal) {
		t.Errorf("the excuses are %q, want %q", got, want)
	}
	for content, want := range map[string]string{
		"p T => why":                       "names no failure text",
		"p T => why\n\t... ...":            "quote its failure",
		"\ttext":                           "must follow a test",
		"p T => \n\ttext":                  "has no reason",
		"p T => why\n\ta\np T => why\n\tb": "listed twice",
	} {
		_, err := parseExcuses(content)
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: the error is %v, want %q", content, err, want)
		}
	}
}

// A mistake in a file must not wait for make released.
func TestExcusesOfReleasesAreValid(t *testing.T) {
	for _, file := range matches(t, releases, "*/verdicts.txt") {
		readExcuses(t, file)
	}
}
