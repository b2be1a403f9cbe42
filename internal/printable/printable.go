// Package printable formats untrusted text for users.
package printable

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Line replaces newlines and other characters that cannot be printed, so that a text cannot control
// the terminal or break the format of a file. Where right-to-left text would reorder the line, it adds a Mark.
func Line(text string) string {
	return inOrder(strings.Map(func(r rune) rune {
		if IsKept(r) {
			return r
		}
		return '\uFFFD'
	}, text))
}

// Lines is Line for a text of several lines. It keeps their ends, as "\n", and tabs.
func Lines(text string) string {
	return inOrder(strings.Map(func(r rune) rune {
		if IsKept(r) || r == '\n' || r == '\t' {
			return r
		}
		return '\uFFFD'
	}, strings.ReplaceAll(text, "\r\n", "\n")))
}

// IsKept reports whether Line keeps a character. Beside those that can be printed, it keeps the spaces and joiners that many languages need.
func IsKept(r rune) bool {
	const zeroWidthSpace, nonJoiner, joiner, wordJoiner = "\u200b", "\u200c", "\u200d", "\u2060"
	return unicode.IsGraphic(r) || strings.ContainsRune(zeroWidthSpace+nonJoiner+joiner+wordJoiner+Mark, r)
}

// Grouped formats a count as 1,234,567.
func Grouped(n int64) string {
	digits := strconv.FormatInt(n, 10)
	for i := len(digits) - 3; i > 0 && digits[i-1] != '-'; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}

// Plural returns "1 state" or "2 states".
func Plural(n int64, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return Grouped(n) + " " + noun
}

// Enumerate joins words as in a sentence: "a, b and c".
func Enumerate(words []string, conjunction string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
}

// Squeeze removes the white space around a text, and replaces each run of it within by one space.
func Squeeze(text string) string { return strings.Join(strings.Fields(text), " ") }

// Respaced returns the one name that differs from a typed text only in its spaces, or else the text.
func Respaced(text string, names []string) string {
	squeezed := Squeeze(text)
	alike := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return Squeeze(name) != squeezed })
	if len(slices.Compact(alike)) != 1 {
		return text
	}
	return alike[0]
}

// FirstLine returns the first line of a text that is not empty.
func FirstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return line
}

// Assignments returns the entries of a map as KEY=VALUE, sorted by key.
func Assignments[K cmp.Ordered, V any](m map[K]V) (list []string) {
	for _, key := range slices.Sorted(maps.Keys(m)) {
		list = append(list, fmt.Sprintf("%v=%v", key, m[key]))
	}
	return list
}

// Assuming returns the clause that names the assumptions of a verdict, or "" if there are none.
func Assuming(assumptions []string) string {
	if len(assumptions) == 0 {
		return ""
	}
	return ", assuming that " + Line(Enumerate(assumptions, "and"))
}

// Shorten leaves out the middle of a text that has more characters than a limit.
func Shorten(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	runes := []rune(text)
	if len(runes) <= limit {
		return text
	}
	tail := limit / 3
	return string(runes[:limit-tail-1]) + "…" + string(runes[len(runes)-tail:])
}

// ShortenClauses is Shorten for a sentence, whose end without its beginning can say the opposite: "no answer comes". It keeps the
// beginning of the text, and those of its last clauses that fit whole.
func ShortenClauses(text string, limit int) string {
	runes := []rune(text)
	if len(runes) <= limit {
		return text
	}
	tail := string(runes[len(runes)-limit*2/3:])
	start := len(tail)
	for _, separator := range []string{": ", "; ", ", but ", ", which ", ", and ", " ("} {
		if i := strings.Index(tail, separator); i >= 0 {
			start = min(start, i)
		}
	}
	tail = tail[start:]
	return string(runes[:limit-utf8.RuneCountInString(tail)-1]) + "…" + tail
}
