package vet

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
)

// handlers are the methods of an agent that caulk calls.
var handlers = [...]string{"Fresh", "Receive", "Accepts", "Start", "Halted", "Label", "Persist", "Restart", "Writes", "PowerFailure", "Actions"}

// callbackRoles contains the functions and methods of package model whose arguments are functions
// that caulk calls, with the names of these arguments.
var callbackRoles = map[string]string{
	"Observe": "the observer", "Always": "the property", "Sometimes": "the property", "EveryStep": "the property",
	"AtEnd": "the property", "Eventually": "the property", "LeadsTo": "the property", "When": "the property",
	"AllAgents": "the property", "Refines": "the mapping",
}

// agentName returns the name of a type, or of the type that it points to, if that is an agent of the
// package, and otherwise "". An agent has the methods Fresh and Receive, and the second parameter of
// Receive is a model.Message.
func (c *checker) agentName(t types.Type) string {
	if p, ok := t.(*types.Pointer); ok {
		t = p.Elem()
	}
	named, ok := types.Unalias(t).(*types.Named)
	if !ok || named.Obj().Pkg() != c.pass.Pkg {
		return ""
	}
	fresh, _, _ := types.LookupFieldOrMethod(named, true, nil, "Fresh")
	member, _, _ := types.LookupFieldOrMethod(named, true, nil, "Receive")
	receive, ok := member.(*types.Func)
	if fresh == nil || !ok || receive.Signature().Params().Len() != 2 || !isModel(receive.Signature().Params().At(1).Type(), "Message") {
		return ""
	}
	return named.Obj().Name()
}

// isModel reports whether a type is the type with this name in package model.
func isModel(t types.Type, name string) bool {
	named, ok := types.Unalias(t).(*types.Named)
	return ok && named.Obj().Name() == name && named.Obj().Pkg() != nil && named.Obj().Pkg().Path() == modelPath
}

// isHandler reports whether caulk calls a method, if it is one of an agent. An agent can have a
// method Disconnected for another purpose.
func (c *checker) isHandler(method *ast.FuncDecl) bool {
	if method.Name.Name != "Disconnected" {
		return slices.Contains(handlers[:], method.Name.Name)
	}
	isBreak := func(f *ast.Field) bool { return isModel(c.pass.TypesInfo.TypeOf(f.Type), "Break") }
	return slices.ContainsFunc(method.Type.Params.List, isBreak)
}

// roots returns the functions that caulk calls, in source order.
func (c *checker) roots() []function {
	var roots []function
	for _, file := range c.pass.Files {
		for n := range ast.Preorder(file) {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Recv.NumFields() == 0 || n.Body == nil || !c.isHandler(n) {
					continue
				}
				if agent := c.agentName(c.pass.TypesInfo.TypeOf(n.Recv.List[0].Type)); agent != "" {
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
		}
	}
	return roots
}

// inLiteral returns the functions in a literal of an action, a specification or an agent.
func (c *checker) inLiteral(lit *ast.CompositeLit) []function {
	t := c.pass.TypesInfo.TypeOf(lit)
	action := isModel(t, "Action")
	spec := isModel(t, "Spec")
	if !action && !spec && c.agentName(t) == "" {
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
		} else if spec {
			what = "the specification"
		}
		found = append(found, c.value(e, what)...)
	}
	return found
}

// value returns the functions to which an expression refers.
func (c *checker) value(e ast.Expr, what string) []function {
	if !is[*types.Signature](c.source, e) {
		return nil
	}
	var found []function
	ast.Inspect(e, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit:
			found = append(found, function{n, what, true})
			return false
		case *ast.Ident:
			for _, obj := range c.referenced(n) {
				_, called := e.(*ast.CallExpr)
				found = append(found, function{c.decls[obj], fmt.Sprintf("%s (%s)", what, obj.Name()), !called})
			}
		}
		return true
	})
	return found
}
