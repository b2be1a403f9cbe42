package link

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/continuity"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
	"github.com/caulk-go/caulk/runner/internal/reports"
	"github.com/caulk-go/caulk/runner/internal/roster"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

type coin int

// idler is an agent that does nothing. The tests make its messages.
type idler struct{}

func (idler) Fresh(model.ID, []model.ID, int) (int, []model.Message[coin])  { return 0, nil }
func (idler) Receive(int, model.Message[coin]) (int, []model.Message[coin]) { return 0, nil }

func idlers() *model.System {
	return &model.System{Agents: slices.Repeat([]model.Node{model.Of(idler{})}, 3)}
}

// newNet completes a config, and returns the links of a new node.
func newNet(t testing.TB, c Config) *Net {
	t.Helper()
	c.System = cmp.Or(c.System, idlers())
	c.Members = len(c.System.Agents)
	m, err := machine.New(c.System)
	if err != nil {
		t.Fatal(err)
	}
	c.Machine, c.Roster, c.Log = m, roster.New(c.System, c.Members, c.Self), cmp.Or(c.Log, nodelog.New(nil, nil))
	c.Roster.Propose(continuity.Stamp{}.Begin(continuity.Start{Folder: int(c.Self), Run: int(c.Self)}), continuity.Stamp{})
	c.Roster.Saved(continuity.Position{Seq: 1})
	c.Reports = &reports.Reports{System: c.System, Self: c.Self, Count: c.Roster.Count, Log: c.Log}
	c.Stopping, c.Killed, c.ErrStopped = t.Context(), t.Context(), errors.New("stopped")
	c.PassAnswer = func(wire.Message) {}
	return New(c)
}

// run lets the links send until the test ends.
func run(t *testing.T, n *Net) {
	var running sync.WaitGroup
	running.Go(n.Run)
	t.Cleanup(running.Wait)
}

// lines is the log of one goroutine.
type lines []string

func (l *lines) add(line string) { *l = append(*l, line) }
func (l *lines) String() string  { return strings.Join(*l, "\n") }
