package gate

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// userModule is the module path of a release's tests. It lets them import another version of caulk,
// and keeps them out of its internal packages.
const userModule = "example.org/released"

// userCode matches the folders with code that a user could have written: examples, tests with known
// verdicts, and their helpers.
const userCode = `(?:[a-z/]+/)?(?:examples|internal/(?:testonly/)?(?:cases|reference/threads)|internal/longtest)\b`

var (
	userFolder     = regexp.MustCompile(`^` + userCode)
	userImport     = regexp.MustCompile(regexp.QuoteMeta(module) + `(/` + userCode + `)`)
	internalImport = regexp.MustCompile(`(?m)^(?:import|\t)[\w .]*"` + regexp.QuoteMeta(module) + `\S*/internal/\S*"$`)
	externalTest   = regexp.MustCompile(`(?m)^package \w+_test$`)
)

// extractTests turns the source of a release, in the subject's folder, into modules of a user. It
// keeps userCode, the external tests of public packages, and all data. It returns the folders that
// have tests, in order.
func (s subject) extractTests() (dirs []string) {
	check(s.t, fs.WalkDir(os.DirFS(s.dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.Name() == "testdata" {
			return fs.SkipDir
		}
		if path.Ext(name) != ".go" && d.Name() != "go.mod" {
			return nil
		}
		file := filepath.Join(s.dir, name)
		text := read(s.t, file)
		isPublicTest := externalTest.MatchString(text) && !strings.Contains(name, "internal/")
		if d.Name() != "go.mod" && !isPublicTest && !userFolder.MatchString(name) {
			return os.Remove(file)
		}
		if strings.HasSuffix(name, "_test.go") {
			dirs = append(dirs, path.Dir(name))
		}
		text = strings.Replace(text, "module "+module, "module "+userModule, 1)
		text = userImport.ReplaceAllString(text, userModule+"$1")
		return os.WriteFile(file, []byte(internalImport.ReplaceAllString(text, "")), 0o644)
	}))
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

// importing returns the subject with a version, which the module of its folder now imports.
func (s subject) importing(v version, userRoot string) subject {
	s.version = v
	args := []string{"mod", "edit", "-replace", userModule + "=" + userRoot}
	for _, dir := range s.modules() {
		args = append(args, "-replace", path.Join(module, dir)+"="+filepath.Join(v.source, dir))
	}
	s.goCommand(args...)
	return s
}

// prune removes the declarations that do not compile from the tests in the subject's folder. Those
// need something internal, directly or through a helper. It cannot hide a break of the public API,
// because TestUpgradeGate compares that.
func (s subject) prune() {
	config := packages.Config{Dir: s.dir, Tests: true, BuildFlags: []string{"-mod=mod"}, Mode: packages.LoadSyntax}
	for {
		loaded, err := packages.Load(&config, ".")
		check(s.t, err)
		broken := map[string][]int{}
		for _, p := range loaded {
			for _, e := range p.TypeErrors {
				at := e.Fset.Position(e.Pos)
				broken[at.Filename] = append(broken[at.Filename], at.Offset)
			}
		}
		isChanged := false
		for file, offsets := range broken {
			isChanged = s.removeDeclarations(file, offsets) || isChanged
		}
		if !isChanged {
			return
		}
	}
}

// removeDeclarations removes the declarations at some offsets of a file, and reports whether the file
// has changed. An import becomes a blank one.
func (s subject) removeDeclarations(file string, offsets []int) bool {
	fset := token.NewFileSet()
	original := read(s.t, file)
	text := original
	syntax, err := parser.ParseFile(fset, file, text, 0)
	check(s.t, err)
	var nodes []ast.Node
	for _, spec := range syntax.Imports {
		nodes = append(nodes, spec)
	}
	for _, decl := range syntax.Decls {
		if gen, ok := decl.(*ast.GenDecl); !ok || gen.Tok != token.IMPORT {
			nodes = append(nodes, decl)
		}
	}
	for _, node := range slices.Backward(nodes) {
		start, end := fset.Position(node.Pos()).Offset, fset.Position(node.End()).Offset
		if slices.ContainsFunc(offsets, func(offset int) bool { return start <= offset && offset < end }) {
			replacement := ""
			if spec, ok := node.(*ast.ImportSpec); ok {
				replacement = "_ " + spec.Path.Value
			}
			text = text[:start] + replacement + text[end:]
		}
	}
	check(s.t, os.WriteFile(file, []byte(text), 0o644))
	return text != original
}
