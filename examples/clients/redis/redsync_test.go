package redis

import (
	"context"
	"errors"
	"flag"
	"testing"
	"time"

	"github.com/caulk-go/caulk/examples/clients/internal/expect"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/redisdb"
	"github.com/go-redsync/redsync/v4"
	nodes "github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"
)

func newMutex(c *redis.Client, options ...redsync.Option) *redsync.Mutex {
	return redsync.New(goredis.NewPool(c)).NewMutex("lock", options...)
}

// lease is the time in which a worker believes that it holds the lock.
type lease struct{ From, Until time.Time }

// oneHolder is for two workers that respond with their leases.
var oneHolder = []model.Property{model.Always("one holder", func(v model.View) error {
	a, _ := service.ResultOf(v, "worker #1").Response.(lease)
	b, _ := service.ResultOf(v, "worker #2").Response.(lease)
	if a.From.Before(b.Until) && b.From.Before(a.Until) {
		return errors.New("both workers hold the lock")
	}
	return nil
})}

// All tries of one Lock use the same value. So the cleanup after a failed try, if it arrives late, deletes
// the lock that a later try has got.
func TestRedsyncHasTwoHolders(t *testing.T) {
	db := redisdb.New("redis", "SET lock previous PX 40")
	lock := func(calls, tries int) test {
		test := newTest(db, requests("worker", 2, func(ctx context.Context, c *redis.Client) (err error) {
			m := newMutex(c, redsync.WithTries(tries))
			for range calls {
				err = m.LockContext(ctx)
				if err == nil {
					service.Respond(ctx, lease{time.Now(), m.Until()})
					break
				}
			}
			return err
		}))
		test.Faults = &service.Faults{Timeouts: 1}
		test.Properties = oneHolder
		return test
	}
	t.Run("two tries", func(t *testing.T) { expect.Violation(t, "both workers hold the lock", lock(1, 2)) })
	t.Run("a value for each try", func(t *testing.T) { service.Check(t, lock(2, 1)) })
}

// https://github.com/go-redsync/redsync/issues/107: Unlock says "already taken" of a lock that nobody has.
func TestRedsyncUnlockError(t *testing.T) {
	db := redisdb.New("redis")
	expect.FixedAfter(t, redsync.New, "v4.11.0", "already taken", newTest(db, requests("alone", 1, func(ctx context.Context, c *redis.Client) error {
		m := newMutex(c, redsync.WithTries(1))
		err := m.LockContext(ctx)
		if err != nil {
			return err
		}
		_, err = m.UnlockContext(ctx)
		if _, taken := errors.AsType[*redsync.ErrTaken](err); taken {
			return service.Reject("%v", err)
		}
		return err
	})))
}

// https://github.com/go-redsync/redsync/issues/72: with a slow node, Valid is true after the lock has expired.
func TestRedsyncValidAfterExpiry(t *testing.T) {
	const held = "SET lock mine EX 3"
	a, b, c := redisdb.New("a", held), redisdb.New("b", held), redisdb.New("c", held)
	expiry := time.Date(2000, 1, 1, 0, 0, 3, 0, time.UTC)
	expect.Violation(t, "valid, but expired", service.Test[*redsync.Mutex]{
		New: func(t testing.TB) *redsync.Mutex {
			var pools []nodes.Pool
			for _, db := range []*redisdb.DB{a, b, c} {
				pools = append(pools, goredis.NewPool(connect(db, redis.Options{})(t)))
			}
			return redsync.New(pools...).NewMutex("lock", redsync.WithValue("mine"))
		},
		Fakes:  []service.AnyFake{a, b, c},
		Faults: &service.Faults{Timeouts: 1},
		Jobs: []service.Job[*redsync.Mutex]{{Name: "holder", NoRetry: true, Do: func(ctx context.Context, m *redsync.Mutex) error {
			//lint:ignore SA1019 this finding is why it is deprecated
			valid, _ := m.ValidContext(ctx)
			if valid && time.Since(expiry) > time.Second {
				return service.Reject("valid, but expired")
			}
			return nil
		}}},
	})
}

var measures = flag.Bool("cost", false, "run TestCost")

// TestCost is a benchmark; a search needs a *testing.T. Two workers lock with two tries, and unlock.
//
//	go test -c && time ./redis.test --test.v --test.run Cost/crash -cost
func TestCost(t *testing.T) {
	if !*measures {
		t.Skip("a benchmark: run it with -cost")
	}
	for name, faults := range map[string]service.Faults{"crash": {Crashes: 1}, "timeout": {Timeouts: 1}, "both": {Crashes: 1, Timeouts: 1}} {
		t.Run(name, func(t *testing.T) {
			db := redisdb.New("redis")
			test := newTest(db, job{Name: "worker", Times: 2, Do: func(ctx context.Context, c *redis.Client) error {
				m := newMutex(c, redsync.WithTries(2))
				err := m.LockContext(ctx)
				if err != nil {
					return err
				}
				_, err = m.UnlockContext(ctx)
				return err
			}})
			test.Faults = &faults
			test.Properties = never(db, "-1", "PEXPIRETIME", "lock")
			service.Check(t, test)
		})
	}
}
