package redis

import (
	"context"
	"testing"

	"github.com/caulk-go/caulk/examples/clients/internal/expect"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/redisdb"
	"github.com/redis/go-redis/v9"
)

// byAddr returns a test of a client that dials by itself, and sends a command.
func byAddr(command ...any) test {
	db := redisdb.New("redis")
	test := newTest(db, requests("send", 1, func(ctx context.Context, c *redis.Client) error { return c.Do(ctx, command...).Err() }))
	test.New = func(t testing.TB) *redis.Client {
		c := redis.NewClient(&redis.Options{Addr: db.Addr(t)})
		t.Cleanup(func() { c.Close() })
		return c
	}
	test.Effort = 1
	test.Properties = never(db, "2", "GET", "sent")
	return test
}

// go-redis sends a command again, on a new connection, when its answer is lost.
func TestConstructorTakesAddr(t *testing.T) {
	if !service.UnderCheck() {
		t.Skip("needs caulk check")
	}
	t.Run("broken", func(t *testing.T) { expect.Violation(t, "the reply is 2", byAddr("INCR", "sent")) })
	t.Run("fixed", func(t *testing.T) { service.Check(t, byAddr("SET", "sent", 1)) })

	// NewClient resolves localhost, its default host, although it has a dialer. That is no dial.
	t.Run("dialer", func(t *testing.T) {
		db := redisdb.New("redis")
		test := newTest(db, requests("get", 1, func(ctx context.Context, c *redis.Client) error { return c.Exists(ctx, "sent").Err() }))
		test.Faults = &service.Faults{}
		test.Effort = 1
		service.Check(t, test)
	})
}
