package carry

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// A release that did not know constants has written the checkpoints. Each must give the result of a new search. Only one with
// a shared pointer may be searched again for that.
func TestOldCheckpoint(t *testing.T) {
	for _, a := range Algorithms[1:] {
		t.Run(a.Name, func(t *testing.T) {
			sys, err := a.System(model.Config{})
			if err != nil {
				t.Fatal(err)
			}
			fresh, err := explorer.Explore(t.Context(), sys, explorer.Options{})
			if err != nil {
				t.Fatal(err)
			}
			r, err := explorer.Explore(t.Context(), sys, explorer.Options{Resume: a.Name + ".checkpoint"})
			if err != nil {
				t.Fatal(err)
			}
			if r.Verdict != explorer.Holds || r.States != fresh.States {
				t.Errorf("%s in %d states, want holds in %d", r.Verdict, r.States, fresh.States)
			}
			isRestarted := slices.ContainsFunc(r.Notes, func(note string) bool { return strings.Contains(note, "searched again") })
			if isRestarted && a.Name == "sentinel" {
				t.Error("the states of the checkpoint are not used")
			}
		})
	}
}
