// Package nodes opens the records and traces that nodes of v0.1.8 have stored.
package nodes

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/validate"
)

// post 1 passes the letters of clients on to agent 2, which collects their texts unless it is closed.
type post[M fmt.Stringer] struct{ isClosed bool }

func (post[M]) Fresh(model.ID, []model.ID, int) (string, []model.Message[M]) { return "", nil }
func (post[M]) Persist(s string) string                                      { return s }
func (p post[M]) Accepts(string, model.Message[M]) bool                      { return !p.isClosed }
func (post[M]) Restart(_ model.ID, _ []model.ID, _ int, kept string) (string, []model.Message[M]) {
	return kept, nil
}

func (post[M]) Receive(s string, m model.Message[M]) (string, []model.Message[M]) {
	if m.To == 1 {
		return s, []model.Message[M]{{To: 2, Body: m.Body}}
	}
	return s + m.Body.String(), nil
}

// letter is the message of version 1, and stamped that of version 2.
type (
	letter  struct{ Text string }
	stamped struct {
		Stamp int `caulk:"optional"`
		Text  string
	}
)

func (l letter) String() string  { return l.Text }
func (l stamped) String() string { return fmt.Sprint(l.Text, l.Stamp) }

func system(n model.Node) model.System {
	return model.System{Name: "post", Agents: []model.Node{n, n}, Network: model.Fifo, Restart: []model.ID{1, 2}}
}

func version1(self model.ID) runner.Config {
	return runner.Config{System: system(model.Of(post[letter]{})), Self: self, Version: 1}
}

func version2(self model.ID) runner.Config {
	return runner.Config{System: system(model.Of(post[stamped]{})), Self: self, Version: 2}
}

// listener also stores a mark for each broken connection.
type listener struct{ post[letter] }

func (listener) Disconnected(s string, _ model.Break) (string, []model.Message[letter]) {
	return s + "!", nil
}

func listening(self model.ID) runner.Config {
	sys := system(model.Of(listener{}))
	sys.Network, sys.SlowRestarts = model.TCP, true
	return runner.Config{System: sys, Self: self}
}

type storage struct{ record []byte }

func (s *storage) Load() ([]byte, error) { return s.record, nil }
func (s *storage) Save(record []byte) error {
	s.record = record
	return nil
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func stored(t *testing.T, name string) *storage {
	record, err := os.ReadFile("testdata/" + name + ".record")
	check(t, err)
	return &storage{record}
}

type network struct{ nodes sync.Map }

func (w *network) Send(_ context.Context, to model.ID, packet []byte) error {
	n, isUp := w.nodes.Load(to)
	if !isUp {
		return runner.ErrStopped
	}
	return n.(*runner.Node).Receive(packet)
}

func (w *network) start(t *testing.T, c runner.Config, s *storage) *runner.Node {
	c.Transport, c.Storage = w, s
	n, err := runner.Start(c)
	check(t, err)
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

func wantState[M any](t *testing.T, n *runner.Node, want string) {
	t.Helper()
	time.Sleep(5 * time.Second)
	if got, err := runner.As[string, M](n).State(t.Context()); got != want {
		t.Errorf("the state is %q (error: %v), want %q", got, err, want)
	}
}

// Agent 1 was stopped in version 2, with a stamped letter in its queue. Only the stored schema says
// that version 1 may skip the stamp.
func TestOptionalFieldInAQueue(t *testing.T) {
	later(t, func(t *testing.T, w *network) {
		w.start(t, version1(1), stored(t, "optional"))
		wantState[letter](t, w.start(t, version1(2), new(storage)), "a")
	})
	later(t, func(t *testing.T, w *network) {
		w.start(t, version2(1), stored(t, "optional"))
		wantState[stamped](t, w.start(t, version2(2), new(storage)), "a85")
	})
}

// Agent 2 was stopped in version 1, with a letter in its inbox that had lost its stamp. Version 2
// must take the letter, and report that loss.
func TestLostFieldInAnInbox(t *testing.T) {
	later(t, func(t *testing.T, w *network) {
		w.start(t, version2(1), stored(t, "lost-field-1"))
		two := w.start(t, version2(2), stored(t, "lost-field-2"))
		wantState[stamped](t, two, "a0")
		status, err := two.Status(t.Context())
		check(t, err)
		if len(status.Unchecked) != 1 || !strings.Contains(status.Unchecked[0], "optional") {
			t.Errorf("the faults are %q, want the lost field", status.Unchecked)
		}
	})
}

// Agent 2 has taken a, was told of a restart of agent 1, and has taken b. Both were killed. Now
// agent 2 starts last, so it gets no further notice, and the new connection must work.
func TestNodesWithNotices(t *testing.T) {
	later(t, func(t *testing.T, w *network) {
		one := w.start(t, listening(1), stored(t, "notices-1"))
		time.Sleep(time.Second)
		two := w.start(t, listening(2), stored(t, "notices-2"))
		wantState[letter](t, two, "a!b")
		check(t, one.Send(t.Context(), letter{"c"}))
		wantState[letter](t, two, "a!bc")
	})
}

// The traces of that first run have slow_restarts, and a notice that a restart explains.
func TestTraceWithANoticeOfARestart(t *testing.T) {
	setting, files, err := validate.Setting([]string{"testdata/notices"})
	check(t, err)
	sys := listening(1).System
	r, err := validate.Check(&sys, files, nil)
	check(t, err)
	if r.Verdict != validate.Valid || r.Steps != 8 || len(r.Notes) > 0 || !setting.SlowRestarts {
		t.Errorf("%s in %d steps, with the notes %q and the setting %+v", r.Verdict, r.Steps, r.Notes, setting)
	}
}
