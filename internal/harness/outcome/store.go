package outcome

import (
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/internal/sys/wholefile"
)

// The names of the usual files of a check of agents.
const (
	ReportFile  = "report.txt"
	PageFile    = "path.html"
	PictureFile = "sequence.svg" // it comes with the page
)

// Store writes some files, and then the outcome, to the artifacts of a test, in place of any earlier
// ones. Their names get a prefix. It returns the names that the outcome lists.
func (o Outcome) Store(t testing.TB, prefix string, files map[string][]byte) (names []string, failure error) {
	write := func(file string, content []byte) {
		name := filepath.Join(t.ArtifactDir(), prefix+file)
		if err := wholefile.Write(name, content); err != nil {
			failure = errors.Join(failure, wholefile.CannotWrite(name, err))
		}
	}
	for _, file := range slices.Sorted(maps.Keys(files)) {
		o.Files = append(o.Files, prefix+file)
		write(file, files[file])
	}
	if files[PageFile] != nil {
		o.Picture, o.Page = prefix+PictureFile, prefix+PageFile
	}
	write(File, o.JSON())
	return o.Files, failure
}
