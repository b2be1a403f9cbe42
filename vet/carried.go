package vet

import (
	"go/ast"
	"go/types"
	"slices"
)

// carried contains the variables of a package that can hold a part of a state or a message. It ignores the order of
// statements. It follows values into the functions of the package, but not out of them, because a function that gets a state
// usually returns errors of its own.
type carried struct {
	*checker
	variables map[types.Object]bool
}

func (c *checker) findCarried() *carried {
	k := &carried{c, map[types.Object]bool{}}
	for _, r := range c.roots() {
		if r.root {
			k.addParameters(c.body(r).signature)
		}
	}
	for known := -1; known < len(k.variables); {
		known = len(k.variables)
		for _, file := range c.pass.Files {
			for n := range ast.Preorder(file) {
				k.follow(n)
			}
		}
	}
	return k
}

func (k *carried) addParameters(s *types.Signature) {
	for p := range s.Params().Variables() {
		k.variables[p] = true
	}
}

// assign follows an assignment to a local variable.
func (k *carried) assign(left, right ast.Expr) {
	id, ok := left.(*ast.Ident)
	if !ok || !k.has(right) {
		return
	}
	if v, ok := k.pass.TypesInfo.ObjectOf(id).(*types.Var); ok && !isPackageLevel(v) {
		k.variables[v] = true
	}
}

func isPackageLevel(v *types.Var) bool { return v.Pkg() != nil && v.Parent() == v.Pkg().Scope() }

// follow adds the variables to which a node passes carried values.
func (k *carried) follow(n ast.Node) {
	switch n := n.(type) {
	case *ast.FuncType:
		for name := range nodes[*ast.Ident](n.Params) {
			p, ok := k.pass.TypesInfo.Defs[name].(*types.Var)
			if ok && slices.ContainsFunc([]string{"View", "Message", "Event", "Move"}, func(t string) bool { return isModel(p.Type(), t) }) {
				k.variables[p] = true
			}
		}
	case *ast.AssignStmt:
		for i := range min(len(n.Lhs), len(n.Rhs)) {
			k.assign(n.Lhs[i], n.Rhs[i])
		}
	case *ast.ValueSpec:
		for i := range min(len(n.Names), len(n.Values)) {
			k.assign(n.Names[i], n.Values[i])
		}
	case *ast.RangeStmt:
		k.assign(n.Key, n.X)
		k.assign(n.Value, n.X)
	case *ast.TypeSwitchStmt:
		k.followTypeSwitch(n)
	case *ast.CallExpr:
		k.followCall(n)
	}
}

func (k *carried) followTypeSwitch(n *ast.TypeSwitchStmt) {
	assignment, ok := n.Assign.(*ast.AssignStmt)
	if !ok || !k.has(assignment.Rhs[0]) {
		return
	}
	for _, clause := range n.Body.List {
		k.variables[k.pass.TypesInfo.Implicits[clause]] = true
	}
}

func (k *carried) followCall(call *ast.CallExpr) {
	// A function that is passed along with a carried value, as to slices.ContainsFunc, gets its parts.
	if k.calls(call, modelPath) != "" || slices.ContainsFunc(call.Args, k.has) {
		for _, arg := range call.Args {
			for _, f := range k.value(arg, "") {
				k.addParameters(k.body(f).signature)
			}
		}
	}
	if k.calls(call, "errors") == "As" && len(call.Args) == 2 {
		if target, ok := call.Args[1].(*ast.UnaryExpr); ok {
			k.assign(target.X, call.Args[0])
		}
	}
	callee := k.callee(call)
	if callee == nil || k.decls[callee.Origin()] == nil {
		return
	}
	s := callee.Origin().Signature()
	for i := range min(len(call.Args), s.Params().Len()) {
		if k.has(call.Args[i]) {
			k.variables[s.Params().At(i)] = true
		}
	}
	if method, ok := call.Fun.(*ast.SelectorExpr); ok && s.Recv() != nil && k.has(method.X) {
		k.variables[s.Recv()] = true
	}
}

// has reports whether an expression can be a part of a state or a message.
func (k *carried) has(e ast.Expr) bool {
	switch e := e.(type) {
	case nil:
		return false
	case *ast.Ident:
		v := k.pass.TypesInfo.Uses[e]
		return v != nil && k.variables[v]
	case *ast.UnaryExpr:
		return k.has(e.X)
	case *ast.CallExpr:
		passesOn := k.calls(e, modelPath) != "" || slices.Contains([]string{"Unwrap", "Join", "AsType"}, k.calls(e, "errors"))
		return passesOn && (k.has(e.Fun) || slices.ContainsFunc(e.Args, k.has))
	}
	return k.has(baseOf(e))
}
