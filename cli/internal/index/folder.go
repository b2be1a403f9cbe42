package index

import (
	"errors"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/report"
	"github.com/caulk-go/caulk/internal/harness/outcome"
	"github.com/caulk-go/caulk/internal/textfile"
)

// folder reads the files of one folder. A folder can have thousands, so no result looks at them all.
type folder struct {
	*walk
	name  string // relative to the root, with slashes
	real  string
	files []string

	exists  map[string]bool
	byPlain map[string]string   // the files, by their plain names
	byStem  map[string][]string // the files, by each part of their plain names that a dot follows
	isOwned map[string]bool     // an outcome lists the file
}

// read adds the entries for the files. isOfTest is set if go test has made the folder for a test.
func (f *folder) read(isOfTest bool) {
	f.indexFiles()
	before := len(f.Entries)
	var outcomes, others, outputs []string
	for _, file := range f.files {
		if strings.Contains(textfile.PlainName(file), "outcome") {
			outcomes = append(outcomes, file)
		} else {
			others = append(others, file)
		}
	}
	for i, file := range slices.Concat(outcomes, others) { // in this order, because an outcome speaks for its report
		isSpokenFor := i >= len(outcomes) && f.isOwned[file]
		if !isSpokenFor && f.readFile(file) == otherOutput {
			outputs = append(outputs, file)
		}
	}
	own := f.Entries[before:]
	if isOfTest && len(own) == 0 {
		o := outcome.Outcome{Test: f.name, Verdict: []string{"this folder has no outcome: it is lost, or the test is no check of caulk"}, Files: f.files}
		f.add(Entry{Outcome: o, IsUnknown: true})
		return
	}
	if slices.ContainsFunc(own, func(e Entry) bool { return e.Fails || e.IsUnknown }) { // the heading then promises nothing for this folder
		return
	}
	for _, file := range outputs {
		f.addUnread(path.Join(f.name, file), "it seems to be from caulk, but belongs to no outcome, and its folder has no JSON report")
	}
}

func (f *folder) indexFiles() {
	f.exists, f.byPlain, f.byStem, f.isOwned = map[string]bool{}, map[string]string{}, map[string][]string{}, map[string]bool{}
	for _, file := range f.files {
		f.exists[file], f.byPlain[textfile.PlainName(file)] = true, file
		lower := strings.ToLower(file)
		for i, r := range lower {
			if r == '.' {
				f.byStem[lower[:i]] = append(f.byStem[lower[:i]], file)
			}
		}
	}
}

// readFile adds the entry for a file, if it has one.
func (f *folder) readFile(file string) content {
	name, where := filepath.Join(f.real, file), path.Join(f.name, file)
	c, text, err := contentOf(name)
	switch {
	case c == ofOutcome:
		f.addOutcome(where, text, err)
	case err != nil:
		f.addUnread(where, err.Error())
	case c == ofReport:
		f.addReport(file, text)
	}
	return c
}

// addOutcome adds the file of a check, whose reading can have failed. A damaged one is a failure, because it could hide one.
func (f *folder) addOutcome(where string, text []byte, err error) {
	var o outcome.Outcome
	if err == nil {
		o, err = parseOutcome(text)
	}
	if err != nil {
		o = damaged(where, err)
	}
	for _, file := range f.add(Entry{Outcome: o}).Files {
		f.isOwned[file] = true
	}
}

func damaged(where string, err error) outcome.Outcome {
	return outcome.Outcome{Test: where, Fails: true, Verdict: []string{"the file cannot be read: " + err.Error()}}
}

// ReadOutcome reads the file of a check.
func ReadOutcome(name string) (outcome.Outcome, error) {
	text, err := textfile.Read(name, textfile.Report)
	if err != nil {
		return outcome.Outcome{}, err
	}
	return parseOutcome(text)
}

// EntryOf returns the entry for the text of an outcome, without its files. isOutcome is false for any other text.
func EntryOf(text []byte) (_ Entry, isOutcome bool) {
	o, err := parseOutcome(text)
	return Entry{Outcome: outcome.Outcome{Test: o.Test, Time: o.Time, Fails: o.Fails, Verdict: o.Verdict}}.printable(), err == nil
}

// parseOutcome parses the file of a check. Unless the file says that the check has passed, it has failed.
func parseOutcome(text []byte) (outcome.Outcome, error) {
	o := outcome.Outcome{Fails: true}
	err := textfile.Unmarshal(text, &o)
	if err == nil && o.Schema != outcome.Schema {
		err = errors.New("its schema is not " + outcome.Schema)
	}
	return o, err
}

// addReport adds the report of a command. What a test has expected is unknown, so each violation is a failure, and nothing else is known to pass.
func (f *folder) addReport(file string, text []byte) {
	where := path.Join(f.name, file)
	r, err := report.ReadRecorded(text)
	if err != nil {
		f.add(Entry{Outcome: damaged(where, err)})
		return
	}
	o := outcome.Outcome{Test: strings.TrimSpace(r.Name + " (" + where + ")"), Fails: r.Fails, Verdict: append([]string{r.Verdict}, r.Grounds...)}
	stems := []string{strings.TrimSuffix(textfile.PlainName(file), ".json")}
	if prefix, isOfTest := strings.CutSuffix(stems[0], "report"); isOfTest {
		stems = append(stems, prefix+"path", prefix+"roles", prefix+"states")
	}
	o.Files = []string{file}
	for _, stem := range stems {
		for _, other := range f.byStem[stem] {
			isOfIndex := other == File || strings.HasSuffix(other, ".dot"+renderedExtension)
			if !isOfIndex {
				o.Files = append(o.Files, other)
			}
		}
	}
	slices.Sort(o.Files)
	o.Files = slices.Compact(o.Files)
	for _, other := range o.Files {
		switch path.Ext(strings.ToLower(other)) {
		case ".html":
			o.Page = other
		case ".svg":
			o.Picture = other
		}
	}
	f.add(Entry{Outcome: o, IsUnknown: true})
}

// add adds an entry, and returns it. It keeps only the names of files that the folder has, so that no link of the page leads elsewhere.
func (f *folder) add(e Entry) Entry {
	var files []string
	for _, file := range e.Files {
		if found := f.find(file); found != "" {
			files = append(files, found)
		}
	}
	for _, file := range []*string{&e.Picture, &e.Page} {
		*file = f.find(*file)
		if !slices.Contains(files, *file) {
			*file = ""
		}
	}
	e.Files, e.Folder = files, f.name
	f.Entries = append(f.Entries, e.printable())
	return e
}

// find returns the name that a file has now, or "" if the folder lacks it.
func (f *folder) find(file string) string {
	if f.exists[file] {
		return file
	}
	return f.byPlain[textfile.PlainName(file)]
}
