package debug_test

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/internal/harness/debug"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

var errLate = errors.New("late")

// player returns a ball, and prints in each handler. Its state has what a search needs repeated calls
// for: a sentinel error, and a nil map behind a pointer.
type player struct {
	out  io.Writer
	dice model.Chooser
}

type (
	game struct {
		Err   error
		Score *score
	}
	score struct{ Hits map[int]bool }
	balls = []model.Message[int]
)

func (p player) Fresh(model.ID, []model.ID, int) (game, balls) {
	fmt.Fprintln(p.out, "  Fresh")
	return game{errLate, &score{}}, nil
}

func (p player) Receive(g game, m model.Message[int]) (game, balls) {
	fmt.Fprintln(p.out, "  Receive", m.Body, g.Err == errLate)
	g.Score = &score{maps.Clone(g.Score.Hits)}
	g.Score.Hits[m.Body] = true
	if m.Body == 8 {
		panic("out")
	}
	return g, balls{{To: m.From, Body: m.Body + 1}}
}

func (p player) Actions() []model.Action[game, int] {
	serve := func(g game) (game, balls, bool) {
		ball := model.Choose(p.dice, 10, 1) * model.Choose(p.dice, 0, 1, 10)
		fmt.Fprintln(p.out, "  serve", ball)
		return g, balls{{To: 2, Body: ball}}, true
	}
	return []model.Action[game, int]{{Name: "serve again", Do: serve}, {Name: "serve", Kind: model.Timer, Do: serve}}
}

func (player) Persist(g game) game { return g }

func (player) Writes(_, _ game) []game {
	return []game{{Score: &score{map[int]bool{-1: true}}}, {Score: &score{map[int]bool{-2: true}}}}
}

func (p player) Restart(_ model.ID, _ []model.ID, _ int, disk game) (game, balls) {
	fmt.Fprintln(p.out, "  Restart", disk.Score.Hits)
	return disk, nil
}

func play(t *testing.T, labels ...string) (r debug.Result, printed string) {
	t.Helper()
	var out strings.Builder
	agent := model.Choosing(func(c model.Chooser) model.Node { return model.Of(player{&out, c}) })
	var path trace.Path
	for _, label := range labels {
		path.Steps = append(path.Steps, trace.Step{Label: label})
	}
	r, err := debug.Follow(model.System{Agents: []model.Node{agent, agent}, TimersLast: true, Restart: []model.ID{1, 2}}, path, &out)
	if err != nil {
		t.Fatal(err)
	}
	return r, out.String()
}

func TestEachHandlerIsCalledOnceAfterItsMove(t *testing.T) {
	labels := []string{"serve 1 chooses 1, then 1"}
	want := "the start\n  Fresh\n  Fresh\nmove 1: agent 1: serve chooses 1, then 1\n  serve 1\n"
	for ball := 1; ball <= 8; ball++ {
		from, to := 2-ball%2, 1+ball%2
		labels = append(labels, fmt.Sprintf("{int;%d->%d}", from, to))
		want += fmt.Sprintf("move %d: agent %d → agent %d: %d\n  Receive %[4]d true\n", ball+1, from, to, ball)
	}
	r, printed := play(t, labels...)
	if diff := cmp.Diff(want, printed); diff != "" {
		t.Errorf("the output (-want +got):\n%s", diff)
	}
	if !r.Fails || !strings.HasPrefix(r.Text, "still fails at move 9 of 9") {
		t.Errorf("the result is %+v, want the panic of the last move", r)
	}
}

func TestACrashBetweenWritesRestartsFromOneDisk(t *testing.T) {
	r, printed := play(t, "serve 1 chooses 1, then 1", "{int;1->2} is interrupted after write 2")
	const want = "move 2: agent 1 → agent 2: 1 is interrupted after write 2\n  Receive 1 true\n  Restart map[-2:true]\n"
	if r.Diverges || !strings.HasSuffix(printed, want) {
		t.Errorf("%s, after the output\n%s\nwant the end\n%s", r.Text, printed, want)
	}
}

func TestImpossibleMove(t *testing.T) {
	for _, label := range []string{"{int;1->2}", "serve 1 chooses 7", "Wipe 1"} {
		if r, _ := play(t, label); !r.Diverges || r.Fails {
			t.Errorf("%s: the result is %+v, want that it diverges", label, r)
		}
	}
}

// The reference is the stepper, which lists all moves of a state.
func TestRandomPathsEndAsWithAllMoves(t *testing.T) {
	longtest.Require(t)
	kinds := map[string]bool{}
	for _, a := range algos.All() {
		sys, err := a.System(model.Config{})
		if err != nil {
			t.Fatal(err)
		}
		sys = withFaults(sys)
		path, want := randomPath(t, &sys, rand.New(rand.NewPCG(1, 0)))
		got := ""
		sys.Properties = []model.Property{model.Always("records", func(v model.View) error {
			got = textOf(v)
			return nil
		})}
		r, err := debug.Follow(sys, path, io.Discard)
		if err != nil || r.Diverges || got != want {
			t.Errorf("%s: %s, %v; the last state is\n%s\nwant\n%s", a.Name, r.Text, err, got, want)
		}
		for _, step := range path.Steps {
			kinds[step.Move] = true
		}
	}
	for _, kind := range []model.MoveKind{model.Restart, model.Drop, model.Partition, model.Heal, model.Tick} {
		if !kinds[kind.String()] {
			t.Errorf("no path has a move of the kind %s", kind)
		}
	}
}

// withFaults adds some faults, as far as a system can have them.
func withFaults(sys model.System) model.System {
	sys.Budgets = maps.Collect(maps.All(sys.Budgets))
	for _, add := range []func(*model.System){
		func(s *model.System) { s.Restart = s.Population() },
		func(s *model.System) { s.Lossy = true },
		func(s *model.System) { s.Budgets[model.Partitions] = 1 },
		func(s *model.System) { s.Budgets[model.PowerFailures] = 2 },
	} {
		more := sys
		more.Budgets = maps.Clone(sys.Budgets)
		add(&more)
		if more.Check() == nil {
			sys = more
		}
	}
	return sys
}

func randomPath(t *testing.T, sys *model.System, random *rand.Rand) (path trace.Path, last string) {
	t.Helper()
	s, err := stepper.New(sys, 0)
	if err != nil {
		t.Fatal(err)
	}
	at, err := s.Start()
	for err == nil && len(path.Steps) < 30 {
		var moves []stepper.Choice
		moves, err = s.Moves(at)
		moves = slices.DeleteFunc(moves, func(c stepper.Choice) bool {
			isSkippedFault := c.Move.Kind.Fault() && random.IntN(8) > 0
			return c.Panic != nil || isSkippedFault
		})
		if len(moves) == 0 {
			break
		}
		c := moves[random.IntN(len(moves))]
		path.Steps = append(path.Steps, trace.StepOf(s, c))
		at = c.Next
	}
	if err != nil {
		t.Fatal(err)
	}
	return path, textOf(s.View(at))
}

func textOf(v model.View) (text string) {
	for _, id := range v.Population() {
		text += canonical.Format(v.State(id))
	}
	return text + canonical.Format(v.InFlight())
}

func TestOnlyThePropertyOfThePathEndsIt(t *testing.T) {
	hasNoHit := func(_ model.ID, g game) error {
		if len(g.Score.Hits) > 0 {
			return errors.New("a hit")
		}
		return nil
	}
	agent := model.Choosing(func(c model.Chooser) model.Node { return model.Of(player{io.Discard, c}) })
	sys := model.System{Agents: []model.Node{agent, agent}, Properties: []model.Property{
		model.EachAgent("left out", func(_ model.ID, g game) error { return g.Err }),
		model.EachAgent("no hit", hasNoHit),
	}}
	steps := []trace.Step{{Label: "serve 1 chooses 1, then 1"}, {Label: "{int;1->2}"}, {Label: "{int;2->1}"}}
	r, err := debug.Follow(sys, trace.Path{Steps: steps, Property: "no hit"}, io.Discard)
	if err != nil || !strings.HasPrefix(r.Text, "still fails at move 2 of 3: no hit") {
		t.Errorf("got %+v, %v", r, err)
	}
}
