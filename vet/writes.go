package vet

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// shares records which variables of a function share memory with its parameters. It follows the
// source from top to bottom, and is not exact: it assumes that every branch is taken.
type shares struct {
	source
	of map[string]*types.Var // the parameter, by path; nil: memory of its own. A selection without an entry belongs to its variable
}

// mutators are the functions of the standard library that modify their first argument.
var mutators = map[string][]string{
	"slices": {"Sort", "SortFunc", "SortStableFunc", "Reverse", "Delete", "DeleteFunc", "Compact", "CompactFunc", "Replace"},
	"sort":   {"Slice", "SliceStable", "Ints", "Strings", "Float64s", "Sort", "Stable"},
	"maps":   {"Copy", "DeleteFunc", "Insert"},
}

// argumentWrites reports writes of a function to memory of its arguments. It does not follow calls:
// package explorer detects what a called function writes.
func (b *body) argumentWrites() {
	s := &shares{b.source, map[string]*types.Var{}}
	for p := range b.signature.Params().Variables() {
		s.of[pathOf(p.Name(), p.Pos())] = p
	}
	receiver := b.signature.Recv()
	if receiver != nil {
		s.of[pathOf(receiver.Name(), receiver.Pos())] = receiver
	}
	write := func(at ast.Node, through *types.Var, by string) {
		switch through {
		case nil:
		case receiver:
			b.report(at, "writes%s through its receiver %s, which all agents share: keep mutable data in the state", by, through.Name())
		default:
			b.report(at, "writes%s through its argument %s: work on a copy (slices.Clone, maps.Clone, a new value) and return that", by, through.Name())
		}
	}
	var visit func(n ast.Node) bool
	visit = func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			for _, right := range n.Rhs {
				ast.Inspect(right, visit) // before the assignment takes effect
			}
			for _, left := range n.Lhs {
				ast.Inspect(left, visit)
				if n.Tok != token.DEFINE {
					write(left, s.writtenParam(left), "")
				}
			}
			if n.Tok == token.ASSIGN || n.Tok == token.DEFINE {
				right := make([]ast.Expr, len(n.Lhs)) // in v, ok := m[k], only v has one
				copy(right, n.Rhs)
				for i, left := range n.Lhs {
					s.assign(left, right[i])
				}
			}
			return false
		case *ast.RangeStmt:
			s.assign(n.Value, n.X)
		case *ast.IncDecStmt:
			write(n.X, s.writtenParam(n.X), "")
		case *ast.CallExpr:
			if arg, by := b.mutated(n); arg != nil {
				write(n, s.param(arg), ", by "+by+",")
			}
		}
		return true
	}
	ast.Inspect(b.block, visit)
}

// mutated returns the argument that a function of the language or of the standard library modifies,
// or nil.
func (b *body) mutated(call *ast.CallExpr) (arg ast.Expr, by string) {
	switch name := b.calls(call, ""); name {
	case "delete", "clear", "copy":
		return call.Args[0], name
	case "append":
		part, ok := ast.Unparen(call.Args[0]).(*ast.SliceExpr)
		if ok && !part.Slice3 && part.High != nil && len(call.Args) > 1 {
			return part.X, "append to a part of a slice"
		}
	}
	fn := b.callee(call)
	if fn != nil && fn.Pkg() != nil && len(call.Args) > 0 && slices.Contains(mutators[fn.Pkg().Path()], fn.Name()) {
		return call.Args[0], fn.Pkg().Name() + "." + fn.Name()
	}
	return nil, ""
}

// pathOf returns the path of a variable, which is different for each declaration of a name.
func pathOf(name string, declared token.Pos) string { return name + strconv.Itoa(int(declared)) }

// path identifies a variable, or a selection from one. It is "" for other expressions.
func (s *shares) path(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		obj := s.pass.TypesInfo.Uses[e]
		if obj == nil {
			return pathOf(e.Name, e.Pos()) // its declaration
		}
		if _, isVar := obj.(*types.Var); isVar {
			return pathOf(e.Name, obj.Pos())
		}
	case *ast.SelectorExpr:
		if base := s.path(e.X); base != "" {
			return base + "." + e.Sel.Name
		}
	case *ast.CallExpr:
		if s.pass.TypesInfo.Types[e.Fun].IsType() {
			return s.path(e.Args[0]) // a conversion
		}
	default:
		if base := baseOf(e); base != nil {
			return s.path(base)
		}
	}
	return ""
}

// param returns the parameter with which an expression shares memory, or nil.
func (s *shares) param(e ast.Expr) *types.Var {
	for path := s.path(e); path != ""; path = path[:max(0, strings.LastIndex(path, "."))] {
		if p, known := s.of[path]; known {
			return p
		}
	}
	return nil
}

// writtenParam returns the parameter whose memory changes if an expression is assigned to, or nil:
// that of the last pointer, slice or map on the way to the expression.
func (s *shares) writtenParam(left ast.Expr) *types.Var {
	for base := baseOf(left); base != nil; left, base = base, baseOf(base) {
		switch left.(type) {
		case *ast.StarExpr, *ast.SelectorExpr:
			if is[*types.Pointer](s.source, base) {
				return s.param(base)
			}
		case *ast.IndexExpr:
			if !is[*types.Array](s.source, base) {
				return s.param(base)
			}
		}
	}
	return nil
}

// assign records an assignment to a variable or a selection. After t := s, a part of t has memory of
// its own if that part of s has.
func (s *shares) assign(left, right ast.Expr) {
	switch left.(type) {
	case *ast.Ident, *ast.SelectorExpr:
	default:
		return // an element, or what a pointer points to
	}
	to, from := s.path(left), s.path(right)
	assigned := map[string]*types.Var{to: s.param(right)}
	for path, p := range s.of { // in any order: into a map, and each by itself
		if part, ok := strings.CutPrefix(path, from+"."); ok && from != "" {
			assigned[to+"."+part] = p
		}
	}
	maps.DeleteFunc(s.of, func(path string, _ *types.Var) bool { return strings.HasPrefix(path, to+".") })
	maps.Copy(s.of, assigned)
}
