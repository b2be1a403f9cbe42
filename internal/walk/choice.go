package walk

import (
	"fmt"
	"slices"
	"strings"
)

// choiceText returns a model.Move.Choice for a story. A handler chooses a set by choosing true or
// false for each candidate, so several booleans in a row become a set: "{2nd, 3rd} of 4" for "false,
// then true, then true, then false". Only the handler knows the candidates, so the members are
// ordinal numbers, which cannot be mistaken for the IDs of agents.
func choiceText(choice string) string {
	const separator = ", then "
	isOther := func(answer string) bool { return answer != "true" && answer != "false" }
	var texts []string
	for rest := strings.Split(choice, separator); len(rest) > 0; {
		booleans := slices.IndexFunc(rest, isOther)
		if booleans < 0 {
			booleans = len(rest)
		}
		if booleans < 2 {
			texts = append(texts, rest[0])
			rest = rest[1:]
			continue
		}
		texts = append(texts, setText(rest[:booleans]))
		rest = rest[booleans:]
	}
	return strings.Join(texts, separator)
}

// setText returns the positions of the answers that are "true", as a set.
func setText(answers []string) string {
	var members []string
	for i, answer := range answers {
		if answer == "true" {
			members = append(members, ordinal(i+1))
		}
	}
	if members == nil {
		return fmt.Sprint("none of ", len(answers))
	}
	return fmt.Sprintf("{%s} of %d", strings.Join(members, ", "), len(answers))
}

// ordinal returns 1st for 1, 2nd for 2, and so on.
func ordinal(n int) string {
	suffix := "th"
	if last := n % 10; last >= 1 && last <= 3 && n%100/10 != 1 {
		suffix = [...]string{"st", "nd", "rd"}[last-1]
	}
	return fmt.Sprint(n, suffix)
}
