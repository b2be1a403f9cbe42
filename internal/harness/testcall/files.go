package testcall

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/internal/show/viewer"
	"github.com/caulk-go/caulk/internal/sys/wholefile"
	"github.com/caulk-go/caulk/internal/textfile"
)

// KeptFolder returns the folder with the path files of a test, as go test -fuzz has one.
func (c Call) KeptFolder() string {
	parts := []string{"testdata", "caulk"}
	for part := range strings.SplitSeq(c.Name(), "/") {
		parts = append(parts, strings.ReplaceAll(url.QueryEscape(part), ".", "%2E")) // valid on every system
	}
	return filepath.Join(parts...)
}

// keep writes a path file with an extension to the KeptFolder, and says so.
func (c Call) keep(content []byte, extension string) error {
	c.Helper()
	name := filepath.Join(c.KeptFolder(), fmt.Sprintf("%.4x%s", sha256.Sum256(content), extension))
	if err := writeWhole(name, content); err != nil {
		return err
	}
	c.Logf("the path is kept in %s, and will be tried first", name)
	return nil
}

// kept returns the names of the files with an extension in the KeptFolder, sorted. Letter case and a further ".txt" do not matter. It warns
// of files that have the extension elsewhere in their names.
func (c Call) kept(extension string) (names []string, err error) {
	c.Helper()
	entries, err := os.ReadDir(c.KeptFolder())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, entry := range entries {
		name := filepath.Join(c.KeptFolder(), entry.Name())
		switch plain := textfile.PlainName(entry.Name()); {
		case entry.IsDir() || strings.HasPrefix(plain, "._"): // macOS keeps the attributes of a file there
		case strings.HasSuffix(plain, extension):
			names = append(names, name)
		case strings.Contains(plain, extension) && !textfile.IsHidden(plain):
			c.Logf("warning: %s is left out: to make it a kept path, let its name end in %s", printable.Line(name), extension)
		}
	}
	return names, err
}

// writePage writes the page of a failure, or without a story that of a verdict, and says so, if the test binary has the flag -artifacts.
func (c Call) writePage(headline string, story *steps.Story, report string) error {
	c.Helper()
	if Flag("test.artifacts") != "true" {
		return nil
	}
	page, err := viewer.StoryHTML(c.Name(), printable.Line(printable.FirstLine(headline)), story, report)
	if err != nil {
		return err
	}
	base, purpose := "path", "to step through the path"
	if story == nil {
		base, purpose = "verdict", "to read the whole verdict"
	}
	if c.Number > 1 {
		base += fmt.Sprint("-", c.Number)
	}
	name := filepath.Join(c.ArtifactDir(), base+".html")
	if err := writeWhole(name, page); err != nil {
		return err
	}
	c.Log(purpose + ", open " + name)
	return nil
}

func writeWhole(name string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		return wholefile.CannotWrite(name, err)
	}
	if err := wholefile.Write(name, content); err != nil {
		return wholefile.CannotWrite(name, err)
	}
	return nil
}

// SummaryVariable names a file to which each Check appends its verdict. A flag would fail in the packages without one.
const SummaryVariable = "CAULK_SUMMARY"

// addToSummary appends a verdict to the file of SummaryVariable, in Markdown.
func (c Call) addToSummary(lines ...string) error {
	var text strings.Builder
	for _, line := range append([]string{Package() + "." + c.Name()}, lines...) {
		fmt.Fprintf(&text, "    %s\n", printable.Line(line)) // a block of code, in which nothing is markup
	}
	return AppendTo(SummaryVariable, text.String()+"\n")
}

// AppendTo appends a text to the file that an environment variable names. It does nothing if the variable is empty.
func AppendTo(variable, text string) error {
	name := os.Getenv(variable)
	if name == "" {
		return nil
	}
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666)
	if err != nil {
		return wholefile.CannotWrite(name, err)
	}
	_, err = file.WriteString(text) // at once, because packages are tested in parallel
	if err := cmp.Or(err, file.Close()); err != nil {
		return wholefile.CannotWrite(name, err)
	}
	return nil
}
