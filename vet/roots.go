package vet

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"
)

// handlers are the methods of an agent that caulk calls.
var handlers = [...]string{"Fresh", "Receive", "Accepts", "Start", "Halted", "Label", "Persist", "Restart", "Writes", "PowerFailure", "Actions"}

// callbackRoles contains the functions and methods of package model whose arguments are functions
// that caulk calls, with the names of these arguments.
var callbackRoles = map[string]string{
	"Observe": "the observer", "Always": "the property", "Sometimes": "the property", "EveryStep": "the property",
	"AtEnd": "the property", "Eventually": "the property", "LeadsTo": "the property", "When": "the property",
}

// findAgents finds the types with the methods Fresh and Receive. They are agents if the second
// parameter of Receive is a model.Message.
func (c *checker) findAgents() {
	scope := c.pass.Pkg.Scope()
	for _, name := range scope.Names() { // sorted
		t, ok := scope.Lookup(name).(*types.TypeName)
		if !ok || types.IsInterface(t.Type()) {
			continue
		}
		set := types.NewMethodSet(types.NewPointer(t.Type()))
		fresh, receive := set.Lookup(c.pass.Pkg, "Fresh"), set.Lookup(c.pass.Pkg, "Receive")
		if fresh == nil || receive == nil {
			continue
		}
		params := receive.Type().(*types.Signature).Params()
		c.agents[t] = params.Len() == 2 && isModel(params.At(1).Type(), "Message")
	}
}

// isModel reports whether a type is the type with this name in package model.
func isModel(t types.Type, name string) bool {
	named, ok := types.Unalias(t).(*types.Named)
	return ok && named.Obj().Name() == name && named.Obj().Pkg() != nil && named.Obj().Pkg().Path() == modelPath
}

// roots returns the functions that caulk calls, in source order.
func (c *checker) roots() []function {
	var roots []function
	for _, file := range c.pass.Files {
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if agent := c.agentOf(n); agent != "" && slices.Contains(handlers[:], n.Name.Name) {
					roots = append(roots, function{n, n.Name.Name + " of " + agent, true})
				}
			case *ast.CompositeLit:
				roots = append(roots, c.inLiteral(n)...)
			case *ast.CallExpr:
				if what := callbackRoles[c.calls(n, modelPath)]; what != "" {
					for _, arg := range n.Args {
						roots = append(roots, c.value(arg, what)...)
					}
				}
			}
			return true
		})
	}
	return roots
}

// agentOf returns the name of the agent that has a method, or "".
func (c *checker) agentOf(d *ast.FuncDecl) string {
	if d.Recv == nil || len(d.Recv.List) == 0 || d.Body == nil {
		return ""
	}
	t := c.pass.TypesInfo.TypeOf(d.Recv.List[0].Type)
	if p, ok := t.(*types.Pointer); ok {
		t = p.Elem()
	}
	if named, ok := types.Unalias(t).(*types.Named); ok && c.agents[named.Obj()] {
		return named.Obj().Name()
	}
	return ""
}

// inLiteral returns the functions in a literal of an action or an agent.
func (c *checker) inLiteral(lit *ast.CompositeLit) []function {
	t := c.pass.TypesInfo.TypeOf(lit)
	named, _ := types.Unalias(t).(*types.Named)
	action := isModel(t, "Action")
	if !action && (named == nil || !c.agents[named.Obj()]) {
		return nil
	}
	var found []function
	for _, e := range lit.Elts {
		what := "a function of the agent"
		if kv, ok := e.(*ast.KeyValueExpr); ok {
			e = kv.Value
			if key, ok := kv.Key.(*ast.Ident); ok {
				what = key.Name + " of the agent"
			}
		}
		if action {
			what = "the own action"
		}
		found = append(found, c.value(e, what)...)
	}
	return found
}

// value returns the functions to which an expression refers.
func (c *checker) value(e ast.Expr, what string) []function {
	if _, ok := c.pass.TypesInfo.TypeOf(e).Underlying().(*types.Signature); !ok {
		return nil
	}
	var found []function
	ast.Inspect(e, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit:
			found = append(found, function{n, what, true})
			return false
		case *ast.Ident:
			obj, ok := c.pass.TypesInfo.Uses[n].(*types.Func)
			if ok && c.decls[obj.Origin()] != nil {
				_, called := e.(*ast.CallExpr)
				found = append(found, function{c.decls[obj.Origin()], fmt.Sprintf("%s (%s)", what, obj.Name()), !called})
			}
		}
		return true
	})
	return found
}

// callee returns the function or method that a call refers to, or nil if it is unknown.
func (c *checker) callee(call *ast.CallExpr) *types.Func {
	fn, _ := typeutil.Callee(c.pass.TypesInfo, call).(*types.Func)
	return fn
}

// calls returns the name of the function in a package that an expression calls, or "". The path ""
// stands for the builtin functions.
func (c *checker) calls(e ast.Expr, path string) string {
	call, ok := ast.Unparen(e).(*ast.CallExpr)
	if !ok {
		return ""
	}
	obj := typeutil.Callee(c.pass.TypesInfo, call)
	if _, builtin := obj.(*types.Builtin); obj == nil || builtin != (path == "") || !builtin && (obj.Pkg() == nil || obj.Pkg().Path() != path) {
		return ""
	}
	return obj.Name()
}
