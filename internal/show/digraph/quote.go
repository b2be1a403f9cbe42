package digraph

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
)

// quote returns a DOT string that can be the name or the label of a node. Different strings have
// different results. The label looks like s, except for invisible characters; see Visible. The
// result is one line.
//
// In labels, but not in names, Graphviz interprets backslash escapes (\n, \N) and entities such as
// &lt;. quote escapes for labels. As a name, the result is still unambiguous, because a backslash
// before the closing quote is always one of a pair.
func quote(s string) string { return `"` + escape(s) + `"` }

var (
	special = strings.NewReplacer("\n", `\n`, `\`, `\\`, `"`, `\"`)
	entity  = regexp.MustCompile(`&([#0-9a-zA-Z]+;)`) // such as &amp; or &#38;
)

// escape is quote without the quotation marks.
func escape(s string) string {
	return splitRuns(entity.ReplaceAllString(special.Replace(Visible(s)), "&amp;$1"))
}

// splitRuns divides the content of a DOT string into strings that DOT concatenates, because
// dot 2.43 rejects about 16,384 bytes in a row without a backslash.
func splitRuns(escaped string) string {
	const longestRun = 16_000
	var b strings.Builder
	start := 0
	for i, r := range escaped {
		if r == '\\' {
			start = i
		}
		if i-start >= longestRun {
			b.WriteString(`" + "`)
			start = i
		}
		b.WriteRune(r)
	}
	return b.String()
}

// Visible returns s, or a quoted Go string if s contains invalid UTF-8, or invisible characters other than spaces and joiners. It
// also quotes strings that look like such a result, so different strings have different results.
func Visible(s string) string {
	if hasInvisible(s) {
		return strconv.Quote(s)
	}
	if inner, err := strconv.Unquote(s); err == nil && strconv.Quote(inner) == s && Visible(inner) != inner {
		return strconv.Quote(s)
	}
	return s
}

func hasInvisible(s string) bool {
	return !utf8.ValidString(s) || strings.ContainsFunc(s, func(r rune) bool { return r != '\n' && !printable.IsKept(r) })
}

// nodeLabel returns the label of a node as a DOT string. The messages in flight are below it, one
// in each line, left-aligned.
func nodeLabel(n *explorer.Node) string {
	label := escape(n.Label)
	if n.More {
		label += " →"
	}
	if len(n.InFlight) > 0 {
		label += `\n`
	}
	for _, m := range n.InFlight {
		label += escape(m) + `\l`
	}
	return `"` + label + `"`
}

// captionWidth is the usual number of characters in a line of a caption.
const captionWidth = 90

// caption returns paragraphs as a DOT string with left-aligned lines. It omits empty ones.
func caption(width int, paragraphs ...string) string {
	label := ""
	for _, text := range paragraphs {
		for line := range strings.Lines(wrapText(text, width)) {
			label += escape(strings.TrimSuffix(line, "\n")) + `\l`
		}
	}
	return `"` + label + `"`
}

// wrapText splits a text into lines with a maximum number of characters. It leaves out the middle of a text that would fill the picture.
func wrapText(text string, width int) string {
	const longest = 1000
	text = printable.Shorten(text, longest)
	if utf8.RuneCountInString(text) <= width {
		return text
	}
	var words []string
	for word := range strings.FieldsSeq(text) {
		for part := range slices.Chunk([]rune(word), width) {
			words = append(words, string(part))
		}
	}
	return strings.Join(printable.Fill(words, " ", width), "\n")
}
