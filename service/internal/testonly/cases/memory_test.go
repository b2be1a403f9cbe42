package cases

import (
	"context"
	"log"
	"sync"
	"testing"

	"golang.org/x/sync/singleflight"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// One goroutine owns the exchange rates, and keeps the last one without its currency.
func TestMemoryOfGoroutine(t *testing.T) {
	type quote struct {
		currency string
		rate     int // 0: a question
		reply    chan int
	}
	type rates struct{ c chan quote }
	twins(t, "no panic", func(fixed bool) service.Test[*rates] {
		table := service.NewTable("rates", map[string]int{"EUR": 2, "JPY": 150})
		start := func(t testing.TB) *rates {
			s := &rates{make(chan quote)}
			go func() {
				var last quote
				for {
					select {
					case <-t.Context().Done():
						return
					case q := <-s.c:
						if q.rate != 0 {
							last = q
						} else if !fixed || last.currency == q.currency {
							q.reply <- last.rate
						} else {
							q.reply <- 0
						}
					}
				}
			}()
			return s
		}
		get := func(currency string, want int) service.Job[*rates] {
			return service.Job[*rates]{Name: currency, Do: func(ctx context.Context, s *rates) (err error) {
				q := quote{currency, 0, make(chan int, 1)}
				s.c <- q
				q.rate = <-q.reply
				if q.rate == 0 {
					q.rate, err = table.Get(ctx, currency)
					if err != nil {
						return err
					}
					s.c <- q
				}
				if q.rate != want {
					panic("the rate of another currency")
				}
				return nil
			}}
		}
		return service.Test[*rates]{
			New:        start,
			OneProcess: true,
			Faults:     &service.Faults{},
			Fakes:      fakes{table},
			Jobs:       []service.Job[*rates]{get("EUR", 2), get("JPY", 150)},
		}
	})
}

// An early return leaves a mutex locked. Every later request of the process waits for ever.
func TestLeakedMutex(t *testing.T) {
	type plans struct {
		mu    sync.Mutex
		limit map[string]int
	}
	twins(t, "no panic", func(fixed bool) service.Test[*plans] { // a deadlock is reported under this name
		users := service.NewTable("users", map[string]string{"ann": "pro", "bob": "legacy"})
		limitOf := func(s *plans, plan string) int {
			s.mu.Lock()
			n, ok := s.limit[plan]
			if !ok && !fixed {
				return 0
			}
			s.mu.Unlock()
			return n
		}
		get := func(user string) service.Job[*plans] {
			return service.Job[*plans]{Name: user, Do: func(ctx context.Context, s *plans) error {
				plan, err := users.Get(ctx, user)
				if err == nil {
					log.Print(limitOf(s, plan))
				}
				return err
			}}
		}
		return service.Test[*plans]{
			New:        func(testing.TB) *plans { return &plans{limit: map[string]int{"pro": 9}} },
			OneProcess: true,
			Faults:     &service.Faults{},
			Fakes:      fakes{users},
			Jobs:       []service.Job[*plans]{get("ann"), get("bob")},
		}
	})
}

// A webhook is marked as seen before it is handled. The first attempt times out, and the same
// process drops the second as a duplicate.
func TestMemoryOutlivesAttempt(t *testing.T) {
	type hooks struct{ seen map[string]bool }
	twins(t, "paid", func(fixed bool) service.Test[*hooks] {
		orders := service.NewTable("orders", map[string]string{"o1": "open"})
		handle := func(ctx context.Context, h *hooks) error {
			if h.seen["e1"] {
				return nil
			}
			h.seen["e1"] = !fixed
			if _, err := orders.Get(ctx, "o1"); err != nil {
				return err
			}
			if err := orders.Put(ctx, "o1", "paid"); err != nil {
				return err
			}
			h.seen["e1"] = true
			return nil
		}
		return service.Test[*hooks]{
			New:        func(testing.TB) *hooks { return &hooks{map[string]bool{}} },
			Fakes:      fakes{orders},
			Jobs:       []service.Job[*hooks]{{Name: "webhook", Do: handle}},
			Properties: atEnd("paid", func(v model.View) bool { return orders.In(v)["o1"] == "paid" }),
		}
	})
}

// A caching middleware keeps its map in a closure, and leaves the user out of the key.
func TestMemoryOfClosure(t *testing.T) {
	type handler func(ctx context.Context, user string) (string, error)
	twins(t, "no panic", func(fixed bool) service.Test[handler] {
		pages := service.NewTable("pages", map[string]string{"ann": "ann", "bob": "bob"})
		cached := func(next handler) handler {
			var cache sync.Map
			return func(ctx context.Context, user string) (string, error) {
				key := "/me"
				if fixed {
					key += user
				}
				if page, ok := cache.Load(key); ok {
					return page.(string), nil
				}
				page, err := next(ctx, user)
				if err == nil {
					cache.Store(key, page)
				}
				return page, err
			}
		}
		get := func(user string) service.Job[handler] {
			return service.Job[handler]{Name: user, Do: func(ctx context.Context, h handler) error {
				page, err := h(ctx, user)
				if err == nil && page != user {
					panic(user + " sees the page of " + page)
				}
				return err
			}}
		}
		return service.Test[handler]{
			New:        func(testing.TB) handler { return cached(pages.Get) },
			OneProcess: true,
			Faults:     &service.Faults{},
			Fakes:      fakes{pages},
			Jobs:       []service.Job[handler]{get("ann"), get("bob")},
		}
	})
}

// A read after a write joins a flight that began before the write.
func TestStaleSingleflight(t *testing.T) {
	type users struct{ flights singleflight.Group }
	twins(t, "no panic", func(fixed bool) service.Test[*users] {
		rows := service.NewTable("users", map[string]string{"u1": "old"})
		get := func(ctx context.Context, s *users) (any, error) {
			name, err, _ := s.flights.Do("u1", func() (any, error) { return rows.Get(ctx, "u1") })
			return name, err
		}
		rename := func(ctx context.Context, s *users) error {
			if err := rows.Put(ctx, "u1", "new"); err != nil {
				return err
			}
			if fixed {
				s.flights.Forget("u1")
			}
			name, err := get(ctx, s)
			if err == nil && name != "new" {
				panic("stale read")
			}
			return err
		}
		return service.Test[*users]{
			New:        func(testing.TB) *users { return &users{} },
			OneProcess: true,
			Fakes:      fakes{rows},
			Faults:     &service.Faults{Timeouts: 1},
			Jobs: []service.Job[*users]{
				{Name: "rename", Do: rename},
				{Name: "read", Do: func(ctx context.Context, s *users) error {
					_, err := get(ctx, s)
					return err
				}},
			},
		}
	})
}

// A request waits until another job of the same process has loaded the configuration.
func TestJobWaitsForJob(t *testing.T) {
	type server struct{ ready chan struct{} }
	config := service.NewTable("config", map[string]int{"limit": 1})
	load := func(ctx context.Context, s *server) error {
		_, err := config.Get(ctx, "limit")
		close(s.ready)
		return err
	}
	serve := func(_ context.Context, s *server) error {
		<-s.ready
		return nil
	}
	holds(t, service.Test[*server]{
		New:        func(testing.TB) *server { return &server{make(chan struct{})} },
		OneProcess: true,
		Faults:     &service.Faults{},
		Fakes:      fakes{config},
		Jobs:       []service.Job[*server]{{Name: "load", Do: load}, {Name: "serve", Do: serve}},
	})
}
