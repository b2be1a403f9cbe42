package vet

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// comparisons reports where the address of a pointer or an error in a state or a message matters. A search keeps the constants
// among them, but a real node knows only those that it has met in some random moves, or that the system's Values list.
type comparisons struct {
	*carried
	origins      origins
	listed       []ast.Expr // the elements of all literals of []any, which is the type of Values
	initializers map[*types.Var]ast.Expr
}

func (c *checker) checkComparisons() {
	k := comparisons{carried: c.findCarried(), origins: c.findOrigins(), initializers: map[*types.Var]ast.Expr{}}
	for _, init := range c.pass.TypesInfo.InitOrder {
		k.initializers[init.Lhs[0]] = init.Rhs
	}
	values := types.NewSlice(types.Universe.Lookup("any").Type())
	for _, file := range c.pass.Files {
		for literal := range nodes[*ast.CompositeLit](file) {
			if types.Identical(c.pass.TypesInfo.TypeOf(literal), values) {
				k.listed = append(k.listed, literal.Elts...)
			}
		}
	}
	for _, file := range c.pass.Files {
		ast.Inspect(file, func(n ast.Node) bool {
			k.check(n)
			return !isImpureOnPurpose(n)
		})
	}
}

func (k comparisons) check(n ast.Node) {
	switch n := n.(type) {
	case *ast.BinaryExpr:
		if n.Op == token.EQL || n.Op == token.NEQ {
			k.compare(n, n.X, n.Y)
		}
	case *ast.SwitchStmt:
		for i := 0; n.Tag != nil && i < len(n.Body.List); i++ {
			for _, e := range n.Body.List[i].(*ast.CaseClause).List {
				k.compare(e, n.Tag, e)
			}
		}
	case *ast.IndexExpr:
		if is[*types.Map](k.source, n.X) && k.has(n.Index) {
			k.search(n, n.X, n.Index)
		}
	case *ast.CallExpr:
		switch {
		case len(n.Args) != 2:
		case k.calls(n, "errors") == "Is" && !k.comparesItself(n.Args[1]):
			k.compare(n, n.Args[0], n.Args[1])
		case slices.Contains([]string{"Contains", "Index"}, k.calls(n, "slices")):
			k.search(n, n.Args[0], n.Args[1])
		}
	}
}

func (k comparisons) compare(at ast.Node, x, y ast.Expr) {
	if !k.has(x) {
		x, y = y, x
	}
	if !k.has(x) || !k.isAddress(y) || k.isListed(y) {
		return
	}
	if !k.origins.walksThrough(x, y) && !k.origins.walksThrough(y, x) {
		k.report(at, x, y)
	}
}

// search checks the search for an element in a slice or a map.
func (k comparisons) search(at ast.Node, container, element ast.Expr) {
	if !k.isAddress(element) || k.isListed(element) || k.origins.walksThrough(element, container) {
		return
	}
	if k.has(element) {
		k.report(at, element, container)
	} else if k.has(container) {
		k.report(at, container, element)
	}
}

func (k comparisons) report(at ast.Node, part, other ast.Expr) {
	k.pass.Reportf(at.Pos(), "%s is a part of a state or a message, and is compared with %s by its address, which a copy keeps only for a constant: "+
		"list the constants in the system's Values, so that real nodes know them, or compare a name or a number instead",
		types.ExprString(part), types.ExprString(other))
}

// packageVariable returns the package-level variable that an expression is, or whose address it is; otherwise nil.
func (k comparisons) packageVariable(e ast.Expr) *types.Var {
	e = ast.Unparen(e)
	if address, ok := e.(*ast.UnaryExpr); ok {
		e = address.X
	}
	if name, ok := e.(*ast.SelectorExpr); ok {
		e = name.Sel
	}
	id, _ := e.(*ast.Ident)
	if v, ok := k.pass.TypesInfo.Uses[id].(*types.Var); ok && isPackageLevel(v) {
		return v
	}
	return nil
}

// typeOf returns the type of an expression or, for an interface in a variable of the package, that of its initial value.
func (k comparisons) typeOf(e ast.Expr) types.Type {
	t := k.pass.TypesInfo.TypeOf(e)
	if initial := k.initializers[k.packageVariable(e)]; initial != nil && types.IsInterface(t) {
		return k.pass.TypesInfo.TypeOf(initial)
	}
	return t
}

// isAddress reports whether an expression is a pointer, or an error that can be one. nil is neither.
func (k comparisons) isAddress(e ast.Expr) bool {
	t := k.typeOf(e)
	if t == nil || k.pass.TypesInfo.Types[e].IsNil() {
		return false
	}
	if v := k.packageVariable(e); v != nil && v.Pkg().Path() == "context" && v.Name() == "DeadlineExceeded" { // a struct
		return false
	}
	_, isPointer := t.Underlying().(*types.Pointer)
	return isPointer || types.Identical(t, types.Universe.Lookup("error").Type())
}

// comparesItself reports whether errors.Is leaves the comparison with errors of this type to their method.
func (k comparisons) comparesItself(target ast.Expr) bool {
	method, _, _ := types.LookupFieldOrMethod(k.typeOf(target), false, nil, "Is")
	return method != nil
}

// isListed reports whether Values has a package-level variable or, for any other expression, a variable of its type.
func (k comparisons) isListed(e ast.Expr) bool {
	v := k.packageVariable(e)
	return slices.ContainsFunc(k.listed, func(element ast.Expr) bool {
		if v != nil {
			return k.packageVariable(element) == v
		}
		return k.variable(element) != nil && types.Identical(k.pass.TypesInfo.TypeOf(element), k.pass.TypesInfo.TypeOf(e))
	})
}
