package terminal

import (
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/caulk-go/caulk/internal/printable"
)

var colourCode = regexp.MustCompile("\x1b\\[[0-9;]*m")

// columns returns the width of a text without its colour codes.
func columns(text string) int {
	return utf8.RuneCountInString(colourCode.ReplaceAllString(text, ""))
}

// Pad appends spaces to a text, up to a width.
func Pad(text string, width int) string {
	return text + strings.Repeat(" ", max(0, width-columns(text)))
}

// Widest returns the width of the widest text.
func Widest(texts ...string) int {
	width := 0
	for _, t := range texts {
		width = max(width, columns(t))
	}
	return width
}

// Table returns a line for each row, with aligned cells. For each column, align has an l
// (left) or an r (right).
func Table(align string, rows [][]string) []string {
	widths := make([]int, len(align))
	for _, row := range rows {
		for i, cell := range row {
			widths[i] = max(widths[i], columns(cell))
		}
	}
	lines := make([]string, len(rows))
	for i, row := range rows {
		cells := make([]string, len(row))
		for j, cell := range row {
			cells[j] = Pad(cell, widths[j])
			if align[j] == 'r' {
				cells[j] = strings.Repeat(" ", widths[j]-columns(cell)) + cell
			}
		}
		lines[i] = strings.TrimRight(strings.Join(cells, "  "), " ")
	}
	return lines
}

// Entry writes a term and its meaning in two columns, the first of the given width.
func Entry(b *strings.Builder, indent string, width int, term, meaning string) {
	term = printable.Line(strings.TrimSpace(term))
	if len(term) > width-2 {
		fmt.Fprintf(b, "%s%s\n%s%*s", indent, term, indent, width, "")
	} else {
		fmt.Fprintf(b, "%s%-*s", indent, width, term)
	}
	b.WriteString(strings.TrimLeft(Wrap(meaning, len(indent)+width), " "))
}

// Wrap is wrapAt for Width columns. It replaces what cannot be printed.
func Wrap(text string, indent int) string { return wrapAt(Width, printable.Lines(text), indent) }

// wrapAt breaks text into indented lines of at most width columns. Empty lines separate
// paragraphs, and lines that are already indented are not broken.
func wrapAt(width int, text string, indent int) string {
	margin := strings.Repeat(" ", indent)
	var b strings.Builder
	var words []string
	endParagraph := func() {
		for _, line := range printable.Fill(words, " ", width-indent) {
			b.WriteString(margin + line + "\n")
		}
		words = nil
	}
	for line := range strings.SplitSeq(strings.TrimSpace(text), "\n") {
		if line = strings.TrimRight(line, " \t"); line != "" && line[0] != ' ' && line[0] != '\t' {
			words = append(words, strings.Fields(line)...)
			continue
		}
		endParagraph()
		b.WriteString(strings.TrimRight(margin+line, " ") + "\n")
	}
	endParagraph()
	return b.String()
}
