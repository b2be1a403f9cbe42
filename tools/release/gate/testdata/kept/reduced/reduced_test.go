// Package reduced opens checkpoints that v0.2.0 has written after its search had removed dead messages.
package reduced

import (
	"errors"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

type message = model.Message[int]

// A counter sends six messages that nobody needs, and counts to 4.
type counter struct{}

func (counter) Fresh(model.ID, []model.ID, int) (_ int, sent []message) {
	for body := range 6 {
		sent = append(sent, message{To: 4, Body: body})
	}
	return 0, sent
}

func (counter) Receive(n int, _ message) (int, []message) { return n, nil }

func (counter) Actions() []model.Action[int, int] {
	return []model.Action[int, int]{{Name: "count", Do: func(n int) (int, []message, bool) { return n + 1, nil, n < 4 }}}
}

type sink struct{}

func (sink) Fresh(model.ID, []model.ID, int) (bool, []message) { return false, nil }
func (sink) Receive(s bool, _ message) (bool, []message)       { return s, nil }

func system() model.System {
	isSmall := model.Always("the sum stays below 12", func(v model.View) error {
		if model.StateOf[int](v, 1)+model.StateOf[int](v, 2)+model.StateOf[int](v, 3) == 12 {
			return errors.New("it is 12")
		}
		return nil
	})
	c := model.Of(counter{})
	return model.System{Name: "count", Agents: []model.Node{c, c, c, model.Of(sink{})}, Properties: []model.Property{isSmall}}
}

// Each search has stopped at a depth of 9. The header of "sift" has a schedule. That of "find" has none, like those of
// caulk/checkpoint/v2, because its search had stable counts. Both must go on from the stored states, and find the violation.
func TestReducedCheckpoints(t *testing.T) {
	for _, name := range []string{"sift", "find"} {
		file := "testdata/" + name + ".checkpoint"
		stored, err := explorer.ReadCheckpoint(file)
		if err != nil {
			t.Fatal(err)
		}
		r, err := explorer.Explore(t.Context(), system(), explorer.Options{Resume: file, MaxStates: 1})
		if err != nil || r.States != stored.States {
			t.Fatalf("%s: the search does not go on from %d states: %+v (error: %v)", name, stored.States, r, err)
		}
		r, err = explorer.Explore(t.Context(), system(), explorer.Options{Resume: file})
		if err != nil || r.Verdict != explorer.Violated || r.Violation.Moves != 12 {
			t.Errorf("%s: %+v (error: %v)", name, r, err)
		}
	}
}
