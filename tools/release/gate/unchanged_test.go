package gate

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
)

// Most packages are the same in two releases. Such a package needs only one run with the checkout.
// Its runs with the releases themselves are never shared.

var (
	// ownVersion matches a required version of one of caulk's modules, all of which are replaced.
	ownVersion = regexp.MustCompile(
		`((?:` + regexp.QuoteMeta(module) + `|` + regexp.QuoteMeta(userModule) + `)\S*) v\S+`)

	// parentFolder matches the start of a string that names a file outside of a package's folder.
	parentFolder = regexp.MustCompile(`"\.\.["/]`)
)

// snapshot has the files of a release's extracted tests, by their paths.
type snapshot map[string]fileSummary

type fileSummary struct {
	hash         [sha256.Size]byte
	looksOutside bool
}

func takeSnapshot(t *testing.T, tree fs.FS) snapshot {
	files := snapshot{}
	check(t, fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		if d.Type() == fs.ModeSymlink {
			target, err := fs.ReadLink(tree, name)
			files[name] = fileSummary{hash: sha256.Sum256([]byte(target)), looksOutside: true}
			return err
		}
		content, err := fs.ReadFile(tree, name)
		if path.Ext(name) == ".mod" {
			content = ownVersion.ReplaceAll(content, []byte("$1"))
		}
		looksOutside := path.Ext(name) == ".go" && parentFolder.Match(content)
		files[name] = fileSummary{sha256.Sum256(content), looksOutside}
		return err
	}))
	return files
}

// fingerprint returns a hash of some files and folders. With a link or the name of a parent folder,
// their code might read any file, so the hash is of the whole snapshot.
func (files snapshot) fingerprint(inputs []string) string {
	all := slices.Sorted(maps.Keys(files))
	used := slices.DeleteFunc(slices.Clone(all), func(name string) bool {
		return !slices.ContainsFunc(inputs, func(input string) bool {
			return input == "." || strings.HasPrefix(name+"/", input+"/")
		})
	})
	if slices.ContainsFunc(used, func(name string) bool { return files[name].looksOutside }) {
		used = all
	}
	sum := sha256.New()
	for _, name := range used {
		fmt.Fprintf(sum, "%q %x\n", name, files[name].hash)
	}
	return fmt.Sprintf("%x", sum.Sum(nil))
}

// inputs returns the folders below userRoot from which the tests of the subject's folder are
// built, and their files go.mod, which determine all other dependencies.
func (s subject) inputs(userRoot string) (inputs []string) {
	const format = "{{.Dir}}\n{{with .Module}}{{.GoMod}}{{end}}"
	listed := s.goCommand("list", "-mod=mod", "-deps", "-test", "-f", format, ".")
	for _, file := range lines(listed) {
		name, err := filepath.Rel(userRoot, file)
		if err == nil && filepath.IsLocal(name) {
			inputs = append(inputs, filepath.ToSlash(name))
		}
	}
	if len(inputs) == 0 {
		s.t.Fatalf("go list names no folder below %s", userRoot)
	}
	return inputs
}

// runKey is all that determines the results of a package's tests with the checkout.
type runKey struct {
	name        string // of the subtest, which has the runner and the package
	skipped     string
	fingerprint string
}

// sharedRuns has the results of packages with the checkout. The releases use it concurrently.
type sharedRuns struct {
	mu   sync.Mutex
	runs map[runKey]*sharedRun
}

type sharedRun struct {
	mu      sync.Mutex
	isDone  bool // stays false if the run ends its test, so that the other release fails, too
	results map[string]testRun
}

// once returns the results of run, or of an earlier call with the same key.
func (all *sharedRuns) once(key runKey, run func() map[string]testRun) map[string]testRun {
	r := all.entry(key)
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.isDone {
		r.results = run()
		r.isDone = true
	}
	return r.results
}

func (all *sharedRuns) entry(key runKey) *sharedRun {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.runs[key] == nil {
		all.runs[key] = &sharedRun{}
	}
	return all.runs[key]
}

func TestOnlyAnUnchangedPackageRunsOnce(t *testing.T) {
	requiring := func(own, other string) string {
		return fmt.Sprintf("require %s %s\nrequire example.org/lib %s\n", module, own, other)
	}
	for _, c := range []struct {
		name, pkg, file, text string
		runs                  int
	}{
		{"another package", "a", "ab/ab.go", "changed", 1},
		{"the version of caulk", "a", "go.mod", requiring("v0.2.0", "v1.0.0"), 1},
		{"the version of a library", "a", "go.mod", requiring("v0.1.0", "v1.1.0"), 2},
		{"a test", "a", "a/a_test.go", "changed", 2},
		{"new data", "a", "a/testdata/path.json", "{}", 2},
		{"a file outside", "reader", "README.md", "changed", 2},
		{"the target of a link", "linked", "a/a_test.go", "changed", 2},
	} {
		tree := fstest.MapFS{
			"go.mod":           {Data: []byte(requiring("v0.1.0", "v1.0.0"))},
			"a/a_test.go":      {},
			"linked/testdata":  {Mode: fs.ModeSymlink, Data: []byte("../a")},
			"reader/r_test.go": {Data: []byte(`os.ReadFile("../README.md")`)},
		}
		shared := sharedRuns{runs: map[runKey]*sharedRun{}}
		runs := 0
		for range 2 {
			key := runKey{fingerprint: takeSnapshot(t, tree).fingerprint([]string{c.pkg, "go.mod"})}
			shared.once(key, func() map[string]testRun {
				runs++
				return nil
			})
			tree[c.file] = &fstest.MapFile{Data: []byte(c.text)}
		}
		if runs != c.runs {
			t.Errorf("after a change of %s, the package has run %d times, want %d", c.name, runs, c.runs)
		}
	}
}

func TestInputsIncludeWhatOnlyTestsImport(t *testing.T) {
	dir := t.TempDir()
	check(t, os.CopyFS(dir, fstest.MapFS{
		"go.mod":      {Data: []byte("module m\n\ngo 1.26\n")},
		"a/a_test.go": {Data: []byte(`package a_test; import _ "m/helper"`)},
		"helper/h.go": {Data: []byte("package helper")},
		"other/o.go":  {Data: []byte("package other")},
	}))
	got := subject{t: t, dir: filepath.Join(dir, "a")}.inputs(dir)
	slices.Sort(got)
	got = slices.Compact(got)
	want := []string{"a", "go.mod", "helper"}
	if !slices.Equal(got, want) {
		t.Errorf("the inputs are %q, want %q", got, want)
	}
}
