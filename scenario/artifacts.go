package scenario

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/outcome"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/digraph"
	"github.com/caulk-go/caulk/internal/show/reported"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// record adds the outcome of a search to the summary. With -artifacts, it also writes its files when the test ends, so that their names follow its failure.
// The names of the files begin with prefix. name is that of the system for the caulk command. r is nil after an error, and failure can be empty.
// The lines of more follow the verdict.
func record(t *testing.T, prefix, name string, r searched, failure string, more ...string) {
	t.Helper()
	o := outcomeOf(name, r, failure, more...)
	if err := o.AddToSummary(); err != nil {
		t.Error(printable.Lines(err.Error()))
	}
	if !outcome.IsWanted() {
		return
	}
	t.Cleanup(func() {
		t.Helper()
		files, err := writeArtifacts(t, prefix, o, r, failure)
		if err != nil {
			t.Error(printable.Lines(err.Error()))
			return
		}
		t.Logf("The folder %s has %s.", t.ArtifactDir(), printable.Enumerate(files, "and"))
	})
}

// writeArtifacts writes the files of a search and then its outcome, in place of any earlier ones. It
// returns the names that the outcome lists.
func writeArtifacts(t *testing.T, prefix string, o outcome.Outcome, r searched, failure string) ([]string, error) {
	files, err := artifacts(filepath.Join(t.ArtifactDir(), prefix+pathFile), o.Test, r, failure)
	names, storeErr := o.Store(t, prefix, files)
	return names, errors.Join(err, storeErr)
}

// replays counts those that are recorded, because a test can have several.
var replays atomic.Int64

// beginReplay returns the function that is record for the replay of a path.
func beginReplay(t testing.TB) (record func(text string, fails bool)) {
	if !outcome.IsWanted() && os.Getenv(outcome.SummaryVariable) == "" {
		return func(string, bool) {}
	}
	name, number := nameOf(t), int(replays.Add(1))
	finish := outcome.Begin(t, name, number)
	return func(text string, fails bool) {
		t.Helper()
		defer finish(nil)
		o := outcome.Outcome{Test: name, Fails: fails, Verdict: []string{"a stored path: " + printable.FirstLine(text)}}
		err := o.AddToSummary()
		if outcome.IsWanted() {
			files := map[string][]byte{outcome.ReportFile: []byte(name + "\n" + text + "\n")}
			_, storeErr := o.Store(t, fmt.Sprintf("replay-%d-", number), files)
			err = errors.Join(err, storeErr)
		}
		if err != nil {
			t.Error(printable.Lines(err.Error()))
		}
	}
}

func outcomeOf(name string, r searched, failure string, more ...string) outcome.Outcome {
	o := outcome.Outcome{Test: name, Fails: failure != ""}
	if r.report != nil {
		isRepeated := func(line string) bool { return slices.Contains(more, line) }
		o.Verdict = append(slices.DeleteFunc(r.twin.OfTest(r.report).Summary(), isRepeated), more...)
	}
	if o.Fails {
		const longest = 300 // report.txt has all
		o.Verdict = append(o.Verdict, "The test fails: "+printable.Shorten(printable.Squeeze(failure), longest))
	}
	return o
}

// withDiagrams returns options that ask for the diagrams that record writes.
func withDiagrams(o explorer.Options) explorer.Options {
	if outcome.IsWanted() && o.Graph == explorer.NoGraph {
		o.Graph = explorer.DefaultGraph
	}
	return o
}

const pathFile = "path.json"

// artifacts returns the contents of the files, by their names. Go names their folder by a number, so each file has the name of the
// system. stored is where the file with the path will be.
func artifacts(stored, name string, of searched, failure string) (map[string][]byte, error) {
	const longestTitle = 200
	sys, r := of.sys, of.report
	title := printable.Line(printable.Shorten(name, longestTitle))
	text := title + "\n" + strings.TrimSpace(printable.Lines(of.wholeText()+failure)) + "\n"
	files := map[string][]byte{outcome.ReportFile: []byte(text)}
	if r == nil {
		return files, nil
	}
	named := *r
	named.Algo = name
	if r.Violation != nil {
		sys = systemOfReport(sys, r)
		named.Violation = new(*r.Violation)
		told := reported.Story(sys, named.Violation)
		told.Setting = strings.TrimSpace(title + " " + told.Setting)
		named.Violation.Story = told.Clean().Encode()
		named.Diagram = reported.Redrawn(r.Diagram, told)
		page := reported.Page{Name: name, Verdict: wording.OfTest(r).Headline, Report: text, Command: caulkLine("replay", stored), Story: told, System: sys}
		if err := addPath(files, pathOfReport(name, sys, r), page); err != nil {
			return files, err
		}
	}
	report, err := json.MarshalIndent(&named, "", "  ")
	if err != nil {
		return files, err
	}
	files["report.json"] = append(report, '\n')
	return files, addDiagrams(files, title, named.Diagram)
}

// systemOfReport returns the system that a report is about, which can be a smaller size of the one that was searched.
func systemOfReport(searched *model.System, r *explorer.Report) *model.System {
	if r.Effort != nil && r.Effort.System != nil {
		return r.Effort.System
	}
	return searched
}

// pathOfReport returns the path to a violation. name is that of the system for the caulk command.
func pathOfReport(name string, searched *model.System, r *explorer.Report) trace.Path {
	v, setting := r.Violation, trace.SettingOf(systemOfReport(searched, r))
	setting.Algo = name
	if v.Start != nil {
		setting.Starts, setting.OtherStarts = v.Start, nil
	}
	return trace.Path{Setting: &setting, Steps: v.Path, Property: v.Property, LoopFrom: v.LoopFrom}
}

// addPath adds the files of a violation.
func addPath(files map[string][]byte, p trace.Path, page reported.Page) (err error) {
	var path bytes.Buffer
	if err := trace.Write(&path, p); err != nil {
		return err
	}
	files[pathFile], files[outcome.PictureFile] = path.Bytes(), []byte(page.Sequence())
	files[outcome.PageFile], err = page.HTML()
	return err
}

// addDiagrams adds a DOT file for each picture of a diagram, which can be nil. Their captions begin with a title.
func addDiagrams(files map[string][]byte, title string, d *explorer.Diagram) error {
	if d == nil {
		return nil
	}
	withTitle := func(caption string) string { return strings.TrimSuffix(title+": "+caption, ": ") }
	titled := *d
	titled.Failure, titled.Figures = withTitle(d.Failure), slices.Clone(d.Figures)
	for i, f := range d.Figures {
		titled.Figures[i].Caption = withTitle(f.Caption)
	}
	for _, f := range digraph.Files(&titled) {
		var dot bytes.Buffer
		if err := digraph.Write(&dot, f.Diagram); err != nil {
			return err
		}
		files[f.Name+".dot"] = dot.Bytes()
	}
	return nil
}
