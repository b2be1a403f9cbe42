package explorer

import (
	"context"

	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/symbolic"
	"github.com/caulk-go/caulk/model"
)

// Searched is a search that is over.
type Searched = search.Search

// ExploreSymbolically runs the symbolic search alone, on the system as it is.
func ExploreSymbolically(ctx context.Context, sys model.System, o symbolic.Options) (symbolic.Result, *Searched, error) {
	s, err := prepare(ctx, &sys, Options{Workers: 1}.withDefaults())
	if err != nil {
		return symbolic.Result{}, nil, err
	}
	s.MaxWork = 1_000_000_000 // a mistake can make a small system endless
	r, err := symbolic.Explore(s, o)
	return r, s, err
}
