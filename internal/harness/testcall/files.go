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

	"github.com/caulk-go/caulk/internal/harness/outcome"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/chart"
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

// outcome returns an outcome of the call, without files.
func (c Call) outcome(fails bool, verdict ...string) outcome.Outcome {
	return outcome.Outcome{Test: Package() + "." + c.Name(), Fails: fails, Verdict: verdict}
}

// writeArtifacts writes an outcome and its page, and says so, if the test binary has the flag -artifacts. It is the page of a failure, or without
// a story that of a verdict. Without a headline, there is no page.
func (c Call) writeArtifacts(o outcome.Outcome, headline string, story *steps.Story, report string) error {
	c.Helper()
	if !outcome.IsWanted() {
		return nil
	}
	number := ""
	if c.Number > 1 {
		number = fmt.Sprint("-", c.Number)
	}
	var failure error
	write := func(file string, content []byte) string {
		o.Files = append(o.Files, file)
		failure = cmp.Or(failure, writeWhole(filepath.Join(c.ArtifactDir(), file), content))
		return file
	}
	headline = printable.Line(printable.FirstLine(headline))
	base, purpose := "verdict", "to read the whole verdict"
	if story != nil {
		base, purpose = "path", "to step through the path"
	}
	if headline != "" {
		page, err := viewer.StoryHTML(c.Name(), headline, story, report)
		if err != nil {
			return err
		}
		o.Page = write(base+number+".html", page)
	}
	if story != nil && story.Timeline == nil { // the picture of a cluster is the timeline on its page
		const longest = 600
		drawn := chart.OfStory(story)
		drawn.End = printable.Line(printable.ShortenClauses(c.Name()+": "+headline, longest))
		o.Picture = write("sequence"+number+".svg", []byte(drawn.SVG()))
	}
	write(strings.TrimPrefix(number+"-"+outcome.File, "-"), o.JSON())
	if failure == nil && o.Page != "" {
		c.Log(purpose + ", open " + filepath.Join(c.ArtifactDir(), o.Page))
	}
	return failure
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
