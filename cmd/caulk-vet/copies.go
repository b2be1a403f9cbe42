package main

import (
	"go/ast"
	"go/token"
	"go/types"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/types/typeutil"
)

// copiesAnalyzer returns an analyzer that notes a call such as sys.WithFaults() whose result is not
// used. It compiles, and leaves a test without its faults.
func copiesAnalyzer() *analysis.Analyzer {
	const doc = "note an unused result of a method of package model that returns a changed copy"
	return noting("copies", doc, func(pass *analysis.Pass, note func(token.Pos, string)) {
		for _, file := range pass.Files {
			for n := range ast.Preorder(file) {
				method := calledAlone(pass.TypesInfo, n)
				if method != nil && returnsCopy(method) {
					note(n.Pos(), "the result of "+method.Name()+" is not used: the method changes only a copy, so assign its result")
				}
			}
		}
	})
}

// calledAlone returns the function of a statement that is only a call, or nil.
func calledAlone(info *types.Info, n ast.Node) *types.Func {
	statement, isStatement := n.(*ast.ExprStmt)
	if !isStatement {
		return nil
	}
	call, isCall := ast.Unparen(statement.X).(*ast.CallExpr)
	if !isCall {
		return nil
	}
	return typeutil.StaticCallee(info, call)
}

// returnsCopy reports whether a function is a method of package model whose only result has the
// type of its receiver.
func returnsCopy(f *types.Func) bool {
	receiver, results := f.Signature().Recv(), f.Signature().Results()
	if receiver == nil || results.Len() != 1 || f.Pkg().Path() != modelPath {
		return false
	}
	return types.Identical(receiver.Type(), results.At(0).Type())
}
