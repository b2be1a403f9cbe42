package lua

import "math"

// The operators, with their metamethods: section 2.8 of the Lua 5.1 Reference Manual.

func (m *Machine) metatable(v Value) *Table {
	switch v := v.(type) {
	case *Table:
		return v.Meta
	case string:
		return m.stringMeta
	}
	return nil
}

// metamethod returns nil if there is none.
func (m *Machine) metamethod(v Value, event string) Value {
	if meta := m.metatable(v); meta != nil {
		return meta.Get(event)
	}
	return nil
}

const maxDelegations = 100

func (m *Machine) index(object, key Value) Value {
	for range maxDelegations {
		t, isTable := object.(*Table)
		if isTable {
			if v := t.Get(key); v != nil {
				return m.supported(v)
			}
		}
		switch handler := m.metamethod(object, "__index").(type) {
		case nil:
			if !isTable {
				m.Fail("attempt to index a %s value", TypeName(object))
			}
			return nil
		case *Function:
			return at(m.Call(handler, object, key), 0)
		default:
			object = handler
		}
	}
	m.Fail("loop in gettable")
	return nil
}

func (m *Machine) setIndex(object, key, value Value) {
	for range maxDelegations {
		handler := m.metamethod(object, "__newindex")
		if t, isTable := object.(*Table); isTable {
			m.checkSet(t, key)
			place := t.place(key) // also if the handler takes the value
			if *place != nil || handler == nil {
				*place = value
				return
			}
		}
		switch handler.(type) {
		case nil:
			m.Fail("attempt to index a %s value", TypeName(object))
		case *Function:
			m.Call(handler, object, key, value)
			return
		}
		object = handler
	}
	m.Fail("loop in settable")
}

func (m *Machine) rawSet(t *Table, key, value Value) {
	m.checkSet(t, key)
	t.Set(key, value)
}

func (m *Machine) checkSet(t *Table, key Value) {
	n, _ := key.(float64)
	switch {
	case t.ReadOnly:
		m.Fail("Attempt to modify a readonly table")
	case key == nil:
		m.Fail("table index is nil")
	case math.IsNaN(n):
		m.Fail("table index is NaN")
	}
}

const unaryMinus = "unary -"

func (m *Machine) arithmetic(operator string, a, b Value) Value {
	x, xIsNumber := toNumber(a)
	y, yIsNumber := toNumber(b)
	var result float64
	var event string
	switch operator {
	case "+":
		result, event = x+y, "__add"
	case "-":
		result, event = x-y, "__sub"
	case "*":
		result, event = x*y, "__mul"
	case "/":
		result, event = x/y, "__div"
	case "%":
		result, event = x-float64(math.Floor(x/y)*y), "__mod" // the conversion forbids a fused operation
	case "^":
		result, event = power(x, y), "__pow"
	case unaryMinus:
		result, event = -x, "__unm"
	}
	if xIsNumber && yIsNumber {
		return withSignOfNaN(result, x, y)
	}
	culprit := a
	if xIsNumber {
		culprit = b
	}
	return m.callOperator(event, a, b, "perform arithmetic on", culprit)
}

func (m *Machine) concat(a, b Value) Value {
	x, xIsText := ToString(a)
	y, yIsText := ToString(b)
	if xIsText && yIsText {
		m.checkLength(len(x) + len(y))
		return x + y
	}
	culprit := a
	if xIsText {
		culprit = b
	}
	return m.callOperator("__concat", a, b, "concatenate", culprit)
}

// callOperator calls the metamethod of either operand, or fails.
func (m *Machine) callOperator(event string, a, b Value, action string, culprit Value) Value {
	handler := m.metamethod(a, event)
	if handler == nil {
		handler = m.metamethod(b, event)
	}
	if handler == nil {
		m.Fail("attempt to %s a %s value", action, TypeName(culprit))
	}
	return at(m.Call(handler, a, b), 0)
}

func (m *Machine) length(v Value) Value {
	switch v := v.(type) {
	case string:
		return float64(len(v))
	case *Table:
		return float64(v.Len())
	}
	m.Fail("attempt to get length of a %s value", TypeName(v))
	return nil
}

func (m *Machine) compare(operator string, a, b Value) bool {
	switch operator {
	case "==", "~=":
		isEqual := a == b
		if !isEqual {
			isEqual, _ = m.callComparison("__eq", a, b)
		}
		return isEqual == (operator == "==")
	case ">", ">=":
		return m.isLess(b, a, operator == ">=")
	}
	return m.isLess(a, b, operator == "<=")
}

// isLess compares strings by their bytes, as Redis does in the locale C.
func (m *Machine) isLess(a, b Value, orEqual bool) bool {
	if TypeName(a) != TypeName(b) {
		m.Fail("attempt to compare %s with %s", TypeName(a), TypeName(b))
	}
	switch a := a.(type) {
	case float64:
		return a < b.(float64) || orEqual && a == b
	case string:
		return a < b.(string) || orEqual && a == b
	}
	if orEqual {
		if result, ok := m.callComparison("__le", a, b); ok {
			return result
		}
		a, b = b, a
	}
	result, ok := m.callComparison("__lt", a, b)
	if !ok {
		m.Fail("attempt to compare two %s values", TypeName(a))
	}
	return result != orEqual
}

// callComparison calls a metamethod if two tables have the same.
func (m *Machine) callComparison(event string, a, b Value) (result, ok bool) {
	handler := m.metamethod(a, event)
	if handler == nil || TypeName(a) != "table" || handler != m.metamethod(b, event) {
		return false, false
	}
	return isTrue(at(m.Call(handler, a, b), 0)), true
}
