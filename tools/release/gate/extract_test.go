package gate

import (
	"fmt"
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
const userCode = `(?:[a-z/]+/)?(?:examples|internal/(?:testonly/)?(?:cases|reference/threads)|internal/(?:longtest|sys/checkout))\b`

// libraries matches the internal packages that tests use as tools, for example to print a value.
// They import nothing else of caulk, so the tests get the release's copy.
const libraries = `(?:internal/(?:values/(?:canonical|patch|treap)|sys/authority)|service/redisdb/internal/resp)\b`

var (
	libraryFolder  = regexp.MustCompile(`^` + libraries)
	toolFolder     = regexp.MustCompile(`^(?:bench|cmd|tools)/`)
	userFolder     = regexp.MustCompile(`^` + userCode)
	userImport     = regexp.MustCompile(regexp.QuoteMeta(module) + `(/` + userCode + `|/` + libraries + `)`)
	internalImport = regexp.MustCompile(`(?m)^(?:import|\t)[\w .]*"` + regexp.QuoteMeta(module) + `\S*/internal/\S*"$`)
	externalTest   = regexp.MustCompile(`(?m)^package \w+_test$`)
	packageClause  = regexp.MustCompile(`(?m)^package \w+$`)
	testFunction   = regexp.MustCompile(`(?m)^func (Test\w*)\(\w* ?\*testing\.T\)`)
)

// extractTests turns the source of a release, in the subject's folder, into modules of a user. It
// keeps userCode, libraries, the tests of public packages, and all data. It returns the folders
// that have tests, in order.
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
		text, isKept := asUserFile(name, read(s.t, file))
		if !isKept {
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

// asUserFile returns the text of a release's go.mod or Go file for use outside of caulk, and
// reports whether the tests keep the file.
func asUserFile(name, text string) (_ string, isKept bool) {
	switch {
	case path.Base(name) == "go.mod" || userFolder.MatchString(name):
		return text, true
	case !strings.HasSuffix(name, "_test.go"):
		return text, libraryFolder.MatchString(name)
	case strings.Contains(name, "internal/"):
		return "", false
	case externalTest.MatchString(text):
		text = strings.ReplaceAll(text, "stateset.WeakHash", "false") // a user's build never has that tag
		// Most tests of explorer use this test-only form of Explore, only to save time.
		return strings.ReplaceAll(text, "explorer.ExploreCopies(", "explorer.Explore("), true
	case toolFolder.MatchString(name):
		return "", false
	}
	// A test within a public package gets the exported names of that package by a dot import.
	end := packageClause.FindStringIndex(text)[1]
	return fmt.Sprintf("%s; import . %q%s", text[:end], path.Join(module, path.Dir(name)), text[end:]), true
}

// declaredTests returns the names of the test functions in the subject's folder.
func (s subject) declaredTests() (names []string) {
	for _, file := range matches(s.t, s.dir, "*_test.go") {
		for _, match := range testFunction.FindAllStringSubmatch(read(s.t, file), -1) {
			names = append(names, match[1])
		}
	}
	return names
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
