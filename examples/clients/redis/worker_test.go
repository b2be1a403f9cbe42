package redis

import (
	"context"
	"errors"
	"testing"

	"github.com/caulk-go/caulk/examples/clients/internal/expect"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/redisdb"
	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
)

// asynqServer returns a test in which New starts a server, whose handler sends a command. There are two, and a job gives them a task.
func asynqServer(command ...any) test {
	db := redisdb.New("redis")
	test := newTest(db, requests("enqueue", 1, func(ctx context.Context, c *redis.Client) error { return enqueue(ctx, c, "mail") }))
	test.Jobs = append(test.Jobs, job{Name: "other", Do: func(context.Context, *redis.Client) error { return nil }})
	test.New = func(t testing.TB) *redis.Client {
		c := connect(db, redis.Options{})(t)
		server := asynq.NewServerFromRedisClient(c, asynq.Config{Concurrency: 1, LogLevel: asynq.FatalLevel})
		err := server.Start(asynq.HandlerFunc(func(ctx context.Context, _ *asynq.Task) error { return c.Do(ctx, command...).Err() }))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(server.Shutdown)
		return c
	}
	test.Effort = 1
	test.Properties = append(never(db, "2", "GET", "sent"), model.AtEnd("handled", func(v model.View) error {
		if service.ResultOf(v, "enqueue").OK() && db.Query(v, "EXISTS", "sent").Int() == 0 {
			return errors.New("the task is lost")
		}
		return nil
	}))
	return test
}

// A task runs at least once, so its handler must be idempotent.
func TestAsynqServer(t *testing.T) {
	if !service.UnderCheck() {
		t.Skip("needs caulk check: the server pauses for a time from math/rand/v2")
	}
	t.Run("broken", func(t *testing.T) {
		test := asynqServer("INCR", "sent")
		test.Effort = 3 // it ends at the violation, so a margin costs little
		expect.Violation(t, "the reply is 2", test)
	})
	t.Run("fixed", func(t *testing.T) { service.Check(t, asynqServer("SET", "sent", 1)) })
}
