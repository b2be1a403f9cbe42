package web

import (
	"context"
	"errors"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/trace"
)

// saved returns the Path of the Config, as far as its moves are still possible.
func (s *server) saved(ctx context.Context) (*findAnswer, error) {
	if s.Path == nil {
		return nil, errors.New("this server was started without a path")
	}
	sys, err := s.system(ctx, pathRequest{Flags: s.Flags})
	if err != nil {
		return nil, err
	}
	o, err := trace.Replay(&sys, *s.Path)
	if err != nil {
		return nil, err
	}
	v := explorer.Violation{Path: o.Steps()}
	if o.Verdict == trace.StillFails && len(o.Made) == len(s.Path.Steps) {
		v.Property, v.LoopFrom = s.Path.Property, s.Path.LoopFrom
	}
	a := &findAnswer{found: foundOf(&sys, &v), Says: "the saved path: " + o.String()}
	if o.Verdict == trace.Fixed { // only a search could show that
		a.Says = "nothing fails on the saved path"
	}
	return a, nil
}

// mostMoves returns the limit on the length of a path.
func (s *server) mostMoves() int {
	if s.Path == nil {
		return maxMoves
	}
	return max(maxMoves, len(s.Path.Steps))
}
