// Package rolling opens a path and a checkpoint of a rolling upgrade, which v0.1.7 has stored.
package rolling

import (
	"fmt"
	"os"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
	"github.com/caulk-go/caulk/trace"
)

type (
	stateV1 struct{ Sum int }
	stateV2 struct{ Sum, Tips int }
	bodyV1  struct{ Amount int32 }
	bodyV2  struct{ Tip, Amount int }
)

// older pays 1 to the other agent at its start. If it is hasty, it forgets its sum at a restart.
type older struct{ isHasty bool }

func (older) Fresh(self model.ID, _ []model.ID, _ int) (stateV1, []model.Message[bodyV1]) {
	return stateV1{}, []model.Message[bodyV1]{{To: 3 - self, Body: bodyV1{1}}}
}

func (older) Receive(s stateV1, m model.Message[bodyV1]) (stateV1, []model.Message[bodyV1]) {
	return stateV1{s.Sum + int(m.Body.Amount)}, nil
}

func (older) Persist(s stateV1) stateV1 { return s }

func (o older) Restart(_ model.ID, _ []model.ID, _ int, kept stateV1) (stateV1, []model.Message[bodyV1]) {
	if o.isHasty {
		return stateV1{}, nil
	}
	return kept, nil
}

type newer struct{}

func (newer) Fresh(model.ID, []model.ID, int) (stateV2, []model.Message[bodyV2]) {
	return stateV2{}, nil
}

func (newer) Receive(s stateV2, m model.Message[bodyV2]) (stateV2, []model.Message[bodyV2]) {
	return stateV2{s.Sum + m.Body.Amount, s.Tips + m.Body.Tip}, nil
}

func (newer) Persist(s stateV2) stateV2 { return s }

func (newer) Restart(_ model.ID, _ []model.ID, _ int, kept stateV2) (stateV2, []model.Message[bodyV2]) {
	return kept, nil
}

func upgrade(t *testing.T, o older) model.System {
	neverFalls := model.EachChange("the sum never falls", func(_ model.ID, before, after stateV2) error {
		if after.Sum < before.Sum {
			return fmt.Errorf("%d follows %d", after.Sum, before.Sum)
		}
		return nil
	})
	sys, err := scenario.Rolling(
		model.System{Name: "tills", Agents: []model.Node{model.Of(o), model.Of(o)}},
		model.System{Name: "tills", Agents: []model.Node{model.Of(newer{}), model.Of(newer{})}, Properties: []model.Property{neverFalls}},
		scenario.Rollout{Added: []string{"stateV2.Tips", "bodyV2.Tip"}})
	if err != nil {
		t.Fatal(err)
	}
	return sys
}

// The path has an old message, an upgrade and a rollback. Its setting has the field upgrade, and a budget of rollbacks.
func TestStoredPath(t *testing.T) {
	file, err := os.Open("testdata/rollback.json")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	path, err := trace.Read(file)
	if err != nil {
		t.Fatal(err)
	}
	sys := upgrade(t, older{isHasty: true})
	if err := path.Setting.Apply(&sys); err != nil {
		t.Fatal(err)
	}
	o, err := trace.Replay(&sys, path)
	if err != nil || o.Verdict != trace.StillFails || len(o.Made) != 3 || len(path.Setting.Upgrade) != 2 {
		t.Errorf("%v (error: %v), with upgrades of %v; want a failure at move 3", o, err, path.Setting.Upgrade)
	}
}

// The states of the checkpoint have values of both versions.
func TestStoredCheckpoint(t *testing.T) {
	r, err := explorer.Explore(t.Context(), upgrade(t, older{}), explorer.Options{Resume: "testdata/upgrade.checkpoint"})
	if err != nil {
		t.Fatal(err)
	}
	if r.Verdict != explorer.Holds || r.States != 48 {
		t.Errorf("%s in %d states, with the notes %q", r.Verdict, r.States, r.Notes)
	}
}
