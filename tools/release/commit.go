package release

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"
)

// Require makes every module of the repository in a folder require the others at a commit, and returns the version
// of that commit. The commit must be on the branch main, because any other can disappear. If Require refuses the commit
// or a file, it changes nothing.
func Require(root, commit string) (version string, err error) {
	description, err := git(root, "log", "-1", "--no-show-signature", "--format=%H %ct", "--end-of-options", commit, "--")
	if err != nil {
		return "", err
	}
	hash, seconds, _ := strings.Cut(description, " ")
	unix, err := strconv.ParseInt(seconds, 10, 64)
	if err != nil {
		return "", fmt.Errorf("%q is not a commit", commit)
	}
	if _, err := git(root, "merge-base", "--is-ancestor", hash, "main"); err != nil {
		return "", fmt.Errorf("%s is not on the branch main: merge it first, or update main", commit)
	}
	tags, err := git(root, "tag", "--merged", hash, "--list", "v*")
	if err != nil {
		return "", err
	}
	// The version must be later than each earlier release, or the go command would prefer that release.
	previous := ""
	for tag := range strings.FieldsSeq(tags) {
		if isVersion(tag) && semver.Compare(tag, previous) > 0 {
			previous = tag
		}
	}
	version = module.PseudoVersion(semver.Major(previous), previous, time.Unix(unix, 0), hash[:12])
	files, err := requiring(os.DirFS(root), version)
	if err != nil {
		return "", err
	}
	return version, writeAll(root, files)
}

// git runs a command of Git in a folder, and returns its output.
func git(dir string, args ...string) (string, error) {
	cmd := exec.Command("git", args...)
	cmd.Dir = dir
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return "", fmt.Errorf("git %s: %s", args[0], strings.TrimSpace(string(exit.Stderr)))
	}
	return strings.TrimSpace(string(out)), err
}
