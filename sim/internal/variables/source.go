package variables

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
)

// A binary does not say which file declares a variable, so that is read from the source.

// startFolder is where the test binary has started. A test can change the working directory.
var startFolder, _ = os.Getwd()

// testFolder returns the folder of the tested package, given the name that the binary has for one of its files, or "".
func testFolder(file string) string {
	if _, err := os.Stat(file); err == nil {
		return filepath.Dir(file)
	}
	return startFolder
}

// testedPackage returns the import path of the package whose tests are running.
func testedPackage() (path string) {
	if info, ok := debug.ReadBuildInfo(); ok {
		path = strings.TrimSuffix(info.Path, ".test")
	}
	return cmp.Or(path, "command-line-arguments")
}

// file is a source file. Its identifiers have an Obj if the file itself declares them.
type file struct {
	*ast.File
	isTest bool
}

// parseFolder returns the files of a package, by name. One that cannot be read or parsed has not been compiled either.
func parseFolder(folder string, withTests bool) (files []file) {
	entries, _ := os.ReadDir(folder)
	for _, e := range entries {
		if filepath.Ext(e.Name()) != ".go" || isTestFile(e.Name()) && !withTests {
			continue
		}
		f, err := parser.ParseFile(token.NewFileSet(), filepath.Join(folder, e.Name()), nil, parser.ParseComments)
		if err == nil {
			files = append(files, file{f, isTestFile(e.Name())})
		}
	}
	return files
}

// declaration is that of a package-level variable.
type declaration struct {
	name  string
	value ast.Expr // or nil
}

func (f file) variables() (list []declaration) {
	for _, d := range f.Decls {
		group, ok := d.(*ast.GenDecl)
		if !ok || group.Tok != token.VAR {
			continue
		}
		for _, spec := range group.Specs {
			spec := spec.(*ast.ValueSpec)
			for i, name := range spec.Names {
				v := declaration{name: name.Name}
				if i < len(spec.Values) {
					v.value = spec.Values[i]
				}
				list = append(list, v)
			}
		}
	}
	return list
}
