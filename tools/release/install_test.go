package release

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/module"
	modzip "golang.org/x/mod/zip"

	"github.com/caulk-go/caulk/internal/longtest"
)

// scratchVersion is later than any that a go.mod requires, so the test needs Prepare to change them.
const scratchVersion = "v1.999.0"

// TestInstall does what users do after a release, with a tagged copy of this checkout. The go command gets caulk from
// the copy, and all other modules from the module cache, so it asks no server for caulk.
func TestInstall(t *testing.T) {
	longtest.Require(t)
	dirs, err := Published(root)
	check(t, err)
	for _, dir := range dirs {
		shell{dir: filepath.Join(root, dir)}.run(t, "go mod download")
	}
	clone := taggedClone(t)
	downloads := fileURL(filepath.Join(shell{}.run(t, "go env GOMODCACHE"), "cache", "download"))
	cache := t.TempDir()
	for _, source := range []struct {
		name string
		env  []string
	}{
		{"git", []string{"GOPROXY=" + downloads, "GONOPROXY=" + Module,
			"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url." + fileURL(clone) + ".insteadOf", "GIT_CONFIG_VALUE_0=https://" + Module}},
		{"proxy", []string{"GOPROXY=" + proxy(t, clone, dirs) + "," + downloads, "GONOPROXY=none"}},
	} {
		t.Run(source.name, func(t *testing.T) {
			env := slices.Concat(plainGit, source.env, []string{
				"GOMODCACHE=" + cache, "GOSUMDB=off", "GOWORK=off",
				// -trimpath lets the build cache serve any folder. No other build shares it, so it is not optimized.
				`GOFLAGS=-modcacherw -trimpath "-gcflags=all=-N -l -dwarf=false" -ldflags=-w`,
			})
			for _, dir := range dirs {
				name := path.Base(path.Join(Module, dir))
				t.Run(name, func(t *testing.T) { firstTest(t, newShell(t, name, env), path.Join(Module, dir)) })
			}
			t.Run("command", func(t *testing.T) { installCommand(t, env) })
			t.Run("own module", func(t *testing.T) { testInOwnModule(t, newShell(t, "payment", env)) })
		})
		// Unpacking the other modules takes long, so they stay.
		check(t, os.RemoveAll(filepath.Join(cache, path.Dir(Module))))
		check(t, os.RemoveAll(filepath.Join(cache, "cache", "download", path.Dir(Module))))
	}
}

// firstTest gets a module into an empty one, and runs a test that uses it.
func firstTest(t *testing.T, user shell, modulePath string) {
	user.run(t, "go mod init example.org/user")
	user.run(t, "go get "+modulePath+"@latest")
	if got := user.run(t, "go list -m -f {{.Version}} "+Module); got != scratchVersion {
		t.Errorf("%s comes with caulk %s, want %s", modulePath, got, scratchVersion)
	}
	user.mustPass(t)
}

func installCommand(t *testing.T, env []string) {
	bin := t.TempDir()
	user := shell{bin, append(env, "GOBIN="+bin)}
	user.run(t, "go install "+Module+"/cmd/caulk@latest")
	if got := user.run(t, "./caulk --version"); !strings.HasPrefix(got, "caulk "+scratchVersion+" ") {
		t.Errorf("the installed program is %s, want version %s", got, scratchVersion)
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

// plainGit ignores the user's settings of Git, and keeps it from the network.
var plainGit = []string{"GIT_CONFIG_GLOBAL=" + os.DevNull, "GIT_CONFIG_NOSYSTEM=1", "GIT_ALLOW_PROTOCOL=file"}

// taggedClone returns a new repository in which the files of this checkout are released.
func taggedClone(t *testing.T) string {
	clone := shell{t.TempDir(), plainGit}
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
	clone.run(t, "git -c user.name=test -c user.email=test@example.org commit --message release")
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
