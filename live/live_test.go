package live_test

import (
	"crypto/rand"
	"errors"
	"math/big"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/live"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

// with returns the election with one change.
func with(change func(a *adapter)) model.System {
	a := election()
	change(&a)
	return system(a)
}

// A server that answers before it has saved its vote votes twice if it crashes in between. The
// search finds this if the steps of the loop are separate moves.
func TestElection(t *testing.T) {
	steps := func(split bool, names ...step) func(a *adapter) {
		return func(a *adapter) { a.Loop.Split, a.Loop.Steps = split, names }
	}
	save, send := step{"save", (*server).save}, step{"send", (*server).send}
	scenario.Run(t, []scenario.Case{
		{Name: "in one move", System: system(election()), Want: scenario.Want{Verdict: explorer.Holds}},
		{Name: "save, then send", System: with(steps(true, save, send)), Want: scenario.Want{Verdict: explorer.Holds}},
		{Name: "send, then save, in one move", System: with(steps(false, send, save)), Want: scenario.Want{Verdict: explorer.Holds}},
		{
			Name:   "send, then save",
			System: with(steps(true, send, save)),
			Want: scenario.Want{
				// Digests choose between several paths of this length, so the path changes with the
				// type.
				Verdict: explorer.Violated, Property: "one leader a term", Moves: new(11),
			},
		},
	})
}

// ledger is an object that writes two files in one step.
type ledger struct {
	files  [2]int
	writes live.Writes
}

func (l *ledger) save(live.Send[letter]) {
	for i := range l.files {
		l.files[i]++
		l.writes.Done()
	}
}

func TestWrites(t *testing.T) {
	sys := func(writes func(*ledger) *live.Writes, kind model.PropertyKind) model.System {
		nodes := live.New(live.Adapter[ledger, letter]{
			New:     func(model.ID, []model.ID) *ledger { return &ledger{} },
			Restart: func(_ model.ID, _ []model.ID, old *ledger) *ledger { return &ledger{files: old.files} },
			Receive: func(*ledger, model.Message[letter], live.Send[letter]) {},
			Actions: []live.Action[ledger, letter]{{Name: "save", When: func(l *ledger) bool { return l.files[0] < 2 }, Do: (*ledger).save}},
			Writes:  writes,
		})
		differ := func(v model.View) bool { f := nodes.Object(v, 1).files; return f[0] != f[1] }
		p := model.Sometimes("one file was written", differ)
		if kind == model.KindAlways {
			p = model.Always("both files are written", func(v model.View) error {
				if differ(v) {
					return errors.New("one file was written")
				}
				return nil
			})
		}
		return model.System{Agents: nodes.Agents(1), Restart: []model.ID{1}, Budgets: map[model.Budget]int{model.Restarts: 1}, Properties: []model.Property{p}}
	}
	counter := func(l *ledger) *live.Writes { return &l.writes }
	scenario.Run(t, []scenario.Case{
		{Name: "violated", System: sys(counter, model.KindAlways), Want: scenario.Want{Verdict: explorer.Violated, Property: "both files are written", Moves: new(1)}},
		// 00, 11 and 22, each before and after a restart; 10 and 21 only after one.
		{Name: "whole", System: sys(counter, model.KindSometimes), Want: scenario.Want{Verdict: explorer.Holds, States: 8}},
		{Name: "not counted", System: sys(nil, model.KindAlways), Want: scenario.Want{Verdict: explorer.Holds, States: 6}},
	})
}

// Only a power failure loses what was not synced.
func TestPowerFailure(t *testing.T) {
	sys := func(failures int) model.System {
		nodes := live.New(live.Adapter[ledger, letter]{
			New:          func(model.ID, []model.ID) *ledger { return &ledger{files: [2]int{1, 1}} },
			Restart:      func(_ model.ID, _ []model.ID, old *ledger) *ledger { return &ledger{files: old.files} },
			PowerFailure: func(l *ledger) { l.files[1] = 0 },
		})
		lost := model.Sometimes("lost", func(v model.View) bool { return nodes.Object(v, 1).files == [2]int{1, 0} })
		return model.System{Agents: nodes.Agents(1), Restart: []model.ID{1}, Budgets: map[model.Budget]int{model.PowerFailures: failures}, Properties: []model.Property{lost}}
	}
	scenario.Run(t, []scenario.Case{
		{Name: "restart", System: sys(0), Want: scenario.Want{States: 1, Properties: map[string]explorer.Verdict{"lost": explorer.NotReached}}},
		{Name: "power failure", System: sys(1), Want: scenario.Want{Verdict: explorer.Untested, States: 3, Properties: map[string]explorer.Verdict{"lost": explorer.Holds}}},
	})
}

var count int // a package-level variable, as in many libraries

// Errors in adapters are detected and described.
func TestBadAdapters(t *testing.T) {
	draws := func(draw func() int) func(a *adapter) {
		return func(a *adapter) {
			a.New = func(self model.ID, all []model.ID) *server {
				return &server{voter: newVoter(int(self), ints(all), disk{}, draw)}
			}
		}
	}
	makes := func(after func(s *server)) func(a *adapter) {
		return func(a *adapter) {
			make := a.New
			a.New = func(self model.ID, all []model.ID) *server { s := make(self, all); after(s); return s }
		}
	}
	var cases []scenario.Case
	for _, c := range []struct {
		name   string
		change func(a *adapter)
		want   string
	}{
		{"random timeouts", draws(func() int { n, _ := rand.Int(rand.Reader, big.NewInt(1<<60)); return int(n.Int64()) }), "voter.timeout: "},
		{"a wall clock", draws(func() int { return int(time.Now().UnixNano()) }), "voter.timeout: "},
		{"a global counter", draws(func() int { count++; return count }), "voter.timeout: "},
		{"a goroutine", makes(func(s *server) { go func() { <-make(chan int) }() }), "a goroutine is still running after the step: github.com/caulk-go/caulk/live_test.TestBadAdapters"},
		{"a closure", makes(func(s *server) { s.draw = func() int { return s.id } }), `voter.draw is the function`},
		{"an exclusion that matters", func(a *adapter) { a.Ignore = []string{"voter.vote", "disk.Vote"} }, "Something that Ignore excludes makes a difference. Before the step, these fields differed:\n    voter.vote: "},
		{"an exclusion that is misspelled", func(a *adapter) { a.Ignore = []string{"voter.votes"} }, "the field Ignore names voter.votes"},
		{"a condition that changes the object", func(a *adapter) {
			a.Actions[0].When = func(s *server) bool { s.timeout++; return true }
		}, "has modified an object that it must only read\n    voter.timeout: 1 → "},
		{"a label that changes the object", func(a *adapter) {
			a.Label = func(s *server) string { s.timeout++; return "" }
		}, "has modified an object that it must only read\n    voter.timeout: 1 → "},
		{"a message to nobody", makes(func(s *server) { s.pending = []letter{{1, 9, 1, 1}} }), "9"},
	} {
		cases = append(cases, scenario.Case{Name: c.name, System: with(c.change), Want: scenario.Want{Error: c.want}})
	}
	scenario.Run(t, cases)
}

// list is an object that keeps an old view of a slice to which it appends.
type list struct{ all, view []int }

// Whether append copies a slice depends on its capacity, which can differ between histories that
// lead to the same list. This does not count as different behaviour.
func TestCapacity(t *testing.T) {
	type action = live.Action[list, letter]
	add := func(numbers ...int) func(l *list, _ live.Send[letter]) {
		return func(l *list, _ live.Send[letter]) { l.all = append(l.all, numbers...) }
	}
	short := func(l *list) bool { return len(l.all) < 5 }
	nodes := live.New(live.Adapter[list, letter]{
		New:     func(model.ID, []model.ID) *list { return &list{} },
		Receive: func(*list, model.Message[letter], live.Send[letter]) {},
		Actions: []action{
			{Name: "one", When: short, Do: add(1)},
			{Name: "three", When: short, Do: add(1, 1, 1)},
			{Name: "view", Do: func(l *list, _ live.Send[letter]) { l.view = l.all }},
		},
	})
	sys := model.System{Agents: nodes.Agents(1), Properties: []model.Property{
		model.Sometimes("a view of three", func(v model.View) bool { return len(nodes.Object(v, 1).view) == 3 }),
	}}
	scenario.Run(t, []scenario.Case{{System: sys, Want: scenario.Want{Verdict: explorer.Holds}}})
}

// gossip is an object that sends what it knows in map order.
type gossip struct{ known map[int]bool }

// Messages in map order are different behaviour, unless the adapter says that their order does not matter.
func TestUnordered(t *testing.T) {
	sys := func(unordered bool) model.System {
		nodes := live.New(live.Adapter[gossip, letter]{
			New: func(self model.ID, _ []model.ID) *gossip {
				g := &gossip{map[int]bool{}}
				for i := range 10 * (2 - int(self)) { // only the first knows anything
					g.known[i] = true
				}
				return g
			},
			Receive: func(*gossip, model.Message[letter], live.Send[letter]) {},
			Actions: []live.Action[gossip, letter]{{
				Name: "tell",
				When: func(g *gossip) bool { return len(g.known) > 0 },
				Do: func(g *gossip, send live.Send[letter]) {
					for i := range g.known {
						send(2, letter{Term: i})
					}
					clear(g.known)
				},
			}},
			Unordered: unordered,
		})
		return model.System{Agents: nodes.Agents(2), Properties: []model.Property{
			model.Sometimes("all is told", func(v model.View) bool { return len(nodes.Object(v, 1).known) == 0 }),
		}}
	}
	scenario.Run(t, []scenario.Case{
		{Name: "ordered", System: sys(false), Want: scenario.Want{Error: "Body.Term: "}},
		{Name: "unordered", System: sys(true), Want: scenario.Want{Verdict: explorer.Untested, States: 1 + 1<<10}},
	})
}

func TestChoosingIsRefused(t *testing.T) {
	sys := system(election())
	agent := sys.Agents[0]
	sys.Agents[0] = model.Named("server", model.Choosing(func(model.Chooser) model.Node { return agent }))
	if err := sys.Check(); err == nil || !strings.Contains(err.Error(), "agent 1 cannot use model.Choosing") {
		t.Errorf("got %v", err)
	}
}

func TestChooseIsRefused(t *testing.T) {
	sys := with(func(a *adapter) {
		a.Receive = func(*server, model.Message[letter], live.Send[letter]) { model.Choose(model.Chooser{}, 1, 2) }
	})
	_, err := explorer.Explore(t.Context(), sys, explorer.Options{})
	if err == nil || !strings.Contains(err.Error(), "model.Choose works only") {
		t.Errorf("got %v", err)
	}
}
