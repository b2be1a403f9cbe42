package index

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/harness/outcome"
	"github.com/caulk-go/caulk/internal/sys/wholefile"
	"github.com/caulk-go/caulk/internal/textfile"
)

// walk visits each folder below the root of an index once, however many links lead to it.
type walk struct {
	*Index
	realRoot  string
	isVisited map[string]bool // by the real path of a folder
	linked    []string        // folders to which links lead; they come last, so that a folder is known by its own name
}

func newWalk(x *Index) *walk { return &walk{Index: x, isVisited: map[string]bool{}} }

func (w *walk) all() (err error) {
	if w.realRoot, err = realPath(w.root); err != nil {
		return err
	}
	if err := w.visit("."); err != nil {
		return err
	}
	for i := 0; i < len(w.linked); i++ { // it grows
		w.visitOrList(w.linked[i])
	}
	return nil
}

// realPath returns an absolute path without links.
func realPath(name string) (string, error) {
	absolute, err := filepath.Abs(name)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(absolute)
}

func (w *walk) visitOrList(folder string) {
	if err := w.visit(folder); err != nil {
		w.addUnread(folder, "the folder cannot be read: "+wholefile.Bare(err).Error())
	}
}

func (w *walk) addUnread(name, why string) {
	w.Entries = append(w.Entries, Entry{Outcome: outcome.Outcome{Test: name, Verdict: []string{why}}, IsUnread: true}.printable())
}

// visit reads a folder, and those below it.
func (w *walk) visit(name string) error {
	real, err := realPath(w.path(name, ""))
	if err != nil || w.isVisited[real] {
		return err
	}
	w.isVisited[real] = true
	if toRoot, err := filepath.Rel(real, w.realRoot); err == nil && filepath.IsLocal(toRoot) && name != "." {
		w.addUnread(name, "it is a link to a folder that contains this one: name that folder")
		return nil
	}
	entries, err := os.ReadDir(real)
	f := &folder{walk: w, name: name, real: real}
	hasFolders := false
	for _, e := range slices.DeleteFunc(entries, isLitter) {
		inner, kind := path.Join(name, e.Name()), e.Type()
		isLink := kind&fs.ModeSymlink != 0
		if isLink {
			target, err := os.Stat(w.path(inner, ""))
			if err != nil {
				w.addUnread(inner, "it is a link that leads nowhere: "+wholefile.Bare(err).Error())
				continue
			}
			kind = target.Mode().Type()
		}
		hasFolders = hasFolders || kind.IsDir()
		switch {
		case kind.IsDir() && isLink:
			w.linked = append(w.linked, inner)
		case kind.IsDir():
			w.visitOrList(inner)
		case kind.IsRegular():
			f.files = append(f.files, e.Name())
		case isNamedJSON(e.Name()): // to open a pipe would wait for ever
			w.addUnread(inner, "it is not a regular file")
		}
	}
	isBelowArtifacts := slices.Contains(strings.Split(filepath.Dir(real), string(filepath.Separator)), "_artifacts")
	f.read(isBelowArtifacts && !hasFolders)
	return err
}

// isLitter reports whether an entry is from macOS or Git. macOS keeps the attributes of each file in ._NAME.
func isLitter(e fs.DirEntry) bool {
	name := textfile.PlainName(e.Name())
	return strings.HasPrefix(name, "._") || slices.Contains([]string{"__macosx", ".ds_store", ".fseventsd", ".spotlight-v100", ".trashes", ".git"}, name)
}
