package main

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
)

// No agent has a label or a field with named values, so caulk has to guess all phases.
func TestRoles(t *testing.T) {
	r, err := explorer.Explore(t.Context(), system(true, 2), explorer.Options{Graph: explorer.RoleGraph, CheapLabels: true})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, b := range r.Diagram.Figures[0].Boxes {
		got = append(got, b.Title)
	}
	want := []string{
		"role client", "Token = 0", "Token ≠ 0",
		"role server", "Holder = 0", "Holder ≠ 0",
		"role storage", "Token = 0", "Token ≠ 0",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the boxes are %q, want %q", got, want)
	}
}
