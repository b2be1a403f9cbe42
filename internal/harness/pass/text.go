package pass

import (
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/internal/sys/shell"
)

// Doubts names the Caveats in a clause, such as "2 caveats". The text of a report has the caveats
// themselves, so the clause has only the reasons for what is untested.
func (o Objections) Doubts() string {
	var clauses []string
	others := int64(0)
	for _, c := range o.Caveats {
		if c.Kind == explorer.CaveatUntested {
			clauses = append(clauses, "what is untested ("+c.Text+")")
		} else {
			others++
		}
	}
	if others > 0 {
		clauses = append(clauses, printable.Plural(others, "caveat"))
	}
	return printable.Line(printable.Enumerate(clauses, "and"))
}

// AcceptInGo returns the Go expression for a list that accepts the Caveats, and all that the user has accepted before.
func (o Objections) AcceptInGo() string {
	var elements []string
	for _, c := range slices.Concat(o.accepted, o.Caveats) {
		element := "{Kind: explorer.Caveat"
		for word := range strings.SplitSeq(string(c.Kind), "-") {
			element += strings.ToUpper(word[:min(1, len(word))]) + word[min(1, len(word)):]
		}
		if c.Property != "" {
			element += fmt.Sprintf(", Property: %q", c.Property)
		}
		if c.Timer != "" {
			element += fmt.Sprintf(", Timer: %q", c.Timer)
		}
		if !slices.Contains(elements, element+"}") {
			elements = append(elements, element+"}")
		}
	}
	return "[]explorer.Caveat{" + strings.Join(elements, ", ") + "}"
}

// AtCommand says why a command fails on the Caveats, and names the flags that accept them. It
// returns "" if there are none.
func (o Objections) AtCommand() string {
	var words []string
	for _, c := range o.Caveats {
		value := string(c.Kind)
		if name := caveats.NameOf(c); name != "" {
			value += "=" + name
		}
		if !slices.Contains(words, value) {
			words = append(words, "--accept", value)
		}
	}
	if words == nil {
		return ""
	}
	return "The command fails on " + o.Doubts() + ". If the system is meant to be so, add " + shell.Line(words...)
}
