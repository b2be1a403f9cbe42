package sample

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

// The last digit of the counter is the state of a task. The other digits count writes that do not concern it.
const (
	enqueued    = 1
	claimed     = 2
	rescued     = 6
	overwritten = 7
	noise       = 10
)

// add adds to the counter, and returns the state of the task.
func add(s *counter.Service, n int) int {
	sum, _ := s.Add(context.Background(), n)
	return sum % noise
}

// startRescuer starts a loop that registers, and then rescues a task that it has seen claimed for ten turns.
func startRescuer(s *counter.Service) {
	go func() {
		<-time.After(time.Millisecond)
		add(s, 2*noise)
		add(s, 3*noise)
		add(s, 4*noise)
		for turns := 0; turns < 10; <-time.After(5 * time.Second) {
			if add(s, noise) == claimed {
				turns++
			}
		}
		add(s, rescued-claimed)
	}()
}

// enqueue adds a task, and leaves a goroutine behind that does it.
func enqueue(_ context.Context, s *counter.Service) error {
	<-time.After(time.Second)
	if add(s, 0) == 0 && add(s, enqueued) == enqueued {
		go func() {
			<-time.After(time.Millisecond)
			add(s, 5*noise)
			add(s, claimed-enqueued)
			add(s, overwritten-rescued+noise)
		}()
	}
	return nil
}

// Each move costs as much as with real clients, and there are no forecasts, as beside a fast ticker.
func TestWorkerRecovers(t *testing.T) {
	for name, c := range map[string]struct {
		faults rules.Faults
		state  int
		most   history.Work
	}{
		"crash": {rules.Faults{Crashes: 1}, rescued, 3_000_000},
		"hold":  {rules.Faults{Timeouts: 1}, overwritten, 10_000_000},
	} {
		t.Run(name, func(t *testing.T) {
			r := counter.RulesWithNew(t, startRescuer, c.faults, enqueue)
			host, meter := r.Table.Host, r.Table.Meter
			unreached := model.Always("unreached", func(v model.View) error {
				if *v.(*judge.View).Data(host.Fakes[0]).(*int)%noise == c.state {
					return errors.New("it is reached")
				}
				return nil
			})
			m := judge.New(judge.Test{Host: host, Meter: meter, Jobs: r.Jobs, Properties: []model.Property{unreached}}).Monitor(r, nil)
			m.MustStop = func(*judge.Execution) bool {
				meter.Work += 6_000
				return false
			}
			g := newGenerator(m, bounds.UsualDelays(), tails{test: r.Test})
			for i := uint64(0); meter.Work < c.most; i++ {
				if e, _ := g.next(rand.New(rand.NewPCG(0, i))); e.Violated() == "unreached" {
					return
				}
			}
			t.Error("the state is not reached in time")
		})
	}
}

// A crash undoes the last digit, which is an open transaction. Only the calls that add to the tens are durable.
func TestDurableWrites(t *testing.T) {
	r := counter.RulesWithNew(t, func(s *counter.Service) {
		add(s, 70)
		go func() {
			<-time.After(time.Second)
			for i := range 3 {
				add(s, 0)
				add(s, 1)
				add(s, 10+10*i)
			}
			add(s, 90)
		}()
	}, rules.Faults{Crashes: 1}, counter.Increment)
	r.Table.Host.Fakes[0].Crash = func(data any, _ string) { *data.(*int) -= *data.(*int) % 10 }
	e := judge.New(judge.Test{Host: r.Table.Host, Meter: r.Table.Meter, Jobs: r.Jobs}).Monitor(r, nil).Start()
	w := newCorpus().writes
	for !e.Last().Pause.Over {
		e.Make(e.Next())
		w.visit(e)
	}
	var got []string
	for _, f := range w.open {
		i := len(f.Moves) - 1
		got = append(got, f.States[i].Call(f.Moves[i]).Text)
	}
	if want := []string{"counter.Add 10", "counter.Add 90"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
