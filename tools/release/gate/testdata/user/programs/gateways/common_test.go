// Package gateways opens the data and the traces of nodes of v0.1.8.
package gateways

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
)

type message = model.Message[int]

// till adds up amounts. Agent 1 passes each on to agent 2 instead.
type till struct{}

func (till) Fresh(model.ID, []model.ID, int) (int, []message) { return 0, nil }
func (till) Persist(sum int) int                              { return sum }

func (till) Restart(_ model.ID, _ []model.ID, _ int, sum int) (int, []message) { return sum, nil }

func (till) Receive(sum int, m message) (int, []message) {
	if m.To == 1 {
		return sum, []message{{To: 2, Body: m.Body}}
	}
	return sum + m.Body, nil
}

func tills() model.System {
	grows := model.EachChange("the sum never falls", func(_ model.ID, before, after int) error {
		if after < before {
			return fmt.Errorf("%d follows %d", after, before)
		}
		return nil
	})
	return model.System{
		Name:       "tills",
		Agents:     []model.Node{model.Of(till{}), model.Of(till{})},
		Network:    model.Fifo,
		Lossy:      true,
		Restart:    []model.ID{1, 2},
		Properties: []model.Property{grows},
	}
}

// patience is spent only by a test that fails.
const patience = 10 * time.Second

func awaitSum(t *testing.T, n *runner.Node, want int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	_, err := runner.As[int, int](n).Await(ctx, func(sum int) bool { return sum == want })
	if err != nil {
		t.Fatalf("the sum has not become %d: %v", want, err)
	}
}

func start(t *testing.T, c runner.Config) *runner.Node {
	t.Helper()
	c.System = tills()
	c.Log = func(string) {}
	n, err := runner.Start(c)
	check(t, err)
	t.Cleanup(func() {
		n.Kill()
		<-n.Ended()
	})
	return n
}

// receiver starts agent 2 with a folder for its data.
func receiver(t *testing.T, folder string) *runner.Node {
	t.Helper()
	return start(t, runner.Config{Self: 2, Transport: nowhere{}, Data: folder})
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// nowhere is a runner.Transport that drops each packet.
type nowhere struct{}

func (nowhere) Send(context.Context, model.ID, []byte) error { return nil }
