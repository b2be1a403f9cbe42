package explorer

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/bfs"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/show/knob"
	"github.com/caulk-go/caulk/model"
)

// A fair run must also deliver the dead messages, which a reduced search does not count. So its lasso is real, but another
// can be shorter. Which loop a search chooses depends on all states of a component, and on the order in which it has found their
// messages. Only the same search without the reduction gives the same lasso, so that search is made, if it is small.

// mostUnreduced limits the states of that search.
const mostUnreduced = 1_000_000

var detourNote = "a shorter run may violate the property, too: this one was found without dead messages, and " + knob.NoReduction.String() + " searches with them"

// shortenLassos replaces the lassos of a reduced search by those of a search without the reduction, or adds a note. It changes
// no verdict.
func shortenLassos(s *search.Search) (err error) {
	if !s.Detours {
		return nil
	}
	whole := searchUnreduced(s)
	for i := range s.Checker.Properties {
		p := &s.Checker.Properties[i]
		switch {
		case p.Lasso == nil:
		case whole != nil && whole.Checker.Properties[i].Lasso != nil:
			p.Lasso = whole.Checker.Properties[i].Lasso
			p.Lasso.Path, err = adopt(s, whole, p.Lasso.Path)
		case !slices.Contains(s.Notes, detourNote):
			s.Notes = append(s.Notes, detourNote)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// searchUnreduced repeats the search without the reduction, and with a new table. It returns nil if that search fails, or
// does not get as far as the first.
func searchUnreduced(s *search.Search) *search.Search {
	if s.Cut.IsMidway() || s.HasEndlessPile || s.States >= mostUnreduced {
		return nil
	}
	var names []string
	for _, p := range s.Checker.Properties {
		names = append(names, p.Name)
	}
	sys := global.System{Table: local.NewTable(s.Sys.Model, s.Sys.Caller)}
	checker, _ := property.NewChecker(sys, names) // the names are known

	// Where dead messages pile up, there are few states at each depth, but ever larger ones.
	o := search.Options{MaxDepth: new(4*s.Deepest + 32), MaxStates: mostUnreduced, IsOptional: true}
	o.Workers, o.MaxMemory, o.KeepGoing = s.Workers, s.MaxMemory, s.KeepGoing
	if s.MaxDepth != nil && *s.MaxDepth <= *o.MaxDepth {
		o.MaxDepth = s.MaxDepth
	}
	if s.MaxStates > 0 {
		o.MaxStates = min(o.MaxStates, s.MaxStates)
	}
	ctx, cancel := s.Deadline()
	defer cancel()
	whole := search.New(ctx, sys, checker, o)
	err := bfs.Explore(whole)
	isShallower := whole.Cut.IsAtDepth() && o.MaxDepth != s.MaxDepth
	if err != nil || whole.Cut.IsMidway() || isShallower {
		return nil
	}
	return whole
}

// adopt converts a path of another search to the numbers of s.
func adopt(s, other *search.Search, path global.Path) (global.Path, error) {
	own := global.Path{Start: s.Starts[slices.IndexFunc(other.Starts, path.Start.Equal)]}
	at := own.Start
	for _, m := range path.Moves {
		moves, err := s.Sys.Moves(at)
		if err != nil {
			return own, err
		}
		i := slices.IndexFunc(moves, func(n global.Move) bool {
			return n.Kind == m.Kind && n.Agent == m.Agent && n.Action == m.Action && n.Choice == m.Choice &&
				(m.Message < 0 || s.Sys.Messages[n.Message].Envelope == other.Sys.Messages[m.Message].Envelope)
		})
		if i < 0 {
			return own, &call.ImpureError{Site: call.Site{Agent: model.ID(m.Agent + 1), What: m.Kind.Handler(), Action: m.Action}, Why: differently}
		}
		own.Moves, at = append(own.Moves, moves[i]), s.Sys.After(at, moves[i])
	}
	return own, nil
}
