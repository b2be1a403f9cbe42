package shipping

import (
	"context"
	"fmt"
	"net/http"
)

type Shipper struct {
	Carrier *http.Client
	Shipped interface {
		Get(ctx context.Context, order string) (bool, error)
		Put(ctx context.Context, order string, shipped bool) error
	}
}

func (s *Shipper) Ship(ctx context.Context, order string) error {
	if shipped, err := s.Shipped.Get(ctx, order); err != nil || shipped {
		return err
	}
	r, err := http.NewRequestWithContext(ctx, "POST", "https://carrier.test/parcels", nil)
	if err != nil {
		return err
	}
	r.Header.Set("Idempotency-Key", key(order))
	response, err := s.Carrier.Do(r)
	if err != nil {
		return err
	}
	response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("carrier: %s", response.Status)
	}
	return s.Shipped.Put(ctx, order, true)
}

func key(order string) string { return "" }
