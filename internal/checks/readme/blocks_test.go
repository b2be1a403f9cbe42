package readme

import (
	"slices"
	"strings"
	"testing"
)

// measurements is the page whose commands take hours, and give other numbers on every machine.
const measurements = "docs/figures.md"

// checking are the kinds of comment that test the block after them.
var checking = []string{"file", "function", "quote", "tested", "output", "like", "copy", "write", "replace", "shell"}

// untested returns the numbers of the lines at which a block of code begins that no comment tests.
// An indented block cannot have such a comment.
func untested(text string) (lines []int) {
	fenced, previous := false, ""
	for i, line := range strings.Split(text, "\n") {
		fence := strings.HasPrefix(strings.TrimSpace(line), "```")
		indented := previous == "" && (strings.HasPrefix(line, "    ") || strings.HasPrefix(line, "\t"))
		comment := source.FindStringSubmatch(previous + "\n")
		tested := fence && comment != nil && slices.Contains(checking, comment[1])
		if !fenced && (fence || indented) && !tested {
			lines = append(lines, i+1)
		}
		fenced = fenced != fence
		previous = line
	}
	return lines
}

func TestUntested(t *testing.T) {
	page := strings.Join([]string{
		"<!-- quote: a.go -->", "```go", "", "    tested", "```",
		"```", "bare", "```",
		"<!-- runs: go vet -->", "```", "after a comment that shows nothing", "```",
		"", "    indented",
	}, "\n")
	if got, want := untested(page), []int{6, 10, 14}; !slices.Equal(got, want) {
		t.Errorf("the lines are %v, want %v", got, want)
	}
}

func TestEveryBlockIsTested(t *testing.T) {
	for _, page := range pages(t, manual...) {
		if page == measurements {
			continue
		}
		for _, line := range untested(read(t, page)) {
			t.Errorf("%s:%d: nothing tests this block: give it one of the comments in internal/checks/readme/readme_test.go", page, line)
		}
	}
}
