package scenario

import (
	"context"
	"errors"
	"flag"
	"sync"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/harness/purity"
	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/sys/children"
	"github.com/caulk-go/caulk/model"
)

// The children of package purity run a test function again, but none of its subtests. So they have its
// systems under the same names as their parent, and search none.

// servingSubtest is the only subtest that runs in a child.
const servingSubtest = "caulk-child"

// testFunction has the systems that one test has given to this package.
type testFunction struct {
	systems  map[string][]*model.System // by the name of the case; a table can be a map, and so have any order
	children *purity.Children
}

// registry has the test functions that are running.
type registry struct {
	mu     sync.Mutex
	byName map[string]*testFunction
}

var testFunctions = registry{byName: map[string]*testFunction{}}

// purityCheck returns an error if the code of a system is not pure. The zero value checks nothing.
type purityCheck struct {
	children *purity.Children
	subject  purity.Subject
	sys      *model.System
}

// enroll returns the check of a system. In a child, it makes the test serve its parent, and the caller must do nothing else.
func enroll(t *testing.T, name string, sys model.System) purityCheck {
	f, check, isFirst := testFunctions.add(t.Name(), name, &sys)
	if isFirst {
		t.Cleanup(func() { testFunctions.remove(t.Name()).children.Close() })
	}
	if isFirst && purity.IsChild() {
		t.Run(servingSubtest, f.serve)
	}
	return check
}

func (r *registry) add(test, name string, sys *model.System) (f *testFunction, check purityCheck, isFirst bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f = r.byName[test]
	if isFirst = f == nil; isFirst {
		args := children.OfTest(source.Pattern(test + "/" + servingSubtest))
		f = &testFunction{systems: map[string][]*model.System{}, children: purity.New(args)}
		r.byName[test] = f
	}
	check = purityCheck{f.children, purity.Subject{Name: name, Number: len(f.systems[name])}, sys}
	f.systems[name] = append(f.systems[name], sys)
	return f, check, isFirst
}

func (r *registry) remove(test string) *testFunction {
	r.mu.Lock()
	defer r.mu.Unlock()
	f := r.byName[test]
	delete(r.byName, test)
	return f
}

func (f *testFunction) serve(t *testing.T) {
	t.Parallel() // as for a case, the rest of the test function comes first
	purity.Serve(t, func(s purity.Subject) *model.System {
		if s.Number >= len(f.systems[s.Name]) {
			return nil
		}
		return f.systems[s.Name][s.Number]
	})
}

// check returns the error of purity.Children.Check.
func (p purityCheck) check(ctx context.Context) error {
	if worker := flag.Lookup("test.fuzzworker"); p.children == nil || worker != nil && worker.Value.String() == "true" { // no child has its input
		return nil
	}
	return p.children.Check(ctx, p.subject, p.sys)
}

// inTest is check for a test, whose log says if nothing is known.
func (p purityCheck) inTest(ctx context.Context, t testing.TB) error {
	t.Helper()
	err := p.check(ctx)
	if unknown, isUnknown := errors.AsType[*purity.UnknownError](err); isUnknown {
		t.Logf("note: %s", unknown)
		return nil
	}
	return err
}

// violatesProperty reports whether impure code could explain the violation of a report. A panic is a bug anyway.
func violatesProperty(r *explorer.Report) bool {
	return r.Verdict == explorer.Violated && (r.Violation == nil || r.Violation.Property != audit.NoPanic)
}
