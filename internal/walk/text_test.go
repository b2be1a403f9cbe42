package walk_test

import (
	"testing"

	"github.com/caulk-go/caulk/internal/show/story"
)

func storyOf(step story.Step) *story.Story { return &story.Story{Steps: []story.Step{step}} }

func TestNote(t *testing.T) {
	long := "Held [] → [{Knows: [1, 2, 3]}]"
	for _, tt := range []struct {
		name    string
		changes []string
		width   int
		cuts    bool
		want    string
	}{
		{"nothing", nil, 80, true, ""},
		{"all", []string{"N 0 → 1", "M 0 → 1"}, 16, true, "N 0 → 1, M 0 → 1"},
		{"no room for the second", []string{"N 0 → 1", "M 0 → 1"}, 15, true, "N 0 → 1, …"},
		{"more than two", []string{"N 0 → 1", "M 0 → 1", "K 0 → 1"}, 80, true, "N 0 → 1, M 0 → 1, …"},
		{"more than the beginning of the first", []string{long, "N 0 → 1"}, 20, true, "Held → [{Knows:…"},
		{"cut on a terminal", []string{long}, 20, true, "Held → [{Knows: [1,…"},
		{"whole elsewhere", []string{long}, 20, false, long},
		{"cut at the arrow", []string{long}, 8, true, "Held…"},
		{"a message is no change", []string{"answers Delta Whole 1"}, 15, true, "answers Delta…"},
	} {
		if got := storyOf(story.Step{Changes: tt.changes}).Note(0, tt.width, tt.cuts); got != tt.want {
			t.Errorf("%s: %q, not %q", tt.name, got, tt.want)
		}
	}
}

// On a narrow terminal, the hint is not left out.
func TestTheHintIsShown(t *testing.T) {
	l := story.Step{Changes: []string{`Store [] → [{N: 1, Value: "x"}]`}, Hint: "N not updated (still 0)"}
	if got := storyOf(l).Note(0, 40, true); got != "Store → [{N: 1…, N not updated (still 0)" {
		t.Error(got)
	}
}
