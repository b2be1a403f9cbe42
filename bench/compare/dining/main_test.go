package main

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// SPIN finds the same number of states.
func TestNobodyStarves(t *testing.T) {
	a := algorithm()
	sys, err := a.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	r, err := explorer.Explore(t.Context(), sys, explorer.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if r.Verdict != explorer.Holds || r.States != 642 {
		t.Errorf("%s in %d states", r.Verdict, r.States)
	}
}
