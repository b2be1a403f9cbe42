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

const (
	idle, notice = "Disconnect {idle connection;2->1}", "Notice 2->1"
	toOne, toTwo = "{hail;2->1}", "{hail;1->2}"
	leave, skip  = "Reconnect {old connection;1->2}", "Reconnect {next connection;2->1}"
)

// clause says which fair moves with a message or a connection can follow a path.
type clause struct{ name, path, next string }

func checkContract(t *testing.T, sys model.System, contract []clause) {
	for _, c := range contract {
		t.Run(c.name, func(t *testing.T) {
			s, st := start(t, sys)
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

func list(labels ...string) string { return strings.Join(labels, ", ") }

// Agent 1 has the method, and agent 2 lacks it.
func TestTheContractOfABreak(t *testing.T) {
	checkContract(t, hailers(), []clause{
		{"each end moves on by itself", idle, list(notice, leave)},
		{"the late end still receives", list("send 1", idle), list(toTwo, notice, leave)},
		{"until it moves on", list("send 1", idle, leave), notice},
		{"the first end does not", list("send 2", "Disconnect "+toOne, leave), notice},
		{"unless the sender is the first to notice", list("send 2", "Disconnect {idle connection;1->2}"), list(toOne, notice)},
		{"a notice loses the rest", list("send 2", "Disconnect {idle connection;1->2}", notice), ""},
		{"a drop breaks the connection", list("send 1", "send 2", "send 2", "Drop "+toOne, notice), list(toTwo, leave)},
		{"a late end sends in vain", list(idle, "send 2", leave, notice), ""},
		{"also with the method", list(idle, "send 1", leave, notice), ""},
		{"the notice comes first", list(idle, leave, "send 2"), notice},
		{"then the next connection delivers", list(idle, leave, "send 2", notice), toOne},
		{"a reconnect comes first, too", list(idle, notice, "send 1"), leave},
		{"and then the delivery", list(idle, notice, "send 1", leave), toTwo},
		{"what waits can be lost", list(idle, leave, "send 2", "Drop {waiting messages;2->1}", notice), leave},
		{"a cut lets old messages arrive", list("send 2", "Partition 1|2"), list(toOne, notice, leave)},
		{"a cut of the other direction loses, too", list("Partition 2->1", notice, leave, "send 1"), ""},
		{"the end of a cut", list("Partition 1|2", notice, leave, "Heal 1|2"), list(notice, leave)},
		{"the end of a slow restart", list("Restart 2", notice, "send 1", "Recover 2"), notice},
		{"two notices for two breaks", list("Restart 2", "Recover 2", notice), notice},
		{"or one", list("Restart 2", "Recover 2", skip, notice), ""},
		{"a message outlasts its sender", list("send 2", "Crash 2"), list(toOne, notice)},
		{"a new incarnation is not behind", list("send 2", "Restart 1", "Recover 1"), leave},
	})
}

func TestTheContractOfTheLimit1(t *testing.T) {
	sys := hailers()
	sys.MaxBehind = new(1)
	checkContract(t, sys, []clause{
		{"one break", list("send 2", "Restart 2"), list(toOne, notice)},
		{"the second loses the oldest connection", list("send 2", "Restart 2", "Recover 2"), notice},
		{"and has no notice of its own", list("Restart 2", "Recover 2", notice), ""},
	})
}

func TestTheContractOfTheLimit0(t *testing.T) {
	sys := hailers()
	sys.MaxBehind = new(0)
	checkContract(t, sys, []clause{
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
	})
}

func TestTimersWaitOnlyForTheMessagesBehindANotice(t *testing.T) {
	sys := hailers()
	sys.TimersLast = true
	s, st := start(t, sys)
	var kinds []model.MoveKind
	for _, choice := range moves(t, s, walk(t, s, st, idle, leave, "send 2")) {
		kinds = append(kinds, choice.Move.Kind)
	}
	if slices.Contains(kinds, model.Act) || !slices.Contains(kinds, model.Notice) {
		t.Errorf("the moves have the kinds %v", kinds)
	}
}

func TestABrokenConnectionDoesNotBreakAgain(t *testing.T) {
	s, st := start(t, hailers())
	for _, choice := range moves(t, s, walk(t, s, st, "send 2", "Restart 2")) {
		if choice.Move.Kind.Fault() && strings.HasSuffix(choice.Label, toOne) {
			t.Errorf("%s is possible", choice.Label)
		}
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
