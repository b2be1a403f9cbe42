package engine

import (
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// miniredis turns a pattern into a regular expression, which sees runes and lines where Redis sees bytes.

func keys(r *run, args []string) resp.Value {
	return resp.Strings(slices.DeleteFunc(r.mini.Keys(), func(key string) bool { return !matches(args[1], key) })...)
}

// scan returns SCAN or its like, with the cursor at an index. It returns everything at once, as Redis
// does for a small hash. The cursor of miniredis is an index, which skips elements if others are deleted.
func scan(cursor int) correction {
	return func(r *run, args []string) resp.Value {
		if args[cursor] != "0" {
			refuse("%s with a cursor that the server has not returned is not supported", args[0])
		}
		all := slices.Clone(args[:cursor+1])
		if cursor > 1 && !r.mini.Exists(args[1]) { // Redis does not look at the options then
			return r.pass(all)
		}
		pattern := "*"
		for options := words(args[cursor+1:]); len(options) > 0; {
			switch {
			case options.take("MATCH"):
				pattern = options.next()
			case !options.take("COUNT"):
				all = append(all, options.next(), options.next())
			case options.int() < 1:
				reject(syntaxError)
			}
		}
		reply := r.pass(all)
		if reply.Kind == resp.Error {
			return reply
		}
		size := 1
		if args[0] == "HSCAN" || args[0] == "ZSCAN" {
			size = 2
		}
		found := resp.List()
		for element := range slices.Chunk(reply.Items[1].Items, size) {
			if matches(pattern, element[0].Text) {
				found.Items = append(found.Items, element...)
			}
		}
		return resp.List(reply.Items[0], found)
	}
}

// matches reports whether a name matches a glob-style pattern.
func matches(pattern, name string) bool {
	if name == "" {
		return pattern == "" || pattern == "*"
	}
	// After a mismatch, the last star takes one more byte.
	var afterStar, fromStar string
	hasStar := false
	for name != "" {
		if strings.HasPrefix(pattern, "*") {
			pattern = pattern[1:]
			afterStar, fromStar, hasStar = pattern, name, true
			continue
		}
		rest, ok := matchByte(pattern, name[0])
		switch {
		case ok:
			pattern, name = rest, name[1:]
		case hasStar:
			fromStar = fromStar[1:]
			pattern, name = afterStar, fromStar
		default:
			return false
		}
	}
	return strings.Trim(pattern, "*") == ""
}

// matchByte matches the first item of a pattern.
func matchByte(pattern string, c byte) (rest string, ok bool) {
	switch {
	case pattern == "":
		return "", false
	case pattern[0] == '?':
		return pattern[1:], true
	case pattern[0] == '\\' && len(pattern) > 1:
		return pattern[2:], pattern[1] == c
	case pattern[0] != '[':
		return pattern[1:], pattern[0] == c
	}
	set, isNegated := strings.CutPrefix(pattern[1:], "^")
	for set != "" && set[0] != ']' {
		first, last, length := set[0], set[0], 1
		if set[0] == '\\' && len(set) > 1 {
			first, last, length = set[1], set[1], 2
		} else if len(set) > 2 && set[1] == '-' {
			last, length = set[2], 3
		}
		ok = ok || min(int8(first), int8(last)) <= int8(c) && int8(c) <= max(int8(first), int8(last))
		set = set[length:]
	}
	return strings.TrimPrefix(set, "]"), ok != isNegated
}
