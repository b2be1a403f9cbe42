package release

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/module"
	modzip "golang.org/x/mod/zip"

	"github.com/caulk-go/caulk/internal/longtest"
)

// scratchVersion is later than any that a go.mod requires, so the test needs Prepare to change them.
const scratchVersion = "v1.999.0"

// maxSize limits the bytes of the files in a module, which every user downloads and keeps.
const maxSize = 12_000_000

// TestModuleSizes applies maxSize to the checkout, without the cost of an installation. It counts
// the files that Git does not ignore.
func TestModuleSizes(t *testing.T) {
	if _, err := os.Stat(filepath.Join(root, ".git")); err != nil {
		t.Skip("only Git can tell the files of a module from the results of builds")
	}
	dirs, err := Published(root)
	check(t, err)
	for _, dir := range dirs {
		folder := filepath.Join(root, dir)
		inModule, err := modzip.CheckDir(folder)
		check(t, err)
		inGit := shell{dir: folder}.run(t, "git ls-files -z --cached --others --exclude-standard")
		size := 0
		for name := range strings.SplitSeq(inGit, "\x00") {
			if slices.Contains(inModule.Valid, filepath.Join(folder, name)) {
				size += len(read(t, folder, name))
			}
		}
		checkSize(t, path.Join(Module, dir), size)
	}
}

func checkSize(t *testing.T, modulePath string, size int) {
	t.Helper()
	t.Logf("%s has %d bytes", modulePath, size)
	if size == 0 {
		t.Error("no file was counted")
	}
	if size > maxSize {
		t.Errorf("the limit is %d bytes: move large test data into a module in tools", maxSize)
	}
}

// source is a place from which the go command gets caulk.
type source struct {
	env     []string
	query   string // what users write after the @
	version string // how the version of the main module ends
}

// TestInstallCommit does what users do between releases, with a bare clone whose newest commit has the files of this
// checkout. The go command gets caulk from the clone, and all other modules from the module cache, so it asks no server.
func TestInstallCommit(t *testing.T) {
	longtest.Require(t)
	first := heading.FindStringSubmatch(read(t, root, changelog))
	if first[2] != notReleased && (shell{dir: root}).run(t, "git tag --list "+first[1]) == "" {
		t.Skip("the modules require a release that is prepared, and has no tags yet")
	}
	dirs := downloadRequirements(t)
	clone := bareClone(t)
	hash := clone.run(t, "git rev-parse HEAD")[:12]
	from := source{slices.Concat(userEnv(t.TempDir()), fromGit(t, clone.dir)), hash, hash}
	for _, dir := range dirs {
		t.Run(moduleName(dir), func(t *testing.T) {
			if dir == "." {
				testImported(t, firstTest(t, from, dir), hash)
				return
			}
			defer func() {
				if t.Failed() {
					t.Log("if the module passes its tests in the checkout, it requires a commit that is missing or too old: run make require")
				}
			}()
			// The user gets the main module at the required commit. That suffices if the module passes its tests.
			user := firstTest(t, from, dir)
			packages := path.Join(Module, dir, "...")
			user.run(t, "go get -t "+packages+"@"+hash)
			if user.caulkVersion(t) != requiredVersion(t, dir) {
				t.Fatalf("the tests would run with caulk %s, which the module does not require", user.caulkVersion(t))
			}
			// Examples print lines of their own code, which paths leave out if that code is in a dependency.
			tested := slices.DeleteFunc(strings.Fields(user.run(t, "go list "+packages)), func(pkg string) bool {
				return strings.Contains(pkg, "/examples/")
			})
			user.run(t, "go test -vet=off -timeout 30m "+strings.Join(tested, " "))
		})
	}
	t.Run("command", func(t *testing.T) { installCommand(t, from) })
}

// testImported runs the tests that go test all can reach in the main module: those of its public libraries, and of what they import.
func testImported(t *testing.T, user shell, commit string) {
	user.run(t, "go get -t "+Module+"/...@"+commit)
	private := regexp.MustCompile(`/(bench|cmd|examples|internal)(/|$)`)
	public := slices.DeleteFunc(strings.Fields(user.run(t, "go list "+Module+"/...")), private.MatchString)
	imported := strings.Fields(user.run(t, "go list -deps "+strings.Join(public, " ")))
	imported = slices.DeleteFunc(imported, func(pkg string) bool { return !strings.HasPrefix(pkg, Module+"/") })
	if !slices.Contains(imported, Module+"/explorer/internal/bfs") {
		t.Fatalf("internal packages are missing from %v", imported)
	}
	// The tests are the quick ones, and get the default flags of a user.
	user.env = append(slices.Clip(user.env), "CAULK_LONG=", "GOFLAGS=-modcacherw")
	user.run(t, "go test -vet=off -timeout 30m "+strings.Join(imported, " "))
}

// TestInstallRelease does what users do after a release, with a tagged copy of this checkout, by Git and from a proxy.
func TestInstallRelease(t *testing.T) {
	longtest.Require(t)
	dirs := downloadRequirements(t)
	clone := taggedClone(t)
	cache := t.TempDir()
	for _, way := range []struct {
		name string
		env  []string
	}{
		{"git", fromGit(t, clone)},
		{"proxy", []string{"GOPROXY=" + proxy(t, clone, dirs) + "," + downloads(t), "GONOPROXY=none"}},
	} {
		t.Run(way.name, func(t *testing.T) {
			from := source{slices.Concat(userEnv(cache), way.env), "latest", scratchVersion}
			for _, dir := range dirs {
				t.Run(moduleName(dir), func(t *testing.T) {
					if got := firstTest(t, from, dir).caulkVersion(t); got != scratchVersion {
						t.Errorf("the module comes with caulk %s, want %s", got, scratchVersion)
					}
				})
			}
			t.Run("command", func(t *testing.T) { installCommand(t, from) })
			t.Run("own module", func(t *testing.T) { testInOwnModule(t, newShell(t, "payment", from.env)) })
		})
		// Unpacking the other modules takes long, so they stay.
		check(t, os.RemoveAll(filepath.Join(cache, path.Dir(Module))))
		check(t, os.RemoveAll(filepath.Join(cache, "cache", "download", path.Dir(Module))))
	}
}

// downloadRequirements puts all that the published modules need into the module cache, and returns their folders.
func downloadRequirements(t *testing.T) []string {
	dirs, err := Published(root)
	check(t, err)
	for _, dir := range dirs {
		shell{dir: filepath.Join(root, dir)}.run(t, "go mod download")
	}
	return dirs
}

// downloads returns the URL of the module cache as a proxy.
func downloads(t *testing.T) string {
	return fileURL(filepath.Join(shell{}.run(t, "go env GOMODCACHE"), "cache", "download"))
}

// userEnv returns the environment of a user whose module cache is in a folder.
func userEnv(cache string) []string {
	return append(plainGit(), "GOMODCACHE="+cache, "GOSUMDB=off", "GOWORK=off",
		// -trimpath lets the build cache serve any folder. No other build shares it, so it is not optimized.
		`GOFLAGS=-modcacherw -trimpath "-gcflags=all=-N -l -dwarf=false" -ldflags=-w`)
}

// fromGit returns the environment in which the go command takes caulk from a repository in a folder.
func fromGit(t *testing.T, dir string) []string {
	return []string{"GOPROXY=" + downloads(t), "GONOPROXY=" + Module,
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url." + fileURL(dir) + ".insteadOf", "GIT_CONFIG_VALUE_0=https://" + Module}
}

func moduleName(dir string) string { return path.Base(path.Join(Module, dir)) }

// requiredVersion returns the version of the main module that the module in a folder requires.
func requiredVersion(t *testing.T, dir string) string {
	return shell{dir: filepath.Join(root, dir)}.caulkVersion(t)
}

// caulkVersion returns the version of the main module with which the shell's module is built.
func (s shell) caulkVersion(t *testing.T) string {
	return s.run(t, "go list -m -f {{.Version}} "+Module)
}

// firstTest gets the module of a folder into an empty one, runs a test that uses it, and returns the user's module.
func firstTest(t *testing.T, from source, dir string) shell {
	modulePath := path.Join(Module, dir)
	user := newShell(t, moduleName(dir), from.env)
	user.run(t, "go mod init example.org/user")
	user.run(t, "go get "+modulePath+"@"+from.query)
	if got := user.run(t, "go list -m -f {{.Version}} "+modulePath); !strings.HasSuffix(got, from.version) {
		t.Errorf("%s has the version %s, want %s", modulePath, got, from.version)
	}
	if strings.Contains(user.run(t, "go mod graph"), "chromedp") {
		t.Error("users inherit chromedp, which only tools/browser may require")
	}
	checkSize(t, modulePath, sizeOf(t, user.run(t, "go list -m -f {{.Dir}} "+modulePath)))
	user.mustPass(t)
	return user
}

// sizeOf returns the bytes of all files below a folder.
func sizeOf(t *testing.T, dir string) (size int) {
	check(t, filepath.WalkDir(dir, func(file string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			size += len(read(t, file))
		}
		return err
	}))
	return size
}

func installCommand(t *testing.T, from source) {
	bin := t.TempDir()
	user := shell{bin, append(slices.Clip(from.env), "GOBIN="+bin)}
	user.run(t, "go install "+Module+"/cmd/caulk@"+from.query)
	if got := user.run(t, "./caulk --version"); !strings.Contains(got, from.version+" ") {
		t.Errorf("the installed program is %s, want version %s", got, from.version)
	}
}

// testInOwnModule runs the manual's commands for a test that leaves the go.mod of its application alone.
func testInOwnModule(t *testing.T, app shell) {
	app.run(t, "go mod init example.org/payment")
	before := app.run(t, "go list -m all")
	_, section, _ := strings.Cut(read(t, root, "docs", "setup.md"), "## A module of its own")
	test := shell{filepath.Join(app.dir, "check"), app.env}
	commands := strings.Split(strings.TrimSpace(strings.Split(section, "```")[1]), "\n")
	if want := []string{"mkdir check", "cd check"}; !slices.Equal(commands[:2], want) {
		t.Fatalf("the manual begins with %q, want %q", commands[:2], want)
	}
	for _, command := range commands[2:] {
		test.run(t, command)
	}
	test.run(t, "go mod tidy")
	test.mustPass(t)
	if after := app.run(t, "go list -m all"); after != before {
		t.Errorf("the modules of the application have changed from\n%s\nto\n%s", before, after)
	}
}

// plainGit returns an environment that replaces the user's settings of Git, and keeps it from the network.
func plainGit() []string {
	return []string{
		"GIT_CONFIG_GLOBAL=" + os.DevNull, "GIT_CONFIG_NOSYSTEM=1", "GIT_ALLOW_PROTOCOL=file",
		"GIT_AUTHOR_NAME=test", "GIT_AUTHOR_EMAIL=test@example.org", "GIT_COMMITTER_NAME=test", "GIT_COMMITTER_EMAIL=test@example.org",
	}
}

// bareClone returns a repository with the history of this checkout, and one more commit with its changes.
func bareClone(t *testing.T) shell {
	source, err := filepath.Abs(root)
	check(t, err)
	if (shell{dir: source}).run(t, "git rev-parse --is-shallow-repository") == "true" {
		t.Fatal("the required commit is in the history: run git fetch --unshallow")
	}
	clone := shell{t.TempDir(), plainGit()}
	clone.run(t, "git init --bare --initial-branch main")
	clone.exec(t, "git", "fetch", source, "HEAD:main")
	checkout := shell{source, append(plainGit(), "GIT_DIR="+clone.dir, "GIT_WORK_TREE="+source)}
	checkout.run(t, "git add --all")
	checkout.run(t, "git commit --allow-empty --message changes")
	return clone
}

// taggedClone returns a new repository in which the files of this checkout are released.
func taggedClone(t *testing.T) string {
	clone := shell{t.TempDir(), plainGit()}
	entries, err := os.ReadDir(root)
	check(t, err)
	for _, e := range entries {
		switch {
		case e.Name() == ".git":
		case e.IsDir():
			check(t, os.CopyFS(filepath.Join(clone.dir, e.Name()), os.DirFS(filepath.Join(root, e.Name()))))
		default:
			write(t, read(t, root, e.Name()), clone.dir, e.Name())
		}
	}
	write(t, "## "+scratchVersion+notReleased+"\n", clone.dir, changelog)
	tags := strings.Fields(clone.run(t, "go -C tools/release run ./prepare "+scratchVersion))
	clone.run(t, "git init")
	clone.run(t, "git add .")
	clone.run(t, "git commit --message release")
	for _, tag := range tags {
		clone.run(t, "git tag "+tag)
	}
	return clone.dir
}

// proxy returns the URL of a module proxy in a folder, with the modules of some folders at their tags.
func proxy(t *testing.T, clone string, dirs []string) string {
	folder := t.TempDir()
	for _, dir := range dirs {
		m := module.Version{Path: path.Join(Module, dir), Version: scratchVersion}
		var archive strings.Builder
		check(t, modzip.CreateFromVCS(&archive, m, clone, path.Join(dir, m.Version), strings.TrimPrefix(dir, ".")))
		for name, content := range map[string]string{
			"list":              m.Version + "\n",
			m.Version + ".info": fmt.Sprintf(`{"Version": %q}`, m.Version),
			m.Version + ".mod":  read(t, clone, dir, "go.mod"),
			m.Version + ".zip":  archive.String(),
		} {
			write(t, content, folder, m.Path, "@v", name)
		}
	}
	return fileURL(folder)
}

func fileURL(dir string) string { return "file://" + filepath.ToSlash(dir) }

func write(t *testing.T, content string, elements ...string) {
	t.Helper()
	file := filepath.Join(elements...)
	check(t, os.MkdirAll(filepath.Dir(file), fs.ModePerm))
	check(t, os.WriteFile(file, []byte(content), 0o644))
}

// shell runs commands in a folder, with additional environment variables. They must succeed.
type shell struct {
	dir string
	env []string
}

// newShell returns a shell in a copy of a folder of testdata.
func newShell(t *testing.T, name string, env []string) shell {
	s := shell{t.TempDir(), env}
	check(t, os.CopyFS(s.dir, os.DirFS(filepath.Join("testdata", name))))
	return s
}

func (s shell) run(t *testing.T, command string) string {
	t.Helper()
	return s.exec(t, strings.Fields(command)...)
}

// exec returns the standard output of a command.
func (s shell) exec(t *testing.T, words ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), words[0], words[1:]...)
	cmd.Dir = s.dir
	cmd.Env = append(cmd.Environ(), s.env...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", strings.Join(words, " "), err, out, &stderr)
	}
	return strings.TrimSpace(string(out))
}

// mustPass runs the tests of the folder. There must be one.
func (s shell) mustPass(t *testing.T) {
	t.Helper()
	if out := s.run(t, "go test -vet=off -v"); !strings.Contains(out, "--- PASS") {
		t.Errorf("no test has passed:\n%s", out)
	}
}
