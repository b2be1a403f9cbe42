// Package release prepares a release of caulk. Its tests check that users can install a release, and a commit.
//
// The modules of the repository find each other by replace directives, which the go command ignores in a module that
// it has downloaded. There, only the required version counts, so it must exist and suffice. A release requires
// itself. Between releases, the modules require an earlier commit, since no commit can contain its own hash.
package release

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"

	"github.com/caulk-go/caulk/internal/sys/wholefile"
)

// Module is the path of the main module.
const Module = "github.com/caulk-go/caulk"

const changelog = "CHANGELOG.md"

// Prepare makes the repository in a folder ready to be released as a version, and returns the tags that publish its
// modules. If it refuses the version or a file, it changes nothing.
func Prepare(root, version string) (tags []string, err error) {
	if !isVersion(version) {
		return nil, fmt.Errorf("%q is not a version of the form v0.2.0 or v1.2.3", version)
	}
	repository := os.DirFS(root)
	log, err := withRelease(repository, version)
	if err != nil {
		return nil, err
	}
	files, err := requiring(repository, version)
	if err != nil {
		return nil, err
	}
	files[changelog] = log
	dirs, err := Published(root)
	if err != nil {
		return nil, err
	}
	for _, dir := range dirs {
		tags = append(tags, path.Join(dir, version))
	}
	return tags, writeAll(root, files)
}

func isVersion(version string) bool {
	return version == semver.Canonical(version) && module.Check(Module, version) == nil
}

// writeAll replaces files below a folder, given their new contents by name.
func writeAll(root string, files map[string][]byte) error {
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if err := wholefile.Write(filepath.Join(root, name), files[name]); err != nil {
			return wholefile.CannotWrite(name, err)
		}
	}
	return nil
}

// Published returns the folders of the modules that users import, with "." first.
func Published(root string) (dirs []string, err error) {
	names, err := modFiles(os.DirFS(root))
	isPrivate := func(name string) bool {
		return slices.Contains([]string{"bench", "examples", "internal", "tools"}, name)
	}
	for _, name := range names {
		if path.Base(name) == "go.mod" && !slices.ContainsFunc(strings.Split(name, "/"), isPrivate) {
			dirs = append(dirs, path.Dir(name))
		}
	}
	slices.Sort(dirs)
	return dirs, err
}

// modFiles returns the names of all go.mod files, and of their variants for the flag -modfile.
func modFiles(repository fs.FS) (names []string, err error) {
	err = fs.WalkDir(repository, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && (d.Name() == "testdata" || strings.HasPrefix(d.Name(), ".")):
			return fs.SkipDir
		case !d.IsDir() && path.Ext(name) == ".mod":
			names = append(names, name)
		}
		return nil
	})
	return names, err
}

func parseModFile(repository fs.FS, name string) (*modfile.File, error) {
	content, err := fs.ReadFile(repository, name)
	if err != nil {
		return nil, err
	}
	return modfile.Parse(name, content, nil)
}

// isOwn reports whether a module has the versions of this repository. One like examples/etcdraft/v36 cannot have them, because Go
// takes the end of its path for a major version. Only a replace line finds such a module.
func isOwn(modulePath string) bool {
	_, major, _ := module.SplitPathVersion(modulePath)
	return strings.HasPrefix(modulePath+"/", Module+"/") && major == ""
}

// requiring returns the contents, by name, with which all go.mod files require the repository's modules in a version.
func requiring(repository fs.FS, version string) (map[string][]byte, error) {
	names, err := modFiles(repository)
	if err != nil {
		return nil, err
	}
	files := map[string][]byte{}
	for _, name := range names {
		files[name], err = withRequirements(repository, name, version)
		if err != nil {
			return nil, err
		}
	}
	return files, nil
}

// withRequirements returns a go.mod file that requires the repository's other modules in a version.
func withRequirements(repository fs.FS, name, version string) ([]byte, error) {
	file, err := parseModFile(repository, name)
	if err != nil {
		return nil, err
	}
	for _, r := range file.Require {
		if !isOwn(r.Mod.Path) {
			continue
		}
		if err := file.AddRequire(r.Mod.Path, version); err != nil {
			return nil, err
		}
	}
	return file.Format()
}

// heading matches the heading of a release in the changelog, with its first word and the rest.
var heading = regexp.MustCompile(`(?m)^## (\S+)([^\r\n]*)`)

const notReleased = " (not yet released)"

// withRelease returns the changelog with a version as its first heading.
func withRelease(repository fs.FS, version string) ([]byte, error) {
	log, err := fs.ReadFile(repository, changelog)
	if err != nil {
		return nil, fmt.Errorf("%w: run make release in the root of the repository", err)
	}
	headings := heading.FindAllStringSubmatch(string(log), -1)
	if len(headings) == 0 || headings[0][2] != notReleased && headings[0][1] != version {
		return nil, errors.New(changelog + " does not describe it: begin with the heading ## " + version + notReleased)
	}
	for _, earlier := range headings[1:] {
		if semver.Compare(earlier[1], version) >= 0 {
			return nil, fmt.Errorf("%s has the release %s: choose a later version than that", changelog, earlier[1])
		}
	}
	first := heading.FindIndex(log)
	return slices.Concat(log[:first[0]], []byte("## "+version), log[first[1]:]), nil
}
