package gotest_test

import (
	"bytes"
	"go/format"
	"regexp"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/harness/gotest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

func file(tests ...gotest.Test) gotest.File {
	return gotest.File{Package: "x_test", Algorithms: "x.All()", Import: "example.org/x", Tests: tests}
}

func source(t *testing.T, f gotest.File) string {
	t.Helper()
	text, err := f.Source()
	if err != nil {
		t.Fatal(err)
	}
	if formatted, err := format.Source(text); err != nil || !bytes.Equal(formatted, text) {
		t.Errorf("it is no formatted Go: %v\n%s", err, text)
	}
	return string(text)
}

func TestSourceSaysTheWholeSetting(t *testing.T) {
	text := source(t, file(gotest.Test{Subject: "no two lead", Reason: "both lead", Command: "caulk explore", Path: trace.Path{
		Setting: &trace.Setting{
			Algo: "x-y", Agents: 4, Params: map[string]int{"b": 2, "a": -1}, Starts: map[model.ID]string{2: "`\"", 1: ""},
			Network: "fifo", Lossy: true, Wipe: []model.ID{1, 2}, Restart: []model.ID{3}, Crash: []model.ID{4},
			Budgets: map[string]int{"wipes": 1},
		},
		Property: "no two lead", LoopFrom: new(1),
		Steps: []trace.Step{{Label: "a", State: "S"}, {Label: "b", Body: `{"x"}`}},
	}}))
	for _, line := range []string{
		`func TestXYNoTwoLead_3e7d6fc2(t *testing.T) {`, `scenario.Replay(t, x.All(), ` + "`\n{", `"algo":"x-y","agents":4,"params":{"a":-1,"b":2}`,
		`"starts":{"1":"","2":"\u0060\""}`, `"budgets":{"wipes":1},"property":"no two lead","loop_from":1`, `"label":"b"`,
	} {
		if !strings.Contains(text, line) {
			t.Errorf("there is no %s in\n%s", line, text)
		}
	}
}

// Names and texts cannot end a comment or a string, and functions have different names.
func TestSourceOfOddNames(t *testing.T) {
	odd := gotest.Test{Subject: "\n}*/ é!", Reason: "one\nfunc two() {}", Command: "a\rb", Path: trace.Path{
		Setting: &trace.Setting{Algo: "9 \"lives\"\n", Agents: 1},
		Steps:   []trace.Step{{Label: "\"\n", State: "x\ny"}},
	}}
	other := odd
	other.Path.Steps = nil
	text := source(t, file(odd, other, odd))
	names := regexp.MustCompile(`func Test9LivesÉ_\w+\(`).FindAllString(text, -1)
	if len(names) != 2 || names[0] == names[1] || !strings.Contains(text, `"label":"\"\n"`) {
		t.Errorf("the functions are %q in\n%s", names, text)
	}
	if strings.Contains(text, "func two") || strings.Contains(text, "caulk/model") {
		t.Errorf("what does not belong is in\n%s", text)
	}
}

func TestSourceOfWhatIsNotGo(t *testing.T) {
	for name, change := range map[string]func(f *gotest.File){
		"package":         func(f *gotest.File) { f.Package = "func" },
		"no package":      func(f *gotest.File) { f.Package = "" },
		"name of package": func(f *gotest.File) { f.Import = "a b=example.org/x" },
	} {
		f := file()
		change(&f)
		if text, err := f.Source(); err == nil {
			t.Errorf("%s: it is accepted:\n%s", name, text)
		}
	}
}

func TestOfCaseFindsThePackageOfTheFunction(t *testing.T) {
	f, err := gotest.OfCase("example.org/x.TestOfCaseFindsThePackageOfTheFunction/a_case")
	if err != nil || f.Package != "gotest_test" || f.Function != t.Name() {
		t.Errorf("the file is %+v, and the error %v", f, err)
	}
	if _, err := gotest.OfCase("example.org/x.TestOther/a_case"); err == nil {
		t.Error("a function that does not exist has a file")
	}
}
