package release

import (
	"os/exec"
	"strings"
	"testing"
)

func TestRequire(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("there is no git")
	}
	repository := shell{smallRepository(t, nextLog, nested), append(plainGit(), "GIT_COMMITTER_DATE=2026-03-04T07:06:07+02:00")}
	repository.run(t, "git init --initial-branch main")
	commit := func(base string) (version string) {
		repository.run(t, "git commit --allow-empty --message change")
		return base + "20260304050607-" + repository.run(t, "git rev-parse HEAD")[:12]
	}
	mustRequire := func(commit, want string) {
		t.Helper()
		got, err := Require(repository.dir, commit)
		if got != want || err != nil {
			t.Errorf("%s has the version %q, %v; want %s", commit, got, err, want)
		}
		for _, name := range []string{"examples/a/go.mod", "service/db/go.mod", "tools/old.mod"} {
			if got, want := read(t, repository.dir, name), strings.Replace(nested, "v0.2.0", want, 1); got != want {
				t.Errorf("%s is\n%s\nwant\n%s", name, got, want)
			}
		}
	}
	first := commit("v0.0.0-")
	commit("")
	for _, tag := range []string{"v0.9.0", "v0.10.0", "v3.0.0", "very-old", "service/db/v0.11.0"} {
		repository.run(t, "git tag "+tag)
	}
	afterRelease := commit("v0.10.1-0.")
	mustRequire("main~2", first)
	mustRequire("main", afterRelease)

	repository.run(t, "git switch --create topic")
	commit("")
	for name, want := range map[string]string{"topic": "not on the branch main", "missing": "missing", "--all": "--all"} {
		if _, err := Require(repository.dir, name); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", name, err, want)
		}
		if !strings.Contains(read(t, repository.dir, "service/db/go.mod"), afterRelease) {
			t.Errorf("%s: files have changed", name)
		}
	}
}
