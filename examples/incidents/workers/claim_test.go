package workers

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/redisdb"
	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"
)

// A slow consumer's message is claimed after two minutes. The broken one checks its marker and credits in two steps.
func claimTest(fixed bool) service.Test[*redis.Client] {
	db := redisdb.New("redis", "XGROUP CREATE s g 0 MKSTREAM", "SET points 0")
	points := func(ok func(int) bool) func(model.View) error {
		return func(v model.View) error {
			if n := int(db.Query(v, "GET", "points").Int()); !ok(n) {
				return fmt.Errorf("%d points", n)
			}
			return nil
		}
	}
	return service.Test[*redis.Client]{
		New: func(t testing.TB) *redis.Client {
			c := redis.NewClient(&redis.Options{Dialer: db.Dialer(t), MaxRetries: -1})
			ctx := t.Context()
			me := uuid.NewString()
			t.Cleanup(func() { c.Close() })
			handle := func(ms []redis.XMessage) {
				for _, m := range ms {
					script := `redis.call('SET', KEYS[1], 1) return redis.call('INCR', 'points')`
					if fixed {
						script = `if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end ` + script
					}
					n, err := c.Exists(ctx, "done:"+m.ID).Result()
					if err == nil && n == 0 {
						err = c.Eval(ctx, script, []string{"done:" + m.ID}).Err()
					}
					if err == nil {
						c.XAck(ctx, "s", "g", m.ID)
					}
				}
			}
			go func() {
				for ctx.Err() == nil {
					r, err := c.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "g", Consumer: me, Streams: []string{"s", ">"}, Block: 5 * time.Second}).Result()
					if err == nil {
						handle(r[0].Messages)
					} else if err != redis.Nil {
						time.Sleep(time.Second)
					}
				}
			}()
			go every(ctx, 31*time.Second, func() {
				ms, _, _ := c.XAutoClaim(ctx, &redis.XAutoClaimArgs{Stream: "s", Group: "g", Consumer: me, MinIdle: 2 * time.Minute, Start: "0"}).Result()
				handle(ms)
			})
			return c
		},
		Fakes:  []service.AnyFake{db},
		Effort: 1,
		Jobs: []service.Job[*redis.Client]{{Name: "order", Times: 2, Do: func(ctx context.Context, c *redis.Client) error {
			return c.Eval(ctx, `if redis.call('SETNX', 'o1', 1) == 1 then redis.call('XADD', 's', '*', 'o', '1') end return 1`, nil).Err()
		}}},
		Properties: []model.Property{
			model.Always("credited once", points(func(n int) bool { return n <= 1 })),
			model.AtEnd("credited", points(func(n int) bool { return n >= 1 })),
		},
	}
}

// The deadline of a parked XREADGROUP wakes its process up without changing what that shows. A replay must not sleep through it.
func TestClaim(t *testing.T) {
	wantViolation(t, "credited once", claimTest(false))
	service.Check(t, claimTest(true))
}
