package conformance

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/trace/tracelog"
)

const role = "service"

// responder is the stand-in. It has no state, and gives each message up to two answers.
type responder struct{}

func (responder) Fresh(model.ID, []model.ID, int) (struct{}, []message) { return struct{}{}, nil }

func (responder) Receive(s struct{}, m message) (_ struct{}, sent []message) {
	for _, answer := range answersTo(m.Body) {
		sent = append(sent, message{To: m.From, Body: answer})
	}
	return s, sent
}

func answersTo(n note) (answers []note) {
	rng := rand.New(rand.NewPCG(n.Mark, 0))
	for range rng.IntN(3) {
		answers = append(answers, note{max(0, n.Hops-1), rng.Uint64()})
	}
	return answers
}

// player plays the responder. Its record of the calls outlasts the processes.
type player struct {
	calls    []*playedCall // in the order in which they have begun
	isFaulty bool          // some calls fail

	noteFailure, noteCancellation func()
}

type playedCall struct {
	message
	began        time.Time
	hasEffect    bool // the stand-in has received the message
	hasSucceeded bool // the player has returned the answers without an error
}

var errUnavailable = errors.New("the service is unavailable")

func (p *player) play(ctx context.Context, m message) ([]note, error) {
	c := &playedCall{message: m, began: time.Now()}
	p.calls = append(p.calls, c)
	if err := p.travel(ctx); err != nil {
		return nil, err
	}
	c.hasEffect = true
	err := p.travel(ctx)
	c.hasSucceeded = err == nil
	return answersTo(m.Body), err // the node must ignore answers that come with an error
}

// travel is the way to the service, or back.
func (p *player) travel(ctx context.Context) error {
	select {
	case <-time.After(pick(0, time.Millisecond, 20*time.Millisecond, 150*time.Millisecond)):
	case <-ctx.Done():
		p.noteCancellation()
		return pick(ctx.Err(), nil) // a player need not give up
	}
	isUnlucky := oneIn(6)
	if p.isFaulty && isUnlucky {
		p.noteFailure()
		return errUnavailable
	}
	return nil
}

func (c *cluster) hasStandIn() bool { return c.sys.Has(standIn) == nil }

// outside returns Config.Outside for a node. Only the caller gets a player: another node with one
// would report each of its kills, and so hide a loss that the caller does not report.
func (c *cluster) outside(id model.ID) map[string]runner.Player {
	if !c.hasStandIn() {
		return nil
	}
	if id != caller {
		return map[string]runner.Player{role: {}}
	}
	atOnce := 1
	if !c.sys.Network.Ordered() {
		atOnce = pick(1, 3)
	}
	return map[string]runner.Player{role: runner.Play(atOnce, c.player.play)}
}

func (c *cluster) addPlayerGoals(w *sim.World) {
	c.player.noteFailure = w.Sometimes("a call fails")
	stopped := w.Sometimes("a node stops during a call")
	c.player.noteCancellation = func() {
		if c.sites[caller].isStopping {
			stopped()
		}
	}
	played := map[model.Network]func(){}
	for _, network := range []model.Network{model.Bag, model.Set, model.Fifo, model.TCP} {
		played[network] = w.Sometimes(fmt.Sprint("a player is called on the network ", network))
	}
	w.Eventually("the calls are counted", func() error {
		if len(c.player.calls) > 0 {
			played[c.sys.Network]()
		}
		return nil
	})
}

// balance compares the durable steps of the caller with the record of the player. It counts equal
// messages, because an agent that restarts twice with the same disk sends the same ones.
type balance struct {
	uncalled   map[note]int // the messages to the stand-in, less the calls
	unreceived map[note]int // the answers of successful calls, less their deliveries
	failures   int          // calls that have returned an error, or have not returned
}

func (c *cluster) balance(dir string) (balance, error) {
	b := balance{uncalled: map[note]int{}, unreceived: map[note]int{}}
	m, err := machine.New(&c.sys)
	if err != nil {
		return b, err
	}
	files, err := tracelog.List(dir)
	if err != nil {
		return b, err
	}
	steps, err := durableSteps(files, caller)
	if err != nil {
		return b, err
	}
	for _, step := range steps {
		for _, sent := range step.Sent {
			if sent.To == standIn {
				b.uncalled[m.Body.MustDecode(string(sent.Body)).(note)]++
			}
		}
		if step.Message != nil && step.Message.From == standIn {
			b.unreceived[m.Body.MustDecode(string(step.Message.Body)).(note)]--
		}
	}
	for _, call := range c.player.calls {
		b.uncalled[call.Body]--
		if !call.hasSucceeded {
			b.failures++
			continue
		}
		for _, answer := range answersTo(call.Body) {
			b.unreceived[answer]++
		}
	}
	return b, nil
}

func (b balance) hasLoss() bool {
	return b.failures > 0 || hasCount(b.uncalled, isPositive) || hasCount(b.unreceived, isPositive)
}

func hasCount(counts map[note]int, condition func(int) bool) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(counts)), condition)
}

func isPositive(n int) bool { return n > 0 }
func isNegative(n int) bool { return n < 0 }

// checkCalls checks what runner.Play promises beyond the model. There, a set repeats messages, and
// a restart on tcp loses them.
func (c *cluster) checkCalls(dir string) error {
	b, err := c.balance(dir)
	isOfLoss := func(report string) bool { return flagsOf(report)[0] == "--lossy" }
	isCovered := c.allowsAnyLoss() || slices.ContainsFunc(c.reports, isOfLoss)
	switch {
	case err != nil:
		return err
	case hasCount(b.uncalled, isNegative):
		return fmt.Errorf("with %s, a message has more calls than durable steps that send it", describe(&c.sys))
	case hasCount(b.unreceived, isNegative):
		return fmt.Errorf("with %s, an answer arrives more often than calls have returned it", describe(&c.sys))
	case b.hasLoss() && !isCovered:
		return fmt.Errorf("with %s, a call or an answer is lost, and no node says so", describe(&c.sys))
	}
	return nil
}
