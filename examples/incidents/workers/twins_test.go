// Package workers retells six public bug reports as services, most with a background loop, each in a broken and a fixed form.
// They are cases of bench/bugs.sh. Each test asserts the right result, so it fails if caulk misses the bug or refuses the service.
// All tests have the default faults and an effort of 1. The expected verdicts are model-labelled.
package workers

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/redisdb"
	"github.com/redis/go-redis/v9"
)

// wantViolation asserts that the test violates the property.
func wantViolation[S any](t *testing.T, property string, test service.Test[S]) {
	t.Helper()
	r, story := service.Explore(t, test)
	if r.Violation == nil {
		t.Fatalf("verdict %s, want a violation of %q\n%s", r.Verdict, property, story)
	}
	t.Logf("verdict %s: %s: %s\n%s", r.Verdict, r.Violation.Property, r.Violation.Reason, story)
	if r.Violation.Property != property {
		t.Errorf("want a violation of %q", property)
	}
}

func redisClient(t testing.TB, db *redisdb.DB) *redis.Client {
	c := redis.NewClient(&redis.Options{Dialer: db.Dialer(t)})
	t.Cleanup(func() { c.Close() })
	return c
}

// statusError is an answer with another status than 2xx.
type statusError int

func (e statusError) Error() string { return fmt.Sprintf("status %d", int(e)) }

// post sends a request, with an idempotency key unless that is empty, and returns the body of the answer.
func post(ctx context.Context, c *http.Client, url, key, body string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	if key != "" {
		req.Header.Set("Idempotency-Key", key)
	}
	resp, err := c.Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	if resp.StatusCode/100 != 2 {
		return "", statusError(resp.StatusCode)
	}
	answer, err := io.ReadAll(resp.Body)
	return string(answer), err
}

func bodyOf(r *http.Request) string {
	b, _ := io.ReadAll(r.Body)
	return string(b)
}

// every calls f at each tick, until the context ends.
func every(ctx context.Context, d time.Duration, f func()) {
	ticker := time.NewTicker(d)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			f()
		}
	}
}
