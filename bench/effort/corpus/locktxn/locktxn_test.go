package locktxn

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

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

			made, failures := replay(t, i+1, path)
			if made != len(path) {
				t.Errorf("the faulty design makes %d of %d moves", made, len(path))
			}
			if !slices.ContainsFunc(failures, func(f stepper.Failure) bool { return f.Property == property }) {
				t.Errorf("the faulty design does not violate %q; its failures are %v", property, failures)
			}
			if _, failures := replay(t, 0, path); len(failures) > 0 {
				t.Errorf("the correct design fails: %v", failures)
			}
		})
	}
}

// replay follows a path up to its first failure. It skips the moves that are not possible,
// because the correct design sends other messages from some point on.
func replay(t *testing.T, mistake int, path []string) (made int, failures []stepper.Failure) {
	t.Helper()
	sys, err := Algorithm.System(model.Config{Params: map[string]int{"mistake": mistake}})
	if err != nil {
		t.Fatal(err)
	}
	s, err := stepper.New(&sys, 0)
	if err != nil {
		t.Fatal(err)
	}
	state, err := s.Start()
	if err != nil {
		t.Fatal(err)
	}
	for _, label := range path {
		choices, err := s.Moves(state)
		if err != nil {
			t.Fatal(err)
		}
		choice, err := stepper.Find(choices, label, "")
		if errors.Is(err, stepper.ErrNotPossible) {
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		if choice.Panic != nil {
			t.Fatalf("%s: %v", label, choice.Panic)
		}
		state = choice.Next
		made++
		if failures = s.Failures(state); len(failures) > 0 {
			break
		}
	}
	return made, failures
}
