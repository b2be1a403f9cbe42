// Package peers runs real nodes with a user's proxies, folders and logs, and validates their
// traces. Its tests pass with v0.1.7, and must pass with every later release: do not change them.
package peers

import (
	"context"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
)

type message = model.Message[string]

// mirror stores the last text that it has got. Agent 1 passes each on to agent 2 instead.
type mirror struct{}

func (mirror) Fresh(model.ID, []model.ID, int) (string, []message) { return "", nil }
func (mirror) Persist(last string) string                          { return last }

func (mirror) Restart(_ model.ID, _ []model.ID, _ int, last string) (string, []message) {
	return last, nil
}

func (mirror) Receive(last string, m message) (string, []message) {
	if m.To == 1 {
		return last, []message{{To: 2, Body: m.Body}}
	}
	return m.Body, nil
}

func mirrors() model.System {
	return model.System{
		Name:    "mirrors",
		Agents:  []model.Node{model.Of(mirror{}), model.Of(mirror{})},
		Network: model.Fifo,
		Lossy:   true,
		Restart: []model.ID{1, 2},
	}
}

const patience = 20 * time.Second

func awaitText(t *testing.T, n *runner.Node, text string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	_, err := runner.As[string, string](n).Await(ctx, func(s string) bool { return s == text })
	if err != nil {
		t.Fatalf("%q has not arrived: %v", text, err)
	}
}

func start(t *testing.T, c runner.Config) *runner.Node {
	t.Helper()
	n, err := runner.Start(c)
	check(t, err)
	t.Cleanup(func() {
		n.Kill()
		<-n.Ended()
	})
	return n
}

func stop(t *testing.T, n *runner.Node) {
	t.Helper()
	n.Stop()
	check(t, n.Wait())
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// memory is a runner.Storage.
type memory struct{ record []byte }

func (m *memory) Load() ([]byte, error) { return m.record, nil }

func (m *memory) Save(record []byte) error {
	m.record = record
	return nil
}

// nowhere is a runner.Transport that drops each packet.
type nowhere struct{}

func (nowhere) Send(context.Context, model.ID, []byte) error { return nil }
