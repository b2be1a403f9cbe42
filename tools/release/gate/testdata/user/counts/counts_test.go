// Package counts has scenarios that state the counts of b6f0cc2, which later reductions must not change.
// A stored checkpoint belongs to them: do not change them.
package counts

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

// A message is the number of a round. The leader, agent 1, asks the voters in each round, and they
// answer. Messages of earlier rounds are ignored for ever, so a reduction could remove them.
type message = model.Message[int]

type poll struct {
	Round, Votes int
	Deadline     model.Countdown
}

// leader begins the next round after two votes, or at its deadline if it has one.
type leader struct {
	voters, rounds int
	hasDeadline    bool
}

func (l leader) Fresh(model.ID, []model.ID, int) (poll, []message) { return l.next(poll{}) }

func (l leader) next(p poll) (poll, []message) {
	p = poll{Round: p.Round + 1}
	if p.Round > l.rounds {
		return p, nil
	}
	if l.hasDeadline {
		p.Deadline.Start()
	}
	var sent []message
	for i := range l.voters {
		sent = append(sent, message{To: model.ID(i + 2), Body: p.Round})
	}
	return p, sent
}

func (l leader) Receive(p poll, m message) (poll, []message) {
	if m.Body != p.Round {
		return p, nil
	}
	p.Votes++
	if p.Votes == 2 {
		return l.next(p)
	}
	return p, nil
}

type timedLeader struct{ leader }

func (l timedLeader) Actions() []model.Action[poll, int] {
	return []model.Action[poll, int]{model.Expiry("deadline", 2, func(p *poll) *model.Countdown { return &p.Deadline }, l.next)}
}

// The state of a voter is the latest round in which it has voted.
type voter struct{}

func (voter) Fresh(model.ID, []model.ID, int) (int, []message) { return 0, nil }

func (voter) Receive(voted int, m message) (int, []message) {
	if m.Body <= voted {
		return voted, nil
	}
	return m.Body, []message{{To: m.From, Body: m.Body}}
}

func round(v model.View) int { return model.StateOf[poll](v, 1).Round }

func system(l leader, changes ...func(*model.System)) model.System {
	sys := model.System{Name: "poll", Agents: []model.Node{model.Of(l)}}
	if l.hasDeadline {
		sys.Agents[0] = model.Of(timedLeader{l})
	}
	for range l.voters {
		sys.Agents = append(sys.Agents, model.Of(voter{}))
	}
	sys.Properties = []model.Property{model.Always("no voter is ahead", func(v model.View) error {
		if model.StateOf[int](v, 2) > round(v) {
			return errors.New("voter 2 is ahead")
		}
		return nil
	})}
	for _, change := range changes {
		change(&sys)
	}
	return sys
}

func crash(sys *model.System) {
	sys.Crash = []model.ID{2, 3}
	sys.Budgets = map[model.Budget]int{model.Crashes: 1}
}

func partition(sys *model.System) { sys.Budgets = map[model.Budget]int{model.Partitions: 1} }

func liveness(sys *model.System) {
	sys.Properties = append(sys.Properties, model.Eventually("a second round", func(v model.View) bool { return round(v) > 1 }))
}

func readsNetwork(sys *model.System) {
	sys.Properties = append(sys.Properties, model.Always("no message is ahead", func(v model.View) error {
		for _, m := range model.InFlightOf[int](v) {
			if m.Body > round(v) {
				return errors.New("a message is ahead")
			}
		}
		return nil
	}))
}

func holds(states, transitions, depth int) scenario.Want {
	return scenario.Want{Verdict: explorer.Holds, States: states, Transitions: &transitions, Depth: &depth}
}

// Each system has more than 65,536 states, above which searches are reduced.
func TestScenarios(t *testing.T) {
	scenario.Run(t, []scenario.Case{
		{Name: "crash", System: system(leader{5, 2, false}, crash), Want: holds(2625, 342219, 12)},
		{Name: "crash, not reduced", System: system(leader{5, 2, false}, crash), Options: explorer.Options{NoReduction: true}, Want: holds(95835, 586874, 18)},
		{Name: "crash, property of the network", System: system(leader{5, 2, false}, crash, readsNetwork), Want: holds(95835, 586874, 18)},
		{Name: "countdown", System: system(leader{5, 2, true}), Want: holds(141033, 1099164, 18)},
		{Name: "countdown and crash", System: system(leader{3, 3, true}, crash), Want: holds(195309, 1347282, 20)},
		{Name: "partition", System: system(leader{4, 2, false}, partition), Want: holds(101921, 607482, 15)},
		{Name: "liveness", System: system(leader{3, 5, false}, liveness), Want: holds(72827, 390558, 26)},
		{Name: "liveness and crash", System: system(leader{5, 2, false}, crash, liveness), Want: holds(95835, 586874, 18)},
	})
}

// A smaller search keeps its counts also if it does not state them beforehand.
func TestSmallSearches(t *testing.T) {
	for want, sys := range map[int64]model.System{
		65103: system(leader{3, 3, true}),
		55107: system(leader{4, 2, true}, crash, liveness),
		31203: system(leader{3, 4, false}, crash),
		32424: system(leader{3, 3, false}, partition),
	} {
		r, err := explorer.Explore(t.Context(), sys, explorer.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if r.Verdict != explorer.Holds || r.States != want {
			t.Errorf("%s with %d states, want %d", r.Verdict, r.States, want)
		}
	}
}

var store = flag.String("store", "", "write the checkpoint to this folder")

const (
	checkpoint = "reduced.checkpoint"
	statesFile = "states.txt" // how many states the release counts when it resumes its checkpoint
)

// The checkpoint is of a search that has removed messages already.
func TestResume(t *testing.T) {
	sys := system(leader{4, 5, false}, crash)
	if *store != "" {
		r, err := explorer.Explore(t.Context(), sys, explorer.Options{Depth: new(20), Checkpoint: filepath.Join(*store, checkpoint)})
		if err != nil || !r.Reduced || r.Verdict != explorer.Incomplete {
			t.Fatalf("%+v, %v", r, err)
		}
		r, err = explorer.Explore(t.Context(), sys, explorer.Options{Resume: filepath.Join(*store, checkpoint)})
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(*store, statesFile), fmt.Appendln(nil, r.States), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	text, err := os.ReadFile(statesFile)
	if err != nil {
		t.Fatal(err)
	}
	want := scenario.Want{Verdict: explorer.Holds}
	if _, err := fmt.Sscan(string(text), &want.States); err != nil {
		t.Fatal(err)
	}
	scenario.Run(t, []scenario.Case{{
		Name: "reduced", System: sys, Options: explorer.Options{Resume: checkpoint},
		Want: want,
	}})
}
