// Package index makes the front page of a folder of artifacts: a list of all checks, with the failures first.
//
// People download such folders, merge and rename them. So the index reads a file by its content wherever it can, and lists each entry
// that it cannot read and that may hold a result.
package index

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/outcome"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/internal/sys/wholefile"
)

// Index is the content of a folder.
type Index struct {
	root    string
	Entries []Entry // the failures first, then by name, and the latest run first
}

// Entry is a check, or something that was not read. Its texts are printable lines, and its files exist.
type Entry struct {
	outcome.Outcome
	IsUnknown bool   // nothing says whether its test has passed
	IsUnread  bool   // it is a file or folder that may hold any number of results; Test is its name, and Verdict the cause
	Folder    string // of its files, relative to that of the index, with slashes
}

// The results of entries, in the order of the index.
const (
	failed = iota
	unread
	unknown
	passed
)

// Result returns failed, unread, unknown or passed.
func (e Entry) Result() string {
	return [...]string{failed: "failed", unread: "unread", unknown: "unknown", passed: "passed"}[e.rank()]
}

// HasPassed reports whether the entry is known to be no failure.
func (e Entry) HasPassed() bool { return e.rank() == passed }

// IsOpen reports whether the page shows the picture of the entry without a click.
func (e Entry) IsOpen() bool { return e.Fails || e.isViolated() }

func (e Entry) isViolated() bool {
	return len(e.Verdict) > 0 && strings.HasPrefix(e.Verdict[0], string(explorer.Violated))
}

// Lines returns the lines of the verdict with the answer first. The stored ones always begin with
// the verdict of a search, because scripts read them.
func (e Entry) Lines() []string {
	lines := slices.Clone(e.Verdict)
	if e.HasPassed() && e.isViolated() {
		return slices.Insert(lines, 0, "violated, as expected") // scripts also read the next line here
	}
	if fix := slices.IndexFunc(lines, wording.IsAboutFix); fix > 0 {
		lines[0] = "The fixed twin: " + lines[0]
		end := len(lines)
		if e.Fails { // its cause is the last line, and the fix can have been proved all the same
			end--
		}
		return slices.Concat(lines[end:], lines[fix:end], lines[:fix])
	}
	return lines
}

func (e Entry) rank() int {
	switch {
	case e.Fails:
		return failed
	case e.IsUnread:
		return unread
	case e.IsUnknown:
		return unknown
	}
	return passed
}

// printable returns the entry with texts that can be shown.
func (e Entry) printable() Entry {
	const longestName, longestLine = 200, 1000
	e.Test = printable.Line(printable.Shorten(e.Test, longestName))
	e.Time = printable.Line(printable.Shorten(e.Time, longestName))
	for i, line := range e.Verdict {
		e.Verdict[i] = printable.Line(printable.Shorten(line, longestLine))
	}
	return e
}

// Read finds the outcomes of tests in a folder and below it, also through links, and the JSON reports that belong to no outcome. It is
// an error if there is neither.
func Read(root string) (*Index, error) {
	x := &Index{root: root}
	if err := newWalk(x).all(); err != nil {
		return nil, fmt.Errorf("cannot read %s: %w", root, wholefile.Bare(err))
	}
	slices.SortStableFunc(x.Entries, func(a, b Entry) int {
		return cmp.Or(a.rank()-b.rank(), cmp.Compare(a.Test, b.Test), cmp.Compare(b.Time, a.Time))
	})
	switch n := len(x.Entries); {
	case n == 0:
		return nil, fmt.Errorf("%s has no results of caulk: name the folder that go test -artifacts -outputdir has written", root)
	case n == x.counts()[unread]:
		first := x.Entries[0]
		return nil, fmt.Errorf("%s has no results of caulk that can be read, but %s, such as %s: %s", root, unreadText(n), first.Test, first.Verdict[0])
	}
	return x, nil
}

func (x *Index) path(folder, file string) string { return filepath.Join(x.root, folder, file) }

// counts returns the number of entries with each result.
func (x *Index) counts() (counts [passed + 1]int) {
	for _, e := range x.Entries {
		counts[e.rank()]++
	}
	return counts
}

// Summary counts the failures: "2 of 7 checks failed". It does not say that none has failed if something was not read.
func (x *Index) Summary() string {
	counts := x.counts()
	checks := printable.Plural(int64(len(x.Entries)-counts[unread]), "check")
	text := fmt.Sprintf("%d of %s failed", counts[failed], checks)
	if counts[unread] > 0 && counts[failed] == 0 {
		text = fmt.Sprintf("%d of %s passed", counts[passed], checks)
	}
	if n := counts[unknown]; n > 0 {
		text += fmt.Sprintf(", and of %d it is unknown", n)
	}
	if n := counts[unread]; n > 0 {
		text = unreadText(n) + " may hide a failure; " + text
	}
	return text
}

func unreadText(n int) string { return printable.Plural(int64(n), "unread file") }
