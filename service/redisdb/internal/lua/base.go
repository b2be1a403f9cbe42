package lua

import (
	"fmt"
	"strconv"
	"strings"
)

func baseLibrary() map[string]Builtin {
	return map[string]Builtin{
		"assert":       assert,
		"error":        raise,
		"getmetatable": getMetatable,
		"ipairs":       func(a Args) []Value { return Results(a.M.NewFunction("?", nextItem), a.table(1), 0.0) },
		"next":         next,
		"pairs":        func(a Args) []Value { return Results(a.M.NewFunction("?", next), a.table(1), nil) },
		"pcall":        ProtectedCall,
		"rawequal":     func(a Args) []Value { return Results(a.Any(1) == a.Any(2)) },
		"rawget":       func(a Args) []Value { return Results(a.M.supported(a.table(1).Get(a.Any(2)))) },
		"rawset": func(a Args) []Value {
			a.M.rawSet(a.table(1), a.Any(2), a.Any(3))
			return a.Values[:1]
		},
		"select":       selectArguments,
		"setmetatable": setMetatable,
		"tonumber":     convertToNumber,
		"tostring":     func(a Args) []Value { return Results(a.M.Describe(a.Any(1))) },
		"type":         func(a Args) []Value { return Results(TypeName(a.Any(1))) },
		"unpack":       unpack,
		"xpcall":       callWithHandler,
	}
}

func assert(a Args) []Value {
	if isTrue(a.Any(1)) {
		return a.Values
	}
	if a.Get(2) != nil {
		a.M.Fail("%s", cString(a.Text(2)))
	}
	a.M.Fail("assertion failed!")
	return nil
}

func raise(a Args) []Value {
	v := a.Get(1)
	level := a.intOr(2, 1)
	if text, ok := ToString(v); ok && level > 0 {
		v = position(a.M.lineAt(level)) + text
	}
	a.M.Raise(v)
	return nil
}

// ProtectedCall is pcall.
func ProtectedCall(a Args) []Value {
	results, failure := a.M.Try(a.Any(1), a.Values[1:]...)
	if failure != nil {
		return Results(false, failure.Value)
	}
	return append(Results(true), results...)
}

func callWithHandler(a Args) []Value {
	handler := a.Any(2)
	results, failure := a.M.Try(a.Get(1))
	if failure == nil {
		return append(Results(true), results...)
	}
	results, failure = a.M.Try(handler, failure.Value)
	if failure != nil {
		a.M.unsupported("an error in the handler of xpcall")
	}
	return Results(false, at(results, 0))
}

func getMetatable(a Args) []Value {
	meta := a.M.metatable(a.Any(1))
	switch {
	case meta == nil:
		return Results(nil)
	case meta.Get("__metatable") != nil:
		return Results(meta.Get("__metatable"))
	}
	return Results(meta)
}

func setMetatable(a Args) []Value {
	t := a.table(1)
	meta, isTable := a.Get(2).(*Table)
	a.Check(isTable || len(a.Values) >= 2 && a.Get(2) == nil, 2, "nil or table expected")
	switch {
	case a.M.metamethod(t, "__metatable") != nil:
		a.M.Fail("cannot change a protected metatable")
	case t.ReadOnly:
		a.M.Fail("Attempt to modify a readonly table")
	}
	t.Meta = meta
	return Results(t)
}

func next(a Args) []Value {
	key, value, ok := a.table(1).Next(a.Get(2))
	if !ok {
		a.M.Fail("invalid key to 'next'")
	}
	if key == nil {
		return Results(nil)
	}
	return Results(key, a.M.supported(value))
}

func nextItem(a Args) []Value {
	i := a.int(2) + 1
	v := a.table(1).At(i)
	if v == nil {
		return nil
	}
	return Results(float64(i), v)
}

func selectArguments(a Args) []Value {
	if text, _ := a.Get(1).(string); strings.HasPrefix(text, "#") {
		return Results(float64(len(a.Values) - 1))
	}
	i := a.int(1)
	if i < 0 {
		i += len(a.Values)
	}
	a.Check(i >= 1, 1, "index out of range")
	return a.Values[min(i, len(a.Values)):]
}

func unpack(a Args) (values []Value) {
	t := a.table(1)
	from, to := a.intOr(2, 1), a.intOr(3, t.Len())
	a.checkRoom(to-from+1, "too many results to unpack")
	for i := from; i <= to; i++ {
		values = append(values, t.At(i))
	}
	return values
}

func convertToNumber(a Args) []Value {
	base := a.intOr(2, 10)
	if base == 10 {
		if n, ok := toNumber(a.Any(1)); ok {
			return Results(n)
		}
		return Results(nil)
	}
	text := strings.ToLower(strings.Trim(cString(a.Text(1)), spaces))
	a.Check(base >= 2 && base <= 36, 2, "base out of range")
	digits, isNegative := strings.CutPrefix(text, "-")
	if !isNegative {
		digits = strings.TrimPrefix(digits, "+")
	}
	if base == 16 {
		digits = strings.TrimPrefix(digits, "0x")
	}
	if digits == "" || strings.Trim(digits, "0123456789abcdefghijklmnopqrstuvwxyz"[:base]) != "" {
		return Results(nil)
	}
	n, err := strconv.ParseUint(digits, base, 64) // out of range, it is the largest, as in C
	if isNegative && err == nil {
		n = -n
	}
	return Results(float64(n))
}

// Describe is tostring.
func (m *Machine) Describe(v Value) Value {
	if handler := m.metamethod(v, "__tostring"); handler != nil {
		return at(m.Call(handler, v), 0)
	}
	switch v := v.(type) {
	case nil:
		return "nil"
	case bool:
		return strconv.FormatBool(v)
	case *Table:
		return fmt.Sprintf("table: %#012x", v.id)
	case *Function:
		return fmt.Sprintf("function: %#012x", v.id)
	case Null:
		return "userdata: (nil)"
	}
	text, _ := ToString(v)
	return text
}
