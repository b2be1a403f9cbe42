package vet

import (
	"go/ast"
	"go/types"
	"iter"
	"slices"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/types/typeutil"
)

// nodes iterates over the nodes of one type in a syntax tree, in source order.
func nodes[T ast.Node](root ast.Node) iter.Seq[T] {
	return func(yield func(T) bool) {
		for n := range ast.Preorder(root) {
			if n, ok := n.(T); ok && !yield(n) {
				return
			}
		}
	}
}

// contains reports whether a syntax tree has a node that satisfies a condition.
func contains[T ast.Node](root ast.Node, condition func(T) bool) bool {
	return slices.ContainsFunc(slices.Collect(nodes[T](root)), condition)
}

// within reports whether a variable is declared in a node.
func within(v *types.Var, n ast.Node) bool { return v.Pos() >= n.Pos() && v.Pos() < n.End() }

// baseOf returns the expression from which another selects a part, or nil.
func baseOf(e ast.Expr) ast.Expr {
	switch e := e.(type) {
	case *ast.ParenExpr:
		return e.X
	case *ast.SelectorExpr:
		return e.X
	case *ast.IndexExpr:
		return e.X
	case *ast.SliceExpr:
		return e.X
	case *ast.StarExpr:
		return e.X
	case *ast.TypeAssertExpr:
		return e.X
	}
	return nil
}

// source resolves the names in the source of a package.
type source struct{ pass *analysis.Pass }

// variable returns the variable at the start of a chain of selections, indexes and dereferences,
// or nil.
func (s source) variable(e ast.Expr) *types.Var {
	for ; e != nil; e = baseOf(e) {
		if x, ok := e.(*ast.SelectorExpr); ok && s.pass.TypesInfo.Selections[x] == nil {
			e = x.Sel // a name in another package
		}
		if id, ok := e.(*ast.Ident); ok {
			v, _ := s.pass.TypesInfo.ObjectOf(id).(*types.Var)
			return v
		}
	}
	return nil
}

// callee returns the function or method that a call refers to, or nil if it is unknown.
func (s source) callee(call *ast.CallExpr) *types.Func {
	fn, _ := typeutil.Callee(s.pass.TypesInfo, call).(*types.Func)
	return fn
}

// calls returns the name of the function in a package that an expression calls, or "". The path ""
// stands for the builtin functions.
func (s source) calls(e ast.Expr, path string) string {
	call, ok := ast.Unparen(e).(*ast.CallExpr)
	if !ok {
		return ""
	}
	obj := typeutil.Callee(s.pass.TypesInfo, call)
	if _, builtin := obj.(*types.Builtin); obj == nil || builtin != (path == "") || !builtin && (obj.Pkg() == nil || obj.Pkg().Path() != path) {
		return ""
	}
	return obj.Name()
}

// is reports whether the underlying type of an expression is a T.
func is[T types.Type](s source, e ast.Expr) bool {
	t := s.pass.TypesInfo.TypeOf(e)
	if t == nil {
		return false
	}
	_, ok := t.Underlying().(T)
	return ok
}
