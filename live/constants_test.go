package live_test

import (
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/live"
	"github.com/caulk-go/caulk/model"
)

func TestSentinelErrorsKeepTheirIdentity(t *testing.T) {
	type stream struct{ isClosed, hasEnded bool }
	nodes := live.New(live.Adapter[stream, error]{
		New: func(model.ID, []model.ID) *stream { return &stream{} },
		Receive: func(s *stream, m model.Message[error], _ live.Send[error]) {
			s.hasEnded = errors.Is(m.Body, io.EOF)
		},
		Actions: []live.Action[stream, error]{{
			Name: "close",
			When: func(s *stream) bool { return !s.isClosed },
			Do: func(s *stream, send live.Send[error]) {
				s.isClosed = true
				send(1, fmt.Errorf("read: %w", io.EOF))
			},
		}},
	})
	ends := model.Sometimes("it ends", func(v model.View) bool { return nodes.Object(v, 1).hasEnded })
	r, err := explorer.Explore(t.Context(), model.System{Agents: nodes.Agents(1), Properties: []model.Property{ends}}, explorer.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if r.Verdict != explorer.Holds || r.States != 3 {
		t.Errorf("%s in %d states, want 3", r.Verdict, r.States)
	}
}
