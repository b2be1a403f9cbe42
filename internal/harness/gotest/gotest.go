// Package gotest generates Go tests that replay paths.
package gotest

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"go/parser"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/servicetest"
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

	Function   string // the test that has the case of the paths, in place of Algorithms; see OfCase
	Constraint string // the line //go:build of that test's file, or ""

	Tests []Test
}

// Test is a test function.
type Test struct {
	Subject string     // the violated property, used for the name of the function: "consistent"
	Reason  string     // the violation, in a sentence
	Command string     // shows the violation; empty: only the test itself does
	Path    trace.Path // must have a setting
}

// Source returns the file. It is deterministic. The error describes what is not Go: the package, the expression or the import.
//
// It is formatted if the expression is. Package go/format would make the first build of each test slower.
func (f *File) Source() ([]byte, error) {
	var b bytes.Buffer
	if f.Constraint != "" {
		b.WriteString(f.Constraint + "\n\n")
	}
	fmt.Fprintf(&b, "package %s\n\nimport (\n\t\"testing\"\n\n%s)\n", f.Package, f.imports())
	taken := map[string]bool{}
	for _, t := range f.Tests {
		var path strings.Builder
		if err := trace.Write(&path, t.Path); err != nil {
			return nil, err
		}
		name := t.name(path.String())
		if !taken[name] {
			f.write(&b, &t, name, path.String())
		}
		taken[name] = true
	}
	if _, err := parser.ParseFile(token.NewFileSet(), "", b.Bytes(), parser.SkipObjectResolution); err != nil {
		return nil, err
	}
	return b.Bytes(), nil
}

var hashInName = regexp.MustCompile(`(?m)^func Test\S*_([0-9a-f]+)\(`)

// NameOf returns a name for a file with one test. Two such files have the same name if they declare the same function.
func NameOf(source []byte) string {
	var hash []byte
	if match := hashInName.FindSubmatch(source); match != nil {
		hash = match[1]
	}
	return fmt.Sprintf("kept_%s_test.go", hash)
}

// imports returns the lines for the packages outside the standard library.
func (f *File) imports() string {
	const module = "github.com/caulk-go/caulk/"
	paths := []string{module + "scenario"}
	if strings.Contains(f.Algorithms, "[]model.Algorithm") {
		paths = append(paths, module+"model")
	}
	name, own, isNamed := strings.Cut(f.Import, "=")
	if !isNamed {
		name, own = "", f.Import
	}
	if own != "" {
		paths = append(paths, own)
	}
	slices.Sort(paths)
	var lines strings.Builder
	for _, path := range paths {
		line := strconv.Quote(path)
		if isNamed && path == own {
			line = name + " " + line
		}
		fmt.Fprintf(&lines, "\t%s\n", line)
	}
	return lines.String()
}

// name returns that of the function. It has a hash of the path, because a package can keep several paths to one property.
func (t *Test) name(path string) string {
	system := t.Path.Setting.Algo
	if _, test, isTest := servicetest.SplitName(system); isTest {
		system = "Kept" + strings.TrimPrefix(test, "Test") // so that -run with the name of that test does not match it
	}
	return fmt.Sprintf("Test%s%s_%.4x", camel(system), camel(t.Subject), sha256.Sum256([]byte(path)))
}

func (f *File) write(b *bytes.Buffer, t *Test, name, path string) {
	call := "Replay(t, " + f.Algorithms
	if f.Function != "" {
		call = "ReplayCase(t, " + f.Function
	}
	command := cmp.Or(t.Command, "go test -run "+shell.Line("^"+name+"$"))
	fmt.Fprintf(b, `
// %s fails as long as %s has the error of this path.
// When caulk wrote the test, the error was:
//
//	%s
//
// To reproduce it:
//
//	%s
//
// The test also tries similar paths, and then searches briefly.
func %[1]s(t *testing.T) {
	scenario.%[5]s, %[6]s)
}
`, name, comment(t.Path.Setting.Algo), comment(t.Reason), comment(command), call, "`\n"+inRawString(path)+"`")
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
