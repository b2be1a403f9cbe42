package main

import (
	"fmt"
	"go/token"
	"os"

	"golang.org/x/tools/go/analysis"
)

const modelPath = "github.com/caulk-go/caulk/model"

// noting returns an analyzer of things that need not be mistakes. go vet fails at any diagnostic, so by
// default the notes go to standard error.
func noting(name, doc string, find func(pass *analysis.Pass, note func(at token.Pos, text string))) *analysis.Analyzer {
	a := &analysis.Analyzer{Name: name, Doc: doc}
	isDiagnostic := a.Flags.Bool("report", false, "report the notes as diagnostics, at which go vet fails")
	a.Run = func(pass *analysis.Pass) (any, error) {
		find(pass, func(at token.Pos, text string) {
			if *isDiagnostic {
				pass.Reportf(at, "note: %s", text)
			} else {
				fmt.Fprintf(os.Stderr, "%s: note: %s\n", pass.Fset.Position(at), text)
			}
		})
		return nil, nil
	}
	return a
}
