package printable

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// Fill joins words to lines with a maximum number of characters, and a separator between words.
// Longer words get their own line. Spaces at the end of a line do not count.
func Fill(words []string, separator string, width int) []string {
	var lines []string
	for _, w := range words {
		last := len(lines) - 1
		if last >= 0 && utf8.RuneCountInString(lines[last]+separator+strings.TrimRight(w, " ")) <= width {
			lines[last] += separator + w
		} else {
			lines = append(lines, w)
		}
	}
	return lines
}

// Pack joins the parts of a text to at most so many lines of at most width characters, with a space between parts. A part stays
// in one line if it fits. Otherwise it is broken after commas, or else between words, but not before a number. If the text is longer, the last line ends with "…".
func Pack(parts []string, width, most int) []string {
	width = max(width, 2)
	var words []string
	for _, part := range parts {
		words = append(words, pieces(part, width)...)
	}
	lines := Fill(slices.DeleteFunc(words, func(w string) bool { return w == "" }), " ", width)
	if len(lines) <= most {
		return lines
	}
	last := []rune(lines[most-1] + " " + lines[most])
	return append(lines[:most-1], strings.TrimRight(string(last[:min(len(last), width-1)]), " ")+"…")
}

// pieces splits a text into pieces of at most width characters.
func pieces(text string, width int) (list []string) {
	if utf8.RuneCountInString(text) <= width {
		return []string{text}
	}
	if items := strings.SplitAfter(text, ", "); len(items) > 1 {
		for _, item := range items {
			list = append(list, pieces(strings.TrimSpace(item), width)...)
		}
		return list
	}
	for word := range strings.FieldsSeq(text) {
		last, isNumber := len(list)-1, '0' <= word[0] && word[0] <= '9'
		if isNumber && last >= 0 && utf8.RuneCountInString(list[last]+" "+word) <= width {
			list[last] += " " + word
			continue
		}
		for piece := range slices.Chunk([]rune(word), width) {
			list = append(list, string(piece))
		}
	}
	return list
}

// Commas returns the items of a list, with a comma after each but the last.
func Commas(items []string) []string {
	parts := slices.Clone(items)
	for i := range len(parts) - 1 {
		parts[i] += ","
	}
	return parts
}
