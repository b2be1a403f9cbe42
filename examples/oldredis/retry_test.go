package oldredis

import (
	"context"
	"testing"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/redisdb"
	redis8 "github.com/go-redis/redis/v8"
	redis9 "github.com/redis/go-redis/v9"
)

// These releases draw their pauses between tries from a generator in a package-level variable.

func TestVersion8(t *testing.T) {
	db := redisdb.New("redis")
	set := func(ctx context.Context, c *redis8.Client) error { return c.Set(ctx, "k", "v", 0).Err() }
	service.Check(t, service.Test[*redis8.Client]{
		New: func(t testing.TB) *redis8.Client {
			c := redis8.NewClient(&redis8.Options{Dialer: db.Dialer(t)})
			t.Cleanup(func() { c.Close() })
			return c
		},
		Fakes: []service.AnyFake{db},
		Jobs:  []service.Job[*redis8.Client]{{Name: "set", Do: set}},
	})
}

func TestVersion9(t *testing.T) {
	db := redisdb.New("redis")
	set := func(ctx context.Context, c *redis9.Client) error { return c.Set(ctx, "k", "v", 0).Err() }
	service.Check(t, service.Test[*redis9.Client]{
		New: func(t testing.TB) *redis9.Client {
			c := redis9.NewClient(&redis9.Options{Dialer: db.Dialer(t)})
			t.Cleanup(func() { c.Close() })
			return c
		},
		Fakes: []service.AnyFake{db},
		Jobs:  []service.Job[*redis9.Client]{{Name: "set", Do: set}},
	})
}
