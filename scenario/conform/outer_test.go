package conform_test

import (
	"context"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario/conform"
)

// maximum keeps the highest number that it has received. Agent 1 sends 1 and 2.
type maximum struct{}

type highestNumber struct{ N int }

func (maximum) Fresh(self model.ID, _ []model.ID, _ int) (highestNumber, []model.Message[int]) {
	if self == 1 {
		return highestNumber{}, []model.Message[int]{{To: 2, Body: 1}, {To: 2, Body: 2}}
	}
	return highestNumber{}, nil
}

func (maximum) Receive(s highestNumber, m model.Message[int]) (highestNumber, []model.Message[int]) {
	return highestNumber{max(s.N, m.Body)}, nil
}

// slowMaximum waits a while for each request, under one timeout for its whole life.
type slowMaximum struct {
	highestNumber
	ctx   context.Context
	outer *testing.T
}

func (n *slowMaximum) Read(s *highestNumber) { *s = n.highestNumber }

func (n *slowMaximum) Do(m model.Move) []model.Message[int] {
	if m.Kind != model.Deliver {
		return nil
	}
	select {
	case <-time.After(800 * time.Millisecond):
		n.N = max(n.N, m.Body.(int))
	case <-n.ctx.Done():
		n.outer.Errorf("request %d: %v", m.Body, n.ctx.Err())
	}
	return nil
}

// No check can excuse an error that is reported to the t of the test. So the waits of a longer run
// must not add up to the timeout.
func TestLongerRunsEndBeforeATimeoutOfTheNode(t *testing.T) {
	longtest.Require(t)
	sys := model.System{
		Agents:  []model.Node{model.Named("writer", model.Of(maximum{})), model.Named("register", model.Of(maximum{}))},
		Network: model.Set,
	}
	conform.Check(t, sys, func(ofNode *testing.T, _ model.ID) conform.Node[highestNumber, int] {
		ctx, cancel := context.WithTimeout(ofNode.Context(), 30*time.Second)
		ofNode.Cleanup(cancel)
		return &slowMaximum{ctx: ctx, outer: t}
	}, conform.Options{Role: "register"})
}
