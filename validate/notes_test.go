package validate

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// expectNote checks that the traces are valid, and have one note with a text, or none if that is empty.
func (r *run) expectNote(want string) {
	r.t.Helper()
	report := check(r.t, r.sys, r.write())
	if report.Verdict != Valid || len(report.Notes) != min(1, len(want)) || !strings.Contains(strings.Join(report.Notes, ""), want) {
		r.t.Errorf("on %s, the traces are %s, %+v, with the notes %q, and not %q", r.sys.Network, report.Verdict, report.FirstInvalid, report.Notes, want)
	}
}

func (r *run) lastHead(id model.ID) *tracelog.Head {
	files := r.nodes[id-1].files
	return files[len(files)-1][0].Head
}

func TestALossInARestartIsNoted(t *testing.T) {
	for _, id := range []model.ID{1, 2} { // the sender and the receiver
		r := newRun(t, tills(model.Bag))
		r.expectNote("") // the message is still on its way
		r.reincarnate(id, tracelog.Restart)
		r.expectNote("1 message can have been lost, first that of step 1 of agent 1")
		r.lastHead(id).HasQueues = true
		r.expectNote("")
		r.lastHead(id).HasQueues = false
		r.sys.Lossy = true
		r.expectNote("")
		r.sys.Lossy, r.sys.Network = false, model.TCP
		r.expectNote("")
	}
}

func TestASkippedMessageIsNoted(t *testing.T) {
	for _, network := range []model.Network{model.Bag, model.Set, model.TCP} {
		r := newRun(t, tills(network))
		r.tick(1)
		r.commit(1)
		r.deliver(1)
		r.commit(2)
		r.expectNote("check it with --lossy")
	}
}

func TestAMessageThatOutlivesItsConnectionIsNoted(t *testing.T) {
	for network, want := range map[model.Network]string{model.TCP: "agent 2 has sent to its incarnation 0", model.Fifo: ""} {
		sys := tills(network)
		sys.Agents, sys.Wipe, sys.Restart = sys.Agents[:2], nil, []model.ID{1}
		r := newRun(t, sys)
		r.deliver(0)
		r.commit(2)
		r.reincarnate(1, tracelog.Restart)
		r.deliver(0)
		r.commit(1)
		r.expectNote(want)
	}
}

func TestARestartLosesTheMessagesOfAnAgentToItself(t *testing.T) {
	sys := tills(model.Fifo)
	sys.Agents, sys.Wipe, sys.Restart = sys.Agents[:1], nil, []model.ID{1}
	r := newRun(t, sys)
	r.reincarnate(1, tracelog.Restart)
	r.tick(1)
	r.commit(1)
	r.deliver(1)
	r.commit(1)
	r.expectNote("")
}

func TestALateStartValueIsNoted(t *testing.T) {
	sys := tills(model.Bag)
	sys.Starts = nil
	r := newRun(t, sys)
	for _, want := range []string{"", "agent 2 has got a value after its beginning"} {
		r.step(r.nodes[1], tracelog.Step{Move: tracelog.Start, Value: new("x")}, r.nodes[1].state)
		r.commit(2)
		r.expectNote(want)
	}
}

type tenant struct{}

type tenancy struct{ Lease model.Countdown }

func (tenant) Fresh(model.ID, []model.ID, int) (tenancy, []model.Message[coin]) {
	return tenancy{}, nil
}

func (tenant) Receive(s tenancy, _ model.Message[coin]) (tenancy, []model.Message[coin]) {
	return s, nil
}

func (tenant) Actions() []model.Action[tenancy, coin] {
	return []model.Action[tenancy, coin]{model.Expiry[tenancy, coin]("ends", 2, func(s *tenancy) *model.Countdown { return &s.Lease }, nil)}
}

func TestOtherTicksAreNoted(t *testing.T) {
	r := newRun(t, &model.System{Name: "tenant", Agents: []model.Node{model.Of(tenant{}), model.Of(tenant{})}})
	r.lastHead(1).Tick, r.lastHead(2).Tick = time.Second, time.Second
	r.expectNote("")
	r.lastHead(2).Tick = time.Minute
	r.expectNote("a tick lasts 1s for agent 1 and 1m0s for agent 2")
}

func TestARunBeyondTheBudgetsOfASearchHasNotes(t *testing.T) {
	sys := tills(model.Bag)
	sys.Lossy, sys.Budgets = true, map[model.Budget]int{model.Timeouts: 1, model.Restarts: 1, model.Wipes: 1}
	r := newRun(t, sys)
	for range 3 {
		r.tick(1)
		r.commit(1)
		r.reincarnate(1, tracelog.Restart)
	}
	want := []string{
		"the run has more timeouts than a search of the system tries: 3, and not 1 (--max-timeouts)",
		"the run has more restarts than a search of the system tries: 3, and not 1 (--max-restarts)",
	}
	if report := check(t, sys, r.write()); report.Verdict != Valid || !slices.Equal(report.Notes, want) {
		t.Errorf("the run is %s, with the notes %q", report.Verdict, report.Notes)
	}
	r.reincarnate(1, tracelog.Wipe)
	r.reincarnate(1, tracelog.Wipe)
	verdicts(t, check(t, sys, r.write()), Invalid)
}
