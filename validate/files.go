package validate

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"

	"github.com/caulk-go/caulk/internal/textfile"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// listFiles returns the files in paths, and the traces in its folders.
func listFiles(paths []string) ([]string, error) {
	var names []string
	for _, path := range paths {
		info, err := os.Stat(path)
		switch {
		case err != nil:
			return nil, cannotRead(path, err)
		case info.Mode()&(os.ModeNamedPipe|os.ModeSocket) != 0:
			return nil, fmt.Errorf("cannot read %s: it is a stream, and a trace is read twice: save it in a file", path)
		case !info.IsDir():
			names = append(names, path)
			continue
		}
		files, err := listFolder(path)
		if err != nil {
			return nil, cannotRead(path, err)
		}
		if len(files) == 0 {
			return nil, fmt.Errorf("%s has no traces: their names are agent-1.jsonl and so on", path)
		}
		for _, f := range files {
			names = append(names, f.Path)
		}
	}
	for i, name := range names {
		if slices.Contains(names[:i], name) {
			return nil, fmt.Errorf("%s is given twice", name)
		}
	}
	return names, nil
}

// listFolder is tracelog.List for a folder that has passed through other hands. A file whose name has changed on the way counts, unless
// the folder has another one for the same name.
func listFolder(dir string) ([]tracelog.File, error) {
	files, err := tracelog.List(dir)
	if err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		f, isTrace := parseName(filepath.Join(dir, e.Name()))
		isSame := func(other tracelog.File) bool { return other.Agent == f.Agent && other.Rotation == f.Rotation }
		if isTrace && !e.IsDir() && !slices.ContainsFunc(files, isSame) {
			files = append(files, f)
		}
	}
	age := func(f tracelog.File) int { return cmp.Or(f.Rotation, math.MaxInt) }
	slices.SortFunc(files, func(a, b tracelog.File) int {
		return cmp.Or(cmp.Compare(a.Agent, b.Agent), cmp.Compare(age(a), age(b)))
	})
	return files, err
}

// parseName is tracelog.ParseName for the plain name of a file.
func parseName(path string) (tracelog.File, bool) {
	f, ok := tracelog.ParseName(textfile.PlainName(filepath.Base(path)))
	f.Path = path
	return f, ok
}
