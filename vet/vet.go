// Package vet finds handlers that are not pure by construction.
//
// caulk calls each handler once for each pair of state and message, so a handler must
// always return the same result for the same arguments, and must not modify them.
// Package explorer detects violations at run time; Analyzer detects them in the
// source.
//
// It checks the methods of agents, the functions of their actions, observers and
// properties, and the functions of the same module that these name. It does not check
// other modules, and follows neither interfaces nor functions stored in data
// structures. It finds writes through an argument only in the handler itself. It skips
// functions with the line //caulk:impure in their comment, which are impure on purpose,
// for instance in a test.
//
// It also reports where a pointer or an error in a state or a message is compared by its
// address, as errors.Is does, unless the package lists the constant in a literal of []any,
// such as model.System.Values.
package vet

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
)

// Analyzer returns an analyzer that reports handlers that are not pure. It has no flags and no
// global state.
func Analyzer() *analysis.Analyzer {
	return &analysis.Analyzer{
		Name: "caulk",
		Doc:  "report handlers of caulk's agents that are not pure functions\n\nEach report says what to do instead.",
		URL:  "https://pkg.go.dev/github.com/caulk-go/caulk/vet",
		Run:  run,

		FactTypes: []analysis.Fact{new(helper)},
	}
}

// Deterministic returns an analyzer that reports, in all functions of a package, why the result
// could differ between runs: ranges over maps whose order is visible, and writes to package-level
// variables. It is for programs whose output must be deterministic.
func Deterministic() *analysis.Analyzer {
	return &analysis.Analyzer{
		Name: "deterministic",
		Doc:  "report ranges over maps whose order affects the result, and writes to package variables",
		Run: func(pass *analysis.Pass) (any, error) {
			c := newChecker(pass)
			for _, fn := range c.functions {
				b := c.body(function{node: c.decls[fn], what: fn.Name()})
				b.mapRanges()
				b.outerWrites()
			}
			return nil, nil
		},
	}
}

const modelPath = "github.com/caulk-go/caulk/model"

// checker checks one package.
type checker struct {
	source
	functions []*types.Func // in source order
	decls     map[*types.Func]*ast.FuncDecl
	seen      map[ast.Node]bool // functions that have been checked
	reported  map[ast.Node]bool // nodes that have been reported
}

func run(pass *analysis.Pass) (any, error) {
	imports := slices.ContainsFunc(pass.Pkg.Imports(), func(p *types.Package) bool { return p.Path() == modelPath })
	if !imports && moduleOf(pass) == "" {
		return nil, nil // it has no agents, and no other package of its module needs facts
	}
	c := newChecker(pass)
	c.exportFacts()
	for _, r := range c.roots() {
		c.check(r)
	}
	if imports {
		c.checkComparisons()
	}
	return nil, nil
}

func newChecker(pass *analysis.Pass) *checker {
	c := &checker{
		source: source{pass}, decls: map[*types.Func]*ast.FuncDecl{},
		seen: map[ast.Node]bool{}, reported: map[ast.Node]bool{},
	}
	for _, f := range pass.Files {
		for _, d := range f.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && fn.Body != nil {
				if obj, ok := pass.TypesInfo.Defs[fn.Name].(*types.Func); ok {
					c.decls[obj], c.functions = fn, append(c.functions, obj)
				}
			}
		}
	}
	return c
}

// function is a function to check.
type function struct {
	node ast.Node // an *ast.FuncDecl or an *ast.FuncLit
	what string   // describes it in reports: "Receive of node"
	root bool     // caulk calls it directly
}

// body checks the statements of one function.
type body struct {
	source
	function
	block     *ast.BlockStmt
	signature *types.Signature
	report    func(at ast.Node, format string, args ...any)
}

// body returns the body of a function. It reports each node at most once.
func (c *checker) body(f function) *body {
	b := &body{source: c.source, function: f, report: func(at ast.Node, format string, args ...any) {
		if !c.reported[at] {
			c.reported[at] = true
			c.pass.Reportf(at.Pos(), "%s %s", f.what, fmt.Sprintf(format, args...))
		}
	}}
	switch n := f.node.(type) {
	case *ast.FuncDecl:
		b.block, b.signature = n.Body, c.pass.TypesInfo.TypeOf(n.Name).(*types.Signature)
	case *ast.FuncLit:
		b.block, b.signature = n.Body, c.pass.TypesInfo.TypeOf(n).(*types.Signature)
	}
	return b
}

// referenced returns the functions of the package to which a node refers, in source order.
func (c *checker) referenced(n ast.Node) (all []*types.Func) {
	for id := range nodes[*ast.Ident](n) {
		if fn, ok := c.pass.TypesInfo.Uses[id].(*types.Func); ok && c.decls[fn.Origin()] != nil {
			all = append(all, fn.Origin())
		}
	}
	return all
}

// check checks a function, and the functions of the package that it refers to.
func (c *checker) check(f function) {
	if c.seen[f.node] || isImpureOnPurpose(f.node) {
		return
	}
	c.seen[f.node] = true
	b := c.body(f)
	b.impurities()
	if f.root {
		b.argumentWrites()
	}
	caller, _, _ := strings.Cut(f.what, ", which ") // without its own callers
	for _, fn := range c.referenced(b.block) {
		c.check(function{c.decls[fn], fn.Name() + ", which " + caller + " calls,", false})
	}
}

// isImpureOnPurpose reports whether a function is marked as impure on purpose.
func isImpureOnPurpose(node ast.Node) bool {
	d, ok := node.(*ast.FuncDecl)
	return ok && d.Doc != nil && slices.ContainsFunc(d.Doc.List, func(line *ast.Comment) bool { return line.Text == "//caulk:impure" })
}
