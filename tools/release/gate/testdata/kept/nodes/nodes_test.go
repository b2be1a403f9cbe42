// Package nodes opens the records that nodes of v0.1.7 have saved in a storage of the user.
package nodes

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
)

// post 1 passes the letters of clients on to agent 2, which collects their texts, and tells them to clients.
type post[M fmt.Stringer] struct{ reply func(text string) M }

func (post[M]) Fresh(model.ID, []model.ID, int) (string, []model.Message[M]) { return "", nil }
func (post[M]) Persist(s string) string                                      { return s }
func (post[M]) Restart(_ model.ID, _ []model.ID, _ int, kept string) (string, []model.Message[M]) {
	return kept, nil
}

func (p post[M]) Receive(s string, m model.Message[M]) (string, []model.Message[M]) {
	switch {
	case m.To == 1:
		return s, []model.Message[M]{{To: 2, Body: m.Body}}
	case m.From == 1:
		return s + m.Body.String(), nil
	}
	return s, []model.Message[M]{{To: m.From, Body: p.reply(s)}}
}

type stamp struct{ Cents int }

// letter is the message of version 1.
type letter struct {
	Text     string
	Pages    int32
	Enclosed any
}

func (l letter) String() string { return l.Text }

// longLetter is that of version 2: it has another order, a wider number and a new field.
type longLetter struct {
	Enclosed any
	IsUrgent bool
	Pages    int64
	Text     string
}

func (l longLetter) String() string { return fmt.Sprint(l.Text, l.Pages, l.Enclosed, " ") }

func system[M fmt.Stringer](reply func(string) M) model.System {
	n := model.Of(post[M]{reply})
	return model.System{
		Name: "post", Agents: []model.Node{n, model.Named("addressee", n)}, Network: model.Fifo, Restart: []model.ID{1, 2}, Values: []any{stamp{}},
	}
}

func version1() model.System { return system(func(s string) letter { return letter{Text: s} }) }
func version2() model.System { return system(func(s string) longLetter { return longLetter{Text: s} }) }

// played has a player in place of agent 2. It allows one loss, so each lost call is reported.
func played(f func(context.Context, model.Message[letter]) ([]letter, error)) runner.Config {
	sys := version1()
	sys.Lossy, sys.Budgets = true, map[model.Budget]int{model.Drops: 1}
	return runner.Config{System: sys, Self: 1, Outside: map[string]runner.Player{"addressee": runner.Play(1, f)}}
}

type storage struct{ record []byte }

func (s *storage) Load() ([]byte, error) { return s.record, nil }
func (s *storage) Save(record []byte) error {
	s.record = record
	return nil
}

func stored(t *testing.T, name string) *storage {
	record, err := os.ReadFile("testdata/" + name + ".record")
	if err != nil {
		t.Fatal(err)
	}
	return &storage{record}
}

type network struct {
	nodes sync.Map
	err   error // is returned for a packet that has arrived
}

func (w *network) Send(_ context.Context, to model.ID, packet []byte) error {
	n, isUp := w.nodes.Load(to)
	if !isUp {
		return runner.ErrStopped
	}
	if err := n.(*runner.Node).Receive(packet); err != nil {
		return err
	}
	return w.err
}

func (w *network) start(t *testing.T, c runner.Config, s *storage) *runner.Node {
	c.Transport, c.Storage = w, s
	n, err := runner.Start(c)
	if err != nil {
		t.Fatal(err)
	}
	w.nodes.Store(c.Self, n)
	t.Cleanup(func() {
		n.Kill()
		<-n.Ended()
	})
	return n
}

// later runs a test after the time of the records, which are from the first minute of such a clock.
func later(t *testing.T, test func(t *testing.T, w *network)) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Hour)
		test(t, new(network))
	})
}

// Agent 2 has taken a and b, and was killed. The transport had returned ErrStopped for b, so agent 1 was stopped with b and c.
func TestStoredNumbers(t *testing.T) {
	later(t, func(t *testing.T, w *network) {
		w.start(t, runner.Config{System: version1(), Self: 1}, stored(t, "sender"))
		two := w.start(t, runner.Config{System: version1(), Self: 2}, stored(t, "receiver"))
		time.Sleep(5 * time.Second)
		if got, err := runner.As[string, letter](two).State(t.Context()); got != "abc" {
			t.Errorf("agent 2 has %q (error: %v), want abc", got, err)
		}
	})
}

// Agent 1 was stopped in version 1, with two letters in its queue. Only the stored schema says what their bytes mean.
func TestQueuesOfAnotherVersion(t *testing.T) {
	later(t, func(t *testing.T, w *network) {
		w.start(t, runner.Config{System: version2(), Self: 1, Version: 2}, stored(t, "version1"))
		two := w.start(t, runner.Config{System: version2(), Self: 2, Version: 2}, new(storage))
		time.Sleep(5 * time.Second)
		const want = "a3 {85} b-70000 <nil> "
		if got, err := runner.As[string, longLetter](two).State(t.Context()); got != want {
			t.Errorf("agent 2 has %q (error: %v), want %q", got, err, want)
		}
	})
}

// One node was stopped during a call of its player, and the other after it. Only the first must report a loss.
func TestCallsAtAStop(t *testing.T) {
	for name, want := range map[string]int{"lost-call": 1, "ended-call": 0} {
		later(t, func(t *testing.T, w *network) {
			idle := func(context.Context, model.Message[letter]) ([]letter, error) { return nil, nil }
			status, err := w.start(t, played(idle), stored(t, name)).Status(t.Context())
			if err != nil || len(status.Unchecked) != want {
				t.Errorf("%s: the faults are %q (error: %v), want %d", name, status.Unchecked, err, want)
			}
		})
	}
}
