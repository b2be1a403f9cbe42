package caveats_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/pass"
	"github.com/caulk-go/caulk/internal/show/caveats"
)

func matches(t *testing.T, file, pattern string) [][]string {
	t.Helper()
	text, err := os.ReadFile("../../../" + file)
	if err != nil {
		t.Fatal(err)
	}
	return regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1)
}

func TestKindsAgreeWithTheConstantsAndTheManual(t *testing.T) {
	var constants, headings []explorer.CaveatKind
	for _, m := range matches(t, "explorer/caveat.go", `(Caveat\w+) +CaveatKind = "(.*?)"`) {
		kind := explorer.CaveatKind(m[2])
		if kind != explorer.CaveatUntested { // no report has it
			constants = append(constants, kind)
		}
		if got := (pass.Objections{Caveats: []explorer.Caveat{{Kind: kind}, {Kind: kind}}}).AcceptInGo(); got != "[]explorer.Caveat{{Kind: explorer."+m[1]+"}}" {
			t.Errorf("%s is accepted by %s", m[1], got)
		}
	}
	for _, m := range matches(t, "docs/reference/caveats.md", "(?m)^### `([a-z-]+)`") {
		headings = append(headings, explorer.CaveatKind(m[1]))
	}
	if !slices.Equal(constants, caveats.Kinds()) || !slices.Equal(headings, caveats.Kinds()) {
		t.Errorf("the kinds are %q, the constants %q, and the headings of the manual %q", caveats.Kinds(), constants, headings)
	}
}

func TestNothingIsSaidTwice(t *testing.T) {
	r := &explorer.Report{
		Verdict:     explorer.Incomplete,
		Caveats:     []explorer.Caveat{{Text: "no crash: add agents", Unexercised: "no crash"}, {Text: "a part checks nothing"}},
		Unexercised: []string{"no crash", "no move"},
		Assumptions: []string{"a part checks nothing", "clocks do not drift"},
		Properties:  []explorer.PropertyReport{{Name: "idle", Tested: 1, WhyUntested: "nothing changes"}, {Name: "never"}},
	}
	if got := caveats.Untested(r) + caveats.Assuming(r); got != "never: never tested; no move, assuming that clocks do not drift" {
		t.Errorf("the rest is %q", got)
	}
	if !strings.Contains(r.WhyUntested(), "nothing changes") {
		t.Error("the report has changed")
	}
}

func TestALineStaysOneLine(t *testing.T) {
	lines := caveats.Lines([]explorer.Caveat{{Kind: explorer.CaveatHalt, Text: "a\nb\x1b"}})
	if len(lines) != 1 || strings.ContainsAny(lines[0], "\n\x1b") {
		t.Errorf("the lines are %q", lines)
	}
}

func TestAcceptNamesOneTimer(t *testing.T) {
	retry, forget := explorer.Caveat{Kind: explorer.CaveatIdleTimer, Timer: "retry"}, explorer.Caveat{Kind: explorer.CaveatIdleTimer, Timer: "forget"}
	for _, accepted := range []explorer.Caveat{retry, {Kind: explorer.CaveatIdleTimer, Property: "retry"}} {
		if got := (pass.Objections{Caveats: caveats.Unaccepted([]explorer.Caveat{retry, forget}, []explorer.Caveat{accepted})}).AcceptInGo(); got != `[]explorer.Caveat{{Kind: explorer.CaveatIdleTimer, Timer: "forget"}}` {
			t.Errorf("%+v leaves %s", accepted, got)
		}
	}
}
