package walk_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/examples/protocols/staleisr"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// The messages of this model share one struct, a Fetch carries a log for comparison, and several epochs and versions are often
// equal. No handler forgets to copy anything.
func TestCarriedFieldsGetNoNote(t *testing.T) {
	sys := staleisr.System(false, 3, 2, 3)
	s, err := stepper.New(&sys, 0)
	if err != nil {
		t.Fatal(err)
	}
	start, err := s.Start()
	if err != nil {
		t.Fatal(err)
	}
	r := rand.New(rand.NewPCG(1, 1))
	for range longtest.Scale(5, 200) {
		var made []stepper.Choice
		for at := start; len(made) < 30; at = made[len(made)-1].Next {
			moves, err := s.Moves(at)
			if err != nil {
				t.Fatal(err)
			}
			if len(moves) == 0 {
				break
			}
			made = append(made, moves[r.IntN(len(moves))])
		}
		for _, l := range walk.OfReplay(&sys, trace.Outcome{Stepper: s, Start: start, Made: made}, nil).Steps {
			if changes := strings.Join(l.Changes, ", "); strings.Contains(changes, "not updated") {
				t.Fatalf("%s: %s", l.What, changes)
			}
		}
	}
}
