package overhttp

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/httpfake"
)

// post sends one request, and returns its status and body.
func post(ctx context.Context, c *http.Client) (int, string, error) {
	r, _ := http.NewRequestWithContext(ctx, "POST", "https://bank.test/", strings.NewReader("10"))
	response, err := c.Do(r)
	if err != nil {
		return 0, "", err
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	return response.StatusCode, string(body), nil
}

func checkBank(t *testing.T, do func(context.Context, *http.Client) error) {
	bank := httpfake.New("bank", 0, func(charges *int) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { *charges = 1; io.WriteString(w, "receipt 1234") })
	})
	service.Check(t, service.Test[*http.Client]{
		New:    func(testing.TB) *http.Client { return &http.Client{Transport: bank} },
		Fakes:  []service.AnyFake{bank},
		Faults: &service.Faults{Timeouts: 1},
		Effort: 1,
		Jobs:   []service.Job[*http.Client]{{Name: "pay", NoRetry: true, Do: do}},
	})
}

// The client takes it for granted that one of five tries succeeds.
func TestOutage(t *testing.T) {
	checkBank(t, func(ctx context.Context, c *http.Client) error {
		for range 5 {
			if _, _, err := post(ctx, c); err == nil {
				return nil
			}
			time.Sleep(time.Second)
		}
		return service.Reject("the payment is dropped")
	})
}

// The client ignores the error of reading the body.
func TestBodyBreaksOff(t *testing.T) {
	checkBank(t, func(ctx context.Context, c *http.Client) error {
		status, body, err := post(ctx, c)
		if status == http.StatusOK && body != "receipt 1234" {
			return service.Reject("the receipt is %q", body)
		}
		return err
	})
}

// The reader takes it for granted that a write arrives while it looks six times.
func TestSlowCall(t *testing.T) {
	rows := service.NewTable("rows", map[string]int{"done": 0, "given up": 0})
	service.Check(t, service.Test[struct{}]{
		New:    func(testing.TB) struct{} { return struct{}{} },
		Fakes:  []service.AnyFake{rows},
		Faults: &service.Faults{Timeouts: 1},
		Effort: 1,
		Jobs: []service.Job[struct{}]{
			{Name: "write", Do: func(ctx context.Context, _ struct{}) error {
				if err := rows.Put(ctx, "done", 1); err != nil {
					return rows.Put(ctx, "done", 1)
				}
				return nil
			}},
			{Name: "read", Do: func(ctx context.Context, _ struct{}) error {
				for range 6 {
					time.Sleep(time.Second)
					if n, err := rows.Get(ctx, "done"); err != nil || n == 1 {
						return err
					}
				}
				return rows.Put(ctx, "given up", 1)
			}},
		},
		Properties: []model.Property{model.Always("nobody gives up", func(v model.View) error {
			if n := rows.In(v)["given up"]; n > 0 {
				return errors.New("the reader has")
			}
			return nil
		})},
	})
}
