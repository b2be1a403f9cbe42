// Package release tests that users can install a release of caulk.
package release

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/mod/module"
	modzip "golang.org/x/mod/zip"

	"github.com/caulk-go/caulk/internal/longtest"
)

// version returns the latest version in CHANGELOG.md.
func version(t *testing.T) string {
	log, err := os.ReadFile("../../CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(log)) {
		if v, ok := strings.CutPrefix(strings.TrimSpace(line), "## "); ok {
			v, _, _ = strings.Cut(v, " ")
			return v
		}
	}
	t.Fatal("CHANGELOG.md has no release")
	return ""
}

// proxy starts a module proxy that serves this checkout as a release, and returns its URL.
func proxy(t *testing.T, m module.Version) string {
	dir := t.TempDir()
	at := filepath.Join(dir, m.Path, "@v")
	if err := os.MkdirAll(at, 0o755); err != nil {
		t.Fatal(err)
	}
	mod, err := os.ReadFile("../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	info, _ := json.Marshal(map[string]string{"Version": m.Version, "Time": "2026-12-17T00:00:00Z"})
	for name, content := range map[string][]byte{"list": []byte(m.Version + "\n"), m.Version + ".info": info, m.Version + ".mod": mod} {
		if err := os.WriteFile(filepath.Join(at, name), content, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	f, err := os.Create(filepath.Join(at, m.Version+".zip"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := modzip.CreateFromDir(f, m, "../.."); err != nil {
		t.Fatal(err)
	}
	return "file://" + filepath.ToSlash(dir)
}

// TestInstall does what users do after the repository is published: a new module requires caulk and
// runs a test with it, and the command is installed.
func TestInstall(t *testing.T) {
	longtest.Require(t)
	m := module.Version{Path: "github.com/caulk-go/caulk", Version: version(t)}
	home := t.TempDir()
	download := filepath.Join(goEnv(t, "GOMODCACHE"), "cache", "download")
	environ := append(os.Environ(),
		"GOPROXY="+strings.Join([]string{proxy(t, m), "file://" + filepath.ToSlash(download), goEnv(t, "GOPROXY")}, ","),
		"GOMODCACHE="+filepath.Join(home, "mod"), "GOBIN="+filepath.Join(home, "bin"),
		"GONOSUMDB="+m.Path, "GOWORK=off",
		// -trimpath lets the build cache serve any folder. No other build shares it, so it is not optimized.
		`GOFLAGS=-modcacherw -trimpath "-gcflags=all=-N -l -dwarf=false" -ldflags=-w`,
	)
	user := filepath.Join(home, "user")
	if err := os.CopyFS(user, os.DirFS("testdata/user")); err != nil {
		t.Fatal(err)
	}
	run := func(command string) string {
		t.Helper()
		words := strings.Fields(command)
		cmd := exec.Command(words[0], words[1:]...)
		cmd.Dir, cmd.Env = user, environ
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
		return string(out)
	}
	run("go mod init example.org/user")
	run("go get " + m.Path)
	if out := run("go test ./..."); !strings.HasPrefix(out, "ok") {
		t.Errorf("the user's test says %s", out)
	}
	run("go install " + m.Path + "/cmd/caulk@latest")
	if out := run(filepath.Join(home, "bin", "caulk") + " --version"); !strings.HasPrefix(out, "caulk "+m.Version+" ") {
		t.Errorf("the installed program is %s, want version %s", out, m.Version)
	}
}

func goEnv(t *testing.T, name string) string {
	out, err := exec.Command("go", "env", name).Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(out))
}
