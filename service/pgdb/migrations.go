package pgdb

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/textfile"
	"github.com/caulk-go/caulk/service/pgdb/internal/oracle"
)

// Migrations returns a script with the .sql files in a folder and its subfolders, for New. They are sorted by name, with
// numbers by their value. It leaves out the files and sections that undo a migration, as golang-migrate, goose, dbmate, tern,
// sql-migrate and Flyway mark them. It panics if it cannot read the folder, or finds no migration or one written in Go.
func Migrations(folder string) string {
	script, err := readMigrations(os.DirFS(folder))
	if err != nil {
		panic(fmt.Sprintf("pgdb: the migrations in %s: %v", folder, err))
	}
	return script
}

var (
	undoFile    = regexp.MustCompile(`(?i:(^|\.)down\.sql$)|^U\d.*__`)
	undoSection = sectionMark(`\s*(\+goose\s+down|\+migrate\s+down|migrate:down)\b|-- create above / drop below ----`)
	upSection   = sectionMark(`\s*(\+goose\s+up|\+migrate\s+up|migrate:up)\b`)
	goMigration = regexp.MustCompile(`^\d+_.*\.go$`)
	number      = regexp.MustCompile(`\d+`)
)

// sectionMark matches a comment at the start of a line. For the server, CR alone also ends a line.
func sectionMark(comment string) *regexp.Regexp {
	return regexp.MustCompile(`(?im)(^|\r)[ \t]*--(` + comment + `)`)
}

// withoutUndo returns a migration without its sections that undo it. One of these can come first.
func withoutUndo(migration string) string {
	parts := undoSection.Split(migration, -1)
	up := parts[0]
	for _, part := range parts[1:] {
		if mark := upSection.FindStringIndex(part); mark != nil {
			up += "\n" + part[mark[0]:]
		}
	}
	return up
}

func readMigrations(files fs.FS) (string, error) {
	var names []string
	err := fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch base := path.Base(name); {
		case err != nil || entry.IsDir():
			return err
		case strings.HasPrefix(base, "._"): // macOS keeps the attributes of a file there
		case goMigration.MatchString(base) && !strings.HasSuffix(base, "_test.go"):
			return fmt.Errorf("%s is written in Go: run the migrations in the function of Build instead", name)
		case strings.EqualFold(path.Ext(base), ".sql") && !undoFile.MatchString(base):
			names = append(names, name)
		}
		return nil
	})
	if err != nil {
		return "", err
	}
	if names == nil {
		return "", errors.New("there is no .sql file")
	}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(sortKey(a), sortKey(b)) })
	var script strings.Builder
	for _, name := range names {
		text, err := readScript(files, name)
		if err != nil {
			return "", err
		}
		fmt.Fprintf(&script, "%s%s\n%s\n;\n", oracle.FileMark, name, withoutUndo(string(text)))
	}
	return script.String(), nil
}

func readScript(files fs.FS, name string) ([]byte, error) {
	f, err := files.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return textfile.ReadStream(f, name, textfile.Script)
}

// sortKey follows Flyway, too: V1__a is before V1.1__b, and R__c is after both.
func sortKey(name string) string {
	padded := number.ReplaceAllStringFunc(name, func(digits string) string { return fmt.Sprintf("%030s", digits) })
	return strings.NewReplacer("R__", "~", "__", "\x00").Replace(padded)
}
