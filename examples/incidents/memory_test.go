package incidents

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/httpfake"
	"github.com/caulk-go/caulk/service/redisdb"
	"github.com/redis/go-redis/v9"
)

// A handler keeps its caller in a field. That shows only if two jobs share a process, so any other verdict must say that they do not.
func TestSharedField(t *testing.T) {
	type handler struct {
		redis *redis.Client
		user  string
	}
	db := redisdb.New("redis")
	test := service.Test[*handler]{New: func(t testing.TB) *handler { return &handler{redis: redisClient(t, db)} }, Fakes: fakes{db}, Faults: &service.Faults{}}
	for _, user := range []string{"ann", "bob"} {
		test.Jobs = append(test.Jobs, service.Job[*handler]{Name: user, Do: func(ctx context.Context, h *handler) error {
			h.user = user
			err := h.redis.SAdd(ctx, "visitors", h.user).Err()
			if err == nil && h.user != user {
				return service.Reject("%s gets the page of %s", user, h.user)
			}
			return err
		}})
	}
	r, notes := service.Explore(t, test)
	if r.Verdict != explorer.Holds || !strings.Contains(notes, "Test.OneProcess") {
		t.Errorf("with a process for each job: %s\n%s", r.Verdict, notes)
	}
	test.OneProcess = true
	r, story := service.Explore(t, test)
	if r.Violation == nil {
		t.Errorf("with one process: %s\n%s", r.Verdict, story)
	}
}

// tokenAPI issues tokens that are valid for ten minutes.
func tokenAPI(*struct{}) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		expires, _ := strconv.ParseInt(r.URL.Query().Get("token"), 10, 64)
		switch {
		case r.URL.Path == "/token":
			fmt.Fprint(w, time.Now().Add(10*time.Minute).Unix())
		case time.Now().Unix() > expires:
			w.WriteHeader(http.StatusUnauthorized)
		}
	})
}

var errUnauthorized = errors.New("unauthorized")

func get(ctx context.Context, api http.RoundTripper, path string) (string, error) {
	request, _ := http.NewRequestWithContext(ctx, http.MethodGet, "https://api.example"+path, nil)
	response, err := (&http.Client{Transport: api}).Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	switch response.StatusCode {
	case http.StatusOK:
		body, err := io.ReadAll(response.Body)
		return string(body), err
	case http.StatusUnauthorized:
		return "", errUnauthorized
	}
	return "", errors.New(response.Status)
}

// A client keeps its token for fifteen minutes, or in the fixed twin for nine. None of the usual delays lies between.
func TestTokenAge(t *testing.T) {
	type client struct {
		token   string
		fetched time.Time
	}
	twins(t, "no response is rejected", func(fixed bool) service.Test[*client] {
		api, keep := httpfake.New("api", struct{}{}, tokenAPI), 15*time.Minute
		if fixed {
			keep = 9 * time.Minute
		}
		call := func(ctx context.Context, c *client) error {
			ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
			defer cancel()
			if now := time.Now(); now.Sub(c.fetched) > keep {
				token, err := get(ctx, api, "/token")
				if err != nil {
					return err
				}
				*c = client{token, now}
			}
			_, err := get(ctx, api, "/data?token="+c.token)
			if errors.Is(err, errUnauthorized) && ctx.Err() == nil {
				return service.Reject("an expired token was sent")
			}
			return err
		}
		return service.Test[*client]{
			New: func(testing.TB) *client { return &client{} }, Fakes: fakes{api}, OneProcess: true,
			Jobs: []service.Job[*client]{{Name: "first", Do: call}, {Name: "second", After: []string{"first"}, Do: call}},
		}
	})
}
