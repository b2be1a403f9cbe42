package gotest

import (
	"fmt"
	"go/ast"
	"go/build/constraint"
	"go/parser"
	"go/token"
	"os"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/servicetest"
)

// OfCase returns a file without tests, for the paths of a case of package scenario. name is that of the case in a
// command, such as "example.org/lock.TestLock/two_clients". The current folder must be that of its package.
func OfCase(name string) (*File, error) {
	_, test, _ := servicetest.SplitName(name)
	function, _, _ := strings.Cut(test, "/")
	entries, err := os.ReadDir(".")
	if err != nil {
		return nil, err
	}
	entries = slices.DeleteFunc(entries, func(e os.DirEntry) bool { return !strings.HasSuffix(e.Name(), "_test.go") })
	for _, e := range entries {
		parsed, err := parser.ParseFile(token.NewFileSet(), e.Name(), nil, parser.SkipObjectResolution|parser.ParseComments)
		if err == nil && declares(parsed, function) { // a file that does not parse is not part of this test
			return &File{Package: parsed.Name.Name, Function: function, Constraint: constraintOf(parsed)}, nil
		}
	}
	return nil, fmt.Errorf("no Go file in the current folder has the function %s: run the test in the folder of its package", function)
}

func declares(file *ast.File, function string) bool {
	return slices.ContainsFunc(file.Decls, func(d ast.Decl) bool {
		f, isFunction := d.(*ast.FuncDecl)
		return isFunction && f.Recv == nil && f.Name.Name == function
	})
}

func constraintOf(file *ast.File) string {
	for _, group := range file.Comments {
		for _, c := range group.List {
			if c.Pos() < file.Package && constraint.IsGoBuild(c.Text) {
				return c.Text
			}
		}
	}
	return ""
}
