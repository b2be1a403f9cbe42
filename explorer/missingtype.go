package explorer

import (
	"context"
	"fmt"
	"sync"

	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/sys/warning"
)

// A property for a type that no agent has checks nothing. The report says so, but a search can take
// minutes. This file warns at the first evaluation of the property, and changes no result.

// warnedKey is the key of the set of properties that a context has warned of, a *sync.Map.
type warnedKey struct{}

// withTypeWarnings returns a context whose searches together warn once of each such property.
func withTypeWarnings(ctx context.Context) context.Context {
	return context.WithValue(ctx, warnedKey{}, new(sync.Map))
}

// warnOfMissingTypes makes a search warn, if the context comes from withTypeWarnings.
func warnOfMissingTypes(ctx context.Context, s *search.Search) {
	warned, isWanted := ctx.Value(warnedKey{}).(*sync.Map)
	if !isWanted {
		return
	}
	s.Checker.OnMissingType = func(property, cause string) {
		if _, isRepeated := warned.LoadOrStore(property, true); !isRepeated {
			warning.Say(ctx, printable.Line(fmt.Sprintf("the property %q looks for agents that do not exist (%s); the search goes on", property, cause)))
		}
	}
}
