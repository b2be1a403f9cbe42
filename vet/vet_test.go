package vet_test

import (
	"path/filepath"
	"testing"

	"golang.org/x/tools/go/analysis/analysistest"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/sys/checkout"
	"github.com/caulk-go/caulk/vet"
)

func TestAnalyzer(t *testing.T) {
	checkout.Require(t)
	longtest.Require(t)
	analysistest.Run(t, analysistest.TestData(), vet.Analyzer(), "impure", "pure", "compares")
}

// Uses of functions in other packages are checked if they belong to the same module.
func TestAnalyzerOfAModule(t *testing.T) {
	checkout.Require(t)
	longtest.Require(t)
	analysistest.Run(t, filepath.Join(analysistest.TestData(), "module"), vet.Analyzer(), "./agent")
}
