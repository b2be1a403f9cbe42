// Package counts resumes the stored checkpoints of a search that has removed messages already.
package counts

import (
	"errors"
	"flag"
	"path/filepath"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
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

var store = flag.String("store", "", "write the checkpoint to this folder")

const checkpoint = "reduced.checkpoint"

// The count at the end is not promised, because it depends on the reduction.
func TestResume(t *testing.T) {
	sys := system(leader{4, 5, false}, crash)
	if *store != "" {
		r, err := explorer.Explore(t.Context(), sys, explorer.Options{Depth: new(20), Checkpoint: filepath.Join(*store, checkpoint)})
		if err != nil || !r.Reduced || r.Verdict != explorer.Incomplete {
			t.Fatalf("%+v, %v", r, err)
		}
		return
	}
	stored, err := explorer.ReadCheckpoint(checkpoint)
	if err != nil {
		t.Fatal(err)
	}
	r, err := explorer.Explore(t.Context(), sys, explorer.Options{Resume: checkpoint, MaxStates: 1})
	if err != nil || r.States != stored.States {
		t.Fatalf("the search does not go on from %d states: %+v (error: %v)", stored.States, r, err)
	}
	r, err = explorer.Explore(t.Context(), sys, explorer.Options{Resume: checkpoint})
	if err != nil || r.Verdict != explorer.Holds {
		t.Errorf("%+v (error: %v)", r, err)
	}
}
