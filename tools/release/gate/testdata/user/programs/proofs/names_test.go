package proofs

import (
	"context"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

// adder greets the other of two agents, and adds a number for each greeting.
func adder(n int) agent[int, int] {
	return agent[int, int]{
		fresh:   func(self model.ID, _ []model.ID) (int, []number) { return 0, []number{{To: 3 - self}} },
		receive: func(s int, _ number) (int, []number) { return s + n, nil },
	}
}

func pairOf(n model.Node) model.System {
	return model.System{Agents: []model.Node{n, n}, Network: model.TCP, Properties: []model.Property{atMost(1)}}
}

type member struct{ agent[int, int] }

func (member) Disconnected(s int, _ model.ID) (int, []number) { return s + 2, nil }

// It relies on a helper with the name Disconnected being neither called nor refused.
func TestHelperNamedDisconnected(t *testing.T) {
	sys := pairOf(model.Of(member{adder(1)}))
	sys.Crash = []model.ID{1}
	run(t, sys, explorer.Options{}, scenario.Want{Verdict: explorer.Holds, Strict: true})
}

type outbox struct{ replies []int }

func (o *outbox) Reply(body int) { o.replies = append(o.replies, body) }

// The context of a handler embeds the message and an outbox. It relies on Reply being the method of
// the outbox. A direct call would be usual, but would keep the other tests from compiling.
func TestOwnReplyBesideAMessage(t *testing.T) {
	type request struct {
		model.Message[int]
		*outbox
	}
	if _, ok := any(request{}).(interface{ Reply(int) }); !ok {
		t.Error("a request has no method Reply")
	}
}

// A program gives up at the first sign of progress, unless that announces a violation. It relies on
// calls "about once a second", so that tiny twins have none.
func TestTwinsThatEndBeforeAnyProgress(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	giveUp := func(p explorer.Progress) {
		if p.Violated == "" {
			cancel()
		}
	}
	broken := explorer.Twin{System: pairOf(model.Of(adder(2)))}
	fixed := explorer.Twin{System: pairOf(model.Of(adder(1)))}
	began := time.Now()
	r, err := explorer.ExploreTwins(ctx, broken, fixed, explorer.Options{Effort: 1, Progress: giveUp})
	if time.Since(began) > time.Second/2 {
		return // on so busy a machine, a call is due
	}
	check(t, err)
	if r.Proof == nil {
		t.Errorf("the fix is not proved: %s", r.Fixed.Verdict)
	}
}
