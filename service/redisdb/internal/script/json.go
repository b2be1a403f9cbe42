package script

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/caulk-go/caulk/service/redisdb/internal/lua"
)

// decodeJSON is cjson.decode. Unlike encoding/json, it keeps bytes that are not UTF-8, and accepts all numbers of C.
func decodeJSON(a lua.Args) []lua.Value {
	a.Check(len(a.Values) == 1, 1, "expected 1 argument")
	text := a.Text(1)
	d := decoder{m: a.M}
	d.rest, _, _ = strings.Cut(text, "\x00")
	d.expect(len(text) < 2 || text[0] != 0 && text[1] != 0, "UTF-8")
	v := d.value(1)
	d.skipSpaces()
	d.expect(d.rest == "", "the end")
	return lua.Results(v)
}

type decoder struct {
	m    *lua.Machine
	rest string
}

func (d *decoder) expect(isFound bool, what string) {
	if !isFound {
		d.m.Fail("Expected %s but found invalid token", what)
	}
}

func (d *decoder) skipSpaces() { d.rest = strings.TrimLeft(d.rest, " \t\n\r") }

// take removes the next token if it is a given one.
func (d *decoder) take(token string) (isFound bool) {
	d.skipSpaces()
	d.rest, isFound = strings.CutPrefix(d.rest, token)
	return isFound
}

func (d *decoder) value(depth int) lua.Value {
	switch {
	case d.take("null"):
		return lua.Null{}
	case d.take("true"):
		return true
	case d.take("false"):
		return false
	case d.take(`"`):
		return d.text()
	case d.take("["):
		return d.table("]", depth, func(i int) lua.Value { return float64(i) })
	case d.take("{"):
		return d.table("}", depth, func(int) lua.Value {
			d.expect(d.take(`"`), "object key string")
			key := d.text()
			d.expect(d.take(":"), "colon")
			return key
		})
	}
	n, length := lua.ScanNumber(d.rest)
	d.expect(length > 0 && d.rest[0] != '.', "value")
	d.rest = d.rest[length:]
	return n
}

// table reads the rest of an array or an object.
func (d *decoder) table(end string, depth int, key func(i int) lua.Value) *lua.Table {
	d.expect(depth <= maxDepth, "fewer nested data structures")
	t := d.m.NewTable()
	for i := 1; !d.take(end); i++ {
		d.expect(i == 1 || d.take(","), "comma or end")
		t.Set(key(i), d.value(depth+1))
	}
	return t
}

// text reads the rest of a string.
func (d *decoder) text() string {
	var out []byte
	for {
		i := strings.IndexAny(d.rest, `"\`)
		d.expect(i >= 0, "the end of a string")
		out = append(out, d.rest[:i]...)
		d.rest = d.rest[i:]
		if d.take(`"`) {
			return string(out)
		}
		out = utf8.AppendRune(out, d.escape())
	}
}

// The bytes that have a short escape, and its letters.
const escaped, escapeLetters = "\"\\/\b\f\n\r\t", `"\/bfnrt`

func (d *decoder) escape() rune {
	d.expect(len(d.rest) >= 2, "an escape")
	if i := strings.IndexByte(escapeLetters, d.rest[1]); i >= 0 {
		d.rest = d.rest[2:]
		return rune(escaped[i])
	}
	r := d.codeUnit()
	if utf16.IsSurrogate(r) {
		r = utf16.DecodeRune(r, d.codeUnit())
		d.expect(r != utf8.RuneError, "a pair of surrogates")
	}
	return r
}

func (d *decoder) codeUnit() rune {
	const length = len(`\u0000`)
	d.expect(len(d.rest) >= length && strings.HasPrefix(d.rest, `\u`), "an escape")
	n, err := strconv.ParseUint(d.rest[2:length], 16, 16)
	d.expect(err == nil, "an escape")
	d.rest = d.rest[length:]
	return rune(n)
}

// encodeJSON is cjson.encode. Unlike encoding/json, it rounds numbers, and makes an empty table an object.
func encodeJSON(a lua.Args) []lua.Value {
	a.Check(len(a.Values) == 1, 1, "expected 1 argument")
	return lua.Results(toJSON(a.M, a.Get(1), 0))
}

func toJSON(m *lua.Machine, v lua.Value, depth int) string {
	switch v := v.(type) {
	case bool:
		return strconv.FormatBool(v)
	case string:
		return quoteJSON(v)
	case float64:
		if !math.IsInf(v, 0) && !math.IsNaN(v) {
			return lua.FormatNumber(v, lua.Digits)
		}
	case *lua.Table:
		if depth < maxDepth {
			return tableToJSON(m, v, depth+1)
		}
	case nil, lua.Null:
		return "null"
	}
	m.Fail("Cannot serialise %s", lua.TypeName(v))
	return ""
}

func tableToJSON(m *lua.Machine, t *lua.Table, depth int) string {
	isArray := true
	count, length := 0.0, 0.0
	for key := range t.All {
		n, _ := key.(float64)
		if n > math.MaxInt32 { // it overflows in the original
			m.Refuse(errors.New("cjson.encode of a table with a number of more than 31 bits as a key is not supported"))
		}
		isArray = isArray && n >= 1 && n == math.Floor(n)
		length = max(length, n)
		count++
	}
	var items []string
	if isArray && length > 0 {
		if length > max(2*count, 10) {
			m.Fail("Cannot serialise table: excessively sparse array")
		}
		for i := range int(length) {
			items = append(items, toJSON(m, t.At(i+1), depth))
		}
		return "[" + strings.Join(items, ",") + "]"
	}
	for key, value := range t.All {
		name, ok := key.(string)
		if n, isNumber := key.(float64); isNumber {
			name = toJSON(m, n, depth)
		} else if !ok {
			m.Fail("Cannot serialise %s: table key must be a number or string", lua.TypeName(key))
		}
		items = append(items, quoteJSON(name)+":"+toJSON(m, value, depth))
	}
	return "{" + strings.Join(items, ",") + "}"
}

func quoteJSON(s string) string {
	quoted := []byte{'"'}
	for _, c := range []byte(s) {
		i := strings.IndexByte(escaped, c)
		switch {
		case i >= 0:
			quoted = append(quoted, '\\', escapeLetters[i])
		case c < ' ' || c == 0x7f:
			quoted = fmt.Appendf(quoted, `\u%04x`, c)
		default:
			quoted = append(quoted, c)
		}
	}
	return string(quoted) + `"`
}
