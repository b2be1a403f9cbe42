package algos_test

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/model"
)

var update = flag.Bool("update", false, "rewrite the table in docs/algorithms/catalogue.md")

const (
	tableBegin = "<!-- algorithms: go test ./algos -run TestAlgorithmsPage -update -->\n"
	tableEnd   = "<!-- end -->\n"
)

// TestAlgorithmsPage compares the table in docs/algorithms/catalogue.md with the algorithms.
func TestAlgorithmsPage(t *testing.T) {
	const file = "../docs/algorithms/catalogue.md"
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, found := strings.Cut(string(content), tableBegin)
	shown, after, ended := strings.Cut(rest, tableEnd)
	if !found || !ended {
		t.Fatalf("docs/algorithms/catalogue.md has no table of algorithms between %q and %q", tableBegin, tableEnd)
	}
	table := catalogue()
	if *update {
		if err := os.WriteFile(file, []byte(before+tableBegin+table+tableEnd+after), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if diff := cmp.Diff(shown, table); diff != "" {
		t.Errorf("the table in docs/algorithms/catalogue.md is stale, run its command (-shown +algorithms):\n%s", diff)
	}
}

// catalogue returns a table with a line for each family.
func catalogue() string {
	var b strings.Builder
	b.WriteString("\n| algorithm | what it is | source | variants |\n|---|---|---|---|\n")
	for _, family := range families() {
		var variants []string
		for _, a := range family[1:] {
			variants = append(variants, marked(a))
		}
		first := family[0]
		fmt.Fprintf(&b, "| %s | %s | %s | %s |\n", marked(first), first.Summary, first.Source, strings.Join(variants, ", "))
	}
	b.WriteString("\n")
	return b.String()
}

// families groups each algorithm with those after it that have the same source, or its name before a hyphen.
func families() (all [][]model.Algorithm) {
	for _, a := range algos.All() {
		last := len(all) - 1
		stem, _, _ := strings.Cut(a.Name, "-")
		if last >= 0 && (all[last][0].Source == a.Source || all[last][0].Name == stem) {
			all[last] = append(all[last], a)
		} else {
			all = append(all, []model.Algorithm{a})
		}
	}
	return all
}

// marked returns the name of an algorithm, in italics if it has a bug.
func marked(a model.Algorithm) string {
	if a.Bug != "" {
		return "*" + a.Name + "*"
	}
	return a.Name
}
