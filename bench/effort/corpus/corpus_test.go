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
	for _, c := range []struct {
		was, now row
		says     string
	}{
		{proved, proved, "<nil>"},
		{sampled, proved, "<nil>"},
		{proved, sampled, "-child a -seed 3"},
		{sampled, failed, "-child a -seed 3"},
		{failed, failed, "no passing run"},
	} {
		run := func(string, uint64) (row, error) { return c.now, nil }
		err := check(fmt.Sprintf("The method.\n\n%s\n", c.was), regexp.MustCompile(""), run)
		if !strings.Contains(fmt.Sprint(err), c.says) {
			t.Errorf("from %q to %q: the error is %v, want %s", c.was, c.now, err, c.says)
		}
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
