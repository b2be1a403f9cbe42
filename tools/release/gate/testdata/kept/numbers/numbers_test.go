// Package numbers opens the data folders of nodes that have a transport of the user.
package numbers

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
)

type message = model.Message[int]

// bank 1 passes each payment of a client on to bank 2, which tells clients its balance.
type bank struct{}

func (bank) Fresh(model.ID, []model.ID, int) (int, []message)                  { return 0, nil }
func (bank) Persist(balance int) int                                           { return balance }
func (bank) Restart(_ model.ID, _ []model.ID, _, balance int) (int, []message) { return balance, nil }

func (bank) Receive(balance int, m message) (int, []message) {
	switch {
	case m.To == 1:
		return balance, []message{{To: 2, Body: m.Body}}
	case m.From == 1:
		return balance + m.Body, nil
	}
	return balance, []message{{To: m.From, Body: balance}}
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

func (w *network) start(t *testing.T, id model.ID) *runner.Node {
	sys := model.System{Name: "banks", Agents: []model.Node{model.Of(bank{}), model.Of(bank{})}, Network: model.Fifo, Restart: []model.ID{1, 2}}
	n, err := runner.Start(runner.Config{System: sys, Self: id, Transport: w, Data: fmt.Sprint("testdata/data-", id)})
	if err != nil {
		t.Fatal(err)
	}
	w.nodes.Store(id, n)
	t.Cleanup(func() {
		n.Kill()
		<-n.Ended()
	})
	return n
}

// Bank 2 has credited 10, and was killed. The transport had returned ErrStopped for that packet, so
// bank 1 was stopped with it, and with a payment of 1 behind it.
func TestStoredNumbers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Hour) // the folders are from the first minute of such a clock
		var w network
		w.start(t, 1)
		two := w.start(t, 2)
		time.Sleep(5 * time.Second)
		if balance, err := two.Call(t.Context(), 0); balance != 11 {
			t.Errorf("the balance is %v (error: %v), want 11", balance, err)
		}
	})
}
