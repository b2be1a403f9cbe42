package web

import (
	"context"
	"math/rand/v2"
	"slices"

	"github.com/caulk-go/caulk/stepper"
)

const maxRandomMoves = 20

// randomWalk continues a path with random moves that change something, until there is a failure. If
// there is no such move, it begins at the start state.
func (s *server) randomWalk(ctx context.Context, q pathRequest) (*findAnswer, error) {
	q.Run = nil
	p, err := s.locate(ctx, q)
	if err != nil {
		return nil, err
	}
	for n := 0; n < maxRandomMoves && ctx.Err() == nil; n++ {
		choices, err := p.usefulChoices()
		if err != nil {
			return nil, err
		}
		if len(choices) == 0 {
			break
		}
		c := choices[rand.IntN(len(choices))]
		p.Made = append(p.Made, c)
		p.at = c.Next
	}
	if len(q.Path) > 0 && len(p.Made) == len(q.Path) {
		q.Path = nil
		return s.randomWalk(ctx, q)
	}
	return &findAnswer{found: found{Start: q.Start, Path: movesOf(p.Steps()), AsPlainGo: q.AsPlainGo}}, ctx.Err()
}

// usefulChoices returns the moves that change something. After a failure there are none.
func (p *position) usefulChoices() ([]stepper.Choice, error) {
	if p.at.IsZero() {
		return nil, nil
	}
	if failures, err := p.failures(); err != nil || len(failures) > 0 {
		return nil, err
	}
	choices, err := p.choices()
	return slices.DeleteFunc(choices, func(c stepper.Choice) bool { return c.Next.Equal(p.at) }), err
}
