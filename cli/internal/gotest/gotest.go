// Package gotest generates Go tests that replay paths.
package gotest

import (
	"bytes"
	"fmt"
	"go/format"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/sys/shell"
	"github.com/caulk-go/caulk/trace"
)

// File is a test file with one function for each test, in order.
type File struct {
	Package    string // the name in the package clause
	Algorithms string // a Go expression of type []model.Algorithm

	// Import is the package that the expression refers to, as PATH or NAME=PATH; empty: the package of
	// the file.
	Import string

	Tests []Test
}

// Test is a test function.
type Test struct {
	Subject string     // the violated property, used for the name of the function: "consistent"
	Reason  string     // the violation, in a sentence
	Command string     // shows the violation; empty: only the test itself does
	Path    trace.Path // must have a setting
}

// Source returns the formatted file. It is deterministic. The error describes what is not Go: the
// package, the expression or the import.
func (f *File) Source() ([]byte, error) {
	const module = "github.com/caulk-go/caulk/"
	var b bytes.Buffer
	fmt.Fprintf(&b, "package %s\n\nimport (\n\"testing\"\n\n%q\n", f.Package, module+"scenario")
	if strings.Contains(f.Algorithms, "[]model.Algorithm") {
		fmt.Fprintf(&b, "%q\n", module+"model")
	}
	if name, path, named := strings.Cut(f.Import, "="); named {
		fmt.Fprintf(&b, "%s %q\n", name, path)
	} else if f.Import != "" {
		fmt.Fprintf(&b, "%q\n", f.Import)
	}
	b.WriteString(")\n")
	taken := map[string]int{}
	for _, t := range f.Tests {
		name := "Test" + camel(t.Path.Setting.Algo) + camel(t.Subject)
		if taken[name]++; taken[name] > 1 {
			name += "_" + strconv.Itoa(taken[name])
		}
		if err := t.write(&b, name, f.Algorithms); err != nil {
			return nil, err
		}
	}
	return format.Source(b.Bytes())
}

func (t *Test) write(b *bytes.Buffer, name, algorithms string) error {
	var path strings.Builder
	if err := trace.Write(&path, t.Path); err != nil {
		return err
	}
	command := "go test -run " + shell.Line("^"+name+"$")
	if t.Command != "" {
		command = t.Command
	}
	_, err := fmt.Fprintf(b, `
// %s fails as long as its moves lead %s to an error.
// When caulk wrote the test, the error was:
//
//	%s
//
// To reproduce it:
//
//	%s
//
// If moves are no longer possible, a search decides.
func %[1]s(t *testing.T) {
	scenario.Replay(t, %[5]s, %[6]s)
}
`, name, comment(t.Path.Setting.Algo), comment(t.Reason), comment(command), algorithms,
		"`\n"+inRawString(path.String())+"`")
	return err
}

// inRawString escapes the characters of a JSON text that a raw string of Go cannot contain, or that its reader cannot see.
func inRawString(text string) string {
	var b strings.Builder
	for _, r := range text {
		isVisible := r == '\n' || unicode.IsPrint(r)
		if isVisible && r != '`' {
			b.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&b, `\u%04x`, unit)
		}
	}
	return b.String()
}

// camel converts words to a part of a name: "no two lead" to NoTwoLead.
func camel(text string) string {
	words := strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	for i, w := range words {
		r := []rune(w)
		r[0] = unicode.ToUpper(r[0])
		words[i] = string(r)
	}
	return strings.Join(words, "")
}

// comment returns the first line of a text, in a printable form.
func comment(text string) string { return printable.Line(printable.FirstLine(text)) }
