package release

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/module"
)

const root = "../.."

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, elements ...string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(elements...))
	check(t, err)
	return string(content)
}

// The modules require a version that exists without a new tag: a commit, or the last release.
func TestRequirements(t *testing.T) {
	released := ""
	for _, h := range heading.FindAllStringSubmatch(read(t, root, changelog), -1) {
		if h[2] != notReleased {
			released = h[1]
			break
		}
	}
	names, err := modFiles(os.DirFS(root))
	check(t, err)
	for _, name := range names {
		file, err := parseModFile(os.DirFS(root), name)
		check(t, err)
		for _, r := range file.Require {
			exists := module.IsPseudoVersion(r.Mod.Version) || r.Mod.Version == released
			if isOwn(r.Mod.Path) && !exists {
				t.Errorf("%s requires %s, which is neither a commit nor the last release: run make require", name, r.Mod)
			}
		}
	}
}

const (
	nextLog = "# Changelog\n\n## v0.3.0 (not yet released)\n\n- New.\n\n## v0.2.0\n\n## Commit f13cef4\n"
	nested  = "module " + Module + "/service/db\n\nrequire (\n\t" + Module + " v0.2.0 // indirect\n\t" + Module + "ing v0.2.0\n)\n"
)

func smallRepository(t *testing.T, log, lastModFile string) string {
	dir := t.TempDir()
	check(t, os.CopyFS(dir, fstest.MapFS{
		changelog:           {Data: []byte(log)},
		"go.mod":            {Data: []byte("module " + Module + "\n")},
		"examples/a/go.mod": {Data: []byte(nested)},
		"service/db/go.mod": {Data: []byte(nested)},
		"testdata/go.mod":   {Data: []byte("no module")},
		"tools/old.mod":     {Data: []byte(lastModFile)},
	}))
	return dir
}

func TestPrepare(t *testing.T) {
	dir := smallRepository(t, nextLog, nested)
	for range 2 {
		tags, err := Prepare(dir, "v0.2.1")
		if want := []string{"v0.2.1", "service/db/v0.2.1"}; err != nil || !slices.Equal(tags, want) {
			t.Fatalf("got %q, %v; want %q", tags, err, want)
		}
		if got, want := read(t, dir, changelog), strings.Replace(nextLog, "v0.3.0"+notReleased, "v0.2.1", 1); got != want {
			t.Errorf("the changelog is\n%s\nwant\n%s", got, want)
		}
		for _, name := range []string{"examples/a/go.mod", "service/db/go.mod", "tools/old.mod"} {
			if got, want := read(t, dir, name), strings.Replace(nested, "v0.2.0", "v0.2.1", 1); got != want {
				t.Errorf("%s is\n%s\nwant\n%s", name, got, want)
			}
		}
	}
}

func TestPrepareRefuses(t *testing.T) {
	for _, c := range []struct{ version, log, modFile, want string }{
		{"", nextLog, nested, "is not a version"},
		{"0.3.0", nextLog, nested, "is not a version"},
		{"v0.3", nextLog, nested, "is not a version"},
		{"v2.0.0", nextLog, nested, "is not a version"},
		{"v0.2.0", nextLog, nested, "has the release v0.2.0"},
		{"v0.1.9", nextLog, nested, "has the release v0.2.0"},
		{"v0.3.0", "## v0.2.0\n", nested, "does not describe it"},
		{"v0.3.0", "", nested, "does not describe it"},
		{"v0.3.0", nextLog, "require", "tools/old.mod:1"},
	} {
		dir := smallRepository(t, c.log, c.modFile)
		if _, err := Prepare(dir, c.version); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: got %v, want %q", c.version, err, c.want)
		}
		if read(t, dir, changelog) != c.log || read(t, dir, "service/db/go.mod") != nested {
			t.Errorf("%q: files have changed", c.version)
		}
	}
}
