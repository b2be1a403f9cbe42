package cases

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// limit is a choice of Go's runtime that only caulk check controls. Otherwise, a service that depends on it is refused,
// or holds with a note.
type limit struct{ note, refusal string }

var (
	switches      = limit{note: "goroutine switches"}
	mapOrder      = limit{refusal: "not deterministic"}
	selectOrder   = limit{refusal: "not deterministic"}
	unseeded      = limit{refusal: "not deterministic"}
	mutexAndClock = limit{refusal: "holds a mutex"}
)

func expectOrAdmits[S any](t *testing.T, l limit, property string, test service.Test[S]) {
	t.Helper()
	switch {
	case service.UnderCheck():
		expect(t, property, test)
	case l.refusal == "":
		holdsExcept(t, l.note, test)
	default:
		inChild(t, func() { expect(t, property, test) }, l.refusal)
	}
}

func twinsOrAdmits[S any](t *testing.T, l limit, property string, build func(fixed bool) service.Test[S]) {
	t.Run("broken", func(t *testing.T) { expectOrAdmits(t, l, property, build(false)) })
	t.Run("fixed", func(t *testing.T) { expectOrAdmits(t, l, "", build(true)) })
}

// Two transfers lock two accounts in opposite orders.
func TestSwitchBetweenMutexes(t *testing.T) {
	type ledger struct {
		mu      [2]sync.Mutex
		balance [2]int
	}
	twinsOrAdmits(t, switches, "no panic", func(fixed bool) service.Test[*ledger] { // a deadlock is reported under this name
		audit := service.NewExternal[int]("audit")
		transfer := func(from, to int) service.Job[*ledger] {
			return service.Job[*ledger]{Name: fmt.Sprint("from ", from), Do: func(ctx context.Context, s *ledger) error {
				a, b := from, to
				if fixed {
					a, b = min(a, b), max(a, b)
				}
				s.mu[a].Lock()
				s.mu[b].Lock()
				s.balance[from]--
				s.balance[to]++
				s.mu[b].Unlock()
				s.mu[a].Unlock()
				_, err := audit.Request(ctx, "Record", "", from)
				return err
			}}
		}
		return service.Test[*ledger]{
			New:        func(testing.TB) *ledger { return &ledger{} },
			OneProcess: true,
			Faults:     &service.Faults{},
			Fakes:      fakes{audit},
			Jobs:       []service.Job[*ledger]{transfer(0, 1), transfer(1, 0)},
		}
	})
}

// A coupon is checked under the read lock, and marked under the write lock without a second check.
func TestSwitchAfterReadLock(t *testing.T) {
	type coupons struct {
		mu   sync.RWMutex
		used bool
	}
	twinsOrAdmits(t, switches, "once", func(fixed bool) service.Test[*coupons] {
		bank := service.NewExternal[int]("bank")
		redeem := func(ctx context.Context, s *coupons) error {
			s.mu.RLock()
			used := s.used
			s.mu.RUnlock()
			if used {
				return nil
			}
			s.mu.Lock()
			used = fixed && s.used
			s.used = true
			s.mu.Unlock()
			if used {
				return nil
			}
			_, err := bank.Request(ctx, "Credit", "", 10)
			return err
		}
		return service.Test[*coupons]{
			New:        func(testing.TB) *coupons { return &coupons{} },
			OneProcess: true,
			Faults:     &service.Faults{},
			Fakes:      fakes{bank},
			Jobs:       []service.Job[*coupons]{{Name: "redeem", Times: 2, Do: redeem}},
			Properties: always("once", func(v model.View) bool { return len(bank.In(v).Done) <= 1 }),
		}
	})
}

// A migration must write the new row before it clears the old one, but ranges over a map. Such a map
// has the order of its literal in seven of eight runs.
func TestMapOrderLosesData(t *testing.T) {
	rows := service.NewTable("rows", map[string]string{"old": "data"})
	move := func(ctx context.Context) error {
		for key, value := range map[string]string{"new": "data", "old": ""} {
			if err := rows.Put(ctx, key, value); err != nil {
				return err
			}
		}
		return nil
	}
	expectOrAdmits(t, mapOrder, "kept", plain{
		Fakes:      fakes{rows},
		Jobs:       jobs{request("move", move)},
		Faults:     &service.Faults{},
		Properties: always("kept", func(v model.View) bool { return rows.In(v)["old"]+rows.In(v)["new"] != "" }),
	})
}

// The items of a cart are written in the order of a map. Every order is correct.
func TestMapOrderIsHarmless(t *testing.T) {
	items := service.NewTable("items", map[string]int{})
	save := func(ctx context.Context) error {
		for article, n := range map[string]int{"book": 1, "pen": 2, "ink": 3} {
			if err := items.Put(ctx, article, n); err != nil {
				return err
			}
		}
		return nil
	}
	expectOrAdmits(t, mapOrder, "", plain{
		Fakes:      fakes{items},
		Jobs:       jobs{job("save", save)},
		Properties: atEnd("all", func(v model.View) bool { return len(items.In(v)) == 3 }),
	})
}

// A counter with shards, of which math/rand/v2 chooses one.
func TestUnseededRandom(t *testing.T) {
	shards := service.NewTable("shards", map[int]int{0: 0, 1: 0})
	like := func(ctx context.Context) error {
		_, err := shards.Update(ctx, rand.IntN(2), func(n *int) error {
			*n++
			return nil
		})
		return err
	}
	expectOrAdmits(t, unseeded, "", plain{
		Fakes:      fakes{shards},
		Jobs:       jobs{request("a", like), request("b", like)},
		Properties: always("at most two", func(v model.View) bool { return shards.In(v)[0]+shards.In(v)[1] <= 2 }),
	})
}

// At shutdown, a select has a pending entry and the stop signal. The broken version does not drain.
func TestSelectWithTwoReadyCases(t *testing.T) {
	twinsOrAdmits(t, selectOrder, "flushed", func(fixed bool) plain {
		audit := service.NewTable("audit", map[int]bool{})
		run := func(ctx context.Context) error {
			entries := make(chan int, 2)
			stop := make(chan struct{})
			entries <- 1
			entries <- 2
			close(stop)
			for {
				select {
				case e := <-entries:
					audit.Put(ctx, e, true)
				case <-stop:
					for fixed && len(entries) > 0 {
						audit.Put(ctx, <-entries, true)
					}
					return nil
				}
			}
		}
		return plain{
			Fakes:      fakes{audit},
			Jobs:       jobs{job("shut down", run)},
			Faults:     &service.Faults{},
			Properties: atEnd("flushed", func(v model.View) bool { return len(audit.In(v)) == 2 }),
		}
	})
}

// A token is fetched under a mutex, with a pause before the second try.
func TestSleepWithMutex(t *testing.T) {
	type client struct {
		mu    sync.Mutex
		token string
	}
	auth := service.NewTable("auth", map[string]string{"token": "t1"})
	call := func(ctx context.Context, c *client) (err error) {
		c.mu.Lock()
		defer c.mu.Unlock()
		for try := 0; c.token == "" && try < 2; try++ {
			time.Sleep(time.Duration(try) * time.Second)
			c.token, err = auth.Get(ctx, "token")
		}
		return err
	}
	expectOrAdmits(t, mutexAndClock, "", service.Test[*client]{
		New:        func(testing.TB) *client { return &client{} },
		OneProcess: true,
		Faults:     &service.Faults{Timeouts: 1},
		Fakes:      fakes{auth},
		Jobs:       []service.Job[*client]{{Name: "call", Times: 2, Do: call}},
	})
}
