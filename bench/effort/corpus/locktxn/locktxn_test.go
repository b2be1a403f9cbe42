package locktxn

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/bench/effort/corpus/internal/replay"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// TestMistakes replays a path for each mistake. The first line of its file names the property
// that the last move violates, and each further line is the label of a move.
func TestMistakes(t *testing.T) {
	for i, name := range Mistakes {
		t.Run(name, func(t *testing.T) {
			text, err := os.ReadFile(filepath.Join("testdata", name+".txt"))
			if err != nil {
				t.Fatal(err)
			}
			lines := strings.Split(strings.TrimSpace(string(text)), "\n")
			property, path := lines[0], lines[1:]

			failures, untaken := replay.Follow(t, systemWith(t, i+1), path, replay.ByLabel)
			if len(untaken) > 0 {
				t.Errorf("the faulty design does not make the moves %q", untaken)
			}
			if !slices.ContainsFunc(failures, func(f stepper.Failure) bool { return f.Property == property }) {
				t.Errorf("the faulty design does not violate %q; its failures are %v", property, failures)
			}
			failures, _ = replay.Follow(t, systemWith(t, 0), path, replay.ByLabel)
			if len(failures) > 0 {
				t.Errorf("the correct design fails: %v", failures)
			}
		})
	}
}

// systemWith returns the system with a mistake, or the correct one for 0.
func systemWith(t *testing.T, mistake int) model.System {
	t.Helper()
	sys, err := Algorithm.System(model.Config{Params: map[string]int{"mistake": mistake}})
	if err != nil {
		t.Fatal(err)
	}
	return sys
}
