package conformance

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/sim"
)

// capacity is how many messages can wait for a player: see runner.Play.
const capacity = 4096

// flooder sends as many numbered messages to agent 2 as a client's note has hops.
type flooder struct{}

func (flooder) Fresh(model.ID, []model.ID, int) (uint64, []message) { return 0, nil }

func (flooder) Receive(next uint64, m message) (_ uint64, sent []message) {
	for range m.Body.Hops {
		sent = append(sent, message{To: 2, Body: note{Mark: next}})
		next++
	}
	return next, sent
}

// flood is one run of a flooder, whose player is blocked until release is closed.
type flood struct {
	called  []uint64
	release chan struct{}
}

func TestFullQueueDropsTheOldest(t *testing.T) {
	for _, network := range []model.Network{model.Set, model.TCP} { // these allow no loss
		t.Run(network.String(), func(t *testing.T) {
			options := sim.Options{Executions: 2, Duration: time.Millisecond, Without: sim.AllFaults}
			sim.Check(t, options, func(w *sim.World) {
				f := &flood{}
				nodes := sim.Start(w, 1, func(*sim.Node) (*runner.Node, error) { return f.start(network) })
				w.Eventually("the flood ends", func() error {
					if err := nodes.Each(f.overflow); err != nil {
						w.Fail("a full queue drops its oldest messages, and reports that", "%v", err)
					}
					return nil
				})
			})
		})
	}
}

func (f *flood) start(network model.Network) (*runner.Node, error) {
	f.release = make(chan struct{})
	play := func(_ context.Context, m message) ([]note, error) {
		f.called = append(f.called, m.Body.Mark)
		<-f.release
		return nil, nil
	}
	sys := model.System{Name: "flood", Network: network}
	sys.Agents = []model.Node{model.Of(flooder{}), model.Named(role, model.Of(responder{}))}
	outside := map[string]runner.Player{role: runner.Play(1, play)}
	return runner.Start(runner.Config{System: sys, Self: 1, Outside: outside, Explore: explore})
}

// overflow blocks the player with one message, fills its queue exactly, and then sends some more.
func (f *flood) overflow(_ *sim.Node, node *runner.Node) error {
	const excess = 10
	ctx := context.Background()
	for _, burst := range []struct{ messages, reports int }{{1, 0}, {capacity, 0}, {excess, 1}} {
		err := node.Send(ctx, note{Hops: burst.messages})
		elapse(time.Second)
		status, statusErr := node.Status(ctx)
		if err != nil || statusErr != nil {
			return errors.Join(err, statusErr)
		}
		isOfOtherFault := func(report string) bool { return flagsOf(report)[0] != "--lossy" }
		reports := status.Unchecked
		if len(reports) != burst.reports || slices.ContainsFunc(reports, isOfOtherFault) {
			return fmt.Errorf("after %d more messages, the node reports %q", burst.messages, reports)
		}
	}
	close(f.release)
	elapse(10 * time.Second)
	want := []uint64{0}
	for i := range uint64(capacity) {
		want = append(want, 1+excess+i)
	}
	if !slices.Equal(f.called, want) {
		first := f.called[:min(3, len(f.called))]
		return fmt.Errorf("%d calls begin with %v, want %d with %v", len(f.called), first, len(want), want[:3])
	}
	return nil
}
