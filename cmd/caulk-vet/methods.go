package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/xrash/smetrics"
	"golang.org/x/tools/go/analysis"
)

// optionalInterfaces are the interfaces of package model that have the optional methods of an agent.
var optionalInterfaces = [...]string{
	"Accepter", "Actor", "Buffered", "Halter", "Incarnated", "Labeler", "Persister",
	"Presenter", "Rewriter", "Server", "Starter", "Upgrader", "Writer",
}

// methodsAnalyzer returns an analyzer that notes a method which is probably a misspelt optional one. An agent with
// Action in place of Actions compiles, and has no timers, so its properties can hold for the wrong reason.
func methodsAnalyzer() *analysis.Analyzer {
	const doc = "note a method of an agent that has the signature of an optional method, and nearly its name"
	return noting("methods", doc, func(pass *analysis.Pass, note func(token.Pos, string)) {
		for _, agent := range declaredTypes(pass) {
			methods := methodsOf(agent)
			for _, wanted := range optionalMethods(methods) {
				if slices.ContainsFunc(methods, func(m *types.Func) bool { return m.Name() == wanted.Name() }) {
					continue
				}
				for _, m := range methods {
					if isMisspelt(pass, m, wanted) {
						note(m.Pos(), fmt.Sprintf("caulk never calls the method %s of the agent %s: did you mean %s?", m.Name(), agent.Name(), wanted.Name()))
					}
				}
			}
		}
	})
}

// declaredTypes returns the types of a package, including those in functions, in source order.
func declaredTypes(pass *analysis.Pass) []types.Object {
	var all []types.Object
	for _, file := range pass.Files {
		for n := range ast.Preorder(file) {
			if spec, ok := n.(*ast.TypeSpec); ok && !spec.Assign.IsValid() {
				all = append(all, pass.TypesInfo.Defs[spec.Name])
			}
		}
	}
	return all
}

// methodsOf returns the methods of a pointer to a type, including those that it embeds.
func methodsOf(declared types.Object) []*types.Func {
	t := declared.Type()
	if named, ok := t.(*types.Named); ok && named.TypeParams().Len() > 0 {
		// Each method of a generic type has type parameters of its own. In an instance, all use the same.
		var own []types.Type
		for p := range named.TypeParams().TypeParams() {
			own = append(own, p)
		}
		t = instance(named, own)
	}
	var methods []*types.Func
	for selection := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		methods = append(methods, selection.Obj().(*types.Func))
	}
	return methods
}

// optionalMethods returns the optional methods for an agent with these methods, or nil if they are not those of an agent.
func optionalMethods(methods []*types.Func) []*types.Func {
	i := slices.IndexFunc(methods, func(m *types.Func) bool { return m.Name() == "Receive" })
	if i < 0 || methods[i].Signature().Params().Len() != 2 {
		return nil
	}
	params := methods[i].Signature().Params()
	message, ok := types.Unalias(params.At(1).Type()).(*types.Named)
	if !ok || !isOfModel(message, "Message") {
		return nil
	}
	argumentFor := map[string]types.Type{"S": params.At(0).Type(), "M": message.TypeArgs().At(0)}

	var optional []*types.Func
	for _, name := range optionalInterfaces {
		declared := message.Obj().Pkg().Scope().Lookup(name)
		if declared == nil { // go vet knows only a part of a package that is imported indirectly
			continue
		}
		generic := declared.Type().(*types.Named)
		var arguments []types.Type
		for p := range generic.TypeParams().TypeParams() {
			arguments = append(arguments, argumentFor[p.Obj().Name()])
		}
		optional = slices.AppendSeq(optional, instance(generic, arguments).Underlying().(*types.Interface).Methods())
	}
	return optional
}

// instance returns a type with arguments for all its type parameters, of which there can be none.
func instance(t *types.Named, arguments []types.Type) types.Type {
	if len(arguments) == 0 {
		return t
	}
	instantiated, _ := types.Instantiate(nil, t, arguments, false) // it returns an error only if it validates
	return instantiated
}

// isMisspelt reports whether a method of the package seems to be meant as the wanted one.
func isMisspelt(pass *analysis.Pass, m, wanted *types.Func) bool {
	if m.Pkg() != pass.Pkg || !types.Identical(m.Signature(), wanted.Signature()) {
		return false
	}
	edits := smetrics.WagnerFischer(strings.ToLower(m.Name()), strings.ToLower(wanted.Name()), 1, 1, 1)
	if edits > min(len(wanted.Name())/2, 3) { // three edits reach Persistent and GetActions
		return false
	}
	return m.Exported() || !isUsed(pass, m) // an unexported method that the package calls is a helper
}

func isUsed(pass *analysis.Pass, m *types.Func) bool {
	for _, used := range pass.TypesInfo.Uses {
		if f, ok := used.(*types.Func); ok && f.Origin() == m.Origin() {
			return true
		}
	}
	return false
}

func isOfModel(t *types.Named, name string) bool {
	return t.Obj().Name() == name && t.Obj().Pkg() != nil && t.Obj().Pkg().Path() == modelPath
}
