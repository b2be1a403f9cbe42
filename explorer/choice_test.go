package explorer_test

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// flipper returns a system whose only agent has the fair action "flip".
func flipper[S any](flip func(c model.Chooser, s S) S, properties ...model.Property) model.System {
	agent := model.Choosing(func(c model.Chooser) model.Node {
		actions := action("flip", func(s S) (S, []model.Message[int], bool) { return flip(c, s), nil, true })
		actions[0].Fair = true
		return model.Of(scripted[S, int]{actions: actions})
	})
	return model.System{Name: "flipper", Agents: []model.Node{agent}, Properties: properties}
}

func movesOfViolation(r *explorer.Report) (labels []string) {
	if r.Violation != nil {
		for _, step := range r.Violation.Path {
			labels = append(labels, step.Label)
		}
	}
	return labels
}

func TestFairnessAppliesToTheStep(t *testing.T) {
	for _, c := range []struct {
		name  string
		sides []int
		goal  int
		loop  []string
	}{
		{"the step must happen", []int{1, 2}, 1, nil},
		{"an alternative that changes nothing", []int{0, 1}, 1, []string{"flip 1 chooses 0"}},
		{"the same later", []int{1, 2}, 2, []string{"flip 1 chooses 1", "flip 1 chooses 1"}},
	} {
		for _, fairness := range [][]model.Fairness{nil, {{Strong: true, Class: model.Move.Label}}} {
			sys := flipper(func(coin model.Chooser, _ int) int { return model.Choose(coin, c.sides...) },
				model.Eventually("goal", func(v model.View) bool { return model.StateOf[int](v, 1) >= c.goal }))
			sys.Fairness = fairness
			r := explore(t, sys, explorer.Options{})
			if got := movesOfViolation(r); !slices.Equal(got, c.loop) || (r.Verdict == explorer.Holds) != (c.loop == nil) {
				t.Errorf("%s: %s with %q, want %q", c.name, r.Verdict, got, c.loop)
			}
		}
	}
}

func TestPanicNamesTheChoice(t *testing.T) {
	sys := flipper(func(c model.Chooser, _ int) int { return 1 / model.Choose(c, 1, 0) })
	v := explore(t, sys, explorer.Options{}).Violation
	if v == nil || !strings.Contains(v.Reason, "after choosing 0: runtime error") || !strings.Contains(v.Reason, "choice_test.go") {
		t.Errorf("got %+v", v)
	}
}

func TestMisusedChoices(t *testing.T) {
	calls := 0
	hidden := flipper(func(c model.Chooser, _ int) int { return model.Choose(c, 0, 1) })
	nested := systemOf(model.Choosing(func(model.Chooser) model.Node { return flipper[int](nil).Agents[0] }))
	hidden.Agents[0] = struct{ model.Node }{hidden.Agents[0]}
	for _, c := range []struct {
		sys  model.System
		want string
	}{
		{flipper(func(c model.Chooser, s []bool) []bool {
			if s == nil {
				return []bool{false}
			}
			s[0] = model.Choose(c, true, false) // the last alternative hides the modification
			return s
		}), "it modifies the state"},
		{hidden, "works only in Receive"},
		{nested, "has model.Choosing twice"},
		{systemOf(model.Choosing(func(model.Chooser) model.Node { return nil })), "is nil"},
		{systemOf(model.Choosing(func(c model.Chooser) model.Node { return model.Of(choosyDisk{coin: c, choosesFresh: true}) })), "Fresh of agent 1: model.Choose works only"},
		{flipper(func(c model.Chooser, _ int) int {
			calls++
			return model.Choose(c, calls, -calls)
		}), "it is not pure"},
	} {
		if err := exploreFails(t, c.sys, explorer.Options{}); !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %q, want %q", err, c.want)
		}
	}
}

func TestAlternativesShareNoMemory(t *testing.T) {
	spare := make([]int, 0, 1)
	sys := flipper(func(c model.Chooser, _ []int) []int { return append(spare, model.Choose(c, 1, 2)) })
	if r := explore(t, sys, explorer.Options{}); r.States != 3 {
		t.Errorf("%d states", r.States)
	}
}

// choosyDisk writes a chosen number to two places, one after the other.
type choosyDisk struct {
	coin         model.Chooser
	choosesFresh bool
}

func (d choosyDisk) Fresh(model.ID, []model.ID, int) (s [2]int, _ []model.Message[int]) {
	if d.choosesFresh {
		s[0] = model.Choose(d.coin, 1, 2)
	}
	return s, send(1, 0)
}

func (d choosyDisk) Receive([2]int, model.Message[int]) ([2]int, []model.Message[int]) {
	n := model.Choose(d.coin, 1, 2)
	return [2]int{n, n}, nil
}

func (choosyDisk) Persist(s [2]int) [2]int              { return s }
func (choosyDisk) Writes(before, after [2]int) [][2]int { return [][2]int{{after[0], before[1]}} }

func (choosyDisk) Restart(_ model.ID, _ []model.ID, _ int, kept [2]int) ([2]int, []model.Message[int]) {
	return kept, nil
}

func TestEachAlternativeIsInterrupted(t *testing.T) {
	search := func(forbidden [2]int) *explorer.Report {
		sys := systemOf(model.Choosing(func(c model.Chooser) model.Node { return model.Of(choosyDisk{coin: c}) }))
		sys.Restart = []model.ID{1}
		sys.Properties = []model.Property{model.EachAgent("whole", func(_ model.ID, s [2]int) error {
			if s == forbidden {
				return errors.New("torn")
			}
			return nil
		})}
		return explore(t, sys, explorer.Options{})
	}
	if got := movesOfViolation(search([2]int{2, 0})); !slices.Equal(got, []string{"{int;1->1} is interrupted after write 1 chooses 2"}) {
		t.Errorf("got %q", got)
	}
	if r := search([2]int{2, 1}); r.Verdict != explorer.Holds || len(r.Assumptions) > 0 {
		t.Errorf("%s, assuming %q", r.Verdict, r.Assumptions)
	}
}

func TestCheckpointNoticesOtherAlternatives(t *testing.T) {
	adding := func(amounts ...int) model.System {
		return flipper(func(c model.Chooser, s int) int { return (s + model.Choose(c, amounts...)) % 50 })
	}
	file := filepath.Join(t.TempDir(), "search")
	explore(t, adding(2, 4), explorer.Options{MaxStates: 5, Checkpoint: file})
	if r := explore(t, adding(2, 4), explorer.Options{Resume: file}); r.States != 25 {
		t.Errorf("%d states", r.States)
	}
	_ = exploreFails(t, adding(2, 54), explorer.Options{Resume: file}) // only the labels of its stored paths would differ
}

func TestChoicesWithShifts(t *testing.T) {
	longtest.Require(t)
	type term struct {
		N        model.Counter
		IsBroken bool
	}
	breaks := model.Eventually("breaks", func(v model.View) bool { return model.StateOf[term](v, 1).IsBroken })
	growing := flipper(func(c model.Chooser, s term) term { return term{N: model.Choose(c, s.N+1, s.N+2)} }, breaks)
	if v := explore(t, growing, explorer.Options{Shift: true}).Violation; v == nil || v.LoopFrom == nil {
		t.Errorf("got %+v, want a loop", v)
	}
	// Both alternatives have the same result as long as the counter is small.
	late := flipper(func(c model.Chooser, s term) term { return term{s.N + 1, model.Choose(c, false, true) && s.N > 1000} })
	if err := exploreFails(t, late, explorer.Options{Shift: true}); !strings.Contains(err.Error(), "the size of counters matters") {
		t.Error(err)
	}
}

// A violation on a set counts only if the system can follow its path, with the same choices.
func TestEffortFollowsChoices(t *testing.T) {
	sys := flipper(func(c model.Chooser, s int) int { return (2*s + model.Choose(c, 0, 1)) % 256 },
		model.EachAgent("not all heads", func(_ model.ID, s int) error {
			if s == 255 {
				return errors.New("eight heads")
			}
			return nil
		}))
	turns := only(schedule.OnSet)
	r, err := explorer.ExploreWithWork(t.Context(), sys, explorer.Options{}, 1_000_000_000, turns)
	if err != nil {
		t.Fatal(err)
	}
	if got := movesOfViolation(r); r.Effort == nil || !slices.Equal(got, slices.Repeat([]string{"flip 1 chooses 1"}, 8)) {
		t.Errorf("got %q with %+v", got, r.Effort)
	}
}

// receiverOnSet returns a system whose only agent receives the messages 1 and 2, and has a timer that adds the bit 4.
func receiverOnSet(receive func(c model.Chooser, s, body int) int, p model.Property) model.System {
	sys := systemOf(model.Choosing(func(c model.Chooser) model.Node {
		timer := action("timeout", func(s int) (int, []model.Message[int], bool) { return s | 4, nil, true })
		timer[0].Kind = model.Timer
		timer[0].Fair = true
		return model.Of(scripted[int, int]{
			fresh:   func(model.ID, int) (int, []model.Message[int]) { return 0, append(send(1, 1), send(1, 2)...) },
			receive: func(s int, m model.Message[int]) (int, []model.Message[int]) { return receive(c, s, m.Body), nil },
			actions: timer,
		})
	}))
	sys.Network = model.Set
	sys.Properties = []model.Property{p}
	return sys
}

func TestChoiceThatCannotChangeAnythingServesNoClass(t *testing.T) {
	sys := receiverOnSet(func(c model.Chooser, s, body int) int { return s | model.Choose(c, body, body) },
		model.Eventually("all", func(v model.View) bool { return model.StateOf[int](v, 1) == 7 }))
	sys.Fairness = []model.Fairness{{Class: func(model.Move) string { return "any move" }}}
	if r := explore(t, sys, explorer.Options{}); r.Verdict != explorer.Holds {
		t.Errorf("%s with %q", r.Verdict, movesOfViolation(r))
	}
	first := trace.Step{Label: "{int;1->1} chooses 1"}
	o, err := trace.Replay(&sys, trace.Path{Property: "all", Steps: []trace.Step{first, first}, LoopFrom: new(1)})
	if err != nil || o.Verdict != trace.Fixed {
		t.Errorf("the replay: %v, %v", o, err)
	}
}

func TestVerdictNamesRepeatedChoices(t *testing.T) {
	mayIgnore := func(c model.Chooser, s, body int) int { return s | model.Choose(c, 0, body) }
	choosesOnce := func(c model.Chooser, s, _ int) int { return max(s, model.Choose(c, 1, 1)) }
	anything := func(model.View) error { return nil }
	moves := model.Eventually("moves", func(v model.View) bool { return model.StateOf[int](v, 1) > 0 })
	for i, c := range []struct {
		sys                 model.System
		timersLast, isNamed bool
	}{
		{receiverOnSet(mayIgnore, model.AtEnd("end", anything)), false, true},
		{receiverOnSet(mayIgnore, model.Always("always", anything)), true, true},
		{receiverOnSet(mayIgnore, moves), true, true},
		{receiverOnSet(mayIgnore, model.Always("always", anything)), false, false},
		{receiverOnSet(choosesOnce, model.AtEnd("end", anything)), true, false},
	} {
		c.sys.TimersLast = c.timersLast
		r := explore(t, c.sys, explorer.Options{})
		isAssumed := strings.Contains(strings.Join(r.Assumptions, " "), "no choice of its receiver")
		isNoted := strings.Contains(strings.Join(r.Notes, " "), "timers can wait for ever")
		if isAssumed != c.isNamed || isNoted != (c.isNamed && c.timersLast) {
			t.Errorf("case %d: assuming %q, with the notes %q", i, r.Assumptions, r.Notes)
		}
	}
}

func TestRecoverDoesNotHideAStrayChoice(t *testing.T) {
	for _, afterwards := range []func(){func() {}, func() { panic("something else") }} {
		careless := scripted[int, int]{receive: func(int, model.Message[int]) (int, []model.Message[int]) {
			defer func() {
				if recover() != nil {
					afterwards()
				}
			}()
			return model.Choose(model.Chooser{}, 1, 2), nil
		}}
		err := exploreFails(t, systemOf(model.Of(careless), sending(1, 1)), explorer.Options{})
		if !strings.Contains(err.Error(), "model.Choose works only in") {
			t.Error(err)
		}
	}
}
