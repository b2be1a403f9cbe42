package incidents

import (
	"context"
	"errors"
	"net/http"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/httpfake"
	"github.com/caulk-go/caulk/service/redisdb"
	"github.com/redis/go-redis/v9"
)

// The broken twin reads an error of Redis as "not revoked". That takes an outage, because go-redis tries four times.
func TestFailOpen(t *testing.T) {
	twins(t, "no response is rejected", func(fixed bool) service.Test[*redis.Client] {
		db := redisdb.New("redis", "SET revoked:t1 1")
		return service.Test[*redis.Client]{
			New:   func(t testing.TB) *redis.Client { return redisClient(t, db) },
			Fakes: fakes{db},
			Jobs: []service.Job[*redis.Client]{{Name: "request", Do: func(ctx context.Context, c *redis.Client) error {
				n, err := c.Exists(ctx, "revoked:t1").Result()
				if fixed && err != nil {
					return err
				}
				if n == 0 {
					return service.Reject("a revoked token is accepted")
				}
				return nil
			}}},
		}
	})
}

// For the broken twin, only 5xx is a failure, so it takes a 429 for a delivery.
func TestThrottledWebhook(t *testing.T) {
	twins(t, "it arrives", func(fixed bool) service.Test[*http.Client] {
		partner := httpfake.New("partner", false, func(arrived *bool) http.Handler {
			return http.HandlerFunc(func(http.ResponseWriter, *http.Request) { *arrived = true })
		})
		return service.Test[*http.Client]{
			New:   func(testing.TB) *http.Client { return &http.Client{Transport: partner} },
			Fakes: fakes{partner},
			Jobs: []service.Job[*http.Client]{{Name: "notify", Do: func(ctx context.Context, c *http.Client) error {
				req, _ := http.NewRequestWithContext(ctx, http.MethodPost, "https://partner.test/hook", nil)
				resp, err := c.Do(req)
				if err != nil {
					return err
				}
				defer resp.Body.Close()
				if resp.StatusCode >= 500 || fixed && resp.StatusCode >= 300 {
					return errors.New(resp.Status)
				}
				return nil
			}}},
			Properties: []model.Property{model.AtEnd("it arrives", func(v model.View) error {
				if !partner.In(v) {
					return errors.New("it is lost")
				}
				return nil
			})},
		}
	})
}
