package redis

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/caulk-go/caulk/examples/clients/internal/expect"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/redisdb"
	"github.com/redis/go-redis/v9"
)

// A worker subscribes to cancellations, of which there are none, and does its work.
func TestIdleSubscriber(t *testing.T) {
	db := redisdb.New("redis")
	test := newTest(db, job{Name: "work", Times: 2, Do: func(ctx context.Context, c *redis.Client) error {
		cancellations := c.Subscribe(ctx, "cancel")
		defer cancellations.Close()
		if _, err := cancellations.ReceiveTimeout(ctx, time.Second); err != nil {
			return err
		}
		return c.Incr(ctx, "done").Err()
	}})
	test.Faults = &service.Faults{}
	test.Properties = []model.Property{model.AtEnd("both count", func(v model.View) error {
		if db.Query(v, "GET", "done").Int() != 2 {
			return errors.New("one is missing")
		}
		return nil
	})}
	r, story := service.Explore(t, test)
	if r.Verdict != explorer.Holds {
		t.Errorf("%v\n%s", r.Verdict, story)
	}
}

// A waiter must subscribe before it looks at the key. go-redis's Subscribe returns before the server has confirmed it.
func TestLostMessage(t *testing.T) {
	waitFor := func(awaitsConfirmation bool) test {
		test := newTest(redisdb.New("redis"), requests("finish", 1, func(ctx context.Context, c *redis.Client) error {
			return c.Eval(ctx, `redis.call('set', 'result', 1); return redis.call('publish', 'done', '')`, nil).Err()
		}), requests("wait", 1, func(ctx context.Context, c *redis.Client) error {
			done := c.Subscribe(ctx, "done")
			defer done.Close()
			if awaitsConfirmation {
				done.Receive(ctx)
			}
			if c.Exists(ctx, "result").Val() == 1 {
				return nil
			}
			_, err := done.ReceiveMessage(ctx)
			return err
		}))
		test.Faults = &service.Faults{}
		return test
	}
	expect.Violation(t, "wait", waitFor(false))
	service.Check(t, waitFor(true))
}

// A process keeps a copy of a price, which messages update. go-redis connects again by itself, and the messages between are lost.
func TestMessagesAreLostWithTheirConnection(t *testing.T) {
	follow := func(faults service.Faults, options ...redis.ChannelOption) test {
		db := redisdb.New("redis")
		test := newTest(db, job{Name: "change", Do: func(ctx context.Context, c *redis.Client) error {
			return c.Publish(ctx, "price", "7").Err()
		}})
		test.New = func(t testing.TB) *redis.Client {
			c := connect(db, redis.Options{})(t)
			prices := c.Subscribe(t.Context(), "price")
			t.Cleanup(func() { prices.Close() })
			for _, err := prices.Receive(t.Context()); err != nil && t.Context().Err() == nil; {
				_, err = prices.Receive(t.Context())
			}
			go func() {
				for m := range prices.Channel(options...) {
					for c.Set(t.Context(), "copy", m.Payload, 0).Err() != nil && t.Context().Err() == nil {
					}
				}
			}()
			return c
		}
		test.Faults = &faults
		test.Properties = []model.Property{model.AtEnd("the copy follows", func(v model.View) error {
			if db.Query(v, "GET", "copy").Int() != 7 {
				return errors.New("the copy is stale")
			}
			return nil
		})}
		return test
	}
	service.Check(t, follow(service.Faults{}))
	expect.Violation(t, "the copy is stale", follow(service.Faults{Timeouts: 1}, redis.WithChannelHealthCheckInterval(0)))
}

func TestOnServerSubscriptionsAgree(t *testing.T) {
	address := startServer(t)(nil).Options()
	for _, protocol := range []int{2, 3} {
		server := redis.NewClient(&redis.Options{Dialer: address.Dialer, Protocol: protocol})
		defer server.Close()
		got, want := converse(t, connect(redisdb.New("redis"), redis.Options{Protocol: protocol})(t)), converse(t, server)
		if got != want {
			t.Errorf("RESP%d: redisdb:\n%s\nRedis:\n%s", protocol, got, want)
		}
	}
}

// converse returns all that a subscriber and a publisher get.
func converse(t *testing.T, c *redis.Client) (log string) {
	ctx := t.Context()
	s := c.Subscribe(ctx, "a", "b", "a")
	defer s.Close()
	receive := func(n int) {
		for range n {
			m, err := s.ReceiveTimeout(ctx, 10*time.Second)
			if err != nil {
				t.Fatal(log, err)
			}
			log += fmt.Sprintf("%#v\n", m)
		}
	}
	publish := func(channel string) { log += fmt.Sprintln(c.Publish(ctx, channel, "m")) }
	receive(3)
	s.PSubscribe(ctx, "[ac]")
	receive(1)
	publish("a")
	publish("c")
	publish("d")
	s.Ping(ctx)
	s.Ping(ctx, "x")
	s.Unsubscribe(ctx, "b", "z")
	s.Unsubscribe(ctx)
	s.Unsubscribe(ctx)
	s.PUnsubscribe(ctx)
	receive(10)
	publish("a")
	s.Subscribe(ctx, "d")
	receive(1)
	publish("d")
	receive(1)
	return log
}
