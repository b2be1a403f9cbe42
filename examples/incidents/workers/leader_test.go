// Source: PasarGuard/panel 746, a review. The heartbeat notices that the leadership is lost, but the scheduler goes on.
// The report keeps its lease in NATS; here it is in Redis.

package workers

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/httpfake"
	"github.com/caulk-go/caulk/service/redisdb"
	"github.com/redis/go-redis/v9"
)

var (
	campaign = redis.NewScript(`
		if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end
		local term = redis.call('INCR', KEYS[2])
		redis.call('SET', KEYS[1], term, 'EX', 15)
		return term`)
	renew = redis.NewScript(`if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('EXPIRE', KEYS[1], 15) end return 0`)
)

type panel struct {
	redis *redis.Client
	http  *http.Client
	fixed bool
}

func (p *panel) Run(ctx context.Context) {
	every(ctx, 5*time.Second, func() {
		if term, err := campaign.Run(ctx, p.redis, []string{"leader", "term"}).Int(); err == nil && term > 0 {
			p.lead(ctx, term)
		}
	})
}

// lead runs the periodic jobs, and returns when the lease is lost.
func (p *panel) lead(ctx context.Context, term int) {
	leading, resign := context.WithCancel(ctx)
	defer resign()
	jobs := ctx
	if p.fixed {
		jobs = leading
	}
	go every(jobs, 13*time.Second, func() { post(jobs, p.http, "https://nodes.test/collect", "", strconv.Itoa(term)) })
	every(leading, 4*time.Second, func() {
		if ok, err := renew.Run(leading, p.redis, []string{"leader"}, term).Bool(); err != nil || !ok {
			resign()
		}
	})
}

type collections struct{ Newest, Stale int }

func leaderTest(fixed bool) service.Test[*panel] {
	leases := redisdb.New("redis")
	nodes := httpfake.New("nodes", collections{}, func(c *collections) http.Handler {
		return http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			term, _ := strconv.Atoi(bodyOf(r))
			if term < c.Newest {
				c.Stale++
			}
			c.Newest = max(c.Newest, term)
		})
	})
	return service.Test[*panel]{
		New: func(t testing.TB) *panel {
			p := &panel{redisClient(t, leases), &http.Client{Transport: nodes, Timeout: 10 * time.Second}, fixed}
			go p.Run(t.Context())
			return p
		},
		Fakes:  []service.AnyFake{leases, nodes},
		Jobs:   []service.Job[*panel]{{Name: "instance", Times: 2, Do: func(context.Context, *panel) error { return nil }}},
		Effort: 1,
		Properties: []model.Property{
			// Each of the two faults can leave a request in flight, and a deposed leader may send one more before it notices.
			model.Always("a deposed leader stops", func(v model.View) error {
				if n := nodes.In(v).Stale; n > 3 {
					return fmt.Errorf("%d collections by an earlier leader", n)
				}
				return nil
			}),
			model.AtEnd("somebody collects", func(v model.View) error {
				if nodes.In(v).Newest == 0 {
					return fmt.Errorf("no collection")
				}
				return nil
			}),
		},
	}
}

func TestLeaderBroken(t *testing.T) { wantViolation(t, "a deposed leader stops", leaderTest(false)) }
func TestLeaderFixed(t *testing.T)  { service.Check(t, leaderTest(true)) }
