package httpfake_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/httpfake"
)

const url = "https://shop.test/orders"

// newShop returns a server that counts the orders for each idempotency key.
func newShop() *httpfake.Server[map[string]int] {
	return httpfake.New("shop", map[string]int{}, func(orders *map[string]int) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			key := r.Header.Get("Idempotency-Key")
			if key == "" || (*orders)[key] == 0 {
				(*orders)[key]++
			}
			fmt.Fprint(w, "ordered")
		})
	})
}

func post(ctx context.Context, c *http.Client, key string) (status int, err error) {
	r, _ := http.NewRequestWithContext(ctx, "POST", url, strings.NewReader(`{"book": 1}`))
	r.Header.Set("Idempotency-Key", key)
	response, err := c.Do(r)
	if err != nil {
		return 0, err
	}
	return response.StatusCode, response.Body.Close()
}

func newTest[D any](s *httpfake.Server[D], do func(context.Context, *http.Client) error, properties ...model.Property) service.Test[*http.Client] {
	return service.Test[*http.Client]{
		New:        func(testing.TB) *http.Client { return &http.Client{Transport: s} },
		Fakes:      []service.AnyFake{s},
		Jobs:       []service.Job[*http.Client]{{Name: "order", NoRetry: true, Do: do}},
		Faults:     &service.Faults{Timeouts: 1},
		Bounds:     service.Bounds{RareFaults: true},
		Properties: properties,
	}
}

// Each client repeats its request after one kind of fault.
func TestFaults(t *testing.T) {
	longtest.RequireOrRace(t)
	isTimeout := func(_ int, err error) bool {
		e, ok := errors.AsType[net.Error](err)
		return ok && e.Timeout()
	}
	for _, c := range []struct {
		name    string
		timeout time.Duration
		repeats func(status int, err error) bool
	}{
		{"timeout of the socket", 0, isTimeout},
		{"timeout of the client", time.Second, isTimeout},
		{"reset", 0, func(_ int, err error) bool { return errors.Is(err, syscall.ECONNRESET) }},
		{"502", 0, func(status int, _ error) bool { return status == 502 }},
		{"503", 0, func(status int, _ error) bool { return status == 503 }},
		{"504", 0, func(status int, _ error) bool { return status == 504 }},
	} {
		t.Run(c.name, func(t *testing.T) {
			shop := newShop()
			shop.Errors(httpfake.Status(504))
			order := func(key string) service.Test[*http.Client] {
				return newTest(shop, func(ctx context.Context, client *http.Client) error {
					client.Timeout = c.timeout
					status, err := post(ctx, client, key)
					if c.repeats(status, err) {
						_, err = post(ctx, client, key)
					}
					return err
				}, model.Always("once", func(v model.View) error {
					if shop.In(v)[key] > 1 {
						return errors.New("two orders")
					}
					return nil
				}))
			}
			service.Check(t, order("k1"))
			_, story := service.Explore(t, order(""))
			if !strings.Contains(story, `shop.POST /orders {"book": 1}: 200 ordered`) {
				t.Errorf("no second order:\n%s", story)
			}
		})
	}
}

func TestStatusComesBeforeAndAfterTheEffect(t *testing.T) {
	shop := newShop()
	seen := func(status, orders int) model.Property {
		return model.Sometimes(fmt.Sprint(status, " with ", orders), func(v model.View) bool {
			return service.ResultOf(v, "order").Response == status && shop.In(v)[""] == orders
		})
	}
	service.Check(t, newTest(shop, func(ctx context.Context, c *http.Client) error {
		status, err := post(ctx, c, "")
		service.Respond(ctx, status)
		return err
	}, seen(502, 0), seen(502, 1), seen(503, 0), seen(503, 1)))
}

func TestHandlerHasTheClockAndRandomNumbers(t *testing.T) {
	s := httpfake.New("tokens", time.Time{}, func(issued *time.Time) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if issued.IsZero() {
				*issued = time.Now()
			}
			if time.Since(*issued) > time.Minute {
				w.WriteHeader(http.StatusUnauthorized)
			}
			fmt.Fprint(w, rand.Text())
		})
	})
	_, story := service.Explore(t, newTest(s, func(ctx context.Context, c *http.Client) error {
		post(ctx, c, "")
		status, err := post(ctx, c, "")
		if status == http.StatusUnauthorized {
			return service.Reject("the token has expired")
		}
		return err
	}))
	if !strings.Contains(story, ": 401 ") {
		t.Errorf("the token never expires:\n%s", story)
	}
}

// Outside of a search, a client must see the same as with a real server.
func TestAgreesWithRealServer(t *testing.T) {
	mux := http.NewServeMux()
	mux.HandleFunc("/echo", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		fmt.Fprintln(w, r.Method, r.URL, r.ContentLength, r.TransferEncoding, r.UserAgent(), string(body))
	})
	mux.Handle("/moved", http.RedirectHandler("/echo?a=1", http.StatusTemporaryRedirect))
	mux.HandleFunc("/empty", func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusEarlyHints)
		w.WriteHeader(http.StatusNoContent)
		fmt.Fprint(w, "dropped")
	})
	mux.HandleFunc("/abort", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	server := httptest.NewServer(mux)
	defer server.Close()
	fake := &http.Client{Transport: httpfake.New("server", 0, func(*int) http.Handler { return mux })}

	fetch := func(c *http.Client, method, path string, body io.Reader) string {
		r, _ := http.NewRequest(method, server.URL+path, body)
		response, err := c.Do(r)
		if err != nil {
			return "error"
		}
		text, _ := io.ReadAll(response.Body)
		response.Body.Close()
		return fmt.Sprint(response.Status, response.ContentLength, string(text))
	}
	bodies := []func() io.Reader{
		func() io.Reader { return nil },
		func() io.Reader { return strings.NewReader("a") },
		func() io.Reader { return io.MultiReader(strings.NewReader("of unknown length")) },
	}
	for _, method := range []string{"GET", "HEAD", "POST"} {
		for _, path := range []string{"/echo", "/moved", "/empty", "/abort", "/missing"} {
			for i, body := range bodies {
				if method == "HEAD" && i > 0 {
					continue
				}
				got, want := fetch(fake, method, path, body()), fetch(server.Client(), method, path, body())
				if got != want {
					t.Errorf("%s %s with body %d: %q, want %q", method, path, i, got, want)
				}
			}
		}
	}
}

func TestBodyEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	r, _ := http.NewRequestWithContext(ctx, "GET", url, nil)
	shop := newShop()
	response, _ := shop.RoundTrip(r)
	cancel()
	_, err := io.ReadAll(response.Body)
	_, again := shop.RoundTrip(r)
	if err != context.Canceled || again != context.Canceled || shop.Data()[""] != 1 {
		t.Errorf("reading: %v; a new request: %v; the data: %v", err, again, shop.Data())
	}
}

func BenchmarkRoundTrip(b *testing.B) {
	c := &http.Client{Transport: newShop()}
	for b.Loop() {
		post(b.Context(), c, "k")
	}
}
