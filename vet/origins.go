package vet

import (
	"go/ast"
	"go/types"
)

// A copy changes all addresses, but a variable that walks through it gets those of the copy. So e != s.Head means the same in every
// copy if e comes from s.Head, whereas s.Tail == s.Head needs two pointers to stay equal.

// origins has, for each variable and function of a package, the expressions from which it gets its values. It ignores the order of statements.
type origins struct {
	*checker
	sources map[types.Object][]ast.Expr
}

func (c *checker) findOrigins() origins {
	o := origins{c, map[types.Object][]ast.Expr{}}
	for _, file := range c.pass.Files {
		for n := range ast.Preorder(file) {
			o.follow(n)
		}
	}
	return o
}

func (o origins) follow(n ast.Node) {
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, left := range n.Lhs {
			o.assign(left, n.Rhs[min(i, len(n.Rhs)-1)])
		}
	case *ast.ValueSpec:
		for i := 0; i < len(n.Names) && len(n.Values) > 0; i++ {
			o.assign(n.Names[i], n.Values[min(i, len(n.Values)-1)])
		}
	case *ast.RangeStmt:
		o.assign(n.Key, n.X)
		o.assign(n.Value, n.X)
	case *ast.FuncDecl:
		for result := range nodes[*ast.ReturnStmt](n) {
			o.add(o.pass.TypesInfo.Defs[n.Name], result.Results...)
		}
	case *ast.CallExpr:
		callee := o.callee(n)
		if callee == nil || o.decls[callee.Origin()] == nil {
			return
		}
		s := callee.Origin().Signature()
		for i := range min(len(n.Args), s.Params().Len()) {
			o.add(s.Params().At(i), n.Args[i])
		}
		if method, ok := n.Fun.(*ast.SelectorExpr); ok && s.Recv() != nil {
			o.add(s.Recv(), method.X)
		}
	}
}

func (o origins) assign(left, right ast.Expr) {
	if id, ok := left.(*ast.Ident); ok {
		o.add(o.pass.TypesInfo.ObjectOf(id), right)
	}
}

func (o origins) add(to types.Object, from ...ast.Expr) {
	o.sources[to] = append(o.sources[to], from...)
}

// walksThrough reports whether an expression is a local variable or a call whose values are reached through all the fields that lead to
// another expression, and neither can come from a package-level variable.
func (o origins) walksThrough(cursor, other ast.Expr) bool {
	switch ast.Unparen(cursor).(type) {
	case *ast.Ident, *ast.CallExpr:
	default:
		return false
	}
	own := o.reached(cursor)
	for v := range o.reached(other) { //tidy:unordered the result is the same in any order
		if !own[v] {
			return false
		}
	}
	for v := range own { //tidy:unordered the same
		if isPackageLevel(v) {
			return false
		}
	}
	return true
}

// reached returns the fields and package-level variables through which an expression can get a pointer.
func (o origins) reached(e ast.Expr) map[*types.Var]bool {
	found := map[*types.Var]bool{}
	seen := map[types.Object]bool{}
	for pending := []ast.Expr{e}; len(pending) > 0; pending = pending[1:] {
		for id := range nodes[*ast.Ident](pending[0]) {
			object := o.pass.TypesInfo.Uses[id]
			if object == nil || seen[object] {
				continue
			}
			seen[object] = true
			if _, isBasic := object.Type().Underlying().(*types.Basic); isBasic { // such as an index
				continue
			}
			if v, ok := object.(*types.Var); ok && (v.IsField() || isPackageLevel(v)) {
				found[v.Origin()] = true
			}
			pending = append(pending, o.sources[object]...)
		}
	}
	return found
}
