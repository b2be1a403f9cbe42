package story

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/caulk-go/caulk/internal/printable"
)

// zeroField matches an exported field of a message whose value is zero or empty. It also matches
// each quoted string, so that nothing within one is taken for a field.
var zeroField = regexp.MustCompile(`"(?:[^"\\]|\\.)*"| \p{Lu}[\pL\pN_.]* (?:0|""|\[\]|\{\}|false|nil)`)

// DropZeros leaves out the zero fields of a message's text, the last one first, until the text
// fits. It then ends with "…".
func DropZeros(text string, fits func(string) bool) string {
	if fits(text) {
		return text
	}
	short, commas := text, commasBetweenFields(text)
	for _, at := range slices.Backward(zeroField.FindAllStringIndex(text, -1)) {
		from, to := at[0], at[1]
		isWholeValue := to == len(text) || text[to] == ' '
		next, _ := utf8.DecodeRuneInString(strings.TrimSpace(text[to:]))
		isProse := unicode.IsLower(next) // of a method Detail
		hasComma := slices.Contains(commas, to)
		isField := hasComma || (isWholeValue && !isProse)
		if text[from] == '"' || !isField {
			continue
		}
		if hasComma {
			to++
		}
		text = text[:from] + text[to:]
		short = strings.TrimSuffix(text, " …") + " …"
		if fits(short) {
			break
		}
	}
	return short
}

// ShortenMessage limits the characters of a message's text. It drops zeros before it cuts a value.
func ShortenMessage(text string, limit int) string {
	fits := func(text string) bool { return utf8.RuneCountInString(text) <= limit }
	return printable.Shorten(DropZeros(text, fits), limit)
}
