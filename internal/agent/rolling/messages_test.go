package rolling_test

import (
	"testing"

	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
	"github.com/caulk-go/caulk/trace"
)

type (
	note1 struct{ N, Legacy int }
	note2 struct{ Priority, N int8 }
	hello struct{}
)

// sending returns two agents without disks. Each begins with a message, and records that it has had one.
func sending[M any](body M, receiver func(self model.ID) model.ID) model.System {
	return pair(agent[bool, M]{
		fresh: func(self model.ID) (bool, []model.Message[M]) {
			return false, []model.Message[M]{{To: receiver(self), Body: body}}
		},
		receive: func(bool, model.Message[M]) (bool, []model.Message[M]) { return true, nil },
	}, anything)
}

func peer(self model.ID) model.ID   { return 3 - self }
func itself(self model.ID) model.ID { return self }

type faceless struct{ N int }

func (faceless) HidesSender() {}

func TestMessagesBetweenVersions(t *testing.T) {
	knowing := func(sys model.System) model.System {
		sys.Bodies = []any{note1{}, hello{}}
		return sys
	}
	for _, c := range []struct {
		older, newer model.System
		want         string
	}{
		{sending(note1{N: 1}, peer), sending(note2{N: 1}, peer), "holds: no message waits in the queue of a node whose version"},
		{sending(note1{N: 1}, peer), sending(note2{Priority: 1}, peer), "violated: cannot take the message note2: the field Priority has a value"},
		{sending(note1{Legacy: 1}, peer), sending(note2{}, peer), "violated: cannot take the message note1: the field Legacy has a value"},
		{sending(note1{N: 200}, peer), sending(note2{}, peer), "violated: the field N holds an int that does not fit"},
		{sending(note1{Legacy: 1}, itself), sending(note2{Priority: 1}, itself), "holds"}, // they end with the process
		{sending[any](note1{}, peer), knowing(sending[any](hello{}, peer)), "violated: cannot take the message hello"},
		{knowing(sending[any](hello{}, peer)), sending[any](note1{}, peer), "violated: cannot take the message hello"},
		{knowing(sending[any](note1{}, peer)), knowing(sending[any](hello{}, peer)), "holds"},
		{sending(struct{ *note1 }{&note1{N: 7}}, peer), sending(struct{ *note2 }{}, peer), "violated: the field note1 has a value"},
		{sending(note1{}, peer), sending(faceless{}, peer), "error: HidesSender"},
	} {
		c.newer.Lossy = true // which excuses nothing
		expect(t, rolling(t, c.older, c.newer, scenario.Rollout{}), c.want)
	}
}

// hinted is plain with an optional field.
type hinted struct {
	N   int
	Fee int `caulk:"optional"`
}

// paying returns two agents that send each other 7, and record what they make of it.
func paying[M any](body M, sum func(M) int) model.System {
	return pair(agent[int, M]{
		fresh:   func(self model.ID) (int, []model.Message[M]) { return 0, model.Send(peer(self), body) },
		receive: func(_ int, m model.Message[M]) (int, []model.Message[M]) { return sum(m.Body), nil },
	}, model.EachAgent("it gets 7", func(_ model.ID, n int) error { return failIf(n != 0 && n != 7) }))
}

func TestAnOptionalFieldIsSkipped(t *testing.T) {
	short := paying(plain{7}, func(p plain) int { return p.N })
	safe := paying(hinted{7, 1}, func(p hinted) int { return p.N })
	unsafe := paying(hinted{6, 1}, func(p hinted) int { return p.N + p.Fee })
	expect(t, rolling(t, short, safe, scenario.Rollout{}), "holds: no queued message loses an optional field")
	expect(t, rolling(t, safe, short, scenario.Rollout{}), "holds: no queued message loses an optional field")
	for _, sys := range []model.System{rolling(t, short, unsafe, scenario.Rollout{}), rolling(t, unsafe, short, scenario.Rollout{})} {
		r := expect(t, sys, "violated: it gets 7")
		steps := walk.Along(&sys, nil, trace.Path{Steps: r.Violation.Path}, "").Steps
		if what := steps[len(steps)-1].What; what != "hinted N 6, Fee 1, skips Fee" {
			t.Errorf("the last step is %q", what)
		}
	}
}

func TestUserCodeSeesOldMessagesInTheNewerType(t *testing.T) {
	newer := sending(note2{}, itself)
	newer.Observer = model.Observe(int8(0), func(most int8, e model.Event) int8 {
		for _, m := range e.Sent {
			most = max(most, m.Body.(note2).N)
		}
		if e.Move.Kind == model.Deliver {
			most = max(most, 2*e.Move.Body.(note2).N)
		}
		return most
	})
	newer.Properties = []model.Property{model.Always("one was delivered, and one is in flight", func(v model.View) error {
		isInFlight := model.AnyInFlight(v, func(m model.Message[note2]) bool { return m.Body.N == 7 })
		return failIf(isInFlight && model.ObserverOf[int8](v) == 14)
	})}
	check := func(old note1, r scenario.Rollout, want string) {
		t.Helper()
		expect(t, rolling(t, sending(old, itself), newer, r), want)
	}
	added := []string{"note2.Priority"}
	check(note1{N: 7}, scenario.Rollout{}, `error: does not supply the field "Priority"`)
	check(note1{N: 7}, scenario.Rollout{Added: added}, "violated: in flight: it is wrong")
	check(note1{N: 7, Legacy: 1}, scenario.Rollout{Added: added}, "violated: in flight: it is wrong")
	views := []scenario.View{{Field: "N", Value: func(m note1) int8 { return int8(m.Legacy) }}}
	check(note1{Legacy: 7}, scenario.Rollout{Added: added, Views: views}, "violated: in flight: it is wrong")
}

func TestAnOldMessageKeepsItsSenderAmongOldAgents(t *testing.T) {
	sys := rolling(t, sending(counter1{}, peer), sending(faceless{}, itself), scenario.Rollout{})
	expect(t, sys, "holds")
}

func TestAnOlderMessageShowsOnlyItsOwnFields(t *testing.T) {
	older := paying(plain{7}, func(p plain) int { return p.N })
	newer := paying(hinted{7, 1}, func(p hinted) int { return p.N + 1 - p.Fee })
	sys := rolling(t, older, newer, scenario.Rollout{})
	r := expect(t, sys, "violated: it gets 7")
	told := walk.Along(&sys, nil, trace.Path{Steps: r.Violation.Path}, "")
	if what := told.Step(len(told.Steps)).What; what != "plain N 7" {
		t.Errorf("the last step is %q", what)
	}
	for _, m := range told.Messages {
		want := "hinted N 7, Fee 1"
		if m.Sent == 0 {
			want = "plain N 7"
		}
		if m.Text != want {
			t.Errorf("step %d sends %q, want %q", m.Sent, m.Text, want)
		}
	}
}
