package cases

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/httpfake"
)

// charges counts the requests of each key.
type charges map[string]int

func newHTTPBank() *httpfake.Server[charges] {
	return httpfake.New("bank", charges{}, func(c *charges) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			key, _ := io.ReadAll(r.Body)
			if len(key) == 0 || (*c)[string(key)] == 0 {
				(*c)[string(key)]++
			}
			io.WriteString(w, "paid")
		})
	})
}

// byURL returns a test whose service is the URL of a bank.
func byURL(bank *httpfake.Server[charges], do func(ctx context.Context, url string) error) service.Test[string] {
	return service.Test[string]{New: bank.URL, Fakes: fakes{bank}, Effort: 1, Jobs: []service.Job[string]{{Name: "pay", Do: do}}}
}

func postByDefault(url, key string) (*http.Response, error) {
	return http.Post(url, "", strings.NewReader(key))
}

// postByDial sends its request in pieces.
func postByDial(url, key string) (*http.Response, error) {
	conn, err := net.Dial("tcp", strings.TrimPrefix(url, "http://"))
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	for _, piece := range []string{"POST / HT", fmt.Sprintf("TP/1.1\r\nHost: bank\r\nConnection: close\r\nContent-Length: %d\r\n\r\n", len(key)), key} {
		io.WriteString(conn, piece)
	}
	wire, err := io.ReadAll(conn)
	if err != nil {
		return nil, err
	}
	return http.ReadResponse(bufio.NewReader(strings.NewReader(string(wire))), nil)
}

func TestControlledConstructorTakesURL(t *testing.T) {
	requireCheck(t)
	for name, post := range map[string]func(url, key string) (*http.Response, error){"DefaultTransport": postByDefault, "Dial": postByDial} {
		t.Run(name, func(t *testing.T) {
			twins(t, "charged once", func(fixed bool) service.Test[string] {
				bank := newHTTPBank()
				key := map[bool]string{true: "o1"}[fixed]
				test := byURL(bank, func(_ context.Context, url string) error {
					r, err := post(url, key)
					if err != nil {
						return err
					}
					defer r.Body.Close()
					body, err := io.ReadAll(r.Body)
					if err == nil && string(body) != "paid" {
						return errors.New(r.Status)
					}
					return err
				})
				test.Properties = atEnd("charged once", func(v model.View) bool { return bank.In(v)[key] == 1 })
				return test
			})
		})
	}
}

func TestControlledDialMeetsOutage(t *testing.T) {
	requireCheck(t)
	test := byURL(newHTTPBank(), func(_ context.Context, url string) error {
		postByDial(url, "")
		_, err := postByDial(url, "")
		if errors.Is(err, syscall.ECONNREFUSED) {
			panic(err)
		}
		return nil
	})
	test.Bounds.RareFaults = true
	if story := expect(t, "no panic", test); !strings.Contains(story, "dial tcp: connect: connection refused") {
		t.Error("no dial is refused")
	}
}

func TestAddressIsRefused(t *testing.T) {
	if service.UnderCheck() {
		t.Skip("needs go test")
	}
	idle := func(context.Context, string) error { return nil }
	for name, c := range map[string]struct {
		want string
		test func(t *testing.T)
	}{
		"go test":    {"needs `caulk check`", func(t *testing.T) { holds(t, byURL(newHTTPBank(), idle)) }},
		"before New": {"ask for it in Test.New", func(t *testing.T) { newHTTPBank().URL(t) }},
		"not listed": {"not among the Fakes", func(t *testing.T) {
			test := byURL(newHTTPBank(), idle)
			test.New = newHTTPBank().URL
			holds(t, test)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			out := childOutput(t, func() { c.test(t) })
			t.Log(out)
			if strings.Count(out, c.want) != 1 || !strings.Contains(out, "--- FAIL") {
				t.Errorf("want a failure that says %q once", c.want)
			}
		})
	}
}
