package roster

import (
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/continuity"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// saver is an agent with persistent state.
type saver struct{}

type sent = []model.Message[int]

func (saver) Fresh(model.ID, []model.ID, int) (int, sent)            { return 0, nil }
func (saver) Receive(s int, _ model.Message[int]) (int, sent)        { return s, nil }
func (saver) Persist(s int) int                                      { return s }
func (saver) Restart(_ model.ID, _ []model.ID, _, s int) (int, sent) { return s, nil }

var savers = &model.System{Agents: []model.Node{model.Of(saver{}), model.Of(saver{})}}

// begun returns the roster of a node that has started with an empty folder.
func begun(self model.ID, folder int) *Roster {
	r := New(savers, 2, self)
	r.Propose(stamp{}.Begin(continuity.Start{Folder: folder, Run: folder}), stamp{})
	r.Saved(continuity.Position{Seq: 1})
	return r
}

func TestAPeerConfirmsOnlyWhatItHasHeard(t *testing.T) {
	first, second := begun(1, 10), begun(2, 20)
	second.Hear(1, first.Tell(2))
	first.Hear(2, second.Tell(1))
	if len(first.Unconfirmed()) != 0 || len(second.Unconfirmed()) != 1 {
		t.Errorf("the nodes wait for %v and %v", first.Unconfirmed(), second.Unconfirmed())
	}
}

func TestAStoredRosterAccusesAnEmptiedPeer(t *testing.T) {
	first := begun(1, 10)
	first.Hear(2, begun(2, 20).Tell(1))
	stored, restarted := first.Encode(nil), New(savers, 2, 1)
	if _, err := restarted.Load(stored); err != nil {
		t.Fatal(err)
	}
	emptied := begun(2, 21)
	if d, _ := emptied.Hear(1, restarted.Tell(2)); d.Remedy == continuity.None || !emptied.IsDisputed(1) {
		t.Errorf("the emptied node decides %+v", d)
	}
	if _, err := restarted.Load(stored[:len(stored)-1]); err == nil {
		t.Error("a truncated roster is accepted")
	}
}

// Release v0.1.4 writes no counts of wipes.
func TestARosterWithoutWipesKeepsItsRefusal(t *testing.T) {
	r := New(savers, 2, 1)
	if _, err := r.Load(wire.WithChecksum(wire.AppendNumbers(nil, 1, 2, 7, 0, 0, 8, 3, 2, 1, 3, 5, 11, 0, 0, 12, 0, 0, 0, 0, 1, 21, 0, 0, 22, 0, 0, 0, 0, 1))); err != nil {
		t.Fatal(err)
	}
	own, refusal := r.Own()
	if own.Run != 12 || r.stamps[1].Folder != 21 || refusal.Durable.Seq != 5 || TraitsOf(savers, 1).RemedyAtStart(own, refusal) != continuity.Refuse {
		t.Errorf("the stamps are %+v, and the refusal is %+v", r.stamps, refusal)
	}
}
