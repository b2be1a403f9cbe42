// Package notices opens what v0.1.9 has stored of a system with the method Disconnected.
package notices

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

type message = model.Message[int]

type view struct{ IsBack, HasAsked, IsAsked, IsTold bool }

// A peer asks once, and again after each notice. It keeps nothing in a restart.
type peer struct{ other model.ID }

func (peer) Fresh(model.ID, []model.ID, int) (view, []message) { return view{}, nil }
func (peer) Persist(view) view                                 { return view{} }
func (peer) Restart(model.ID, []model.ID, int, view) (view, []message) {
	return view{IsBack: true}, nil
}

func (peer) Receive(s view, _ message) (view, []message) {
	s.IsAsked = true
	return s, nil
}

func (p peer) Disconnected(s view, _ model.Break) (view, []message) {
	s.IsTold = true
	return s, model.Send(p.other, 1)
}

func (p peer) Actions() []model.Action[view, int] {
	ask := func(s view) (view, []message, bool) {
		isPossible := !s.HasAsked
		s.HasAsked = true
		return s, model.Send(p.other, 1), isPossible
	}
	return []model.Action[view, int]{{Name: "ask", Do: ask}}
}

func system(p model.Property) model.System {
	return model.System{Name: "peers", Agents: []model.Node{model.Of(peer{2}), model.Of(peer{1})}, Network: model.TCP, Properties: []model.Property{p}}
}

func lonely() model.System {
	sys := system(model.EachAgent("a new process hears of no loss", func(_ model.ID, s view) error {
		if s.IsBack && s.IsTold {
			return errors.New("it was told")
		}
		return nil
	}))
	sys.Restart, sys.Crash, sys.Budgets = []model.ID{1}, []model.ID{2}, map[model.Budget]int{model.Restarts: 1}
	return sys
}

func asking() model.System {
	asked := func(v model.View) bool { return model.StateOf[view](v, 1).HasAsked }
	heard := func(v model.View) bool { return model.StateOf[view](v, 2).IsAsked }
	sys := system(model.LeadsTo("a question arrives", asked, heard))
	sys.Budgets = map[model.Budget]int{model.Disconnects: 2}
	return sys
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Agent 2 crashes, and only then agent 1 restarts. The new process must be told.
func TestPathWithANoticeToANewProcess(t *testing.T) {
	file, err := os.Open("testdata/lonely.json")
	check(t, err)
	defer file.Close()
	path, err := trace.Read(file)
	check(t, err)
	o, err := trace.Replay(new(lonely()), path)
	check(t, err)
	if o.Verdict != trace.StillFails {
		t.Errorf("the outcome is %+v", o)
	}
}

// The search must go on from the stored states. It leaves out late ends: v0.1.9 says so in a caveat, and later releases in a note.
func TestCheckpointWithALateEnd(t *testing.T) {
	r, err := explorer.Explore(t.Context(), asking(), explorer.Options{Resume: "testdata/asking.checkpoint"})
	check(t, err)
	isLate := func(c explorer.Caveat) bool { return c.Kind == explorer.CaveatLateEnd }
	hasCaveat := len(r.Notes) == 0 && slices.ContainsFunc(r.Caveats, isLate)
	hasNote := len(r.Notes) == 1 && strings.Contains(r.Notes[0], "a new search")
	if r.Verdict != explorer.Holds || r.States != 248 || hasCaveat == hasNote {
		t.Errorf("%s in %d states, with the notes %q and the caveats %v", r.Verdict, r.States, r.Notes, r.Caveats)
	}
}
