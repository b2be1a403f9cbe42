package service

import (
	"fmt"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/internal/show/steps"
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
