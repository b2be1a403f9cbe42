package main

import (
	"os"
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
	text, err := os.ReadFile("releases.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names() {
		if !strings.Contains(string(text), "\n"+name+" ") {
			t.Errorf("releases.txt lacks %s", name)
		}
	}
}
