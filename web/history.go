package web

import (
	"context"

	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
)

// historyRequest asks for the value of an agent's field at the start, and after each move of the path.
type historyRequest struct {
	pathRequest
	Agent model.ID
	Field string
}

func (s *server) history(ctx context.Context, q historyRequest) ([]string, error) {
	p, err := s.locate(ctx, q.pathRequest)
	if err != nil {
		return nil, err
	}
	if err := p.sys.Has(q.Agent); err != nil {
		return nil, err
	}
	values := make([]string, len(p.Made)+1)
	for n := range values {
		at := p.State(n)
		if at.IsZero() { // a move whose handler panics changes nothing
			at = p.State(n - 1)
		}
		for _, f := range walk.Namer(&p.sys).Brief(p.Stepper.Present(at, q.Agent)) {
			if f.Name == q.Field {
				values[n] = f.Text
			}
		}
	}
	return values, nil
}
