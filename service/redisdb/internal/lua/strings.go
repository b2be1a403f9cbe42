package lua

import (
	"slices"
	"strings"
)

func stringLibrary() map[string]Builtin {
	return map[string]Builtin{
		"byte":   toBytes,
		"char":   fromBytes,
		"find":   find,
		"format": format,
		"gfind":  matchAll,
		"gmatch": matchAll,
		"gsub":   substitute,
		"len":    func(a Args) []Value { return Results(float64(len(a.Text(1)))) },
		"lower":  changeCase('A', 'Z'),
		"match":  matchFirst,
		"rep":    repeatString,
		"reverse": func(a Args) []Value {
			b := []byte(a.Text(1))
			slices.Reverse(b)
			return Results(string(b))
		},
		"sub": func(a Args) []Value {
			s := a.Text(1)
			a.Number(2)
			return Results(between(s, a.position(2, 1, len(s)), a.position(3, -1, len(s))))
		},
		"upper": changeCase('a', 'z'),
	}
}

// between returns the bytes from one position to another, inclusive, as far as they exist.
func between(s string, from, to int) string {
	from, to = max(from, 1), min(to, len(s))
	if from > to {
		return ""
	}
	return s[from-1 : to]
}

func toBytes(a Args) (values []Value) {
	s := a.Text(1)
	from := a.position(2, 1, len(s))
	s = between(s, from, a.position(3, from, len(s)))
	a.checkRoom(len(s), "stack overflow (string slice too long)")
	for _, c := range []byte(s) {
		values = append(values, float64(c))
	}
	return values
}

func fromBytes(a Args) []Value {
	var b []byte
	for i := range a.Values {
		c := a.int(i + 1)
		a.Check(c == int(byte(c)), i+1, "invalid value")
		b = append(b, byte(c))
	}
	return Results(string(b))
}

func changeCase(first, last byte) Builtin {
	return func(a Args) []Value {
		b := []byte(a.Text(1))
		for i, c := range b {
			if c >= first && c <= last {
				b[i] ^= 'a' ^ 'A'
			}
		}
		return Results(string(b))
	}
}

func repeatString(a Args) []Value {
	s, n := a.Text(1), max(a.int(2), 0)
	a.M.checkLength(len(s) * n)
	return Results(strings.Repeat(s, n))
}

// searchStart returns the offset at which find and match start.
func searchStart(a Args, s string) int { return min(max(a.position(3, 1, len(s))-1, 0), len(s)) }

func find(a Args) []Value {
	s, pattern := a.Text(1), a.Text(2)
	from := searchStart(a, s)
	if isTrue(a.Get(4)) || !strings.ContainsAny(cString(pattern), "^$*+?.([%-") {
		i := strings.Index(s[from:], pattern)
		if i < 0 {
			return Results(nil)
		}
		return Results(float64(from+i+1), float64(from+i+len(pattern)))
	}
	p := newMatcher(a.M, s, pattern)
	start, end := p.search(from)
	if end == noMatch {
		return Results(nil)
	}
	return append(Results(float64(start+1), float64(end)), p.captured()...)
}

func matchFirst(a Args) []Value {
	p := newMatcher(a.M, a.Text(1), a.Text(2))
	start, end := p.search(searchStart(a, p.subject))
	if end == noMatch {
		return Results(nil)
	}
	return p.results(start, end)
}

func matchAll(a Args) []Value {
	p := &matcher{m: a.M, subject: a.Text(1), pattern: cString(a.Text(2))} // here, ^ is no anchor
	from := 0
	return Results(a.M.NewFunction("?", func(Args) []Value {
		start, end := p.search(from)
		if end == noMatch {
			return nil
		}
		from = max(end, start+1)
		return p.results(start, end)
	}))
}

func substitute(a Args) []Value {
	p := newMatcher(a.M, a.Text(1), a.Text(2))
	limit := a.intOr(4, len(p.subject)+1)
	a.Check(slices.Contains([]string{"number", "string", "function", "table"}, TypeName(a.Get(3))), 3, "string/function/table expected")
	if p.isAnchored {
		limit = min(limit, 1)
	}
	var out strings.Builder
	copied, count := 0, 0
	for from := 0; count < limit; count++ {
		start, end := p.search(from)
		if end == noMatch {
			break
		}
		out.WriteString(p.subject[copied:start])
		out.WriteString(p.replacement(a.Get(3), start, end))
		a.M.checkLength(out.Len())
		copied = end
		from = max(end, start+1)
	}
	return Results(out.String()+p.subject[copied:], float64(count))
}

func (p *matcher) replacement(by Value, start, end int) string {
	var v Value
	switch by := by.(type) {
	case *Function:
		v = at(p.m.Call(by, p.results(start, end)...), 0)
	case *Table:
		v = p.m.index(by, p.results(start, end)[0])
	default:
		template, _ := ToString(by)
		return p.expand(template, start, end)
	}
	if !isTrue(v) {
		return p.subject[start:end]
	}
	text, ok := ToString(v)
	if !ok {
		p.m.Fail("invalid replacement value (a %s)", TypeName(v))
	}
	return text
}

// expand replaces %0 to %9 in a template.
func (p *matcher) expand(template string, start, end int) string {
	var out []byte
	for i := 0; i < len(template); i++ {
		if template[i] != '%' {
			out = append(out, template[i])
			continue
		}
		i++
		switch c := byteAt(template, i); {
		case !isInClass(c, 'd'):
			out = append(out, c)
		case c == '0':
			out = append(out, p.subject[start:end]...)
		default:
			text, ok := ToString(at(p.results(start, end), int(c-'1')))
			if !ok {
				p.m.Fail("invalid capture index")
			}
			out = append(out, text...)
		}
	}
	return string(out)
}

// byteAt returns 0 beyond the ends of a string.
func byteAt(s string, i int) byte {
	if i < 0 || i >= len(s) {
		return 0
	}
	return s[i]
}
