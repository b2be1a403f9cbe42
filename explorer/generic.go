package explorer

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/model"
)

// A method with type parameters is in no program unless some code calls it, so model.Of cannot see it. Only the source shows it.

// genericMethod is the declaration of one.
type genericMethod struct{ receiver, name string }

// genericMethodsIn has the declarations, by folder.
var genericMethodsIn struct {
	sync.Mutex
	folders map[string][]genericMethod
}

// checkGenericMethods returns an error if an optional method of an agent has type parameters. Without the source, it finds none.
func checkGenericMethods(sys *model.System) error {
	isChecked := map[reflect.Type]bool{}
	for i, n := range sys.Agents {
		t := audit.AgentType(n)
		if t == nil || isChecked[t] {
			continue
		}
		isChecked[t] = true
		if method := genericMethodOf(t, t, nil, map[reflect.Type]bool{}); method != "" {
			return fmt.Errorf("the method %s of %s has type parameters, so caulk cannot call it: remove them", method, sys.NameOf(model.ID(i+1)))
		}
	}
	return nil
}

// genericMethodOf returns an optional method that an agent lacks, although a type declares it, or one that this type embeds.
// outer has the declarations beside the types that embed it.
func genericMethodOf(agent, t reflect.Type, outer []genericMethod, isVisited map[reflect.Type]bool) string {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if isVisited[t] {
		return ""
	}
	isVisited[t] = true
	name, _, _ := strings.Cut(t.Name(), "[")
	declarations := slices.Concat(declarationsBeside(t), outer)
	for _, declared := range declarations {
		_, isVisible := agent.MethodByName(declared.name)
		if declared.receiver == name && slices.Contains(audit.OptionalMethods, declared.name) && !isVisible {
			return declared.name
		}
	}
	if t.Kind() != reflect.Struct {
		return ""
	}
	for field := range t.Fields() {
		if !field.Anonymous {
			continue
		}
		if method := genericMethodOf(agent, field.Type, declarations, isVisited); method != "" {
			return method
		}
	}
	return ""
}

// declarationsBeside returns the generic methods in the package of a type. It finds that by another method of the type. If it
// has none, or the program was built with -trimpath, it tries the working directory, which in a test is often that package.
func declarationsBeside(t reflect.Type) []genericMethod {
	for _, receiver := range []reflect.Type{t, reflect.PointerTo(t)} {
		for m := range receiver.Methods() {
			if !m.Func.IsValid() { // t is an interface
				continue
			}
			f := runtime.FuncForPC(m.Func.Pointer())
			if file, _ := f.FileLine(f.Entry()); filepath.IsAbs(file) { // a wrapper has no file
				return declarationsIn(filepath.Dir(file))
			}
		}
	}
	folder, _ := os.Getwd() // after an error, nothing is found
	return declarationsIn(folder)
}

func declarationsIn(folder string) []genericMethod {
	cache := &genericMethodsIn
	cache.Lock()
	defer cache.Unlock()
	all, isKnown := cache.folders[folder]
	if isKnown {
		return all
	}
	files, _ := os.ReadDir(folder) // a program need not have its source
	for _, file := range files {
		if strings.HasSuffix(file.Name(), ".go") {
			all = append(all, declarationsOf(filepath.Join(folder, file.Name()))...)
		}
	}
	if cache.folders == nil {
		cache.folders = map[string][]genericMethod{}
	}
	cache.folders[folder] = all
	return all
}

func declarationsOf(file string) (all []genericMethod) {
	parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
	if err != nil { // it is no part of the program
		return nil
	}
	for _, declaration := range parsed.Decls {
		f, isFunction := declaration.(*ast.FuncDecl)
		if !isFunction || f.Recv.NumFields() == 0 || f.Type.TypeParams == nil {
			continue
		}
		for n := range ast.Preorder(f.Recv.List[0].Type) {
			if receiver, isName := n.(*ast.Ident); isName { // later names are its type parameters
				all = append(all, genericMethod{receiver.Name, f.Name.Name})
				break
			}
		}
	}
	return all
}
