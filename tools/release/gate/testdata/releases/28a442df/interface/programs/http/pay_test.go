package pay

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/httpfake"
)

func charge(ctx context.Context, c *http.Client) error {
	for range 2 {
		r, _ := http.NewRequestWithContext(ctx, "POST", "https://bank.test/charges", strings.NewReader("amount=10"))
		response, err := c.Do(r)
		if err != nil {
			return err
		}
		response.Body.Close()
		if response.StatusCode < 500 {
			return nil
		}
	}
	return fmt.Errorf("the bank is down")
}

type ledger struct {
	Charges int
	Keys    map[string]bool
}

func (l *ledger) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	key := r.Header.Get("Idempotency-Key")
	if key == "" || !l.Keys[key] {
		l.Charges++
		l.Keys[key] = true
	}
	w.WriteHeader(http.StatusCreated)
}

func TestCharge(t *testing.T) {
	bank := httpfake.New("bank", ledger{}, func(l *ledger) http.Handler { return l })
	service.Check(t, service.Test[*http.Client]{
		New:   func(testing.TB) *http.Client { return &http.Client{Transport: bank} },
		Fakes: []service.AnyFake{bank},
		Jobs:  []service.Job[*http.Client]{{Name: "pay", NoRetry: true, Do: charge}},
		Properties: []model.Property{model.Always("charged once", func(v model.View) error {
			if n := bank.In(v).Charges; n > 1 {
				return fmt.Errorf("%d charges", n)
			}
			return nil
		})},
	})
}
