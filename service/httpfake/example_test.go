package httpfake_test

import (
	"context"
	"fmt"
	"net/http"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/httpfake"
)

// subscribe is the code under test. It is safe to repeat, because the URL names the subscription.
func subscribe(ctx context.Context, c *http.Client) error {
	request, err := http.NewRequestWithContext(ctx, "PUT", "https://news.test/subscriptions/s1", nil)
	if err != nil {
		return err
	}
	response, err := c.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("the status is %s", response.Status)
	}
	return nil
}

func testSubscribe(t *testing.T) {
	news := httpfake.New("news", map[string]bool{}, func(subscriptions *map[string]bool) http.Handler {
		return http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { (*subscriptions)[r.URL.Path] = true })
	})
	service.Check(t, service.Test[*http.Client]{
		New:    func(testing.TB) *http.Client { return &http.Client{Transport: news} },
		Fakes:  []service.AnyFake{news},
		Jobs:   []service.Job[*http.Client]{{Name: "subscribe", Do: subscribe}},
		Faults: &service.Faults{Crashes: 1},
		Properties: []model.Property{model.AtEnd("one subscription", func(v model.View) error {
			if n := len(news.In(v)); n != 1 {
				return fmt.Errorf("there are %d subscriptions", n)
			}
			return nil
		})},
	})
}

// In your own package, call the function TestSubscribe.
func Example() { _ = testSubscribe }
