package explorer_test

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// errorHolder is the state of an agent that passes errors around.
type errorHolder struct {
	Err   error
	Steps int
}

// errorGame is a random system whose handlers compare errors with sentinels, and keep, wrap, replace or send them.
type errorGame struct {
	sentinels []error
	seed      uint64
}

// describe returns all that a comparison with the sentinels can find out about an error.
func (g errorGame) describe(err error) string {
	switch i := slices.Index(g.sentinels, err); {
	case err == nil:
		return "nil"
	case i >= 0:
		return fmt.Sprint("sentinel ", i)
	}
	return fmt.Sprintf("new %q of %s", err, g.describe(errors.Unwrap(err)))
}

func (g errorGame) step(self model.ID, s errorHolder, got error) (errorHolder, []model.Message[error]) {
	if s.Steps == 2 {
		return s, nil
	}
	situation := uint64(self)<<1 | uint64(s.Steps)
	for _, sentinel := range g.sentinels {
		for _, matches := range []bool{errors.Is(got, sentinel), s.Err == sentinel} {
			situation <<= 1
			if matches {
				situation++
			}
		}
	}
	rng := rand.New(rand.NewPCG(g.seed, situation))
	pick := func() error {
		sentinel := g.sentinels[rng.IntN(len(g.sentinels))]
		return []error{s.Err, got, sentinel, sentinel, errors.New("same"), fmt.Errorf("in: %w", sentinel)}[rng.IntN(6)]
	}
	return errorHolder{pick(), s.Steps + 1}, send(3-self, pick())
}

func (g errorGame) system() model.System {
	var sys model.System
	for _, id := range model.IDs(2) {
		sys.Agents = append(sys.Agents, model.Of(scripted[errorHolder, error]{
			receive: func(s errorHolder, m model.Message[error]) (errorHolder, []model.Message[error]) {
				return g.step(id, s, m.Body)
			},
			actions: action("act", func(s errorHolder) (errorHolder, []model.Message[error], bool) {
				next, sent := g.step(id, s, nil)
				return next, sent, true
			}),
		}))
	}
	return sys
}

// visit is a plain search that never copies an error. It adds the description of each state to a set.
func (g errorGame) visit(seen map[string]bool, agents [2]errorHolder, network []model.Message[error]) {
	var texts []string
	for _, m := range network {
		texts = append(texts, fmt.Sprint(m.To, g.describe(m.Body)))
	}
	slices.Sort(texts)
	key := fmt.Sprint(agents[0].Steps, g.describe(agents[0].Err), agents[1].Steps, g.describe(agents[1].Err), texts)
	if seen[key] {
		return
	}
	seen[key] = true
	move := func(id model.ID, got error, rest []model.Message[error]) {
		next := agents
		state, sent := g.step(id, agents[id-1], got)
		next[id-1] = state
		g.visit(seen, next, slices.Concat(rest, sent))
	}
	move(1, nil, network)
	move(2, nil, network)
	for i, m := range network {
		move(m.To, m.Body, slices.Concat(network[:i], network[i+1:]))
	}
}

func TestRandomErrors(t *testing.T) {
	base := errors.New("same")
	sentinels := []error{base, errors.New("same"), io.EOF, fmt.Errorf("in: %w", base)}
	for seed := range uint64(longtest.Scale(10, 300)) {
		g := errorGame{sentinels, seed}
		seen := map[string]bool{}
		g.visit(seen, [2]errorHolder{}, nil)
		if r := explore(t, g.system(), explorer.Options{Workers: 1, NoReduction: true}); r.States != int64(len(seen)) {
			t.Errorf("seed %d: %d states, but %d without copies", seed, r.States, len(seen))
		}
	}
}
