package vet

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// mapRanges reports loops over maps whose result depends on the order: the elements are appended to
// a string, or to a list that is not sorted afterwards, or the loop returns the first one.
func (b *body) mapRanges() {
	assigned := map[ast.Expr]*types.Var{} // the variables to which expressions are assigned
	isUnordered := map[ast.Expr]bool{}    // the lists whose order does not matter; as in a loop, a comparison is trusted
	for n := range ast.Preorder(b.block) {
		switch n := n.(type) {
		case *ast.AssignStmt:
			if id, ok := n.Lhs[0].(*ast.Ident); ok && len(n.Rhs) == 1 {
				assigned[n.Rhs[0]] = b.variable(id)
			}
		case *ast.RangeStmt:
			if n.Key == nil || !is[*types.Map](b.source, n.X) && !b.isMapIterator(n.X) {
				continue
			}
			if what := b.ordered(n); what != "" {
				b.report(n, "ranges over a map, and %s: range over slices.Sorted(maps.Keys(m))", what)
			}
		case *ast.CallExpr:
			name := b.calls(n, "slices")
			if slices.Contains([]string{"Min", "Max", "MinFunc", "MaxFunc", "Contains", "ContainsFunc"}, name) {
				isUnordered[n.Args[0]] = true
			}
			if name == "Collect" && b.isMapIterator(n.Args[0]) && !isUnordered[n] && !b.sortedAfter(assigned[n], n.End()) {
				b.report(n, "collects the elements of a map in random order: use slices.Sorted")
			}
		}
	}
}

// isMapIterator reports whether an expression calls maps.Keys, maps.Values or maps.All.
func (b *body) isMapIterator(e ast.Expr) bool {
	name := b.calls(e, "maps")
	return name == "Keys" || name == "Values" || name == "All"
}

// ordered describes why the result of a loop depends on the order, or returns "".
func (b *body) ordered(loop *ast.RangeStmt) (what string) {
	ast.Inspect(loop.Body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit:
			return false
		case *ast.AssignStmt:
			for i, left := range n.Lhs {
				switch v := b.variable(left); {
				case v == nil || within(v, loop):
				case n.Tok == token.ADD_ASSIGN && b.isText(left):
					what = "builds a string in map order"
				case i < len(n.Rhs) && b.calls(n.Rhs[i], "") == "append" && !b.sortedAfter(v, loop.End()):
					what = "appends to " + v.Name() + " in map order, and does not sort it afterwards"
				case n.Tok == token.ASSIGN && b.keepsLast(loop, n, i):
					what = "keeps the last element in " + types.ExprString(left)
				}
			}
		case *ast.CallExpr:
			if v := b.writer(n); v != nil && !within(v, loop) && slices.ContainsFunc(n.Args, func(arg ast.Expr) bool { return b.fromLoop(arg, loop) }) {
				what = "writes to " + v.Name() + " in map order"
			}
		case *ast.ReturnStmt:
			if b.uses(n, func(v *types.Var) bool { return v == b.variable(loop.Key) || v == b.variable(loop.Value) }) {
				what = "returns the first element"
			}
		}
		return true
	})
	return what
}

func (b *body) isText(e ast.Expr) bool {
	t, ok := b.pass.TypesInfo.TypeOf(e).Underlying().(*types.Basic)
	return ok && t.Info()&types.IsString != 0
}

// uses reports whether a node uses a variable that satisfies a condition.
func (b *body) uses(n ast.Node, condition func(v *types.Var) bool) bool {
	return contains(n, func(id *ast.Ident) bool {
		v, ok := b.pass.TypesInfo.Uses[id].(*types.Var)
		return ok && condition(v)
	})
}

// sortedAfter reports whether a variable is sorted after a position: by package sort, or by a
// function whose name starts with sort.
func (b *body) sortedAfter(v *types.Var, after token.Pos) bool {
	return v != nil && contains(b.block, func(call *ast.CallExpr) bool {
		fn := b.callee(call)
		sorts := fn != nil && strings.HasPrefix(strings.ToLower(fn.Name()), "sort") || b.calls(call, "sort") != ""
		return sorts && call.Pos() >= after && len(call.Args) > 0 && b.variable(call.Args[0]) == v
	})
}

// keepsLast reports whether the result of an assignment in a loop over a map depends on the order
// of the elements. This is so if the value depends on the element, unless the variable has a place
// for each element, or the old value is compared with the new one, in the assignment or in a
// condition of the loop.
func (b *body) keepsLast(loop *ast.RangeStmt, n *ast.AssignStmt, i int) bool {
	left, right := n.Lhs[i], n.Rhs[min(i, len(n.Rhs)-1)]
	readsOld := func(e ast.Expr) bool {
		return contains(e, func(part ast.Expr) bool { return types.ExprString(part) == types.ExprString(left) })
	}
	return b.fromLoop(right, loop) && !b.fromLoop(left, loop) && !readsOld(right) &&
		!contains(loop.Body, func(n *ast.IfStmt) bool { return readsOld(n.Cond) }) &&
		!contains(loop.Body, func(n *ast.CaseClause) bool { return slices.ContainsFunc(n.List, readsOld) })
}

// fromLoop reports whether an expression uses a variable declared in a loop.
func (b *body) fromLoop(e ast.Expr, loop *ast.RangeStmt) bool {
	return b.uses(e, func(v *types.Var) bool { return !v.IsField() && within(v, loop) })
}

// writer returns the variable to which a call writes like to an io.Writer, or nil.
func (b *body) writer(call *ast.CallExpr) *types.Var {
	var to ast.Expr
	sel, isSelector := ast.Unparen(call.Fun).(*ast.SelectorExpr)
	switch {
	case strings.HasPrefix(b.calls(call, "fmt"), "Fprint"):
		to = call.Args[0]
	case isSelector && slices.Contains([]string{"Write", "WriteString", "WriteByte", "WriteRune"}, sel.Sel.Name):
		to = sel.X
	}
	if address, ok := ast.Unparen(to).(*ast.UnaryExpr); ok && address.Op == token.AND {
		to = address.X
	}
	return b.variable(to)
}
