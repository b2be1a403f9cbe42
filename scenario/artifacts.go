package scenario

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/digraph"
	"github.com/caulk-go/caulk/internal/show/reported"
	"github.com/caulk-go/caulk/internal/sys/wholefile"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// wantsArtifacts reports whether go test has the flag -artifacts.
func wantsArtifacts() bool {
	f := flag.Lookup("test.artifacts")
	return f != nil && f.Value.String() == "true"
}

// keepArtifacts writes the files of a report when the test ends, so that their names follow its failure. It does nothing
// without -artifacts, or without a report. The names of the files begin with prefix. name is that of the system for the caulk command, and failure can be empty.
func keepArtifacts(t *testing.T, prefix, name string, sys *model.System, r *explorer.Report, failure string) {
	t.Helper()
	if r == nil || !wantsArtifacts() {
		return
	}
	t.Cleanup(func() {
		t.Helper()
		dir := t.ArtifactDir()
		files, err := artifacts(filepath.Join(dir, prefix+pathFile), name, sys, r, failure)
		var names []string
		for _, file := range slices.Sorted(maps.Keys(files)) {
			names = append(names, prefix+file)
			if cause := wholefile.Write(filepath.Join(dir, prefix+file), files[file]); cause != nil {
				err = errors.Join(err, wholefile.CannotWrite(filepath.Join(dir, prefix+file), cause))
			}
		}
		if err != nil {
			t.Error(printable.Lines(err.Error()))
			return
		}
		t.Logf("The folder %s has %s.", dir, printable.Enumerate(names, "and"))
	})
}

// withDiagrams returns options that ask for the diagrams that keepArtifacts writes.
func withDiagrams(o explorer.Options) explorer.Options {
	if wantsArtifacts() && o.Graph == explorer.NoGraph {
		o.Graph = explorer.DefaultGraph
	}
	return o
}

// addDiagrams adds a DOT file for each picture of a diagram, which can be nil.
func addDiagrams(files map[string][]byte, d *explorer.Diagram) error {
	if d == nil {
		return nil
	}
	for _, f := range digraph.Files(d) {
		var dot bytes.Buffer
		if err := digraph.Write(&dot, f.Diagram); err != nil {
			return err
		}
		files[f.Name+".dot"] = dot.Bytes()
	}
	return nil
}

const pathFile = "path.json"

// artifacts returns the contents of the files, by their names. stored is where the file with the path will be.
func artifacts(stored, name string, sys *model.System, r *explorer.Report, failure string) (map[string][]byte, error) {
	text := printable.Lines(describe(r, sys) + failure)
	named := *r
	named.Algo = name
	report, err := json.MarshalIndent(&named, "", "  ")
	if err != nil {
		return nil, err
	}
	files := map[string][]byte{"report.json": append(report, '\n'), "report.txt": []byte(strings.TrimSpace(text) + "\n")}
	if err := addDiagrams(files, r.Diagram); err != nil {
		return files, err
	}
	v := r.Violation
	if v == nil {
		return files, nil
	}
	if r.Effort != nil && r.Effort.System != nil {
		sys = r.Effort.System
	}
	setting := trace.SettingOf(sys)
	setting.Algo = name
	if v.Start != nil {
		setting.Starts, setting.OtherStarts = v.Start, nil
	}
	var path bytes.Buffer
	if err := trace.Write(&path, trace.Path{Setting: &setting, Steps: v.Path, Property: v.Property, LoopFrom: v.LoopFrom}); err != nil {
		return files, err
	}
	files[pathFile] = path.Bytes()
	page := reported.Page{Name: name, Verdict: "violated: " + v.Property + ": " + printable.FirstLine(v.Reason), Report: text, Command: shell("replay", stored), Story: reported.Story(sys, v), System: sys}
	files["path.html"], err = page.HTML()
	return files, err
}
