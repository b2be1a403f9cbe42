package vet_test

import (
	"golang.org/x/tools/go/analysis/unitchecker"

	"github.com/caulk-go/caulk/vet"
)

// This is the main function of a tool for go vet -vettool. List your other analyzers beside caulk's.
func ExampleAnalyzer() {
	unitchecker.Main(vet.Analyzer())
}
