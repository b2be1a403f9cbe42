package tidy

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"testing"

	"golang.org/x/tools/go/packages"
)

// checkReturns reports return statements that read a variable and call a function that can change
// it. Go does not define the order, so the call must come first, in a separate statement.
func checkReturns(t *testing.T, p *packages.Package) {
	for _, f := range p.Syntax {
		ast.Inspect(f, func(n ast.Node) bool {
			r, ok := n.(*ast.ReturnStmt)
			if !ok || len(r.Results) < 2 {
				return true
			}
			for _, e := range r.Results {
				id, ok := e.(*ast.Ident)
				if !ok {
					continue
				}
				v, ok := p.TypesInfo.Uses[id].(*types.Var)
				if ok && slices.ContainsFunc(r.Results, func(e ast.Expr) bool { return e != id && mayChange(p.TypesInfo, e, v) }) {
					t.Errorf("%s: %s may be read before or after the call beside it, which can change it: call first, then return", p.Fset.Position(id.Pos()), id.Name)
				}
			}
			return true
		})
	}
}

// mayChange reports whether an expression can assign to a variable: through its address, by a
// method with a pointer receiver, or in a function literal.
func mayChange(info *types.Info, e ast.Expr, v *types.Var) (yes bool) {
	within := func(e ast.Expr) bool {
		id := variable(e)
		return id != nil && info.Uses[id] == v
	}
	ast.Inspect(e, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.UnaryExpr:
			yes = yes || n.Op == token.AND && within(n.X)
		case *ast.AssignStmt:
			yes = yes || slices.ContainsFunc(n.Lhs, within)
		case *ast.IncDecStmt:
			yes = yes || within(n.X)
		case *ast.SelectorExpr:
			method, ok := info.Uses[n.Sel].(*types.Func)
			yes = yes || ok && method.Signature().Recv() != nil && isPointer(method.Signature().Recv().Type()) && !isPointer(info.TypeOf(n.X)) && within(n.X)
		}
		return !yes
	})
	return yes
}

func isPointer(t types.Type) bool {
	_, is := t.Underlying().(*types.Pointer)
	return is
}

// variable returns the variable at the start of a selector or index expression, such as a in
// a.b[c], or nil.
func variable(e ast.Expr) *ast.Ident {
	for {
		switch x := e.(type) {
		case *ast.Ident:
			return x
		case *ast.ParenExpr:
			e = x.X
		case *ast.IndexExpr:
			e = x.X
		case *ast.StarExpr:
			e = x.X
		case *ast.SelectorExpr:
			e = x.X
		default:
			return nil
		}
	}
}
