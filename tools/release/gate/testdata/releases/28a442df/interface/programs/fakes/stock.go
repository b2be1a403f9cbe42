package shop

import (
	"context"
	"errors"

	"github.com/caulk-go/caulk/service"
)

// stock has the number of each article.
type stock struct{ *service.Fake[map[string]int] }

func newStock() stock { return stock{service.NewFake("stock", map[string]int{"book": 1})} }

func (s stock) Reserve(ctx context.Context, article string) (left int, err error) {
	return service.Call(ctx, s.Fake, "Reserve", func(count *map[string]int) (int, error) {
		if (*count)[article] == 0 {
			return 0, errors.New("sold out")
		}
		(*count)[article]--
		return (*count)[article], nil
	}, article)
}
