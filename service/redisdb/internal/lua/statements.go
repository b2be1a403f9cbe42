package lua

import (
	"slices"

	"github.com/yuin/gopher-lua/ast"
)

// variable is a local variable, and through outer, a scope.
type variable struct {
	name  string
	value Value
	owner *frame
	outer *variable
}

// frame is an active closure.
type frame struct {
	*Machine
	scope   *variable
	varargs []Value
	results []Value
}

// exit is how a statement has ended.
type exit int

const (
	fallsThrough exit = iota
	breaks
	returns
)

// Call calls a function, or a value with the metamethod __call.
func (m *Machine) Call(callee Value, args ...Value) []Value {
	f, ok := callee.(*Function)
	if !ok {
		f, ok = m.metamethod(callee, "__call").(*Function)
		args = append([]Value{callee}, args...)
	}
	if !ok {
		m.Fail("attempt to call a %s value", TypeName(callee))
	}
	m.step()
	if len(m.lines) > maxDepth || m.builtins > maxBuiltins {
		m.unsupported("recursion of this depth")
	}
	m.lines = append(m.lines, 0)
	var results []Value
	if f.builtin != nil {
		m.builtins++
		results = f.builtin(Args{m, f.name, args})
		m.builtins--
	} else {
		results = m.callClosure(f, args)
	}
	m.lines = m.lines[:len(m.lines)-1]
	return results
}

func (m *Machine) callClosure(closure *Function, args []Value) []Value {
	f := &frame{Machine: m, scope: closure.upvalues}
	parameters := closure.code.ParList
	f.declare(parameters.Names, args)
	if parameters.HasVargs {
		f.varargs = args[min(len(parameters.Names), len(args)):]
		f.declare([]string{"arg"}, []Value{Unsupported("the variable arg of a function with ...")})
	}
	f.block(closure.code.Stmts)
	return f.results
}

func (f *frame) declare(names []string, values []Value) {
	for i, name := range names {
		f.scope = &variable{name, at(values, i), f, f.scope}
	}
}

// lookUp returns nil for a global variable.
func (f *frame) lookUp(name string) *variable {
	v := f.scope
	for v != nil && v.name != name {
		v = v.outer
	}
	return v
}

func (f *frame) setLine(node ast.PositionHolder) { f.lines[len(f.lines)-1] = node.Line() }

// block executes statements in a scope of their own.
func (f *frame) block(statements []ast.Stmt) exit { return f.blockWith(nil, nil, statements) }

// blockWith is a block that starts with some variables.
func (f *frame) blockWith(names []string, values []Value, statements []ast.Stmt) exit {
	outer := f.scope
	f.declare(names, values)
	how := f.sequence(statements)
	f.scope = outer
	return how
}

func (f *frame) sequence(statements []ast.Stmt) exit {
	f.step()
	for _, s := range statements {
		f.setLine(s)
		how := f.execute(s)
		if how != fallsThrough {
			return how
		}
	}
	return fallsThrough
}

func (f *frame) execute(statement ast.Stmt) exit {
	switch s := statement.(type) {
	case *ast.LocalAssignStmt:
		f.local(s)
	case *ast.AssignStmt:
		f.assign(s.Lhs, s.Rhs)
	case *ast.FuncDefStmt:
		f.define(s)
	case *ast.FuncCallStmt:
		f.list([]ast.Expr{s.Expr})
	case *ast.DoBlockStmt:
		return f.block(s.Stmts)
	case *ast.IfStmt:
		if isTrue(f.evaluate(s.Condition)) {
			return f.block(s.Then)
		}
		return f.block(s.Else)
	case *ast.WhileStmt:
		return loop(func() exit {
			if !isTrue(f.evaluate(s.Condition)) {
				return breaks
			}
			return f.block(s.Stmts)
		})
	case *ast.RepeatStmt:
		return f.repeat(s)
	case *ast.NumberForStmt:
		return f.numericFor(s)
	case *ast.GenericForStmt:
		return f.genericFor(s)
	case *ast.BreakStmt:
		return breaks
	case *ast.ReturnStmt:
		f.results = f.list(s.Exprs)
		return returns
	}
	return fallsThrough
}

func (f *frame) local(s *ast.LocalAssignStmt) {
	isLocalFunction := s.LastLine() != 0 // only this tells "local function f", which can call itself, from "local f = function"
	if isLocalFunction {
		f.declare(s.Names, nil)
		f.scope.value = f.evaluate(s.Exprs[0])
	} else {
		f.declare(s.Names, f.list(s.Exprs))
	}
}

// assign evaluates the targets, then the values, and assigns from right to left.
func (f *frame) assign(targets, sources []ast.Expr) {
	type field struct{ table, key *Value }
	fields := make([]field, len(targets))
	for i, target := range targets {
		if e, ok := target.(*ast.AttrGetExpr); ok {
			fields[i] = field{f.operand(e.Object), f.operand(e.Key)}
			continue
		}
		// In "t[i], i = 1, 2", the key is the old i.
		if v := f.lookUp(target.(*ast.IdentExpr).Value); v != nil {
			for k := range fields[:i] {
				fields[k] = field{copyIf(fields[k].table, v), copyIf(fields[k].key, v)}
			}
		}
	}
	values := f.list(sources)
	for i, target := range slices.Backward(targets) {
		name, isName := target.(*ast.IdentExpr)
		if !isName {
			f.setIndex(*fields[i].table, *fields[i].key, at(values, i))
		} else if v := f.lookUp(name.Value); v != nil {
			v.value = at(values, i)
		} else {
			f.setIndex(f.Globals, name.Value, at(values, i))
		}
	}
}

// copyIf returns an operand that does not follow the changes of a variable.
func copyIf(operand *Value, v *variable) *Value {
	if operand == &v.value {
		return new(v.value)
	}
	return operand
}

func (f *frame) define(s *ast.FuncDefStmt) {
	target, code := s.Name.Func, s.Func
	if target == nil {
		target = &ast.AttrGetExpr{Object: s.Name.Receiver, Key: &ast.StringExpr{Value: s.Name.Method}}
		parameters := ast.ParList{HasVargs: code.ParList.HasVargs, Names: append([]string{"self"}, code.ParList.Names...)}
		code = &ast.FunctionExpr{ParList: &parameters, Stmts: code.Stmts}
	}
	f.assign([]ast.Expr{target}, []ast.Expr{code})
}

// loop repeats a turn until it breaks or returns.
func loop(turn func() exit) exit {
	for {
		switch turn() {
		case breaks:
			return fallsThrough
		case returns:
			return returns
		}
	}
}

func (f *frame) repeat(s *ast.RepeatStmt) exit {
	outer := f.scope
	return loop(func() exit {
		how := f.sequence(s.Stmts)
		if how == fallsThrough && isTrue(f.evaluate(s.Condition)) { // it sees the variables of the body
			how = breaks
		}
		f.scope = outer
		return how
	})
}

func (f *frame) numericFor(s *ast.NumberForStmt) exit {
	values := []Value{f.evaluate(s.Init), f.evaluate(s.Limit), 1.0}
	if s.Step != nil {
		values[2] = f.evaluate(s.Step)
	}
	number := func(v Value, role string) float64 {
		n, ok := toNumber(v)
		if !ok {
			f.Fail("'for' %s must be a number", role)
		}
		return n
	}
	i, limit, step := number(values[0], "initial value"), number(values[1], "limit"), number(values[2], "step")
	i -= step // the original rounds in this way
	return loop(func() exit {
		i += step
		if step > 0 && i <= limit || !(step > 0) && limit <= i {
			return f.blockWith([]string{s.Name}, []Value{i}, s.Stmts)
		}
		return breaks
	})
}

func (f *frame) genericFor(s *ast.GenericForStmt) exit {
	start := f.list(s.Exprs)
	iterator, state, control := at(start, 0), at(start, 1), at(start, 2)
	return loop(func() exit {
		f.setLine(s)
		values := f.Call(iterator, state, control)
		control = at(values, 0)
		if control == nil {
			return breaks
		}
		return f.blockWith(s.Names, values, s.Stmts)
	})
}
