package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestEachSystemIsValid(t *testing.T) {
	for name, c := range cases() {
		if err := c.System.Check(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	for name, pair := range pairs() {
		if err := pair.Fixed.System.Check(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestEachTestHasTheResultOfARelease(t *testing.T) {
	rows, err := parseRows(released)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names() {
		if !slices.ContainsFunc(rows, func(r row) bool { return r.name == name }) {
			t.Errorf("releases.txt lacks %s", name)
		}
	}
}

func TestALostResultFailsTheCheck(t *testing.T) {
	proved := row{name: "a", seed: 3, passes: true, result: "holds      0.27"}
	sampled := row{name: "a", seed: 3, passes: true, result: "incomplete 1.01"}
	failed := row{name: "a", seed: 3}
	withoutColumns := row{name: "a", seed: 3, passes: true}
	whole := row{name: "a", seed: 3, passes: true, result: "whole      1.20"}
	smaller := row{name: "a", seed: 3, passes: true, result: "smaller    3.10"}
	wholeButRed := row{name: "a", seed: 3, result: "whole      1.20"}
	for _, c := range []struct {
		was, now row
		says     string
	}{
		{proved, proved, "<nil>"},
		{sampled, proved, "<nil>"},
		{proved, sampled, "-child a -seed 3"},
		{sampled, failed, "-child a -seed 3"},
		{failed, failed, "no passing run"},
		{withoutColumns, smaller, "<nil>"},
		{smaller, whole, "<nil>"},
		{whole, smaller, "-child a -seed 3"},
		{whole, wholeButRed, "-child a -seed 3"},
		{wholeButRed, wholeButRed, "<nil>"},
		{wholeButRed, smaller, "-child a -seed 3"},
	} {
		run := func(string, uint64) (row, error) { return c.now, nil }
		err := check(fmt.Sprintf("The method.\n\n%s\n", c.was), regexp.MustCompile(""), run)
		if !strings.Contains(fmt.Sprint(err), c.says) {
			t.Errorf("from %q to %q: the error is %v, want %s", c.was, c.now, err, c.says)
		}
	}
}

func TestTheSummaryHasALineForEachGroup(t *testing.T) {
	got := summary([]row{
		{name: "twins/a", seconds: 4},
		{name: "recall/x/a", passes: true, seconds: 1},
		{name: "recall/x/b", seconds: 2},
	})
	want := "recall/x          1 of 2 pass, in 3 CPU s\ntwins             0 of 1 pass, in 4 CPU s\n1 of 3 pass, in 7 CPU s"
	if got != want {
		t.Errorf("the summary is\n%s\nwant\n%s", got, want)
	}
}

func TestARowThatNeedsTheAllowanceIsKnown(t *testing.T) {
	for r, want := range map[row]bool{
		{name: "violated/a", passes: true, result: "violated   1.47  900 MB  rarity"}: true,
		{name: "violated/a", passes: true, result: "violated   0.54  400 MB  rarity"}: false,
		{name: "violated/a", result: "incomplete 3.01  675 MB"}:                       false,
		{name: "sample/a", passes: true, result: "incomplete 1.30  512 MB"}:           false,
		{name: "holds/sequencer", passes: true, result: "holds      1.90  512 MB"}:    false,
	} {
		if got := r.needsAllowance(1); got != want {
			t.Errorf("%v: %v, want %v", r, got, want)
		}
	}
}

func TestAsManySeedsMustPassAsInTheRecord(t *testing.T) {
	record := fmt.Sprintf("The method.\n\n%s\n%s\n%s\n", row{name: "a", passes: true}, row{name: "a", seed: 1, passes: true}, row{name: "a", seed: 2})
	for passes, isKept := range map[[3]bool]bool{{false, true, true}: true, {false, true, false}: false, {false, false, true}: false} {
		run := func(name string, seed uint64) (row, error) {
			return row{name: name, seed: seed, passes: passes[seed]}, nil
		}
		if err := check(record, regexp.MustCompile(""), run); (err == nil) != isKept {
			t.Errorf("if the seeds pass as in %v, the error is %v", passes, err)
		}
	}
}
