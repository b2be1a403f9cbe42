package lua

import (
	"github.com/yuin/gopher-lua/ast"
)

// evaluate returns the first value of an expression.
func (f *frame) evaluate(expression ast.Expr) Value {
	switch e := expression.(type) {
	case *ast.TrueExpr:
		return true
	case *ast.FalseExpr:
		return false
	case *ast.NumberExpr:
		n, _ := parseNumber(e.Value) // Parse has tried it
		return n
	case *ast.StringExpr:
		return e.Value
	case *ast.Comma3Expr:
		return at(f.varargs, 0)
	case *ast.IdentExpr:
		if v := f.lookUp(e.Value); v != nil {
			return f.supported(v.value)
		}
		return f.index(f.Globals, e.Value)
	case *ast.AttrGetExpr:
		return f.index(f.operands(e.Object, e.Key))
	case *ast.FunctionExpr:
		return &Function{id: f.newID(), code: e, upvalues: f.scope}
	case *ast.FuncCallExpr:
		return at(f.call(e), 0)
	case *ast.TableExpr:
		return f.construct(e.Fields)
	case *ast.LogicalOpExpr:
		left := f.evaluate(e.Lhs)
		if isTrue(left) == (e.Operator == "or") {
			return left
		}
		return f.evaluate(e.Rhs)
	case *ast.RelationalOpExpr:
		a, b := f.operands(e.Lhs, e.Rhs)
		return f.compare(e.Operator, a, b)
	case *ast.ArithmeticOpExpr:
		a, b := f.operands(e.Lhs, e.Rhs)
		return f.arithmetic(e.Operator, a, b)
	case *ast.StringConcatOpExpr:
		return f.concat(f.evaluate(e.Lhs), f.evaluate(e.Rhs))
	case *ast.UnaryMinusOpExpr:
		a := f.evaluate(e.Expr)
		return f.arithmetic(unaryMinus, a, a)
	case *ast.UnaryNotOpExpr:
		return !isTrue(f.evaluate(e.Expr))
	case *ast.UnaryLenOpExpr:
		return f.length(f.evaluate(e.Expr))
	}
	return nil
}

// operand evaluates an expression, except for a local variable of this function. The original keeps that in a register,
// and reads it only when it applies the operator.
func (f *frame) operand(e ast.Expr) *Value {
	value := f.evaluate(e)
	if name, ok := e.(*ast.IdentExpr); ok {
		if v := f.lookUp(name.Value); v != nil && v.owner == f {
			return &v.value
		}
	}
	return &value
}

func (f *frame) operands(left, right ast.Expr) (a, b Value) {
	first := f.operand(left)
	b = f.evaluate(right)
	return *first, b
}

// list evaluates expressions. The last can have any number of values.
func (f *frame) list(expressions []ast.Expr) []Value {
	values := make([]Value, 0, len(expressions))
	for i, e := range expressions {
		call, isCall := e.(*ast.FuncCallExpr)
		switch {
		case i < len(expressions)-1 || !isOpen(e):
			values = append(values, f.evaluate(e))
		case isCall:
			values = append(values, f.call(call)...)
		default:
			values = append(values, f.varargs...)
		}
	}
	return values
}

// isOpen reports whether an expression can have any number of values.
func isOpen(expression ast.Expr) bool {
	switch e := expression.(type) {
	case *ast.FuncCallExpr:
		return !e.AdjustRet
	case *ast.Comma3Expr:
		return !e.AdjustRet
	}
	return false
}

func (f *frame) call(e *ast.FuncCallExpr) []Value {
	var callee Value
	var args []Value
	if e.Func != nil {
		callee = f.evaluate(e.Func)
	} else {
		args = []Value{f.evaluate(e.Receiver)}
		callee = f.index(args[0], e.Method)
	}
	args = append(args, f.list(e.Args)...)
	f.setLine(e)
	return f.Call(callee, args...)
}

// construct makes a table. Its layout depends on the sizes with which it starts, and on when the items are stored.
func (f *frame) construct(fields []*ast.Field) *Table {
	const batch = 50
	items, pairs := 0, 0
	for i, field := range fields {
		if field.Key != nil {
			pairs++
		} else if i < len(fields)-1 || !isOpen(field.Value) {
			items++
		}
	}
	t := f.NewTable()
	t.resize(roundSize(items), roundSize(pairs))
	var pending []Value
	stored := 0
	store := func() {
		if stored+len(pending) > len(t.array) {
			t.resize(stored+len(pending), len(t.nodes))
		}
		stored += copy(t.array[stored:], pending)
		pending = nil
	}
	for i, field := range fields {
		switch {
		case field.Key != nil:
			key, value := f.operands(field.Key, field.Value)
			f.rawSet(t, key, value)
		case i == len(fields)-1:
			pending = append(pending, f.list([]ast.Expr{field.Value})...)
		default:
			pending = append(pending, f.evaluate(field.Value))
		}
		if len(pending) == batch {
			store()
		}
	}
	if len(pending) > 0 {
		store()
	}
	return t
}

// roundSize rounds up to four significant bits, as an instruction of the original does.
func roundSize(n int) int {
	shift := 0
	for ; n >= 16; shift++ {
		n = (n + 1) / 2
	}
	return n << shift
}
