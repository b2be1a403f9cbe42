package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/model"
)

// errorMismatch compares the error of a search with Want.Error, and returns a description of the
// difference, or "".
func errorMismatch(wanted string, sys *model.System, err error) string {
	switch {
	case err == nil && wanted == "":
		return ""
	case err == nil:
		return fmt.Sprintf("the search returned no error, but Want.Error is %q", wanted)
	case wanted == "":
		return "the search returned an error: " + err.Error()
	case strings.Contains(err.Error(), wanted), strings.Contains(withNumbers(sys, err.Error()), wanted):
		return ""
	}
	return fmt.Sprintf("the error of the search does not contain %q: %s", wanted, err)
}

// withNumbers returns the text of an error in which "agent 2" stands for a name such as "server".
// It replaces a name only after the words that introduce an agent, because a state or a message can
// contain the same word.
func withNumbers(sys *model.System, text string) string {
	if slices.Contains(sys.Agents, nil) { // such a system has no names, and the error says so
		return text
	}
	longestFirst := slices.SortedStableFunc(slices.Values(sys.Population()), func(a, b model.ID) int {
		return len(sys.NameOf(b)) - len(sys.NameOf(a))
	})
	var pairs []string
	for _, id := range longestFirst {
		for _, before := range []string{" of ", "cannot start ", "cannot restart "} {
			pairs = append(pairs, before+sys.NameOf(id), fmt.Sprintf("%sagent %d", before, id))
		}
	}
	return strings.NewReplacer(pairs...).Replace(text)
}
