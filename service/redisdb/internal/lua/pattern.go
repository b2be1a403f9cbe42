package lua

import (
	"slices"
	"strings"
)

// matcher matches a pattern by backtracking: section 5.4.1 of the Lua 5.1 Reference Manual. It notices a malformed
// pattern only when it gets there.
type matcher struct {
	m                *Machine
	subject, pattern string
	isAnchored       bool
	captures         []capture
}

type capture struct{ start, end int }

// What takes the place of an end.
const (
	noMatch    = -1
	unfinished = -2
	positional = -3 // the capture ()
)

func newMatcher(m *Machine, subject, pattern string) *matcher {
	rest, isAnchored := strings.CutPrefix(cString(pattern), "^")
	return &matcher{m: m, subject: subject, pattern: rest, isAnchored: isAnchored}
}

// search returns the offsets of the first match from an offset on.
func (p *matcher) search(from int) (start, end int) {
	for start = from; start <= len(p.subject); start++ {
		p.captures = nil
		end = p.match(start, p.pattern)
		if end != noMatch || p.isAnchored {
			return start, end
		}
	}
	return 0, noMatch
}

func (p *matcher) captured() (values []Value) {
	for _, c := range p.captures {
		switch c.end {
		case unfinished:
			p.m.Fail("unfinished capture")
		case positional:
			values = append(values, float64(c.start+1))
		default:
			values = append(values, p.subject[c.start:c.end])
		}
	}
	return values
}

// results returns the captures, or else the whole match.
func (p *matcher) results(start, end int) []Value {
	if len(p.captures) == 0 {
		return Results(p.subject[start:end])
	}
	return p.captured()
}

// match returns the end of a match of the rest of the pattern at an offset.
func (p *matcher) match(i int, pattern string) int {
	p.m.step()
	switch {
	case pattern == "" || i == noMatch:
		return i
	case pattern == "$":
		if i < len(p.subject) {
			return noMatch
		}
		return i
	case strings.HasPrefix(pattern, "()"):
		return p.open(capture{i, positional}, pattern[2:])
	case pattern[0] == '(':
		return p.open(capture{i, unfinished}, pattern[1:])
	case pattern[0] == ')':
		return p.close(i, pattern[1:])
	case strings.HasPrefix(pattern, "%b"):
		if len(pattern) < 4 {
			p.m.Fail("unbalanced pattern")
		}
		return p.match(p.balanced(i, pattern[2], pattern[3]), pattern[4:])
	case strings.HasPrefix(pattern, "%f"):
		if byteAt(pattern, 2) != '[' {
			p.m.Fail("missing '[' after '%%f' in pattern")
		}
		set, rest := p.cutItem(pattern[2:])
		if matchesItem(byteAt(p.subject, i-1), set) || !matchesItem(byteAt(p.subject, i), set) {
			return noMatch
		}
		return p.match(i, rest)
	case pattern[0] == '%' && isInClass(byteAt(pattern, 1), 'd'):
		return p.match(p.again(i, int(pattern[1])-'1'), pattern[2:])
	}
	return p.repeat(i, pattern)
}

// repeat matches a pattern that starts with a single character or class, and perhaps a quantifier.
func (p *matcher) repeat(i int, pattern string) int {
	item, rest := p.cutItem(pattern)
	quantifier := byteAt(rest, 0)
	least, most := 1, 1
	switch quantifier {
	case '?':
		least = 0
	case '+':
		most = len(p.subject)
	case '*', '-':
		least, most = 0, len(p.subject)
	}
	if strings.IndexByte("?+*-", quantifier) >= 0 {
		rest = rest[1:]
	}
	available := 0
	for available < most && i+available < len(p.subject) && matchesItem(p.subject[i+available], item) {
		available++
	}
	for k := 0; k <= available-least; k++ {
		n := available - k
		if quantifier == '-' {
			n = k
		}
		if end := p.match(i+n, rest); end != noMatch {
			return end
		}
	}
	return noMatch
}

func (p *matcher) open(c capture, rest string) int {
	const most = 32
	if len(p.captures) == most {
		p.m.Fail("too many captures")
	}
	p.captures = append(p.captures, c)
	end := p.match(c.start, rest)
	if end == noMatch {
		p.captures = p.captures[:len(p.captures)-1]
	}
	return end
}

func (p *matcher) close(i int, rest string) int {
	for k, c := range slices.Backward(p.captures) {
		if c.end != unfinished {
			continue
		}
		p.captures[k].end = i
		end := p.match(i, rest)
		if end == noMatch {
			p.captures[k].end = unfinished
		}
		return end
	}
	p.m.Fail("invalid pattern capture")
	return noMatch
}

// balanced matches %b.
func (p *matcher) balanced(i int, opening, closing byte) int {
	if byteAt(p.subject, i) != opening {
		return noMatch
	}
	depth := 1
	for k := i + 1; k < len(p.subject); k++ {
		switch p.subject[k] {
		case closing:
			depth--
		case opening:
			depth++
		}
		if depth == 0 {
			return k + 1
		}
	}
	return noMatch
}

// again matches what a capture has matched.
func (p *matcher) again(i, index int) int {
	if index < 0 || index >= len(p.captures) || p.captures[index].end == unfinished {
		p.m.Fail("invalid capture index")
	}
	c := p.captures[index]
	if c.end == positional || !strings.HasPrefix(p.subject[i:], p.subject[c.start:c.end]) {
		return noMatch
	}
	return i + c.end - c.start
}

// cutItem splits a pattern after its first character, class or set.
func (p *matcher) cutItem(pattern string) (item, rest string) {
	end := 1
	switch pattern[0] {
	case '%':
		if len(pattern) == 1 {
			p.m.Fail("malformed pattern (ends with '%%')")
		}
		end = 2
	case '[':
		if byteAt(pattern, end) == '^' {
			end++
		}
		for isFirst := true; isFirst || byteAt(pattern, end) != ']'; isFirst = false {
			if end >= len(pattern) {
				p.m.Fail("malformed pattern (missing ']')")
			}
			if pattern[end] == '%' {
				end++
			}
			end++
		}
		end++
	}
	return pattern[:end], pattern[end:]
}

func matchesItem(c byte, item string) bool {
	switch item[0] {
	case '.':
		return true
	case '%':
		return isInClass(c, item[1])
	case '[':
		set, isNegated := strings.CutPrefix(item[1:len(item)-1], "^")
		return isInSet(c, set) != isNegated
	}
	return c == item[0]
}

func isInSet(c byte, set string) bool {
	for set != "" {
		found, length := c == set[0], 1
		switch {
		case set[0] == '%' && len(set) > 1:
			found, length = isInClass(c, set[1]), 2
		case len(set) > 2 && set[1] == '-':
			found, length = set[0] <= c && c <= set[2], 3
		}
		if found {
			return true
		}
		set = set[length:]
	}
	return false
}

// isInClass reports whether a byte matches % and another one.
func isInClass(c, class byte) bool {
	var ranges string // the first and the last byte of each
	switch class | ('a' ^ 'A') {
	case 'a':
		ranges = "azAZ"
	case 'c':
		ranges = "\x00\x1f\x7f\x7f"
	case 'd':
		ranges = "09"
	case 'l':
		ranges = "az"
	case 'p':
		ranges = "!/:@[`{~"
	case 's':
		ranges = "\t\r  "
	case 'u':
		ranges = "AZ"
	case 'w':
		ranges = "azAZ09"
	case 'x':
		ranges = "afAF09"
	case 'z':
		ranges = "\x00\x00"
	default:
		return c == class
	}
	found := false
	for i := 0; i < len(ranges); i += 2 {
		found = found || ranges[i] <= c && c <= ranges[i+1]
	}
	return found == (class >= 'a')
}
