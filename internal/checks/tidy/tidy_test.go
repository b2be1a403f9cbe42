// Package tidy checks those rules of CONTRIBUTING.md that a program can check. To break a rule, add
// a directive with the reason: //tidy:long WHY before a function, or //tidy:unordered WHY at a
// range over a map or on the line before.
package tidy

import (
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/packages"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/vet"
)

const (
	module = "github.com/caulk-go/caulk"
	root   = "../../.."
)

// load returns the packages of the main module, and of the modules in tools.
func load(config packages.Config) ([]*packages.Package, error) {
	var all []*packages.Package
	for _, dir := range []string{".", "tools/browser", "tools/release"} {
		config.Dir = filepath.Join(root, dir)
		loaded, err := packages.Load(&config, "./...")
		if err != nil {
			return nil, err
		}
		all = append(all, loaded...)
	}
	return all, nil
}

// TestPackages checks every package, without its tests, using type information.
func TestPackages(t *testing.T) {
	longtest.Require(t) // make rules runs it
	all, err := load(packages.Config{Mode: packages.LoadSyntax})
	if err != nil || packages.PrintErrors(all) > 0 {
		t.Fatal("the packages cannot be loaded: ", err)
	}
	for _, p := range all {
		if checkImports(t, p); len(p.Syntax) == 0 { // it contains only tests
			continue
		}
		checkDeterministic(t, p)
		checkReturns(t, p)
		checkDocs(t, p) // last, because go/doc removes unexported declarations from the syntax
	}
}

// checkDocs requires a comment for the package and every exported name. For constants and
// variables, the comment of the group suffices.
func checkDocs(t *testing.T, p *packages.Package) {
	d, err := doc.NewFromFiles(p.Fset, p.Syntax, p.PkgPath)
	if err != nil {
		t.Fatal(err)
	}
	want := func(name, text string) {
		if text == "" {
			t.Errorf("%s: %s has no doc comment", p.PkgPath, name)
		}
	}
	_, engineNames, hasList := strings.Cut(d.Doc, "# Only for caulk's engine")
	wantListed := func(name, text string) {
		isListed := regexp.MustCompile(`\s` + name + `[,\n]`).MatchString(engineNames)
		if hasList && isListed != strings.HasPrefix(text, name+" is only for caulk's engine") {
			t.Errorf("%s: the comments of %s and of the package disagree on whether it is only for caulk's engine", p.PkgPath, name)
		}
	}
	functions := func(list []*doc.Func) {
		for _, f := range list {
			switch f.Name {
			case "Error", "String", "Unwrap", "MarshalJSON", "UnmarshalJSON", "Len", "Less", "Swap", "Push", "Pop": // no comment is needed
			default:
				want(f.Name, f.Doc)
			}
			if f.Recv == "" {
				wantListed(f.Name, f.Doc)
			}
		}
	}
	values := func(list []*doc.Value) {
		for _, v := range list {
			for _, s := range v.Decl.Specs {
				s := s.(*ast.ValueSpec)
				want(s.Names[0].Name, v.Doc+s.Doc.Text()+s.Comment.Text())
			}
		}
	}
	want("the package", d.Doc)
	functions(d.Funcs)
	values(append(d.Consts, d.Vars...))
	for _, typ := range d.Types {
		want(typ.Name, typ.Doc+typ.Decl.Specs[0].(*ast.TypeSpec).Comment.Text())
		wantListed(typ.Name, typ.Doc)
		functions(append(typ.Funcs, typ.Methods...))
		values(append(typ.Consts, typ.Vars...))
	}
}

// checkDeterministic rejects visible iteration orders of maps, and writes to package-level
// variables.
func checkDeterministic(t *testing.T, p *packages.Package) {
	excused := map[token.Position]bool{} // lines
	line := func(pos token.Pos, plus int) token.Position {
		at := p.Fset.Position(pos)
		return token.Position{Filename: at.Filename, Line: at.Line + plus}
	}
	for _, f := range p.Syntax {
		for _, g := range f.Comments {
			if strings.HasPrefix(g.List[0].Text, "//tidy:unordered ") {
				excused[line(g.Pos(), 0)], excused[line(g.Pos(), 1)] = true, true
			}
		}
	}
	_, err := vet.Deterministic().Run(&analysis.Pass{
		Fset: p.Fset, Files: p.Syntax, Pkg: p.Types, TypesInfo: p.TypesInfo,
		ImportObjectFact: func(types.Object, analysis.Fact) bool { return false },
		Report: func(d analysis.Diagnostic) {
			if !excused[line(d.Pos, 0)] {
				t.Errorf("%s: %s", p.Fset.Position(d.Pos), d.Message)
			}
		},
	})
	if err != nil {
		t.Fatal(err)
	}
}

// forbidden contains texts that no file, or no test, can contain.
var forbidden = []struct {
	text    *regexp.Regexp
	inTests bool // the rule applies only to tests
	instead string
}{
	{regexp.MustCompile(`\nfunc init\(\)`), false, "an init function runs for every importer: let them call it"},
	{regexp.MustCompile(`// .*\b(TOD[O]|FIXM[E]|XX[X])\b`), false, "do it, or file an issue"},
	{regexp.MustCompile(`time\.Slee[p]\(`), true, "a test does not sleep: wait for what it waits for, by a channel or testing/synctest"},
	{regexp.MustCompile(`testing\.Shor[t]\(`), true, "the long tests are those that ask internal/longtest"},
}

// TestFiles checks the text of every file, and the length of its functions.
func TestFiles(t *testing.T) {
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			_, err := os.Stat(filepath.Join(path, "go.mod"))
			isExempt := err == nil && path != root && !strings.HasPrefix(path, filepath.Join(root, "tools"))
			if isExempt || d.Name() == "testdata" || d.Name() == ".git" {
				return filepath.SkipDir
			}
			return nil
		}
		if filepath.Ext(path) != ".go" {
			return nil
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		test := strings.HasSuffix(path, "_test.go")
		for _, f := range forbidden {
			if found := f.text.Find(text); found != nil && (test || !f.inTests) {
				t.Errorf("%s has %q: %s", path, found, f.instead)
			}
		}
		checkLengths(t, path, text, test)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// checkLengths limits files to 600 lines, and functions to 60. Test functions, which are mostly tables, can
// be half as long again.
func checkLengths(t *testing.T, path string, text []byte, test bool) {
	file, function := 600, 60
	if test {
		function = 90
	}
	fset := token.NewFileSet()
	syntax, err := parser.ParseFile(fset, path, text, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	if lines := fset.File(syntax.Package).LineCount(); lines > file && !ast.IsGenerated(syntax) {
		t.Errorf("%s has %d lines, more than %d: split it by its jobs", path, lines, file)
	}
	for _, d := range syntax.Decls {
		fn, ok := d.(*ast.FuncDecl)
		if !ok {
			continue
		}
		lines := fset.Position(fn.End()).Line - fset.Position(fn.Type.Pos()).Line + 1
		excused := fn.Doc != nil && strings.HasPrefix(fn.Doc.List[len(fn.Doc.List)-1].Text, "//tidy:long ")
		if lines > function && !excused {
			t.Errorf("%s: %s has %d lines, more than %d: split it by its steps", path, fn.Name.Name, lines, function)
		}
	}
}
