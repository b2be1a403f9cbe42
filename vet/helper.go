package vet

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/types"
	"slices"

	"golang.org/x/tools/go/analysis"
)

// helper is the fact that is known about a function in other packages of its module.
type helper struct {
	Module string
	Impure string // the first reason why it is impure: "uses time.Now: …"
}

// AFact implements analysis.Fact.
func (*helper) AFact() {}

func (h *helper) String() string { return h.Impure }

// impureElsewhere returns why a function of another package is impure, or "".
func (s source) impureElsewhere(fn *types.Func) string {
	var h helper
	if module := moduleOf(s.pass); module == "" || !s.pass.ImportObjectFact(fn, &h) || h.Module != module {
		return ""
	}
	return h.Impure
}

// moduleOf returns the path of the package's module. It returns "" for dependencies, which have a
// version, and for the standard library.
func moduleOf(pass *analysis.Pass) string {
	if pass.Module == nil || pass.Module.Version != "" {
		return ""
	}
	return pass.Module.Path
}

// exportFacts exports the facts about the package's functions.
func (c *checker) exportFacts() {
	if moduleOf(c.pass) == "" {
		return
	}
	functions := slices.DeleteFunc(slices.Clone(c.functions), func(fn *types.Func) bool { return isImpureOnPurpose(c.decls[fn]) })
	impure := map[*types.Func]string{}
	for _, fn := range functions {
		b := c.body(function{node: c.decls[fn]})
		b.report = func(_ ast.Node, format string, args ...any) {
			impure[fn] = cmp.Or(impure[fn], fmt.Sprintf(format, args...))
		}
		b.impurities()
	}
	for changed := true; changed; {
		changed = false
		for _, fn := range functions {
			for _, callee := range c.referenced(c.decls[fn].Body) {
				if impure[fn] == "" && impure[callee] != "" {
					impure[fn], changed = "calls "+callee.Name()+", which "+impure[callee], true
				}
			}
		}
	}
	for _, fn := range functions {
		if impure[fn] != "" {
			c.pass.ExportObjectFact(fn, &helper{moduleOf(c.pass), impure[fn]})
		}
	}
}
