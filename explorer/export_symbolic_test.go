package explorer

import (
	"context"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/symbolic"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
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
	if o.Skips {              // that often does
		s.MaxWork /= 50
	}
	r, err := symbolic.Explore(s, o)
	return r, s, err
}

// FollowHint makes the moves of a hint of a symbolic search in a new search of its system.
func FollowHint(ctx context.Context, of *Searched, r symbolic.Result, moves []global.Move) (*Searched, error) {
	s, err := prepare(ctx, of.Sys.Model, Options{Workers: 1, Search: Random}.withDefaults())
	if err != nil {
		return nil, err
	}
	script := hunt.ScriptOfPath(of, global.Path{Moves: moves})
	if r.EndsOnCycle {
		script = script.EndingOnCycle(r.Property)
	}
	return s, hunt.Follow(s, script, false)
}

// ProveSimpler searches a system to a depth, and then gives some work to one strategy. It returns the proof that this finds, or nil.
// Unlike a report, it also has one for a property that the system itself has not tested so far.
func ProveSimpler(ctx context.Context, sys model.System, depth int, strategy schedule.Kind, work search.Work) (*verdict.Proof, error) {
	x, err := spenderWith(ctx, &sys, Options{Depth: &depth}, work, []schedule.Kind{strategy})
	if err != nil {
		return nil, err
	}
	a, err := x.session.Answer(x.question)
	if err != nil {
		return nil, err
	}
	return a.Findings.Proof, nil
}
