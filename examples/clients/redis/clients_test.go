package redis

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/caulk-go/caulk/examples/clients/internal/expect"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/redisdb"
	redigo "github.com/gomodule/redigo/redis"
	"github.com/redis/go-redis/v9"
)

func incr(ctx context.Context, c *redis.Client) error { return c.Incr(ctx, "n").Err() }

// https://github.com/redis/go-redis/issues/2339: the client repeats a command that was executed.
func TestGoRedisRepeatsIncr(t *testing.T) {
	db := redisdb.New("redis")
	test := newTest(db, requests("count", 1, incr))
	test.Properties = never(db, "2", "GET", "n")
	expect.Violation(t, "the reply is 2", test)

	test.New = connect(db, redis.Options{MaxRetries: -1})
	service.Check(t, test)
}

func TestRedigoDoesNotRepeat(t *testing.T) {
	db := redisdb.New("redis")
	service.Check(t, service.Test[*redigo.Pool]{
		New: func(t testing.TB) *redigo.Pool {
			dial := redigo.DialContextFunc(db.Dialer(t))
			return &redigo.Pool{Dial: func() (redigo.Conn, error) { return redigo.Dial("tcp", "redis:6379", dial) }}
		},
		Fakes: []service.AnyFake{db},
		Jobs: []service.Job[*redigo.Pool]{{Name: "count", NoRetry: true, Do: func(ctx context.Context, p *redigo.Pool) error {
			c := p.Get()
			defer c.Close()
			_, err := redigo.DoContext(c, ctx, "INCR", "n")
			return err
		}}},
		Faults:     &service.Faults{Crashes: 1, Timeouts: 1, Cancels: 1},
		Properties: never(db, "2", "GET", "n"),
	})
}

func TestPipelineIsNotAtomic(t *testing.T) {
	db := redisdb.New("redis")
	count := func(begin func(*redis.Client) redis.Pipeliner) test {
		test := newTest(db, requests("count", 1, func(ctx context.Context, c *redis.Client) error {
			p := begin(c)
			p.Incr(ctx, "n")
			p.Expire(ctx, "n", time.Hour)
			_, err := p.Exec(ctx)
			return err
		}))
		test.Properties = never(db, "-1", "PEXPIRETIME", "n")
		return test
	}
	expect.Violation(t, "the reply is -1", count((*redis.Client).Pipeline))
	service.Check(t, count((*redis.Client).TxPipeline))
}

func TestWatch(t *testing.T) {
	db := redisdb.New("redis", "SET stock 1")
	buy := func(watched string) test {
		test := newTest(db, requests("buy", 2, func(ctx context.Context, c *redis.Client) error {
			return c.Watch(ctx, func(tx *redis.Tx) error {
				n, err := tx.Get(ctx, "stock").Int()
				if err != nil || n == 0 {
					return err
				}
				_, err = tx.TxPipelined(ctx, func(p redis.Pipeliner) error { return p.Decr(ctx, "stock").Err() })
				return err
			}, watched)
		}))
		test.Faults = &service.Faults{Timeouts: 1}
		test.Properties = never(db, "-1", "GET", "stock")
		return test
	}
	service.Check(t, buy("stock"))
	expect.Violation(t, "the reply is -1", buy("another key"))
}

func TestQueues(t *testing.T) {
	db := redisdb.New("redis", "XGROUP CREATE stream workers 0 MKSTREAM")
	consume := func(put, take func(context.Context, *redis.Client) error) test {
		test := newTest(db, requests("producer", 1, put), requests("consumer", 1, func(ctx context.Context, c *redis.Client) error {
			err := take(ctx, c)
			if err != nil {
				return err
			}
			return c.SAdd(ctx, "done", "task").Err()
		}))
		test.Faults = &service.Faults{Timeouts: 1}
		test.Properties = []model.Property{model.AtEnd("no task is lost", func(v model.View) error {
			isSent := service.ResultOf(v, "producer").Err == nil
			if isSent && db.Query(v, "EXISTS", "todo", "doing", "done").Int()+db.Query(v, "XLEN", "stream").Int() == 0 {
				return errors.New("the task is lost")
			}
			return nil
		})}
		return test
	}
	push := func(ctx context.Context, c *redis.Client) error { return c.RPush(ctx, "todo", "task").Err() }
	expect.Violation(t, "the task is lost", consume(push, func(ctx context.Context, c *redis.Client) error {
		return c.BRPop(ctx, time.Second, "todo").Err()
	}))
	service.Check(t, consume(push, func(ctx context.Context, c *redis.Client) error {
		return c.BLMove(ctx, "todo", "doing", "LEFT", "RIGHT", time.Second).Err()
	}))
	service.Check(t, consume(func(ctx context.Context, c *redis.Client) error {
		return c.XAdd(ctx, &redis.XAddArgs{Stream: "stream", Values: []string{"task", "1"}}).Err()
	}, func(ctx context.Context, c *redis.Client) error {
		return c.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "workers", Consumer: "c", Streams: []string{"stream", ">"}, Block: time.Second}).Err()
	}))
}

func TestOptionsOfGoRedis(t *testing.T) {
	for name, options := range map[string]redis.Options{
		"host name":        {Addr: "redis.invalid:6379"},
		"exhausted pool":   {PoolSize: 1},
		"idle connections": {MinIdleConns: 2},
		"handshake":        {Protocol: 2, DB: 3, Password: "secret", ClientName: "shop"},
		"context timeouts": {ContextTimeoutEnabled: true},
	} {
		t.Run(name, func(t *testing.T) {
			db := redisdb.New("redis")
			test := newTest(db, requests("count", 2, incr))
			test.New = func(t testing.TB) *redis.Client {
				c := connect(db, options)(t)
				c.Ping(t.Context())
				return c
			}
			test.OneProcess = true
			test.Faults = &service.Faults{}
			test.Properties = []model.Property{model.Sometimes("both count", func(v model.View) bool {
				return db.QueryDB(v, options.DB, "GET", "n").Int() == 2
			})}
			service.Check(t, test)
		})
	}
}
