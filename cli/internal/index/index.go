// Package index makes the front page of a folder of artifacts: a list of all checks, with the failures first.
package index

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/report"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/outcome"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/sys/wholefile"
	"github.com/caulk-go/caulk/internal/textfile"
)

// Index is the content of a folder.
type Index struct {
	root    string
	Entries []Entry // the failures first, then by name, and the latest run first
}

// Entry is a check. Its texts are printable lines, and its files exist.
type Entry struct {
	outcome.Outcome
	IsUnknown bool   // nothing says whether its test has passed
	Folder    string // of its files, relative to that of the index, with slashes
}

// Result returns failed, unknown or passed.
func (e Entry) Result() string { return [...]string{"failed", "unknown", "passed"}[e.rank()] }

func (e Entry) rank() int {
	switch {
	case e.Fails:
		return 0
	case e.IsUnknown:
		return 1
	}
	return 2
}

// Read finds the outcomes of tests in a folder and below it. In a folder without one, it takes the JSON reports of searches instead, as explore --json
// and the tests of earlier releases write them. It is an error if there is neither.
func Read(root string) (*Index, error) {
	x := &Index{root: root}
	err := fs.WalkDir(os.DirFS(root), ".", func(folder string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || !d.IsDir():
			return err
		case folder != "." && strings.HasPrefix(d.Name(), "."):
			return fs.SkipDir
		}
		return x.readFolder(folder)
	})
	if err != nil {
		return nil, fmt.Errorf("cannot read %s: %w", root, wholefile.Bare(err))
	}
	if len(x.Entries) == 0 {
		return nil, fmt.Errorf("%s has no results of caulk: name the folder that go test -artifacts -outputdir has written", root)
	}
	slices.SortStableFunc(x.Entries, func(a, b Entry) int {
		return cmp.Or(a.rank()-b.rank(), cmp.Compare(a.Test, b.Test), cmp.Compare(b.Time, a.Time))
	})
	return x, nil
}

func (x *Index) path(folder, file string) string { return filepath.Join(x.root, folder, file) }

func (x *Index) readFolder(folder string) error {
	all, err := os.ReadDir(x.path(folder, ""))
	var files []string
	for _, f := range all {
		if f.Type().IsRegular() && !strings.HasPrefix(f.Name(), ".") { // macOS keeps attributes in ._NAME
			files = append(files, f.Name())
		}
	}
	isOutcome := func(file string) bool { return strings.HasSuffix(file, outcome.File) }
	hasOutcomes := slices.ContainsFunc(files, isOutcome)
	before := len(x.Entries)
	for _, file := range files {
		switch {
		case isOutcome(file):
			x.add(files, Entry{Outcome: x.readOutcome(folder, file), Folder: folder})
		case !hasOutcomes && path.Ext(file) == ".json":
			if o, isReport := x.readReport(folder, file, files); isReport {
				x.add(files, Entry{Outcome: o, IsUnknown: true, Folder: folder})
			}
		}
	}
	absolute, _ := filepath.Abs(x.path(folder, ""))
	isOfTest := slices.Contains(strings.Split(filepath.Dir(absolute), string(filepath.Separator)), "_artifacts") && !slices.ContainsFunc(all, fs.DirEntry.IsDir)
	if isOfTest && len(x.Entries) == before {
		o := outcome.Outcome{Test: folder, Verdict: []string{"this folder has no outcome: it is lost, or the test is no check of caulk"}, Files: slices.Clone(files)}
		x.add(files, Entry{Outcome: o, IsUnknown: true, Folder: folder})
	}
	return err
}

// readOutcome reads the file of a check. If it is damaged, that is a failure, because it could hide one.
func (x *Index) readOutcome(folder, file string) outcome.Outcome {
	o, err := ReadOutcome(x.path(folder, file))
	if err != nil {
		return outcome.Outcome{Test: path.Join(folder, file), Fails: true, Verdict: []string{"the file cannot be read: " + err.Error()}}
	}
	return o
}

// ReadOutcome reads the file of a check. Unless the file says that the check has passed, it has failed.
func ReadOutcome(name string) (outcome.Outcome, error) {
	o := outcome.Outcome{Fails: true}
	text, err := textfile.Read(name, textfile.Report)
	if err == nil {
		err = textfile.Unmarshal(text, &o)
	}
	if err == nil && o.Schema != outcome.Schema {
		err = errors.New("its schema is not " + outcome.Schema)
	}
	return o, err
}

// readReport returns the outcome of a file, if that is the report of a search. What a test has expected is unknown, so each violation is a failure, and nothing else is known to pass.
func (x *Index) readReport(folder, file string, files []string) (o outcome.Outcome, isReport bool) {
	var head struct {
		Schema  string
		Verdict explorer.Verdict
	}
	text, err := textfile.Read(x.path(folder, file), textfile.Report)
	if err != nil || textfile.Unmarshal(text, &head) != nil || head.Schema != explorer.Schema {
		return o, false
	}
	r, err := report.ReadRecorded(text)
	if err != nil {
		return outcome.Outcome{Test: path.Join(folder, file), Fails: true, Verdict: []string{"the file cannot be read: " + err.Error()}}, true
	}
	o = outcome.Outcome{Test: r.Name, Fails: head.Verdict == explorer.Violated, Verdict: append([]string{r.Verdict}, r.Caveats...)}
	stem := strings.TrimSuffix(file, ".json")
	prefix, isOfTest := strings.CutSuffix(stem, "report")
	for _, other := range files {
		otherStem, _, _ := strings.Cut(other, ".")
		isDrawing := isOfTest && slices.Contains([]string{prefix + "path", prefix + "roles", prefix + "states"}, otherStem)
		isOwn := strings.HasPrefix(other, stem+".") || isDrawing
		if !isOwn || other == File || strings.HasSuffix(other, ".dot"+renderedExtension) {
			continue
		}
		o.Files = append(o.Files, other)
		switch path.Ext(other) {
		case ".html":
			o.Page = other
		case ".svg":
			o.Picture = other
		}
	}
	return o, true
}

// add adds an outcome. It keeps only the names of files that its folder has, so that no link leads elsewhere.
func (x *Index) add(files []string, e Entry) {
	o := &e.Outcome
	const longestName, longestLine = 200, 1000
	o.Test = printable.Line(printable.Shorten(o.Test, longestName))
	o.Time = printable.Line(printable.Shorten(o.Time, longestName))
	for i, line := range o.Verdict {
		o.Verdict[i] = printable.Line(printable.Shorten(line, longestLine))
	}
	o.Files = slices.DeleteFunc(o.Files, func(file string) bool { return !slices.Contains(files, file) })
	for _, file := range []*string{&o.Picture, &o.Page} {
		if !slices.Contains(o.Files, *file) {
			*file = ""
		}
	}
	x.Entries = append(x.Entries, e)
}

// Summary counts the failures: "2 of 7 checks failed".
func (x *Index) Summary() string {
	counts := map[string]int{}
	for _, e := range x.Entries {
		counts[e.Result()]++
	}
	text := fmt.Sprintf("%d of %s failed", counts["failed"], printable.Plural(int64(len(x.Entries)), "check"))
	if n := counts["unknown"]; n > 0 {
		text += fmt.Sprintf(", and of %d it is unknown", n)
	}
	return text
}
