package httpfake_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/httpfake"
)

// charge takes EOF for an idle connection that was closed, and sends the POST again. That can charge twice.
func charge(ctx context.Context, c *http.Client, url string) (err error) {
	for range 2 {
		q, _ := http.NewRequestWithContext(ctx, "POST", url, strings.NewReader("amount=10"))
		var r *http.Response
		if r, err = c.Do(q); err == nil {
			return r.Body.Close()
		}
		if !errors.Is(err, io.EOF) {
			break
		}
	}
	return err
}

// A real server that ends after its work charges twice.
func TestRealServerChargesTwice(t *testing.T) {
	var charges atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		if charges.Add(1) == 1 {
			panic(http.ErrAbortHandler)
		}
	}))
	defer server.Close()
	charge(t.Context(), server.Client(), server.URL)
	if n := charges.Load(); n != 2 {
		t.Errorf("%d charges", n)
	}
}

// wantViolation fails if the search finds nothing.
func wantViolation(t *testing.T, do func(context.Context, *http.Client) error) {
	bank := httpfake.New("bank", 0, func(n *int) http.Handler {
		return http.HandlerFunc(func(http.ResponseWriter, *http.Request) { *n++ })
	})
	r, story := service.Explore(t, service.Test[*http.Client]{
		New:   func(testing.TB) *http.Client { return &http.Client{Transport: bank} },
		Fakes: []service.AnyFake{bank},
		Jobs:  []service.Job[*http.Client]{{Name: "pay", NoRetry: true, Do: do}},
		Properties: []model.Property{model.Always("charged once", func(v model.View) error {
			if n := bank.In(v); n > 1 {
				return fmt.Errorf("%d charges", n)
			}
			return nil
		})},
	})
	if r.Violation == nil {
		t.Errorf("%v; want a violation\n%s", r.Verdict, story)
	}
}

func TestRetryOnEOF(t *testing.T) {
	wantViolation(t, func(ctx context.Context, c *http.Client) error { return charge(ctx, c, "https://bank.test/charges") })
}

func TestRefusedConnection(t *testing.T) {
	wantViolation(t, func(ctx context.Context, c *http.Client) error {
		err := charge(ctx, c, "https://bank.test/charges")
		if errors.Is(err, syscall.ECONNREFUSED) {
			panic("the branch for a refused connection is broken")
		}
		return err
	})
}

// get returns what a client sees of a GET.
func get(ctx context.Context, c *http.Client) (status int, text string, err error) {
	q, _ := http.NewRequestWithContext(ctx, "GET", url, nil)
	r, err := c.Do(q)
	if err != nil {
		return 0, "", err
	}
	defer r.Body.Close()
	b, err := io.ReadAll(r.Body)
	return r.StatusCode, string(b), err
}

// A client tries three times. Each outcome must be possible with one fault, and a rejected request has no effect.
func TestOutcomesOfOneFault(t *testing.T) {
	shop := newShop()
	const refused = "0  Get \"" + url + "\": dial tcp: connect: connection refused"
	seen := func(outcome string, orders int) model.Property {
		return model.Sometimes(fmt.Sprint(outcome, " with ", orders), func(v model.View) bool {
			return service.ResultOf(v, "order").Response == outcome && shop.In(v)[""] == orders
		})
	}
	test := newTest(shop, func(ctx context.Context, c *http.Client) error {
		status, text, err := get(ctx, c)
		for try := 1; try < 3 && (status == 429 || status == 500 || errors.Is(err, syscall.ECONNREFUSED)); try++ {
			status, text, err = get(ctx, c)
		}
		service.Respond(ctx, fmt.Sprintf("%d %s %v", status, text, err))
		return nil
	}, seen(refused, 0), seen("429  <nil>", 0), seen("500  <nil>", 0), seen("500  <nil>", 1), seen("200 ord unexpected EOF", 1),
		model.Always("a rejection has no effect", func(v model.View) error {
			outcome := service.ResultOf(v, "order").Response
			if (outcome == refused || outcome == "429  <nil>") && shop.In(v)[""] > 0 {
				return errors.New("it has")
			}
			return nil
		}))
	service.Check(t, test)
}

// http.Transport repeats a request that looks idempotent, although the client has no retries.
func TestTransportRepeats(t *testing.T) {
	for _, c := range []struct {
		method, key string
		want        int32
	}{{"GET", "", 2}, {"POST", "k", 2}, {"POST", "", 1}} {
		send := func(ctx context.Context, client *http.Client, url string) {
			q, _ := http.NewRequestWithContext(ctx, c.method, url, strings.NewReader("a"))
			if c.key != "" {
				q.Header.Set("Idempotency-Key", c.key)
			}
			body(client.Do(q))
		}
		var requests atomic.Int32
		server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			io.Copy(io.Discard, r.Body)
			if r.URL.Path != "/warm" && requests.Add(1) == 1 {
				panic(http.ErrAbortHandler)
			}
		}))
		send(t.Context(), server.Client(), server.URL+"/warm")
		send(t.Context(), server.Client(), server.URL)
		server.Close()

		fake := httpfake.New("api", 0, func(n *int) http.Handler {
			return http.HandlerFunc(func(http.ResponseWriter, *http.Request) { *n++ })
		})
		test := newTest(fake, func(ctx context.Context, client *http.Client) error {
			send(ctx, client, url)
			return nil
		}, model.Always("once", func(v model.View) error {
			if fake.In(v) > 1 {
				return errors.New("twice")
			}
			return nil
		}))
		r, story := service.Explore(t, test)
		if requests.Load() != c.want || (r.Violation != nil) != (c.want == 2) {
			t.Errorf("%+v: a real server gets %d requests; the fake: %v\n%s", c, requests.Load(), r.Verdict, story)
		}
	}
}

func TestPathShowsTheEndOfALongBody(t *testing.T) {
	_, story := service.Explore(t, newTest(newShop(), func(ctx context.Context, c *http.Client) error {
		c.Post(url, "", strings.NewReader(strings.Repeat("a", 1000)+"&amount=7"))
		return service.Reject("posted")
	}))
	if !strings.Contains(story, "aaa&amount=7 (1009 bytes): 200 ordered") {
		t.Error(story)
	}
}

func TestRequestLifetime(t *testing.T) {
	longtest.RequireOrRace(t)
	for _, c := range []struct {
		lifetime, tooLate time.Duration
		want              explorer.Verdict
	}{
		{0, 14 * time.Minute, explorer.Violated},
		{0, 15 * time.Minute, explorer.Holds},
		{time.Hour, 15 * time.Minute, explorer.Violated},
	} {
		server := httpfake.New("server", false, func(isLate *bool) http.Handler {
			return http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				sent, _ := http.ParseTime(r.Header.Get("Date"))
				*isLate = time.Since(sent) > c.tooLate
			})
		})
		send := func(ctx context.Context, client *http.Client) error {
			q, _ := http.NewRequestWithContext(ctx, "POST", "http://server.test", nil)
			q.Header.Set("Date", time.Now().UTC().Format(http.TimeFormat))
			_, err := client.Do(q)
			return err
		}
		test := newTest(server, send, model.Always("in time", func(v model.View) error {
			if server.In(v) {
				return errors.New("a request is late")
			}
			return nil
		}))
		test.Faults = &service.Faults{Crashes: 1}
		test.Assume.RequestLifetime = c.lifetime
		r, story := service.Explore(t, test)
		if r.Verdict != c.want {
			t.Errorf("lifetime %s, too late after %s: %s, want %s\n%s", c.lifetime, c.tooLate, r.Verdict, c.want, story)
		}
	}
}
