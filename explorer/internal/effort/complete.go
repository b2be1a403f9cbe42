package effort

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

func canUseSymmetry(q *Question) bool {
	return len(q.System.Symmetric) > 0 && !q.Shift && q.System.Portable() == nil
}

// usesSymmetry reports whether searchCompletely tries symmetry.
func (e *effort) usesSymmetry(sys *model.System, properties []model.Property) bool {
	isLiveness := func(p model.Property) bool { return p.Kind.Liveness() }
	return e.canUseSymmetry && len(sys.Symmetric) > 0 && !slices.ContainsFunc(properties, isLiveness)
}

// searchCompletely searches breadth first, with symmetry if the system declares it. The user has not asked for that, so
// it is no error if the declaration is wrong.
func (e *effort) searchCompletely(t Task) (*search.Search, error) {
	if !e.usesSymmetry(t.System, t.Properties) {
		return e.run(t)
	}
	t.Symmetry = true
	before := e.Spent
	s, err := e.run(t)
	if s != nil || isHang(err) {
		return s, err
	}
	e.Spent = before // the error usually comes at once
	t.Symmetry = false
	s, err = e.run(t)
	if s != nil && t.System == e.System {
		e.canUseSymmetry = false
		e.note("the effort has not used the symmetry that the system declares, because the search refuses it: --symmetry says why")
	}
	return s, err
}

// searchEach searches another system completely, for as many of some properties as possible. A violation ends a search, so it
// is passed to found, and the other properties are searched again, unless found returns errEnough. It returns the last search, or nil and an
// error of user code. Such an error must not end the effort: the agents need not be written for this system.
func (e *effort) searchEach(t Task, found func(s *search.Search, property string, script hunt.Script) error) (*search.Search, error) {
	for until := e.Spent + t.Work; ; {
		t.Work = max(1, until-e.Spent)
		s, err := e.searchCompletely(t)
		if s == nil {
			e.noteFailure(err)
			return nil, err
		}
		// A violation counts even if the time is over.
		if s.Panic != nil {
			return s, cmp.Or(found(s, "", hunt.ScriptOfPanic(s)), err)
		}
		i := slices.IndexFunc(s.Checker.Properties, func(p property.Property) bool { return p.Violated() })
		if i < 0 {
			return s, err
		}
		if err := cmp.Or(found(s, s.Checker.Properties[i].Name, hunt.ScriptOf(s, i)), err); err != nil {
			return s, err
		}
		t.Properties = slices.Delete(slices.Clone(t.Properties), i, i+1)
		if len(t.Properties) == 0 {
			return s, nil
		}
	}
}

// errEnough ends searchEach, which then returns it.
var errEnough = errors.New("the other properties are not needed")

// noteFailure notes the first error in the search of another system. Later ones usually have the same cause.
func (e *effort) noteFailure(err error) {
	if !e.hasFailed {
		e.note(fmt.Sprintf("a search of the step %q has failed, which changes no verdict: %s", e.step, printable.FirstLine(err.Error())))
	}
	e.hasFailed = true
}

// isHang reports whether user code has not returned. It keeps a core busy, so the search must not be repeated.
func isHang(err error) bool {
	_, ok := errors.AsType[*call.TimeoutError](err)
	return ok
}

func isViolated(s *search.Search) bool {
	return s.Panic != nil || s.Checker.Any((*property.Property).Violated)
}

// hasEnded reports whether more work would not change the result of a search breadth first.
func hasEnded(s *search.Search) bool {
	hasDecidedAll := s.IsComplete() && !s.Checker.Any((*property.Property).IsUndecided)
	return isViolated(s) || s.Cut == nil || hasDecidedAll
}

// holds reports whether a search breadth first has proved a property that is not a sometimes property.
func holds(s *search.Search, p *property.Property) bool {
	return s.IsComplete() && !isViolated(s) && p.Kind != model.KindSometimes && !p.Undecided && p.IsTested()
}

func hasReached(s *search.Search, name string) bool {
	return s.Checker.Any(func(p *property.Property) bool { return p.Name == name && p.Reached() })
}
