package cases

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

type Coupon struct {
	mu   sync.RWMutex
	used bool
}

func (c *Coupon) Redeem() bool {
	c.mu.RLock()
	used := c.used
	c.mu.RUnlock()
	if used {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.used = true
	return true
}

func redeemTwice() service.Test[*Coupon] {
	return service.Test[*Coupon]{
		New: func(testing.TB) *Coupon { return &Coupon{} },
		Jobs: []service.Job[*Coupon]{{Name: "redeem", Times: 2, Do: func(ctx context.Context, c *Coupon) error {
			service.Respond(ctx, c.Redeem())
			return nil
		}}},
		Properties: []model.Property{model.AtEnd("redeemed once", func(v model.View) error {
			if service.ResultOf(v, "redeem #1").Response == service.ResultOf(v, "redeem #2").Response {
				return errors.New("both got the same answer")
			}
			return nil
		})},
	}
}

func TestControlledExampleOfTheManual(t *testing.T) {
	requireCheck(t)
	page, err := os.ReadFile("../../../../docs/services/races.md")
	if err != nil {
		t.Fatal(err)
	}
	r, story := service.Explore(t, redeemTwice())
	if r.Violation == nil || !strings.Contains(string(page), r.Violation.Property+": "+r.Violation.Reason+"\n"+story+"```") {
		t.Errorf("the page does not show this:\n%s", story)
	}
}
