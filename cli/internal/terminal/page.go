// Package terminal lays out text for a terminal or a pipe: colours, tables, prose, and a line of
// progress.
package terminal

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/term"

	"github.com/caulk-go/caulk/internal/printable"
)

// Width is the number of columns of help and prose.
const Width = 80

// display describes what a stream can show. The zero value is a pipe or a file.
type display struct {
	colour bool
	Width  int // columns; 0 for a pipe or a file
}

// Is reports whether a stream is a terminal.
func Is(w io.Writer) bool {
	f, ok := w.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// displayOf inspects a stream and the environment variables NO_COLOR and TERM.
func displayOf(w io.Writer) display {
	f, ok := w.(*os.File)
	if !ok || !Is(f) || os.Getenv("TERM") == "dumb" || !supportsEscapes(f) {
		return display{}
	}
	width, _, err := term.GetSize(int(f.Fd()))
	if err != nil {
		width = Width
	}
	return display{colour: os.Getenv("NO_COLOR") == "", Width: width}
}

// Page builds a readable text. The zero Page is for a pipe or a file.
type Page struct {
	strings.Builder
	display
	Verbose bool // as --verbose
}

// NewPage returns an empty page with the width and the colours that a stream can show.
func NewPage(w io.Writer, verbose bool) *Page { return &Page{display: displayOf(w), Verbose: verbose} }

// Line writes formatted text and a newline. It replaces what cannot be printed, except for newlines,
// tabs and the styles of Paint, so that no text can control the terminal.
func (p *Page) Line(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	end := 0
	if p.colour {
		for _, at := range style.FindAllStringIndex(text, -1) {
			p.WriteString(printable.Lines(text[end:at[0]]) + text[at[0]:at[1]])
			end = at[1]
		}
	}
	p.WriteString(printable.Lines(text[end:]) + "\n")
}

const maxProseWidth = 100 // longer lines of prose are hard to read

// Wrap writes prose as wide as the terminal, up to maxProseWidth. Without a terminal, it is one line.
func (p *Page) Wrap(text string, indent int) {
	if p.Width == 0 {
		p.Line("%*s%s", indent, "", text)
		return
	}
	p.Line("%s", strings.TrimSuffix(wrapAt(min(p.Width, maxProseWidth), text, min(indent, p.Width/2)), "\n"))
}

// Entry writes a term, and after it prose that Wrap would write with the indent of the term's width.
func (p *Page) Entry(term, text string) {
	rest := Page{display: p.display}
	rest.Wrap(text, columns(term))
	p.Line("%s", strings.TrimRight(term+strings.TrimLeft(rest.String(), " "), " \n"))
}

// The styles of Paint, as SGR codes.
const (
	Bold   = "1"
	Faint  = "2"
	Red    = "1;31"
	Green  = "1;32"
	Yellow = "1;33"
)

// style matches the codes that Paint writes.
var style = regexp.MustCompile("\x1b\\[(" + strings.Join([]string{"0", Bold, Faint, Red, Green, Yellow}, "|") + ")m")

// Paint returns a text in a style, if the page has colours.
func (p *Page) Paint(colour, text string) string {
	if !p.colour || colour == "" || text == "" {
		return text
	}
	return "\x1b[" + colour + "m" + text + "\x1b[0m"
}

// Table writes rows with aligned cells.
func (p *Page) Table(align string, rows [][]string) {
	for _, line := range Table(align, rows) {
		p.Line("  %s", line)
	}
}

// List returns items, separated by commas, in lines for the width after an indent.
func (p *Page) List(items []string, indent int) []string {
	items = slices.Clone(items)
	for i := range items {
		items[i] = printable.Line(items[i])
		if i < len(items)-1 {
			items[i] += ","
		}
	}
	return printable.Fill(items, " ", cmp.Or(p.Width, Width)-indent)
}
