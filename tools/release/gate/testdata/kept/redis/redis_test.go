// Package redis has broken services that use go-redis. Kept paths belong to these tests: do not change them.
package redis

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/redisdb"
	"github.com/redis/go-redis/v9"
)

type (
	client = *redis.Client
	job    = service.Job[client]
)

// check tests that the key n never exceeds 1.
func check(t *testing.T, faults service.Faults, jobs ...job) {
	db := redisdb.New("redis", "SET n 0")
	service.Check(t, service.Test[client]{
		New: func(t testing.TB) client {
			return redis.NewClient(&redis.Options{Addr: "127.0.0.1:6379", Dialer: db.Dialer(t), ReadTimeout: 3 * time.Second, MaxRetries: 1, MinRetryBackoff: -1})
		},
		Fakes: []service.AnyFake{db}, Jobs: jobs, Faults: &faults,
		Properties: []model.Property{model.Always("at most one", func(v model.View) error {
			if n := db.Query(v, "GET", "n").Int(); n > 1 {
				return fmt.Errorf("n is %d", n)
			}
			return nil
		})},
	})
}

func increment(ctx context.Context, c client) error { return c.Incr(ctx, "n").Err() }

func incrementOnce(ctx context.Context, c client) error {
	n, err := c.Get(ctx, "n").Int()
	if n > 0 || err != nil {
		return err
	}
	return increment(ctx, c)
}

func TestInterleaving(t *testing.T) {
	check(t, service.Faults{}, job{Name: "count", Times: 2, Do: incrementOnce})
}

func TestClientRetries(t *testing.T) {
	check(t, service.Faults{Timeouts: 1}, job{Name: "count", NoRetry: true, Do: increment})
}

func TestStrayOfCrash(t *testing.T) {
	check(t, service.Faults{Crashes: 1}, job{Name: "count", Do: incrementOnce})
}

// A write that has timed out arrives after the next one.
func TestLateWrite(t *testing.T) {
	check(t, service.Faults{Timeouts: 1}, job{Name: "write", NoRetry: true, Do: func(ctx context.Context, c client) error {
		if err := errors.Join(c.Set(ctx, "k", "old", 0).Err(), c.Set(ctx, "k", "new", 0).Err()); err != nil {
			return err
		}
		if c.Get(ctx, "k").Val() == "old" {
			return service.Reject("the old value is back")
		}
		return nil
	}})
}

// A client goes on with its connection after a timeout, and reads the reply to the command before.
func TestLateReply(t *testing.T) {
	db := redisdb.New("redis", "SET a 1", "SET b 2")
	get := func(conn net.Conn, key string) string {
		fmt.Fprintf(conn, "*2\r\n$3\r\nGET\r\n$1\r\n%s\r\n", key)
		conn.SetReadDeadline(time.Now().Add(time.Second))
		reply := make([]byte, len("$1\r\n1\r\n"))
		io.ReadFull(conn, reply)
		return string(reply)
	}
	type dialer = func(context.Context, string, string) (net.Conn, error)
	read := func(ctx context.Context, dial dialer) error {
		conn, err := dial(ctx, "tcp", "127.0.0.1:6379")
		if err != nil {
			return err
		}
		defer conn.Close()
		get(conn, "a")
		if get(conn, "b") == "$1\r\n1\r\n" {
			return service.Reject("b has the value of a")
		}
		return nil
	}
	service.Check(t, service.Test[dialer]{
		New: db.Dialer, Fakes: []service.AnyFake{db}, Jobs: []service.Job[dialer]{{Name: "read", NoRetry: true, Do: read}}, Faults: &service.Faults{Timeouts: 1},
	})
}

func TestScriptAndPipeline(t *testing.T) {
	script := redis.NewScript(`return redis.call("INCRBY", KEYS[1], ARGV[1])`)
	check(t, service.Faults{Crashes: 1}, job{Name: "count", Do: func(ctx context.Context, c client) error {
		_, err := c.TxPipelined(ctx, func(p redis.Pipeliner) error {
			p.HSet(ctx, "order", "status", "new")
			p.Expire(ctx, "order", time.Hour)
			return nil
		})
		if err != nil {
			return err
		}
		return script.Run(ctx, c, []string{"n"}, 1).Err()
	}})
}

func lock(ctx context.Context, c client, owner string) error {
	ok, err := c.SetNX(ctx, "lock", owner, 30*time.Second).Result()
	if err == nil && !ok {
		return errors.New("the lock is taken")
	}
	return err
}

// A pause outlasts the lock.
func TestStall(t *testing.T) {
	hold := func(owner string) job {
		return job{Name: owner, NoRetry: true, Do: func(ctx context.Context, c client) error {
			if err := lock(ctx, c, owner); err != nil {
				return err
			}
			holder, err := c.Get(ctx, "lock").Result()
			if err == nil && holder != owner {
				return service.Reject("%s has the lock", holder)
			}
			return err
		}}
	}
	check(t, service.Faults{Timeouts: 1}, hold("a"), hold("b"))
}

// The job that has found the lock taken gets it in its last try.
func TestLastTry(t *testing.T) {
	count := func(name string) func(context.Context, client) error {
		return func(ctx context.Context, c client) error {
			if err := lock(ctx, c, name); err != nil {
				return err
			}
			isFirst, err := c.SetNX(ctx, name, 1, 0).Result()
			if !isFirst {
				return err
			}
			return increment(ctx, c)
		}
	}
	check(t, service.Faults{Crashes: 1}, job{Name: "web", NoRetry: true, Do: count("web")}, job{Name: "cron", Do: count("cron")})
}

// The key that marks the work as done expires before a late repeat.
func TestExpiry(t *testing.T) {
	check(t, service.Faults{Crashes: 1}, job{Name: "count", Do: func(ctx context.Context, c client) error {
		isFirst, err := c.SetNX(ctx, "done", 1, 10*time.Minute).Result()
		if !isFirst {
			return err
		}
		return increment(ctx, c)
	}})
}
