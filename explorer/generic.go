package explorer

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/model"
)

// A method with type parameters is in no program unless some code calls it, so model.Of cannot see it. Only the source shows it.

// genericMethod matches the declaration of one. The groups are its receiver's type and its name.
var genericMethod = regexp.MustCompile(`(?m)^func \((?:\w+ )?\*?(\w+)(?:\[[^\]]*\])?\) (\w+)\[`)

// genericMethodsIn has the declarations that genericMethod matches, by folder.
var genericMethodsIn struct {
	sync.Mutex
	folders map[string][][]string
}

// checkGenericMethods returns an error if an optional method of an agent has type parameters. Without the source, it finds none.
func checkGenericMethods(sys *model.System) error {
	for i, n := range sys.Agents {
		t := audit.AgentType(n)
		if t == nil {
			continue
		}
		if method := genericMethodOf(t, t, nil, map[reflect.Type]bool{}); method != "" {
			return fmt.Errorf("the method %s of %s has type parameters, so caulk cannot call it: remove them", method, sys.NameOf(model.ID(i+1)))
		}
	}
	return nil
}

// genericMethodOf returns an optional method that an agent lacks, although a type declares it, or one that this type embeds.
// outer has the declarations beside the types that embed it.
func genericMethodOf(agent, t reflect.Type, outer [][]string, isVisited map[reflect.Type]bool) string {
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
		_, isVisible := agent.MethodByName(declared[2])
		if declared[1] == name && slices.Contains(audit.OptionalMethods, declared[2]) && !isVisible {
			return declared[2]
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
func declarationsBeside(t reflect.Type) [][]string {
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

func declarationsIn(folder string) [][]string {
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
			text, _ := os.ReadFile(filepath.Join(folder, file.Name())) // likewise
			all = append(all, genericMethod.FindAllStringSubmatch(string(text), -1)...)
		}
	}
	if cache.folders == nil {
		cache.folders = map[string][][]string{}
	}
	cache.folders[folder] = all
	return all
}
