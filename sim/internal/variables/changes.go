package variables

import (
	"go/ast"
	"go/token"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// This file reads the source of the test's module, for warnings. It knows no types, so it can miss a change through an alias.

// Changed returns the package-level variables that the test's module changes outside of init functions, such as "store.cache", sorted.
// It leaves out those of tests and of generated files, and the packages that the test does not import.
func Changed() []string { return ownModule().changed }

// Unseen returns the private variables to which the package's tests assign outside of a function that has a *sim.Node, sorted.
func (s *Set) Unseen() (names []string) {
	for _, v := range ownModule().assigned {
		if s.IsPrivatePackage(v.pkg) {
			names = append(names, v.String())
		}
	}
	return sortedSet(names)
}

var ownModule = sync.OnceValue(func() changes { return findChanges(bubble.NewScope(nil).Module, testedPackage(), startFolder) })

type changes struct {
	changed  []string
	assigned []variable
}

type variable struct{ pkg, name string }

func (v variable) String() string { return lastName(v.pkg) + "." + v.name }

func sortedSet(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }

// module is the part of a module that a test imports.
type module struct {
	packages map[string][]file
	declared map[variable]declaration // in files that are neither tests nor generated
	mutators map[string]bool          // the names of methods that change their receiver
}

// findChanges reads a tested package, which is in a folder, and all packages of its module that it imports.
func findChanges(modulePath, tested, folder string) (c changes) {
	m := module{packages: map[string][]file{}, declared: map[variable]declaration{}, mutators: map[string]bool{}}
	for queue := []string{tested}; len(queue) > 0; queue = queue[1:] {
		pkg := queue[0]
		_, isRead := m.packages[pkg]
		if isRead || pkg != tested && (modulePath == caulkModule || !bubble.Origin{Package: pkg}.IsIn(modulePath)) {
			continue
		}
		relative, _ := filepath.Rel(tested, pkg) // neither is absolute
		queue = append(queue, m.read(pkg, filepath.Join(folder, relative), pkg == tested)...)
	}
	m.findMutators()
	for _, pkg := range slices.Sorted(maps.Keys(m.packages)) {
		for _, f := range m.packages[pkg] {
			c.changed = append(c.changed, m.changedIn(pkg, f)...)
			if f.isTest {
				c.assigned = append(c.assigned, m.assignedIn(pkg, f)...)
			}
		}
	}
	c.changed = sortedSet(c.changed)
	return c
}

// read adds a package, and returns its imports.
func (m *module) read(pkg, folder string, withTests bool) (imports []string) {
	m.packages[pkg] = parseFolder(folder, withTests)
	for _, f := range m.packages[pkg] {
		for _, spec := range f.Imports {
			imports = append(imports, pathOf(spec))
		}
		if f.isTest || ast.IsGenerated(f.File) {
			continue
		}
		for _, d := range f.variables() {
			m.declared[variable{pkg, d.name}] = d
		}
	}
	return imports
}

func pathOf(spec *ast.ImportSpec) string {
	text, _ := strconv.Unquote(spec.Path.Value) // the parser has checked it
	return text
}

// findMutators begins with the usual methods of atomics, maps, lists, buffers and caches.
func (m *module) findMutators() {
	for name := range strings.FieldsSeq("Add Store Swap CompareAndSwap Delete LoadOrStore LoadAndDelete Clear Set Insert Remove PushBack PushFront Write WriteString") {
		m.mutators[name] = true
	}
	files := slices.Concat(slices.Collect(maps.Values(m.packages))...) //tidy:unordered the result is a fixed point
	for known := 0; known < len(m.mutators); {
		known = len(m.mutators)
		for _, f := range files {
			for _, d := range f.Decls {
				if method, ok := d.(*ast.FuncDecl); ok && m.changesReceiver(method) {
					m.mutators[method.Name.Name] = true
				}
			}
		}
	}
}

func (m *module) changesReceiver(f *ast.FuncDecl) bool {
	if f.Recv.NumFields() == 0 || len(f.Recv.List[0].Names) == 0 {
		return false
	}
	for n := range ast.Preorder(f) {
		for _, e := range m.changedBy(n) {
			if root, _ := rootOf(e); root != nil && root.Name == f.Recv.List[0].Names[0].Name {
				return true
			}
		}
	}
	return false
}

// changedBy returns the expressions that a node changes, or whose address it takes.
func (m *module) changedBy(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.AssignStmt:
		return n.Lhs
	case *ast.IncDecStmt:
		return []ast.Expr{n.X}
	case *ast.SendStmt:
		return []ast.Expr{n.Chan}
	case *ast.UnaryExpr:
		if n.Op == token.AND {
			return []ast.Expr{n.X}
		}
	case *ast.CallExpr:
		if f, ok := n.Fun.(*ast.Ident); ok && len(n.Args) > 0 && slices.Contains([]string{"delete", "clear", "copy", "close"}, f.Name) {
			return n.Args[:1]
		}
		if f, ok := n.Fun.(*ast.SelectorExpr); ok && m.mutators[f.Sel.Name] {
			return []ast.Expr{f.X}
		}
	}
	return nil
}

// passedBy returns the expressions of which a node makes an alias.
func passedBy(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.AssignStmt:
		return n.Rhs
	case *ast.ReturnStmt:
		return n.Results
	case *ast.KeyValueExpr:
		return []ast.Expr{n.Value}
	case *ast.CompositeLit:
		return n.Elts
	case *ast.CallExpr:
		if f, ok := n.Fun.(*ast.Ident); !ok || f.Name != "len" {
			return n.Args
		}
	}
	return nil
}

// isEmptyContainer reports whether a value is of no use unless something fills it.
func isEmptyContainer(value ast.Expr) bool {
	switch e := value.(type) {
	case *ast.CompositeLit:
		_, isMap := e.Type.(*ast.MapType)
		return isMap && len(e.Elts) == 0
	case *ast.UnaryExpr:
		literal, ok := e.X.(*ast.CompositeLit)
		return ok && (len(literal.Elts) == 0 || slices.ContainsFunc(literal.Elts, isEmptyContainer))
	case *ast.KeyValueExpr:
		return isEmptyContainer(e.Value)
	case *ast.CallExpr:
		f, ok := e.Fun.(*ast.Ident)
		return ok && (f.Name == "make" || f.Name == "new")
	}
	return false
}

func (m *module) changedIn(pkg string, f file) (names []string) {
	ast.Inspect(f.File, func(n ast.Node) bool {
		for _, e := range m.changedBy(n) {
			v := m.resolve(pkg, f, e)
			if _, ok := m.declared[v]; ok {
				names = append(names, v.String())
			}
		}
		for _, e := range passedBy(n) {
			_, isElement := e.(*ast.IndexExpr)
			if v := m.resolve(pkg, f, e); !isElement && isEmptyContainer(m.declared[v].value) {
				names = append(names, v.String())
			}
		}
		function, ok := n.(*ast.FuncDecl)
		return !ok || function.Recv != nil || function.Name.Name != "init"
	})
	return names
}

// assignedIn returns the variables to which a file assigns in the functions that certainly run outside of nodes: tests, init functions
// and setups. It reads only a file that imports package sim.
func (m *module) assignedIn(pkg string, f file) (list []variable) {
	if !slices.ContainsFunc(f.Imports, func(spec *ast.ImportSpec) bool { return pathOf(spec) == caulkModule+"/sim" }) {
		return nil
	}
	ast.Inspect(f.File, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			return n.Name.Name == "init" || isOutsideOfNodes(n.Type)
		case *ast.FuncLit:
			return isOutsideOfNodes(n.Type)
		case *ast.AssignStmt:
			for _, e := range n.Lhs {
				v := m.resolve(pkg, f, e)
				if _, ok := m.declared[v]; ok || v.pkg != "" && v.pkg != pkg {
					list = append(list, v)
				}
			}
		}
		return true
	})
	return list
}

func isOutsideOfNodes(f *ast.FuncType) bool {
	has := map[string]bool{}
	for n := range ast.Preorder(f.Params) {
		if typ, ok := n.(*ast.SelectorExpr); ok {
			has[typ.Sel.Name] = true
		}
	}
	return (has["T"] || has["M"] || has["World"]) && !has["Node"]
}

// rootOf returns the identifier with which an expression such as a.b[i].c begins, or nil, and the name that follows it, or "".
func rootOf(e ast.Expr) (root *ast.Ident, next string) {
	for {
		switch x := ast.Unparen(e).(type) {
		case *ast.Ident:
			return x, next
		case *ast.SelectorExpr:
			e, next = x.X, x.Sel.Name
		case *ast.IndexExpr:
			e = x.X
		case *ast.SliceExpr:
			e = x.X
		case *ast.TypeAssertExpr:
			e = x.X
		case *ast.StarExpr:
			e = x.X
		default:
			return nil, ""
		}
	}
}

// resolve returns the package-level name with which an expression begins, or the zero value.
func (m *module) resolve(pkg string, f file, e ast.Expr) variable {
	root, next := rootOf(e)
	// The parser's scopes are wrong only for the keys of literals, and package types would need all dependencies.
	if root == nil || root.Name == "_" || root.Obj != f.Scope.Lookup(root.Name) {
		return variable{}
	}
	for _, spec := range f.Imports {
		if m.nameOf(spec) == root.Name {
			return variable{pathOf(spec), next}
		}
	}
	return variable{pkg, root.Name}
}

// nameOf returns the name of an imported package. For one of another module, it is a guess.
func (m *module) nameOf(spec *ast.ImportSpec) string {
	if spec.Name != nil {
		return spec.Name.Name
	}
	if files := m.packages[pathOf(spec)]; len(files) > 0 {
		return strings.TrimSuffix(files[0].Name.Name, "_test")
	}
	return lastName(pathOf(spec))
}

func lastName(pkg string) string { return path.Base(majorVersion.ReplaceAllString(pkg, "")) }

var majorVersion = regexp.MustCompile(`[./]v\d+$`)
