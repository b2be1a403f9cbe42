package shipping

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/httpfake"
)

func TestShip(t *testing.T) {
	shipped := service.NewTable("shipped", map[string]bool{"o1": false})
	carrier := httpfake.New("carrier", []string{}, func(parcels *[]string) http.Handler {
		return http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if key := r.Header.Get("Idempotency-Key"); key == "" || !slices.Contains(*parcels, key) {
				*parcels = append(*parcels, key)
			}
		})
	})
	service.Check(t, service.Test[*Shipper]{
		New: func(testing.TB) *Shipper {
			return &Shipper{Carrier: &http.Client{Transport: carrier}, Shipped: shipped}
		},
		Fakes:  []service.AnyFake{shipped, carrier},
		Effort: 1,
		Jobs: []service.Job[*Shipper]{
			{Name: "ship o1", Times: 2, Do: func(ctx context.Context, s *Shipper) error { return s.Ship(ctx, "o1") }},
		},
		Properties: []model.Property{
			model.Always("at most one parcel", func(v model.View) error {
				if n := len(carrier.In(v)); n > 1 {
					return fmt.Errorf("o1 has %d parcels", n)
				}
				return nil
			}),
			model.AtEnd("shipped at all", func(v model.View) error {
				if n, marked := len(carrier.In(v)), shipped.In(v)["o1"]; n == 0 || !marked {
					return fmt.Errorf("o1 has %d parcels, and shipped is %t", n, marked)
				}
				return nil
			}),
		},
	})
}
