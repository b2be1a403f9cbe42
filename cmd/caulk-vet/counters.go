package main

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/analysis"
)

// countersAnalyzer returns an analyzer that notes where the size of a model.Counter matters. That is no mistake unless the search
// uses --shift.
func countersAnalyzer() *analysis.Analyzer {
	const doc = "note a model.Counter that is compared with a constant other than 0, or divided"
	return noting("counters", doc, func(pass *analysis.Pass, note func(token.Pos, string)) {
		for _, file := range pass.Files {
			c := counters{pass.TypesInfo, definitions(pass.TypesInfo, file)}
			for n := range ast.Preorder(file) {
				if use := c.useOfSize(n); use != "" {
					note(n.Pos(), "a model.Counter is "+use+": --shift assumes that only differences of counters matter, so its verdict can be wrong")
				}
			}
		}
	})
}

// counters examines the expressions of one file.
type counters struct {
	info    *types.Info
	defined map[types.Object]ast.Expr
}

// definitions returns the first values of the variables that := declares.
func definitions(info *types.Info, file *ast.File) map[types.Object]ast.Expr {
	defined := map[types.Object]ast.Expr{}
	for n := range ast.Preorder(file) {
		assign, ok := n.(*ast.AssignStmt)
		if !ok || len(assign.Lhs) != len(assign.Rhs) {
			continue
		}
		for i, left := range assign.Lhs {
			name, ok := left.(*ast.Ident)
			if ok && info.Defs[name] != nil && info.Types[assign.Rhs[i]].Value == nil { // a constant is only a value to begin with
				defined[info.Defs[name]] = assign.Rhs[i]
			}
		}
	}
	return defined
}

// useOfSize says how a node uses the size of a counter, as in "divided", or returns "".
func (c counters) useOfSize(n ast.Node) string {
	switch n := n.(type) {
	case *ast.BinaryExpr:
		switch n.Op {
		case token.EQL, token.NEQ, token.LSS, token.LEQ, token.GTR, token.GEQ:
			return c.comparison(n.X, n.Y)
		case token.QUO, token.REM, token.SHR, token.AND:
			return c.division(n.X)
		}
	case *ast.AssignStmt:
		if slices.Contains([]token.Token{token.QUO_ASSIGN, token.REM_ASSIGN, token.SHR_ASSIGN, token.AND_ASSIGN}, n.Tok) {
			return c.division(n.Lhs[0])
		}
	case *ast.SwitchStmt:
		if n.Tag == nil {
			return ""
		}
		operands := []ast.Expr{n.Tag}
		for _, clause := range n.Body.List {
			operands = append(operands, clause.(*ast.CaseClause).List...)
		}
		return c.comparison(operands...)
	case *ast.CallExpr:
		if c.isMinOrMax(n) {
			return c.comparison(n.Args...)
		}
	}
	return ""
}

func (c counters) division(dividend ast.Expr) string {
	if !c.grows(dividend) {
		return ""
	}
	return "divided"
}

func (c counters) comparison(operands ...ast.Expr) string {
	if !slices.ContainsFunc(operands, c.grows) {
		return ""
	}
	for _, e := range operands {
		value := c.info.Types[e].Value
		if value != nil && constant.Sign(value) != 0 {
			return "compared with " + value.String()
		}
	}
	return ""
}

// grows reports whether the value of an expression changes if all counters are shifted.
func (c counters) grows(e ast.Expr) bool { return c.slope(e) != 0 }

// slope returns by how much an expression grows if all counters grow by 1. For the difference of two counters, that is 0.
func (c counters) slope(e ast.Expr) int {
	if c.info.Types[e].Value != nil {
		return 0
	}
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		if value := c.defined[c.info.Uses[e]]; value != nil {
			return c.slope(value)
		}
	case *ast.UnaryExpr:
		if e.Op == token.SUB {
			return -c.slope(e.X)
		}
	case *ast.BinaryExpr:
		switch e.Op {
		case token.ADD:
			return c.slope(e.X) + c.slope(e.Y)
		case token.SUB:
			return c.slope(e.X) - c.slope(e.Y)
		}
		return 0 // a division has its own note
	case *ast.CallExpr:
		if c.isMinOrMax(e) || c.isNumericConversion(e) {
			if i := slices.IndexFunc(e.Args, c.grows); i >= 0 {
				return c.slope(e.Args[i])
			}
			return 0
		}
	}
	if isCounter(c.info.TypeOf(e)) {
		return 1
	}
	return 0
}

func (c counters) isMinOrMax(call *ast.CallExpr) bool {
	name, _ := ast.Unparen(call.Fun).(*ast.Ident)
	builtin, ok := c.info.Uses[name].(*types.Builtin)
	return ok && (builtin.Name() == "min" || builtin.Name() == "max") && isNumeric(c.info.TypeOf(call))
}

func (c counters) isNumericConversion(call *ast.CallExpr) bool {
	return c.info.Types[call.Fun].IsType() && isNumeric(c.info.TypeOf(call))
}

func isNumeric(t types.Type) bool {
	basic, ok := t.Underlying().(*types.Basic)
	return ok && basic.Info()&types.IsNumeric != 0
}

func isCounter(t types.Type) bool {
	named, ok := types.Unalias(t).(*types.Named)
	return ok && isOfModel(named, "Counter")
}
