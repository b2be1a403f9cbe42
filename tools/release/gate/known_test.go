package gate

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

// The gate checks every record, so a record needs only the files that no other release has stored.

// otherRecords returns the records of the other releases. The record unreleased is none of them, because it does not stay.
func otherRecords(t *testing.T, record string) []string {
	return slices.DeleteFunc(glob(t, filepath.Dir(record), "*"), func(other string) bool {
		return other == record || filepath.Base(other) == unreleased
	})
}

// matches returns the paths that match a pattern in a folder. There may be none.
func matches(t *testing.T, dir, pattern string) []string {
	if names, _ := fs.Glob(os.DirFS(dir), pattern); len(names) == 0 {
		return nil
	}
	return glob(t, dir, pattern)
}

// dropKnownFiles removes the aspect's files that another release has stored, too, and reports whether any are left.
func (a aspect) dropKnownFiles(t *testing.T, record string) (areLeft bool) {
	pattern := a.name
	if a.isList {
		pattern += "/*"
	}
	for _, item := range glob(t, record, pattern) {
		name, err := filepath.Rel(record, item)
		check(t, err)
		isKnown := slices.ContainsFunc(otherRecords(t, record), func(other string) bool {
			return exists(filepath.Join(other, name)) && contentDigest(t, filepath.Join(other, name)) == contentDigest(t, item)
		})
		if isKnown {
			check(t, os.RemoveAll(item))
		} else {
			areLeft = true
		}
	}
	if !areLeft {
		check(t, os.RemoveAll(a.folder(record)))
	}
	return areLeft
}

// measurement matches the fields of a report that differ each time.
var measurement = regexp.MustCompile(`"(seconds|states_per_second|peak_memory_bytes|bytes_per_state)": [^,\s]+`)

// contentDigest returns a hash of a folder, or of a file without its measurements.
func contentDigest(t *testing.T, path string) string {
	info, err := os.Stat(path)
	check(t, err)
	if info.IsDir() {
		return folderDigest(t, path)
	}
	return digest(measurement.ReplaceAllString(read(t, path), ""))
}

func TestOnlyWhatIsNewIsKept(t *testing.T) {
	dir := t.TempDir()
	for name, content := range map[string]string{
		"old/list/same": "1", "old/list/changed": "1", "old/unit/same": "1", "old/unit/changed": "1", "old/equal/same": "1",
		"new/list/same": "1", "new/list/changed": "2", "new/unit/same": "1", "new/unit/changed": "2", "new/equal/same": "1",
		"new/list/added": "1", "unreleased/list/added": "1",
		"old/list/timed": `{"seconds": 1.5, "states": 3}`, "new/list/timed": `{"seconds": 2e-3, "states": 3}`,
	} {
		write(t, filepath.Join(dir, name), content)
	}
	record := filepath.Join(dir, "new")
	for _, a := range []aspect{{name: "list", isList: true}, {name: "unit"}, {name: "equal"}} {
		a.isCopied = true
		if got, want := a.dropKnownFiles(t, record), a.name != "equal"; got != want {
			t.Errorf("%s: files are left: %t, want %t", a.name, got, want)
		}
	}
	left, err := fs.Glob(os.DirFS(record), "*/*")
	check(t, err)
	if want := []string{"list/added", "list/changed", "unit/changed", "unit/same"}; !slices.Equal(left, want) {
		t.Errorf("the files are %q, want %q", left, want)
	}
}
