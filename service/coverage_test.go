package service

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/process"
)

func TestStatementsWithValuesAreFolded(t *testing.T) {
	here, there := steps.Frame{File: "a.go", Line: 1}, steps.Frame{File: "a.go", Line: 2}
	var sites []callSite
	for i := range 6 {
		sites = append(sites, callSite{here, fmt.Sprint("db.INSERT ", i)})
	}
	others := []callSite{{here, "db.SELECT 1"}, {here, "db.SELECT 2"}, {there, "db.SELECT 3"}}
	want := append([]callSite{{here, "db.INSERT 0, and 5 like it"}}, others...)
	if got := fold(append(sites, others...)); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestCallsOfLibrariesAreListed(t *testing.T) {
	var g errgroup.Group
	var inLibrary bubble.Stack
	g.Go(func() error {
		inLibrary = bubble.CurrentStack()[1:]
		return nil
	})
	g.Wait()
	c := watchCalls(&process.Host{Service: process.Service{Fakes: []*fake.Fake{{Name: "db"}}}})
	c.add(&process.Operation{Method: "Claim"}, inLibrary)
	c.add(&process.Operation{Method: "Put"}, bubble.CurrentStack())
	want := `^calls reached:\n  coverage_test.go:\d+ +db.Put\n  errgroup.go:\d+ +db.Claim \(in package errgroup\)$`
	if got := strings.Join(c.lines(nil), "\n"); !regexp.MustCompile(want).MatchString(got) {
		t.Errorf("got\n%s", got)
	}
}
