package runner

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/store"
)

// notebook stores each message under its first byte. It changes its map in place, as no agent should, and still must lose nothing.
type notebook struct{}

type notes struct {
	Pages map[string]string
	Last  string // not on disk
}

func (notebook) Fresh(model.ID, []model.ID, int) (notes, []model.Message[string]) {
	return notes{}, nil
}

func (notebook) Receive(s notes, m model.Message[string]) (notes, []model.Message[string]) {
	s.Pages[m.Body[:1]] = m.Body
	s.Last = m.Body
	return s, nil
}

func (notebook) Persist(s notes) notes { return notes{Pages: s.Pages} }

func (notebook) Restart(_ model.ID, _ []model.ID, _ int, s notes) (notes, []model.Message[string]) {
	return s, nil
}

func notebooks() model.System {
	return model.System{Name: "notebook", Agents: []model.Node{model.Of(notebook{}), model.Of(notebook{})}}
}

// The state of a node outlasts a kill and a stop, whether it is small or needs a journal.
func TestALargeStateIsKept(t *testing.T) {
	c := Config{System: notebooks(), Self: 1, Data: t.TempDir()}
	var before []byte
	large := strings.Repeat("L", store.SmallState)
	for i, run := range []struct {
		texts []string
		end   func(*Node)
	}{{[]string{"a"}, (*Node).Kill}, {[]string{large, "b"}, (*Node).Kill}, {[]string{"c", "d"}, (*Node).Stop}, {[]string{"L"}, (*Node).Kill}} {
		n, err := open(c)
		if err != nil {
			t.Fatal(err)
		}
		if i > 0 && !bytes.Equal(n.agent.kept.Encode(), before) {
			t.Errorf("run %d starts with another state", i)
		}
		n.serve()
		for _, text := range run.texts {
			err = errors.Join(err, n.Send(t.Context(), text))
		}
		run.end(n)
		if err := errors.Join(err, n.Wait()); err != nil {
			t.Fatal(err)
		}
		if got := n.vitals.stateBytes.Load(); int(got) != len(n.agent.encoded()) {
			t.Errorf("in run %d, the state is said to have %d bytes, and has %d", i, got, len(n.agent.encoded()))
		}
		before = n.agent.kept.Encode()
	}
}
