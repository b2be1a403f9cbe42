package stepper_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
)

// hailer sends a message to the other of two agents, whenever its timer expires.
type hailer struct{}

type hail struct{}

func (hailer) Fresh(self model.ID, _ []model.ID, _ int) (model.ID, []model.Message[hail]) {
	return 3 - self, nil
}

func (hailer) Receive(peer model.ID, _ model.Message[hail]) (model.ID, []model.Message[hail]) {
	return peer, nil
}

func (hailer) Persist(peer model.ID) model.ID { return peer }

func (hailer) Restart(_ model.ID, _ []model.ID, _ int, peer model.ID) (model.ID, []model.Message[hail]) {
	return peer, nil
}

func (hailer) Actions() []model.Action[model.ID, hail] {
	send := func(peer model.ID) (model.ID, []model.Message[hail], bool) {
		return peer, model.Send(peer, hail{}), true
	}
	return []model.Action[model.ID, hail]{{Name: "send", Kind: model.Timer, Do: send}}
}

type toldHailer struct{ hailer }

func (toldHailer) Disconnected(peer model.ID, _ model.Break) (model.ID, []model.Message[hail]) {
	return peer, nil
}

// Agent 1 has the method, and agent 2 lacks it.
func TestTheContractOfABreak(t *testing.T) {
	const idle, notice = "Disconnect {idle connection;2->1}", "Notice 2->1"
	for _, c := range []struct {
		name, path string
		next       string // the deliveries and notices after the path
	}{
		{"an idle connection breaks", idle, notice},
		{"a drop loses both directions", "send 1, send 2, send 2, Drop {hail;2->1}, " + notice, ""},
		{"the notice comes first", idle + ", send 2", notice},
		{"then the next connection delivers", idle + ", send 2, " + notice, "{hail;2->1}"},
		{"what waits can be lost", idle + ", send 2, Drop {waiting messages;2->1}, " + notice, ""},
		{"an untold agent sends in vain", idle + ", send 1, " + notice, ""},
		{"a told one does not", idle + ", " + notice + ", send 1", "{hail;1->2}"},
		{"a cut of the other direction loses, too", "Partition 2->1, " + notice + ", send 1", ""},
		{"the end of a cut", "Partition 1|2, " + notice + ", Heal 1|2", notice},
		{"the end of a slow restart", "Restart 2, " + notice + ", send 1, Recover 2", notice},
		{"one notice for two breaks", "Restart 2, Recover 2, " + notice, ""},
		{"a crash", "Crash 2", notice},
		{"a new incarnation", idle + ", Restart 1, Recover 1", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, st := start(t, hailers())
			var next []string
			for _, choice := range moves(t, s, walk(t, s, st, strings.Split(c.path, ", ")...)) {
				if choice.Move.Kind.OfMessage() && choice.Fair {
					next = append(next, choice.Label)
				}
			}
			if got := strings.Join(next, ", "); got != c.next {
				t.Errorf("%q can follow, want %q", got, c.next)
			}
		})
	}
}

func TestTimersWaitOnlyForTheMessagesBehindANotice(t *testing.T) {
	sys := hailers()
	sys.TimersLast = true
	s, st := start(t, sys)
	var kinds []model.MoveKind
	for _, choice := range moves(t, s, walk(t, s, st, "Disconnect {idle connection;2->1}", "send 2")) {
		kinds = append(kinds, choice.Move.Kind)
	}
	if slices.Contains(kinds, model.Act) || !slices.Contains(kinds, model.Notice) {
		t.Errorf("the moves have the kinds %v", kinds)
	}
}

func hailers() model.System {
	return model.System{
		Agents:  []model.Node{model.Of(toldHailer{}), model.Of(hailer{})},
		Network: model.TCP, Lossy: true, SlowRestarts: true,
		Restart: []model.ID{1, 2}, Crash: []model.ID{2},
		Budgets: map[model.Budget]int{model.Disconnects: 1, model.Partitions: 1},
	}
}
